import { X509Certificate } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { expect, onTestFinished, test } from 'vitest';
import { InvitedMesh, outputOf } from '../../helpers/admin/invited-mesh.ts';
import { eventually } from '../../helpers/general/eventually.ts';
import { endProcess, type ProgramOptions } from '../../helpers/general/program.ts';
import { AgentProcess, MEMBERLIST } from '../../helpers/node/agent-process.ts';
import { lastRelease, programOf, RELEASE_BUILD_MS } from '../../helpers/released/release.ts';
import { AuthProcess } from '../../helpers/sign-in/auth-process.ts';
import { ApiServer } from '../lab/api-server.ts';
import { prepareForAuthServer } from '../lab/documented.ts';

const CHANGED_MS = 120_000;
const USERS = 'users:\n  - { name: alice, token: alice-0123456789abcdef, grants: [{ role: view, period: 1h }] }\n';

async function memberAt(agent: AgentProcess, id: string): Promise<unknown> {
  const members = (await (await agent.get(MEMBERLIST)).json()) as readonly { readonly id: string }[];
  return members.find((member) => member.id === id);
}

async function shows(agent: AgentProcess, id: string, fields: object): Promise<void> {
  await expect.poll(async () => memberAt(agent, id), { timeout: CHANGED_MS, interval: 250 }).toMatchObject(fields);
}

const signIn = (status: string, message?: RegExp): object => ({
  authServer: { status, ...(message && { message: expect.stringMatching(message) }) },
});

/** Of the first certificate in a file of `muster invite`. Those for gossip and for the auth server end together. */
async function expiryIn(file: string): Promise<string> {
  const [pem = ''] = /-----BEGIN CERTIFICATE.*?END CERTIFICATE-----/s.exec(await readFile(file, 'utf8')) ?? [];
  return new Date(new X509Certificate(pem.replaceAll(/^ +/gm, '')).validTo).toISOString();
}

test('a peer shows the Kubernetes version, the certificate and whether sign-in works, also beside the last release', {
  timeout: RELEASE_BUILD_MS,
}, async () => {
  const released = await programOf(lastRelease());
  const mesh = await InvitedMesh.init(released);
  const kubeconfig = mesh.path('auth-server.kubeconfig');
  const users = await mesh.write('users.yaml', USERS);
  const startAuthServer = (flags: readonly string[], program: ProgramOptions = {}): void => {
    const command = ['auth-server', '--auth-kubeconfig', kubeconfig, '--auth-users-file', users];
    const process = new AuthProcess(flags, command, program);
    onTestFinished(async () => {
      endProcess(process);
      await process.exited;
    });
  };
  const start = async (id: string, ...flags: readonly string[]): Promise<AgentProcess> => {
    await mesh.invite(id, {});
    return mesh.start(id, {}, ...flags);
  };
  const beside = ({ id, http }: AgentProcess): readonly string[] => [
    `--config=${mesh.path(`${id}.yaml`)}`,
    `--auth-agent=http://${http}`,
  ];

  // First those whose failure counts only 30 s after their start.
  const viewer = await start('viewer');
  await start('crashing', '--has-auth-server=true');
  const plain = new AgentProcess('plain', []);
  const outboundFile = mesh.path('outbound.yaml');
  await outputOf(['invite', 'outbound', '--outbound', '--dir', mesh.path('acme'), '--output', outboundFile]);
  const outbound = new AgentProcess('outbound', ['--config', outboundFile]);
  mesh.started.push(plain, outbound);
  await mesh.invite('old', {});
  const old = await mesh.start('old', released);

  const server = await ApiServer.start('127.0.0.1', { 'anonymous-auth': 'false' });
  onTestFinished(async () => server.stop());
  await prepareForAuthServer(server, kubeconfig);
  const kubectl = async (...args: readonly string[]): Promise<string> => (await server.run('kubectl', ...args)).stdout;
  await kubectl('create', 'serviceaccount', 'muster-health');
  const token = await mesh.write('token', await kubectl('create', 'token', 'muster-health'));
  const api = ['--api-endpoint', server.url, '--api-ca-file', server.authority];
  const mixed = await start('mixed', '--has-auth-server=true', '--api-token-file', token, ...api);
  startAuthServer(beside(mixed), released);
  startAuthServer(beside(await outbound.ready()).concat('--relay=viewer'));
  startAuthServer(['--auth-bind=127.0.0.1:0', `--auth-agent=http://${(await plain.ready()).http}`]);

  const { gitVersion } = JSON.parse(await kubectl('get', '--raw', '/version'));
  await shows(viewer, 'mixed', { state: { kubernetesVersion: gitVersion }, ...signIn('READY') });
  await shows(plain, 'plain', signIn('READY'));
  await shows(viewer, 'outbound', signIn('NOT_READY', /^no link to a relay/));
  await shows(viewer, 'crashing', signIn('UNREACHABLE', /connection refused/));
  await shows(viewer, 'viewer', signIn('NONE'));

  await outputOf(['invite', 'old', '--days=20', '--dir', mesh.path('acme'), '--output', mesh.path('old.yaml')]);
  old.kill('SIGHUP');
  await shows(viewer, 'old', { certificateExpiresAt: await expiryIn(mesh.path('old.yaml')) });
  await eventually({
    what: 'the log names the changes',
    read: () => JSON.stringify(viewer.logged('MEMBER_CHANGED')),
    until: (log) => log.includes('"certificateExpiresAt"') && log.includes('"to":"UNREACHABLE"'),
  });
  expect(old.logged('RECORD_REFUSED')).toEqual([]);
});

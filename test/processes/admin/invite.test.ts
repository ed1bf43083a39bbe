import { execFile } from 'node:child_process';
import { mkdtemp, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, onTestFinished, test } from 'vitest';
import { inviteCluster } from '../../../src/admin/invitation/invite.ts';
import { parseInviteFlags } from '../../../src/cli/invite/flags.ts';
import { invokedAt } from '../../helpers/admin/recording-invocation.ts';
import { runInProcess } from '../../helpers/cli/in-process.ts';
import { musterThere, Terminal } from '../../helpers/cli/terminal.ts';
import { eventually } from '../../helpers/general/eventually.ts';
import { HANG_MS } from '../../helpers/general/patience.ts';
import { reservePorts } from '../../helpers/general/ports.ts';
import { runMuster, startMuster } from '../../helpers/general/program.ts';
import { kubeconfigFor } from '../../helpers/general/server-process.ts';
import { AgentProcess, allHealthy, MEMBERLIST, type MemberJson } from '../../helpers/node/agent-process.ts';
import { FakeCluster } from '../../helpers/sign-in/fake-cluster.ts';

const run = promisify(execFile);
const DAY_MS = 86_400_000;

/** Creates a mesh in a new folder, which is removed at the end of the test. */
async function createMesh(muster = runInProcess): Promise<{ readonly parent: string; readonly folder: string }> {
  const parent = await mkdtemp(join(tmpdir(), 'muster-mesh-'));
  onTestFinished(async () => rm(parent, { recursive: true }));
  const folder = join(parent, 'acme');
  expect(await muster(['init', 'acme', '--dir', folder])).toMatchObject({ code: 0, stderr: '' });
  return { parent, folder };
}

test('muster invite: agents with the printed files form a mesh, and only their owner can read the files', async () => {
  const { parent, folder } = await createMesh(async (args) => runMuster(args));
  const ports = await reservePorts(2);
  const ids = ['prod-eu', 'prod-us'];
  const agents: AgentProcess[] = [];
  for (const [at, id] of ids.entries()) {
    const file = join(parent, `${id}.yaml`);
    const invite = `invite ${id} --dir ${folder} --host 127.0.0.1 --gossip-port ${ports[at]}`;
    await run('sh', ['-c', `umask 022; '${process.execPath}' dist/src/cli/main.js ${invite} > ${file}`]);
    expect((await stat(file)).mode & 0o777).toBe(0o600);
    const agent = new AgentProcess(id, ['--config', file, '--gossip-bind', `127.0.0.1:${ports[at]}`]);
    onTestFinished(() => agent.kill('SIGKILL'));
    agents.push(agent);
  }
  for (const agent of agents) {
    await agent.ready();
    await agent.waitFor(allHealthy(...ids), 30_000, 'shows both clusters');
  }
});

test('muster up: outbound clusters with auth servers share a machine, and link only to the relay that they may use', async () => {
  const { parent, folder } = await createMesh();
  const [gossip = 0, other = 0, ...web] = await reservePorts(6);
  const flags = {
    eu: ['--host', '127.0.0.1', '--gossip-port', String(gossip)],
    us: ['--no-relay', '--host', '127.0.0.1', '--gossip-port', String(other)],
    store1: ['--outbound'],
    store2: ['--outbound', '--relay', 'eu', '--relay', 'us'],
  };
  const [users, kubeconfig] = [join(parent, 'users.yaml'), join(parent, 'kubeconfig')];
  await writeFile(users, 'users: []');
  await writeFile(kubeconfig, kubeconfigFor({ server: await new FakeCluster().listen() }));
  const agents: AgentProcess[] = [];
  for (const [at, [id, own]] of Object.entries(flags).entries()) {
    const [file, http] = [join(parent, `${id}.yaml`), `127.0.0.1:${web[at]}`];
    expect(await runInProcess(['invite', id, ...own, '--dir', folder, '--output', file])).toMatchObject({ code: 0 });
    const env = own.includes('--outbound')
      ? { MUSTER_AUTH_USERS_FILE: users, MUSTER_AUTH_KUBECONFIG: kubeconfig }
      : { MUSTER_GOSSIP_BIND: `127.0.0.1:${own.at(-1)}` };
    const agent = new AgentProcess(id, [], { up: { file, http }, env: { ...env, MUSTER_HTTP_BIND: http } });
    onTestFinished(() => agent.kill('SIGKILL'));
    agents.push(agent);
  }
  for (const agent of agents.slice(2)) {
    await agent.ready();
    await agent.waitFor(allHealthy(...Object.keys(flags)), HANG_MS, 'shows all clusters');
    await eventually({
      what: `the auth server of ${agent.id} is ready`,
      read: () => agent.log,
      until: (log) => log.some((line) => line.msg === 'ready' && 'authAddress' in line),
      show: () => agent.describe(),
    });
    const own = async () => (await agent.memberlist()).find(({ isLocal }) => isLocal);
    await expect.poll(own, { timeout: HANG_MS }).toMatchObject({ outbound: true, state: { relays: ['eu'] } });
  }
});

test('muster invite --secret-file: protects the Secret but not the values, and refuses one file for both', async () => {
  const { parent, folder } = await createMesh();
  const [keys, values] = [join(parent, 'keys.yaml'), join(parent, 'values.yaml')];
  const invite = async (id: string, secretFile: string) => {
    const command = `invite ${id} --dir ${folder} --host 127.0.0.1 --secret-file ${secretFile}`;
    return run('sh', ['-c', `umask 022; '${process.execPath}' dist/src/cli/main.js ${command} > ${values}`]);
  };
  expect((await invite('prod-eu', keys)).stderr).toMatch(/^Wrote the Secret for prod-eu to .*\n.*keep it secret\.\n$/);
  expect((await stat(keys)).mode & 0o777).toBe(0o600);
  expect((await stat(values)).mode & 0o777).toBe(0o644);
  expect(await readFile(values, 'utf8')).toContain('kubernetes:\n  existingSecret: "muster-keys"\n');

  for (const same of [values, '/dev/stdout']) {
    const refusal = { code: 1, stderr: expect.stringContaining(`${same} is standard output`) };
    await expect(invite('prod-us', same)).rejects.toMatchObject(refusal);
  }
  expect(await readFile(join(folder, 'clusters.yaml'), 'utf8')).not.toContain('prod-us');

  expect(await runMuster(['cert', 'inspect', keys])).toMatchObject({
    code: 0,
    stdout: expect.stringContaining('it belongs to prod-eu in the mesh'),
  });
});

test('muster invite: prints no keys for a cluster that has them in a Secret, and names the right command', async () => {
  const { parent, folder } = await createMesh();
  const invite = async (...args: readonly string[]) =>
    runMuster(['invite', ...args, '--dir', folder, '--host', '127.0.0.1']);
  await invite('prod-eu', '--secret-file', join(parent, 'keys.yaml'), '--secret-name', 'mesh');
  const command = expect.stringContaining(
    `muster invite prod-eu --secret-file ${folder}/prod-eu-keys.yaml --secret-name mesh`,
  );
  const update = expect.stringContaining('muster invite prod-eu --keep-keys');
  expect(await invite('prod-us')).toMatchObject({ code: 0, stderr: update });
  expect(await invite('prod-eu')).toMatchObject({ code: 1, stdout: '', stderr: command });
  expect(await invite('prod-eu', '--keep-keys')).toMatchObject({
    code: 0,
    stdout: expect.stringMatching(/^(?!.*PRIVATE KEY).*existingSecret: "mesh"/s),
  });

  const list = join(folder, 'clusters.yaml');
  await writeFile(list, (await readFile(list, 'utf8')).replace(/ *secretName: .*\n/, ''));
  expect(await invite('prod-eu')).toMatchObject({ code: 0, stdout: expect.stringContaining('PRIVATE KEY') });
});

test('muster invite --output: prints no key, and "-" is standard output', async () => {
  const { parent, folder } = await createMesh();
  const invite = async (output: string) =>
    runMuster(['invite', 'prod-eu', '--host', 'eu.example.com', '--dir', folder, '--output', output]);
  expect(await invite(join(parent, 'eu.yaml'))).toMatchObject({ code: 0, stdout: '' });
  expect(await readFile(join(parent, 'eu.yaml'), 'utf8')).toContain('PRIVATE KEY');
  expect((await invite('-')).stdout).toContain('PRIVATE KEY');
});

test('muster doctor: names what is wrong before an agent runs, and finds no fault when two agents reach each other', async () => {
  const { parent, folder } = await createMesh();
  const ports = await reservePorts(3);
  const [other = 0, gossip = 0, web = 0] = ports;
  const files = [join(parent, 'a.yaml'), join(parent, 'b.yaml')] as const;
  for (const [at, port] of [other, gossip].entries()) {
    const invite = `invite c${at} --dir ${folder} --host 127.0.0.1 --gossip-port ${port}`;
    const invited = await runMuster(invite.split(' '));
    await writeFile(files[at] ?? '', invited.stdout);
  }
  const endpoint = `http://127.0.0.1:${web}`;
  const env = { MUSTER_HTTP_BIND: `127.0.0.1:${web}`, MUSTER_API_ENDPOINT: endpoint };
  const doctor = async () => runMuster(['doctor', '--config', files[1]], { env });
  const before = await doctor();
  expect(before).toMatchObject({ code: 3, stderr: '' });
  expect(before.stdout).toContain('ok       certificate   valid until 20');
  expect(before.stdout).toContain(`problem  agent         ${endpoint} cannot be reached: connection refused`);
  expect(before.stdout).toMatch(
    /problem  peer +127.0.0.1:\d+ cannot be reached from here: .*This is a bootstrap address; its cluster may not be started yet/,
  );

  const peer = startMuster(['up', files[0]], { env: { MUSTER_HTTP_BIND: '127.0.0.1:0' } });
  await eventually({
    what: 'muster doctor says what may keep the peer from reaching this agent',
    deadlineMs: 30_000,
    read: async () => (await doctor()).stdout,
    until: (text) =>
      text.includes(
        `c0 cannot connect to this agent at 127.0.0.1:${gossip}. Check that this agent is running and has joined`,
      ) && text.includes('correct gossip.advertise'),
  });
  const foreign = await createMesh();
  const stranger = await runMuster([
    'invite',
    'c2',
    '--dir',
    foreign.folder,
    '--host',
    '127.0.0.1',
    '--gossip-port',
    `${gossip}`,
  ]);
  await writeFile(join(parent, 'c.yaml'), stranger.stdout);
  const refused = await runMuster(['doctor', '--config', join(parent, 'c.yaml')], {
    env: { ...env, MUSTER_JOIN: `127.0.0.1:${other}` },
  });
  expect(refused.stdout).toMatch(/cannot be reached from here: .*CA/);
  expect(refused.stdout).not.toContain('may not be started yet');

  const agent = startMuster(['up', files[1]], {
    env: { ...env, MUSTER_GOSSIP_INTERVAL: '200ms', MUSTER_RPC_TIMEOUT: '2s' },
  });
  onTestFinished(() => void [peer.kill('SIGKILL'), agent.kill('SIGKILL')]);
  await eventually({
    what: 'muster doctor finds no problem',
    deadlineMs: 30_000,
    read: doctor,
    until: ({ code }) => code === 0,
  });
  expect((await doctor()).stdout).toContain(
    `ok       peer          c0 at 127.0.0.1:${other}: connections work in both directions`,
  );
  const { stdout: ofOther } = await runMuster(['doctor', '--config', files[0]], { env: { MUSTER_HTTP: endpoint } });
  expect(ofOther).toContain(`problem  agent         ${endpoint} is the agent of c1: restart it if you have changed`);
  expect(ofOther).toContain('its nodeId to c0. Otherwise set --http or MUSTER_HTTP to');
  peer.kill('SIGKILL');
  await eventually({
    what: 'the peer is shown as dead',
    deadlineMs: 30_000,
    read: async () => (await fetch(`${endpoint}${MEMBERLIST}`)).json() as Promise<readonly MemberJson[]>,
    until: (members) => members.some(({ id, peerState }) => id === 'c0' && peerState === 'DEAD'),
  });
  expect((await doctor()).stdout).toContain(`problem  peer          c0 at 127.0.0.1:${other} cannot be reached`);
});

test('muster doctor: still checks the peers when a valid certificate has to be renewed soon', async () => {
  const { parent, folder } = await createMesh();
  const [gossip = 0, other = 0, web = 0] = await reservePorts(3);
  await runMuster(['invite', 'c1', '--dir', folder, '--host', '127.0.0.1', '--gossip-port', String(other)]);
  const invitation = parseInviteFlags('c0', { host: '127.0.0.1', gossipPort: String(gossip), days: '365' });
  if (!invitation.ok) throw new Error(invitation.error.join());
  const issued = await inviteCluster(folder, invitation.value, invokedAt(Date.now() - 300 * DAY_MS));
  if (!issued.ok) throw new Error(issued.error);
  const file = join(parent, 'c0.yaml');
  await writeFile(file, issued.value.config);
  const env = { MUSTER_HTTP_BIND: `127.0.0.1:${web}`, MUSTER_API_ENDPOINT: `http://127.0.0.1:${web}` };
  const { stdout } = await runMuster(['doctor', '--config', file], { env });
  expect(stdout).toContain('renew it, such as with "muster renew"');
  expect(stdout).toContain(`problem  peer          127.0.0.1:${other} cannot be reached from here`);
});

test('muster invite: warns on a terminal that the file contains a private key', async (context) => {
  const { folder } = await createMesh();
  const terminal = new Terminal(context, musterThere(['invite', 'prod-eu', '--dir', folder, '--host', '127.0.0.1']));
  await terminal.ended;
  expect(terminal.text).toContain(
    `muster invite: this contains a private key. Add "--output ${folder}/prod-eu.yaml" to write it to a file`,
  );
  expect(terminal.text).toContain('EXIT 0');
});

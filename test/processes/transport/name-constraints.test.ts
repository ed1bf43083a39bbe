import { execFile } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, onTestFinished, test } from 'vitest';
import { HANG_MS } from '../../helpers/general/patience.ts';
import { runMuster } from '../../helpers/general/program.ts';
import { agentsOf } from '../../helpers/node/agents.ts';
import { makeCertificate } from '../../helpers/platform/certificates.ts';
import { AuthProcess } from '../../helpers/sign-in/auth-process.ts';
import { FakeCluster } from '../../helpers/sign-in/fake-cluster.ts';

async function constrainedCa(folder: string, name: string, constraints: string): Promise<string> {
  const key = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes', '-keyout', join(folder, 'ca.key')];
  const extensions = ['-addext', `nameConstraints=${constraints}`];
  return (await promisify(execFile)('openssl', ['req', '-x509', ...key, '-subj', `/CN=${name}`, ...extensions])).stdout;
}

test('name constraints of a listed CA: both servers warn at the start and after a change, and doctor warns', async (context) => {
  const agents = agentsOf(context);
  const folder = await agents.directory();
  const path = (name: string): string => join(folder, name);
  const cluster = new FakeCluster();
  const [issuer, node] = [await agents.ca, await agents.certify('eu')];
  const names = [
    { type: 6 as const, value: `spiffe://${agents.mesh}/auth/eu` },
    { type: 7 as const, ip: '127.0.0.1' },
  ];
  const auth = await makeCertificate({ issuer, names });
  const kubeconfig = {
    'current-context': 'test',
    contexts: [{ name: 'test', context: { cluster: 'test' } }],
    clusters: [{ name: 'test', cluster: { server: await cluster.listen() } }],
  };
  await writeFile(path('kubeconfig'), JSON.stringify(kubeconfig));
  await writeFile(path('users.yaml'), 'users: []');
  const list = async (name: string, constraints: string) =>
    writeFile(path('ca.crt'), `${issuer.cert}\n${await constrainedCa(folder, name, constraints)}`);
  await list('partner', 'critical,permitted;URI:partner.example');

  const agent = await agents.start('eu', '--gossip-tls-ca', path('ca.crt'));
  const env = {
    MUSTER_MESH: agents.mesh,
    MUSTER_NODE_ID: 'eu',
    MUSTER_GOSSIP_TLS_CA: path('ca.crt'),
    MUSTER_GOSSIP_TLS_CERT: node.cert,
    MUSTER_GOSSIP_TLS_KEY: node.key,
  };
  const flags = ['--auth-kubeconfig', path('kubeconfig'), '--auth-users-file', path('users.yaml')];
  const server = new AuthProcess([...flags, '--auth-agent', `http://${agent.http}`], undefined, {
    env: { ...env, MUSTER_AUTH_TLS_CERT: auth.cert, MUSTER_AUTH_TLS_KEY: auth.key },
  });
  onTestFinished(async () => {
    server.kill('SIGKILL');
    await server.exited;
  });
  await server.ready();
  const named = () =>
    [JSON.stringify(agent.logged('CA_CONSTRAINTS_IGNORED')), server.output].map((log) => log.match(/(?<=CN=)\w+/g));
  await expect.poll(named, { timeout: HANG_MS }).toEqual([['partner'], ['partner']]);

  const { stdout } = await runMuster(['doctor'], { env: { ...env, MUSTER_HTTP: `http://${agent.http}` } });
  expect(stdout).toMatch(/^warning +certificate +The CA "CN=partner" .* has name constraints/m);

  await list('vendor', 'excluded;DNS:example.com');
  const both = ['partner', 'vendor'];
  await expect.poll(named, { timeout: HANG_MS }).toEqual([both, both]);
});

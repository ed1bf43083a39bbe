import { execFile } from 'node:child_process';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { eventually } from '../../helpers/general/eventually.ts';
import { runMuster } from '../../helpers/general/program.ts';
import type { AgentProcess } from '../../helpers/node/agent-process.ts';
import { agentsOf } from '../../helpers/node/agents.ts';
import { makeCa } from '../../helpers/platform/certificates.ts';
import { ApiServer } from '../lab/api-server.ts';

const CHANGED_MS = 90_000;

/** Creates a service account without bindings, and returns the token that Kubernetes puts into its Secret. */
async function tokenOfNewAccount(server: ApiServer, folder: string): Promise<string> {
  const kubectl = async (...args: readonly string[]) => server.run('kubectl', ...args);
  const manifest = join(folder, 'secret.json');
  const metadata = { name: 'muster-health', annotations: { 'kubernetes.io/service-account.name': 'muster-health' } };
  const secret = { apiVersion: 'v1', kind: 'Secret', type: 'kubernetes.io/service-account-token', metadata };
  await writeFile(manifest, JSON.stringify(secret));
  await kubectl('create', 'namespace', 'muster');
  await kubectl('create', 'serviceaccount', 'muster-health');
  await kubectl('create', '--filename', manifest);
  const read = async (): Promise<string> =>
    (await kubectl('get', 'secret', 'muster-health', '--output', 'jsonpath={.data.token}')).stdout;
  await eventually({ what: 'the Secret has a token', deadlineMs: CHANGED_MS, read, until: (token) => token !== '' });
  return Buffer.from(await read(), 'base64').toString();
}

async function shows(agent: AgentProcess, status: string, message: RegExp): Promise<void> {
  await agent.waitFor(
    ([own]) => own?.apiServer.status === status && message.test(own.apiServer.message ?? ''),
    CHANGED_MS,
    `${status} with the message ${message}`,
  );
}

test('without anonymous access only an agent with a token knows whether etcd is alive', {
  timeout: 400_000,
}, async (context) => {
  const server = await ApiServer.start('127.0.0.1', { 'anonymous-auth': 'false' });
  onTestFinished(async () => server.stop());
  await server.startControllers('serviceaccount-token-controller');
  const agents = agentsOf(context);
  const folder = await agents.directory();
  const tokenFile = join(folder, 'token');
  const flags = ['--api-endpoint', server.url, '--api-ca-file', server.authority];
  const withToken = await agents.start('with', ...flags, '--api-token-file', tokenFile);
  const without = await agents.start('without', ...flags);
  await shows(without, 'UNKNOWN', /^the health check returned 401 without a token; set --api-token-file/);
  await shows(withToken, 'UNKNOWN', /--api-token-file does not exist yet/);

  await writeFile(tokenFile, await tokenOfNewAccount(server, folder));
  await shows(withToken, 'READY', /^$/);

  await server.killEtcd();
  await shows(withToken, 'NOT_READY', /^the health check returned 500$/);
  expect(await without.memberlist()).toMatchObject([{ apiServer: { status: 'UNKNOWN' } }]);
});

describe('what an agent publishes of a real API server', () => {
  let server: ApiServer;
  beforeAll(async () => {
    server = await ApiServer.start();
  });
  afterAll(async () => server.stop());

  test('without an endpoint, a reachable cluster is checked at its inner address, and doctor exits 0', async (context) => {
    const flags = ['--api-check-url', `${server.url}/readyz`, '--api-ca-file', server.authority];
    const hq = await agentsOf(context).start('hq', ...flags);
    await shows(hq, 'READY', /^$/);
    expect(await hq.memberlist()).toMatchObject([
      { health: 'HEALTHY', state: { apiEndpoint: '', kubernetesVersion: expect.stringMatching(/^v1\./) } },
    ]);
    const env = { MUSTER_HTTP: `http://${hq.http}`, MUSTER_GOSSIP_BIND: hq.gossip };
    expect(await runMuster(['doctor'], { env })).toMatchObject({
      code: 0,
      stdout: expect.stringMatching(/^ok +API server +is ready inside the cluster$/m),
    });
  });

  test('with a CA bundle of 6 KB, kubectl works with the entry of muster kubeconfig', async (context) => {
    const agents = agentsOf(context);
    const folder = await agents.directory();
    const [bundle, kubeconfig] = [join(folder, 'ca.crt'), join(folder, 'kubeconfig')];
    const others = await Promise.all(Array.from({ length: 10 }, async () => `${(await makeCa()).cert}\n`));
    const pem = others.toSpliced(8, 0, await readFile(server.authority, 'utf8')).join('');
    expect(pem.length).toBeGreaterThan(6_000);
    await writeFile(bundle, pem);
    const agent = await agents.start('shift', '--api-endpoint', server.url, '--api-ca-file', bundle);
    await shows(agent, 'READY', /^$/);
    const env = { MUSTER_HTTP: `http://${agent.http}`, KUBECONFIG: kubeconfig };
    expect(await runMuster(['kubeconfig', '--merge'], { env })).toMatchObject({ code: 0 });
    const args = ['--kubeconfig', kubeconfig, '--context=shift', '--token=secret', 'auth', 'whoami'];
    expect((await promisify(execFile)('kubectl', args)).stdout).toContain('admin');
  });
});

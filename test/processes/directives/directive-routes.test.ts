import { createPrivateKey } from 'node:crypto';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { request } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { shortKey } from '../../../src/base/metadata.ts';
import { DIRECTIVE_RESULTS, DIRECTIVES_PATH, HELD_DIRECTIVES, portionsOf } from '../../../src/directives/api.ts';
import { directiveJson } from '../../../src/directives/json.ts';
import { policyProofHeaders } from '../../../src/directives/proof.ts';
import { signDirective } from '../../../src/directives/signature.ts';
import { newUserKey } from '../../../src/platform/security/user-key.ts';
import { type Directive, MAX_DIRECTIVES } from '../../../src/store/directive.ts';
import { DirectiveSet } from '../../../src/store/directive-set.ts';
import { runInProcess } from '../../helpers/cli/in-process.ts';
import { MESH, PolicyAuthor } from '../../helpers/directives/policy-author.ts';
import { responseOf } from '../../helpers/general/http-messages.ts';
import { HANG_MS } from '../../helpers/general/patience.ts';
import { FakeCluster } from '../../helpers/sign-in/fake-cluster.ts';
import { CLUSTER, startAgent, startAuthServer } from '../../helpers/sign-in/policy-cluster.ts';

const { pem, publicKey } = newUserKey();
const KEY = createPrivateKey(pem);
const KEYS = [publicKey];
const JSON_TYPE = { 'content-type': 'application/json' };
const MEMBERLIST = '/api/v1alpha1/memberlist';

interface Server {
  readonly url: string;
}

const soon = <Value>(read: () => Value) => expect.poll(read, { timeout: HANG_MS });
const sign = (name: string, version = 1, mesh = MESH): Directive =>
  signDirective({ kind: 'note', name, version, content: Uint8Array.of(1) }, mesh, KEY);
const checksumOf = (...directives: readonly Directive[]): string => new DirectiveSet(directives).checksum;

async function post({ url }: Server, body: object): Promise<Response> {
  return fetch(url + DIRECTIVES_PATH, { method: 'POST', headers: JSON_TYPE, body: JSON.stringify(body) });
}

async function send(server: Server, ...directives: readonly Directive[]): Promise<readonly string[]> {
  const response = await post(server, { directives: directives.map(directiveJson) });
  return DIRECTIVE_RESULTS.parse(await response.json()).results.map(({ outcome }) => outcome);
}

async function proven({ url }: Server, path: string, { method = 'GET', server = CLUSTER } = {}): Promise<Response> {
  const headers = policyProofHeaders(KEY, { mesh: MESH, server, method, path }, Date.now());
  return fetch(url + path, { method, headers });
}

const heldAt = async (server: Server) => HELD_DIRECTIVES.parse(await (await proven(server, DIRECTIVES_PATH)).json());
const readiness = async ({ url }: Server): Promise<unknown> => (await fetch(`${url}/readyz`)).json();

async function startCluster(cluster = new FakeCluster()) {
  const agent = await startAgent(KEYS);
  const auth = await startAuthServer(KEYS, cluster, agent.url);
  await soon(async () => readiness(auth)).toMatchObject({ status: 'ready' });
  return { agent, auth, cluster };
}

async function readTokenFile(): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'muster-directives-'));
  onTestFinished(async () => rm(folder, { recursive: true }));
  await writeFile(join(folder, 'tokens'), `read ${'r'.repeat(32)}\n`, { mode: 0o600 });
  return join(folder, 'tokens');
}

describe('the routes for directives', () => {
  it.each(['agent', 'auth'] as const)('give each directive its outcome, and refuse bad input: %s', async (name) => {
    const server = (await startCluster())[name];
    const forged = { ...sign('forged'), version: 2 };
    const foreign = [new PolicyAuthor().sign('other key'), sign('other mesh', 1, 'other')];
    expect(await send(server, sign('a', 2), forged, ...foreign, sign('b', Date.now() + 48 * 3_600_000))).toEqual([
      'added',
      'untrusted',
      'untrusted',
      'untrusted',
      'ahead',
    ]);
    expect(await send(server, sign('a', 2), sign('a', 1))).toEqual(['known', 'superseded']);
    expect(await heldAt(server)).toMatchObject({
      mesh: MESH,
      cluster: CLUSTER,
      keys: KEYS,
      directives: [{ version: 2 }],
    });

    const invalid = await post(server, { directives: [{ ...directiveJson(forged), version: -1 }] });
    expect(await invalid.json()).toMatchObject({ message: expect.stringContaining('directives.0.version') });
    const many = await post(server, { directives: Array.from({ length: 257 }, () => directiveJson(forged)) });
    expect(await many.json()).toMatchObject({ code: 'INVALID_INPUT' });
  });

  it('say that a cluster without keys takes none, and it publishes nothing', async () => {
    const agent = await startAgent([]);
    expect(await (await post(agent, { directives: [] })).json()).toMatchObject({ code: 'NO_POLICY_KEYS' });
    expect(agent.node.driver.metadata.observations).toEqual({});
  });

  it('limit the large bodies in progress, and still take a small one', async () => {
    const agent = await startAgent(KEYS);
    const headers = { ...JSON_TYPE, 'content-length': 1 << 20 };
    const uploads = Array.from({ length: 5 }, () => request(agent.url + DIRECTIVES_PATH, { method: 'POST', headers }));
    const responses = uploads.map(async (upload) => responseOf(upload));
    for (const upload of uploads) upload.write('{');
    expect(await Promise.any(responses)).toMatchObject({ statusCode: 503 });
    expect(await send(agent, sign('a'))).toEqual(['added']);
    for (const upload of uploads) upload.destroy();
  });

  it('open an auth server only to a proof for this server and request', async () => {
    const { auth } = await startCluster();
    for (const path of [DIRECTIVES_PATH, MEMBERLIST, '/api/v1alpha1/sessions']) {
      expect((await proven(auth, path)).status).toBe(200);
      expect((await proven(auth, path, { server: 'prod-us' })).status).toBe(401);
      expect((await fetch(auth.url + path)).status).toBe(401);
    }
    expect((await proven(auth, '/api/v1alpha1/ticket', { method: 'POST' })).status).toBe(200);
    expect((await proven(auth, '/api/v1alpha1/login', { method: 'POST' })).status).toBe(401);
    expect((await proven(auth, '/api/v1alpha1/events')).status).toBe(401);
    expect((await proven(auth, '/api/v1alpha1/outages')).status).toBe(401);
  });

  it('take and list 10,000 directives, which reach the agent and the cluster', async () => {
    const { agent, auth } = await startCluster();
    const all = Array.from({ length: MAX_DIRECTIVES }, (_, index) => sign(`user-${index}@example.com`));
    for (const portion of portionsOf(all)) await send(auth, ...portion);
    expect(await send(auth, sign('one more'))).toEqual(['full']);
    const { checksum } = new DirectiveSet(all);
    // Each receiver verifies all signatures, and each read lists all directives.
    const patiently = { timeout: 4 * HANG_MS, interval: 1_000 };
    await expect
      .poll(() => agent.node.driver.metadata.observations.policy, patiently)
      .toMatchObject({ held: checksum, enforced: checksum });
    expect((await heldAt(auth)).directives).toHaveLength(MAX_DIRECTIVES);
    const replica = await startAuthServer(KEYS, new FakeCluster(), agent.url);
    await expect.poll(async () => (await heldAt(replica)).checksum, patiently).toBe(checksum);
  }, 300_000);
});

describe('an auth server and its agent', () => {
  it('exchange directives with a read token, also after a restart of the agent', async () => {
    const flags = { httpTokenFile: await readTokenFile() };
    const agent = await startAgent(KEYS, flags);
    const auth = await startAuthServer(KEYS, new FakeCluster(), agent.url, flags);
    await send(auth, sign('a'));
    await send(agent, sign('b'));
    const both = checksumOf(sign('a'), sign('b'));
    const published = { keys: [shortKey(publicKey)], held: both, enforced: both, matchesAliases: true };
    await soon(() => agent.node.driver.metadata.observations.policy).toEqual(published);
    expect([agent.codes, auth.codes]).toEqual(Array(2).fill(expect.arrayContaining(['DIRECTIVE_ADDED'])));
    expect((await fetch(agent.url + DIRECTIVES_PATH)).status).toBe(401);
    expect((await proven(agent, DIRECTIVES_PATH, { server: 'prod-us' })).status).toBe(401);
    expect((await heldAt(agent)).checksum).toBe(both);

    await agent.stop();
    const restarted = await startAgent(KEYS, { ...flags, httpBind: agent.address });
    await soon(() => restarted.node.driver.metadata.observations.policy).toEqual(published);
  });

  it('show that nothing is enforced once the auth server has stopped', async () => {
    const { agent, auth } = await startCluster();
    const shown = async (...args: readonly string[]) => (await runInProcess(args, { MUSTER_HTTP: agent.url })).stdout;
    await soon(async () => shown('info')).toMatch(/^policy +enforced \(nothing published, key /m);
    expect(await shown('describe', CLUSTER)).toMatch(/^Policy: +enforced/m);
    const page = await fetch(`${agent.url}/members/${CLUSTER}`, { headers: { accept: 'text/html' } });
    expect(await page.text()).toMatch(/<dt>Policy<\/dt><dd><bdi[^>]*>none<.*<dt>Policy keys/s);
    expect(await agent.metrics.scrape()).toContain('muster_policy_lagging 0');
    await auth.stop();
    await soon(() => agent.node.driver.metadata.observations.policy?.enforced).toBeUndefined();
    expect(await agent.metrics.scrape()).toContain('muster_policy_lagging 1');
  });

  it('sign nobody in until the stored directives are read', async () => {
    const cluster = new FakeCluster();
    cluster.isDown = true;
    const auth = await startAuthServer(KEYS, cluster, (await startAgent(KEYS)).url);
    const warnings = [expect.stringContaining('the stored directives cannot be read')];
    await soon(async () => readiness(auth)).toMatchObject({ status: 'not_ready', warnings });
    expect((await proven(auth, DIRECTIVES_PATH)).status).toBe(503);
    cluster.isDown = false;
    await soon(async () => (await proven(auth, DIRECTIVES_PATH)).status).toBe(200);
  });

  it('enforce without the right to store, and say what to apply', async () => {
    const { agent, auth } = await startCluster(Object.assign(new FakeCluster(), { lacksDirectiveSets: true }));
    await send(agent, sign('a'));
    await soon(async () => (await heldAt(auth)).checksum).toBe(checksumOf(sign('a')));
    const problem = expect.stringContaining('--print-manifest | kubectl apply -f -"');
    expect(await readiness(auth)).toEqual({ status: 'ready', warnings: [problem] });
    await soon(() => agent.node.driver.metadata.observations.policy).toEqual({
      keys: [shortKey(publicKey)],
      held: checksumOf(sign('a')),
      problem,
    });
  });

  it('report a label that only the agent has as a problem', async () => {
    const agent = await startAgent(KEYS, { label: ['env=prod'] });
    const auth = await startAuthServer(KEYS, new FakeCluster(), agent.url);
    const problem = expect.stringMatching(/^agent and sign-in server have different labels: .*see env/);
    await soon(() => agent.node.driver.metadata.observations.policy).toMatchObject({ problem });
    expect(await readiness(auth)).toEqual({ status: 'ready', warnings: [problem] });
    await auth.stop();
    await startAuthServer(KEYS, new FakeCluster(), agent.url, { label: ['env=prod'] });
    await soon(() => agent.node.driver.metadata.observations.policy?.problem).toBeUndefined();
  });

  it('report a label that was set over HTTP once the policy selects by it', async () => {
    const { agent } = await startCluster();
    agent.node.setMetadata({ ...agent.node.driver.metadata.current, labels: { env: 'prod' } });
    const grants = [{ role: 'view', period: '1h', clusters: 'env!=prod' }];
    const content = Buffer.from(JSON.stringify({ rules: [{ when: { groups: 'dev' }, grants }] }));
    await send(agent, signDirective({ kind: 'policy', name: '', version: 1, content }, MESH, KEY));
    await soon(() => agent.node.driver.metadata.observations.policy?.problem).toContain(
      'the policy would select differently',
    );
  });

  it('report no directives as enforced while the sessions cannot be read', async () => {
    const { agent, cluster } = await startCluster();
    await soon(() => agent.node.driver.metadata.observations.policy?.enforced).toBe(checksumOf());
    cluster.refuse = ({ path }) => (path.includes('/signins') ? { status: 500, message: 'no storage' } : undefined);
    await send(agent, sign('a'));
    await soon(() => agent.node.driver.metadata.observations.policy).toMatchObject({
      held: checksumOf(sign('a')),
      enforced: checksumOf(),
      problem: 'no session can be ended: no storage',
    });
    cluster.refuse = undefined;
    await soon(() => agent.node.driver.metadata.observations.policy?.enforced).toBe(checksumOf(sign('a')));
  });

  it('fetch the directives of a key that a reload adds', async () => {
    const second = new PolicyAuthor();
    const agent = await startAgent([...KEYS, second.publicKey]);
    const note = second.sign('b');
    await send(agent, sign('a'), note);
    const auth = await startAuthServer(KEYS, new FakeCluster(), agent.url);
    await soon(() => agent.node.driver.metadata.observations.policy?.enforced).toBe(checksumOf(sign('a')));
    auth.setKeys([...KEYS, second.publicKey]);
    await soon(() => agent.node.driver.metadata.observations.policy?.enforced).toBe(checksumOf(sign('a'), note));
  });
});

import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { parse } from 'yaml';
import type { ListedMember } from '../../../src/remote/agent-api.ts';
import { accountInToken } from '../../../src/sign-in/auth/sessions/objects.ts';
import { codeBlock } from '../../cluster/lab/manual.ts';
import { outputOf } from '../../helpers/admin/invited-mesh.ts';
import { eventually } from '../../helpers/general/eventually.ts';
import { HANG_MS } from '../../helpers/general/patience.ts';
import { reservePorts } from '../../helpers/general/ports.ts';
import { auditRecordsIn } from '../../helpers/platform/audit-log.ts';
import { AuthProcess } from '../../helpers/sign-in/auth-process.ts';
import { startIdentityProvider } from '../../helpers/sign-in/identity-provider.ts';
import { ApiServer } from '../lab/api-server.ts';
import { prepareForAuthServer } from '../lab/documented.ts';
import { startKubelet } from '../lab/kubelet.ts';
import { PageClient } from '../lab/page-client.ts';

// `eu` is the gateway, and gives Alice no role. `store` only dials out. Each test begins where the one before has
// ended.

const BLOCKED = 'An administrator has blocked you';
const PODS = 'kubectl --context store get pods --namespace shop';
const documented = (heading: string): string => codeBlock('sign-in/offboarding.md', heading, 'sh');

/** Who is at the provider. */
const account = {
  id: 'alice',
  groups: ['developers'],
  claims: { upn: 'asmith@corp.example.com' } as Record<string, string>,
};
const cleanUps: (() => unknown)[] = [];
let folder: string;
let gateway: string;
let issuer: string;
let storeApi: ApiServer;
let store: AuthProcess;

const path = (...names: readonly string[]): string => join(folder, ...names);
const logIn = (flags = ''): string => `muster login ${gateway} --ca ${path('admin/acme/ca.crt')} ${flags}`;

/** Starts a command in somebody's home directory. */
function start(who: string, script: string) {
  const env = { HOME: path(who), PATH: `${path('bin')}:${process.env['PATH']}`, BROWSER: path('bin/browser') };
  const seen = { code: undefined as unknown, stdout: '', stderr: '' };
  const child = execFile('bash', ['-ec', script], { cwd: path(who), env });
  for (const name of ['stdout', 'stderr'] as const) {
    child[name]?.on('data', (text: string) => {
      seen[name] += text;
    });
  }
  const finished = new Promise<typeof seen>((done) => {
    child.once('close', (code) => done(Object.assign(seen, { code })));
  });
  cleanUps.push(() => child.kill('SIGKILL'));
  return { seen, finished };
}

const shell = async (who: string, script: string) => start(who, script).finished;

async function succeed(who: string, script: string): Promise<string> {
  const { code, stdout, stderr } = await shell(who, script);
  expect(code, `${script}: ${stdout}${stderr}`).toBe(0);
  return stdout;
}

async function startMember(id: string, flags: readonly string[], api: ApiServer, cluster: object) {
  await prepareForAuthServer(api, path(`${id}.kubeconfig`));
  const [http] = await reservePorts(1);
  const config = parse(await outputOf(['invite', id, '--dir', path('admin/acme'), ...flags])) as Record<string, object>;
  const settings = {
    ...config,
    http: { bind: `127.0.0.1:${http}` },
    cluster: { ...config['cluster'], ...cluster, apiCaFile: api.authority, labels: { name: id } },
    auth: { ...config['auth'], kubeconfig: path(`${id}.kubeconfig`), trustedGateways: ['eu'] },
  };
  await writeFile(path(`${id}.yaml`), JSON.stringify(settings));
  const up = new AuthProcess([path(`${id}.yaml`)], ['up']);
  cleanUps.push(async () => {
    up.kill('SIGTERM');
    await up.exited;
  });
  return { up, agent: `http://127.0.0.1:${http}` };
}

/** `muster up` is the agent, and runs the auth server as its child. */
function signalStore(name: NodeJS.Signals): void {
  const child = Number(readFileSync(`/proc/${store.pid}/task/${store.pid}/children`, 'utf8'));
  store.kill(name);
  if (child > 0) process.kill(child, name);
}

async function untilStoreHasNoSessionOf(subject: string): Promise<void> {
  await eventually({
    what: `store has no session of ${subject}`,
    read: async () => (await storeApi.run('kubectl', 'get', 'signins', '-o=jsonpath={..subject}')).stdout,
    until: (subjects) => !subjects.includes(subject),
  });
}

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'muster-block-'));
  cleanUps.push(async () => rm(folder, { recursive: true, force: true, maxRetries: 5 }));
  await Promise.all(['bin', 'admin', 'alice', 'bot', 'job'].map(async (name) => mkdir(path(name))));
  const script = async (name: string, line: string) =>
    writeFile(path('bin', name), `#!/bin/sh\nexec ${line}\n`, { mode: 0o755 });
  await script('muster', `"${process.execPath}" "${resolve('dist/src/cli/main.js')}" "$@"`);
  await script('browser', 'curl --silent --location --cookie "" "$1"');
  const [gossip, auth] = await reservePorts(2);
  gateway = `https://127.0.0.1:${auth}`;
  const provider = await startIdentityProvider('muster', [], undefined, account, [
    { client_id: 'page', token_endpoint_auth_method: 'none', redirect_uris: [`${gateway}/login/callback`] },
  ]);
  issuer = provider.url;
  cleanUps.push(provider.stop);

  // The stand-in for the kubelet speaks no SPDY, and streamed lists need a newer etcd.
  const gates = { 'feature-gates': 'TranslateStreamCloseWebsocketRequests=false,WatchList=false' };
  const apis = await Promise.all([ApiServer.start(), ApiServer.start('127.0.0.1', gates)]);
  cleanUps.push(async () => Promise.all(apis.map(async (api) => api.stop())));
  const [euApi] = apis;
  [, storeApi] = apis;
  await storeApi.startControllers();
  await outputOf(['init', 'acme', '--dir', path('admin/acme')]);
  const flags = ['--host=127.0.0.1', `--gossip-port=${gossip}`, `--auth-port=${auth}`];
  const eu = await startMember('eu', flags, euApi, { apiEndpoint: euApi.url });
  store = (await startMember('store', ['--outbound'], storeApi, { apiCheckUrl: `${storeApi.url}/readyz` })).up;
  const kubelet = await startKubelet(storeApi);
  cleanUps.push(() => kubelet.stop());

  const key = parse(await succeed('bot', 'muster key new key')) as object;
  const grants = [{ role: 'edit', namespaces: ['shop'], period: '1h' }];
  const policy = {
    oidc: { issuer, clientId: 'muster', pageClientId: 'page' },
    users: [{ name: 'bot', ...key, groups: ['developers', 'security'] }],
    rules: [
      { when: { groups: 'developers' }, clusters: 'name=store', grants },
      { when: { groups: 'security' }, auditor: true },
    ],
  };
  await writeFile(path('admin/policy.yaml'), JSON.stringify(policy));
  await Promise.all([eu.up.ready(), store.ready()]);
  await eventually({
    what: 'the outbound cluster has a link',
    deadlineMs: 30_000,
    read: async () => (await (await fetch(`${eu.agent}/api/v1alpha1/memberlist`)).json()) as readonly ListedMember[],
    until: (listed) => listed.some(({ state }) => (state.tunnelRelays ?? []).length > 0),
  });
  await succeed('admin', 'muster policy apply policy.yaml --yes');
  await Promise.all([succeed('alice', logIn()), succeed('bot', logIn('--key key'))]);
});
afterAll(async () => {
  for (const cleanUp of cleanUps.toReversed()) await cleanUp();
});

test('muster sessions lists an outbound cluster with the policy key, and for auditors only with a login', async () => {
  const [table, json, ofAlice, unknown] = await Promise.all([
    succeed('admin', documented('See who is signed in')),
    succeed('bot', 'muster sessions -l name=store -o json'),
    shell('alice', 'muster sessions'),
    shell('admin', 'muster sessions --cluster stoer'),
  ]);
  expect(table).toMatch(/^USER .*\nalice@example.com +store +edit in shop +\S+Z +\S+Z\n$/);
  const until = expect.any(String);
  const common = {
    cluster: 'store',
    id: expect.any(String),
    account: expect.stringMatching(/^signin-/),
    since: expect.any(String),
    until,
  };
  const grants = [{ role: 'edit', namespaces: ['shop'], until }];
  expect(JSON.parse(json)).toEqual({
    sessions: [
      { ...common, grants, username: 'alice@example.com', source: 'oidc', subject: `${issuer}#alice` },
      { ...common, grants, aliases: [expect.stringMatching(/^MCow/)], username: 'bot', source: 'file', subject: 'bot' },
    ],
    missing: [],
  });
  expect(ofAlice).toMatchObject({
    code: 3,
    stdout: '',
    stderr: expect.stringMatching(/eu, store: No rule .* auditor/),
  });
  expect(unknown).toMatchObject({ code: 3, stderr: expect.stringContaining('no list from stoer') });
});

const page = new PageClient();

test('muster block ends a tunnelled exec, a watch, and the login of a browser with its channels', async () => {
  const exec = start('alice', 'exec kubectl --context store exec web --namespace shop -- sleep long');
  const watch = start('alice', `exec ${PODS} --watch`);
  const ofBot = start('bot', `exec ${PODS} --watch`);
  expect(await page.open(gateway)).toBe(200);
  await page.signIn(`${gateway}/clusters/store`);
  const { socket, messages } = await page.connect(gateway);
  onTestFinished(() => socket.terminate());
  const closed = new Promise((done) => socket.once('close', done));
  const payload = { cluster: 'store', apiVersion: 'v1', resource: 'pods', namespace: 'shop' };
  socket.send(JSON.stringify({ type: 'subscribe', channel: 'watch:pods', payload }));
  await eventually({
    what: 'all streams are open',
    read: () => JSON.stringify([exec.seen, watch.seen, ofBot.seen, messages]),
    until: () =>
      exec.seen.stdout === 'long' &&
      [watch.seen.stdout, ofBot.seen.stdout, messages.join()].every((text) => text.includes('web')),
  });
  const { token } = JSON.parse(await succeed('alice', 'muster credential --mesh acme store')).status;
  const direct = async () =>
    storeApi.run('kubectl', `--token=${token}`, 'get', 'pods', '--namespace=shop').then(() => 'works', String);
  expect([await direct(), exec.seen.code, watch.seen.code]).toEqual(['works', undefined, undefined]);

  const said = await succeed('admin', documented('Block'));
  expect(said).toContain(`alice@example.com has 2 sessions.\n  subject ${issuer}#alice\n`);
  expect(said).toContain('In force in 2 of 2 clusters.');

  await Promise.all([exec.finished, watch.finished]);
  expect(await closed).toBe(1008);
  expect(await page.fetch(`${gateway}/api/v1alpha1/memberlist`)).toMatchObject({
    status: 403,
    body: { code: 'BLOCKED' },
  });
  expect(await new PageClient().open(gateway)).toBe(403);
  const refusal = { code: 1, stderr: expect.stringContaining(BLOCKED) };
  const [refused, whoami] = await Promise.all([shell('alice', PODS), shell('alice', 'muster whoami')]);
  expect([refused, whoami]).toMatchObject([refusal, refusal]);
  expect(refused.stderr + whoami.stderr).not.toMatch(/no gateway|reached|no (?:auth|sign-in) server/);
  await untilStoreHasNoSessionOf('#alice');
  await eventually({
    what: 'the API server refuses the token',
    read: direct,
    until: (text) => text.includes('Unauthorized'),
  });
  expect(ofBot.seen.code).toBeUndefined();

  const alice = { username: 'alice@example.com', source: 'oidc' };
  const session = { ...alice, account: accountInToken(token) ?? 'none' };
  const forwarded = { gateway: 'eu', forwardedFor: '127.0.0.1' };
  const expected = [
    { audit: 'sign-in', ...session, ...forwarded },
    { audit: 'token', ...session, ...forwarded },
    { audit: 'block', name: alice.username, repeated: false },
    { audit: 'tunnel', to: 'api-server', ...session, ...forwarded },
    { audit: 'session-end', cause: 'blocked', ...session },
  ];
  await expect
    .poll(() => auditRecordsIn(store.output.match(/^\{.*\}$/gm) ?? []), { timeout: HANG_MS })
    .toEqual(expect.arrayContaining(expected.map((record) => expect.objectContaining(record))));
});

test('neither an old policy file nor a new e-mail address undoes a block', async () => {
  await succeed(
    'admin',
    'sed s/1h/2h/ policy.yaml | muster policy apply - --yes; muster policy apply policy.yaml --yes',
  );
  expect(await succeed('admin', 'muster block ALICE@example.com --yes')).toMatch(
    /blocked already.\n {2}subject .*#alice\n/,
  );
  account.claims['email'] = 'new@example.com';
  expect(await shell('alice', logIn())).toMatchObject({ code: 1, stderr: expect.stringContaining(BLOCKED) });
});

test('after muster unblock the user logs in again, and the old login of the browser stays ended', async () => {
  const mistyped = await shell('admin', 'muster unblock alcie@example.com --yes');
  expect(mistyped).toMatchObject({ code: 1, stderr: expect.stringMatching(/is not blocked; did you mean .alice@/) });
  await succeed('admin', documented('Unblock'));
  expect(await page.fetch(`${gateway}/api/v1alpha1/memberlist`)).toMatchObject({ status: 401 });
  expect(await succeed('alice', `${logIn()} && ${PODS}`)).toMatch(/new@example.com.*\bweb /s);
});

test('a cluster that is cut off is named, and enforces the block when it returns', async () => {
  signalStore('SIGSTOP');
  const [blocked, unknown, listed] = await Promise.all([
    shell('admin', 'muster block bot --yes --timeout 1s'),
    shell('admin', 'muster block nobody --yes --timeout 1s'),
    shell('admin', 'muster sessions'),
  ]).finally(() => signalStore('SIGCONT'));
  expect(blocked).toMatchObject({
    code: 3,
    stderr: '',
    stdout: expect.stringMatching(/Not confirmed by:\n(.*\n)? {2}.*store: /),
  });
  expect(unknown.stderr).toMatch(/nobody with the name .nobody. has a session in the clusters that have responded/);
  expect(listed).toMatchObject({ code: 3, stderr: expect.stringContaining('no list from store') });
  await succeed('admin', 'muster policy status --wait 60s');
  await untilStoreHasNoSessionOf('bot');
});

const VIEW = [{ role: 'view', period: '1h' }];
const pods = (context: string): string => `kubectl --context ${context} get pods --namespace shop`;
let jobKey: object;

/** The provider's users are named by `upn`, one rule names Alice's address, and the key of `job` has this name. */
async function applyNamingPolicy(nameOfJob: string) {
  jobKey ??= parse(await succeed('job', 'muster key new key')) as object;
  const policy = {
    oidc: { issuer, clientId: 'muster', pageClientId: 'page', nameClaim: 'upn' },
    users: [{ name: nameOfJob, ...jobKey, grants: VIEW }],
    rules: [{ when: { email: 'new@example.com' }, grants: VIEW }],
  };
  await writeFile(path('admin/policy.yaml'), JSON.stringify(policy));
  return shell('admin', 'muster policy apply policy.yaml --yes');
}

async function untilKubectlFails(who: string, context: string): Promise<void> {
  await eventually({
    what: `kubectl of ${who} fails in ${context}`,
    read: async () => shell(who, pods(context)),
    until: ({ code }) => code === 1,
  });
}

test('with nameClaim, a block of the e-mail address ends kubectl, logins and browsers, and policy explain agrees', async () => {
  expect(await applyNamingPolicy('job')).toMatchObject({ code: 0 });
  expect(await succeed('alice', `${logIn()} && ${PODS}`)).toMatch(/asmith@corp.example.com.*\bweb /s);
  const browser = new PageClient();
  expect(await browser.open(gateway)).toBe(200);
  expect(await succeed('admin', 'muster sessions --user New@example.com --user nobody')).toMatch(
    /^asmith@\S+ +store /m,
  );

  const blocked = await shell('admin', 'muster block new@example.com --yes');
  expect(blocked).toMatchObject({ code: 0, stderr: '', stdout: expect.stringContaining(`subject ${issuer}#alice\n`) });
  await untilKubectlFails('alice', 'store');
  expect(await shell('alice', logIn())).toMatchObject({ code: 1, stderr: expect.stringContaining(BLOCKED) });
  expect(await browser.fetch(`${gateway}/api/v1alpha1/memberlist`)).toMatchObject({ status: 403 });
  const explain = 'muster policy explain --claim upn=other --claim email=';
  expect(await succeed('admin', `${explain}new@example.com`)).toContain('other is BLOCKED');
  expect(await succeed('admin', `${explain}bob@example.com`)).toContain('other gets:');
  await succeed('admin', 'muster unblock new@example.com --yes');
});

test('a key stays blocked when a former policy gives its user the former name', async () => {
  expect(await applyNamingPolicy('renamed')).toMatchObject({ code: 0 });
  expect(await succeed('admin', 'muster block renamed --yes')).toMatch(/has 0 sessions.\n {2}key MCow/);
  expect(await applyNamingPolicy('job')).toMatchObject({ code: 0 });
  expect(await shell('job', logIn('--key key'))).toMatchObject({ code: 1, stderr: expect.stringContaining(BLOCKED) });
  expect(await succeed('admin', 'muster policy explain --user job')).toMatch(/^job is BLOCKED .* of renamed:/);
  expect(await shell('admin', 'muster unblock job --yes')).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('the block of "renamed" has the key'),
  });
  await succeed('admin', 'muster unblock renamed --yes');
  await succeed('job', `${logIn('--key key')} && ${PODS}`);
});

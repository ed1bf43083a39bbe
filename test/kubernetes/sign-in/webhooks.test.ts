import { execFile } from 'node:child_process';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { parse } from 'yaml';
import type { ListedMember } from '../../../src/remote/agent-api.ts';
import { outputOf } from '../../helpers/admin/invited-mesh.ts';
import { eventually } from '../../helpers/general/eventually.ts';
import { closedAddress, reservePorts } from '../../helpers/general/ports.ts';
import { runMuster } from '../../helpers/general/program.ts';
import { AuthProcess } from '../../helpers/sign-in/auth-process.ts';
import { ApiServer } from '../lab/api-server.ts';
import { prepareForAuthServer } from '../lab/documented.ts';

// One cluster with an admission webhook that is down.

const WEBHOOK = 'failed calling webhook "guard.example.com"';
const ACCOUNTS = '/api/v1/namespaces/muster-sessions/serviceaccounts?labelSelector=muster.internal/sign-in';
const USERS = ['alice', 'bob', 'carol'];
const [gossip, auth, http] = await reservePorts(3);
const url = `https://127.0.0.1:${auth}`;

let folder: string;
let api: ApiServer;
let up: AuthProcess;
const keys = new Map<string, object>();

const path = (...names: readonly string[]): string => join(folder, ...names);
const soon = <Value>(read: () => Value) => expect.poll(read, { timeout: 60_000, interval: 250 });
const kubectl = async (...args: readonly string[]): Promise<string> => (await api.run('kubectl', ...args)).stdout;
const muster = async (who: string, ...args: readonly string[]) =>
  runMuster(args, { env: { HOME: path(who), PATH: process.env['PATH'] ?? '' } });
const admin = async (...args: readonly string[]) => muster('admin', ...args, '--dir', path('acme'));
const logIn = async (who: string) =>
  muster(who, 'login', url, '--ca', path('acme/ca.crt'), '--key', path(`${who}.key`));

async function start(): Promise<void> {
  up = await new AuthProcess([path('eu.yaml')], ['up']).ready();
}

async function stop(): Promise<void> {
  up.kill('SIGTERM');
  await up.exited;
}

async function readiness(): Promise<unknown> {
  const curl = ['--silent', '--fail', '--noproxy', '*', '--cacert', path('acme/ca.crt'), `${url}/readyz`];
  return JSON.parse((await promisify(execFile)('curl', curl)).stdout);
}

async function published(): Promise<ListedMember | undefined> {
  const response = await fetch(`http://127.0.0.1:${http}/api/v1alpha1/memberlist`);
  return ((await response.json()) as readonly ListedMember[])[0];
}

const problem = async (): Promise<string> => (await published())?.state.policy?.problem ?? '';

async function apply(grant: object) {
  const users = USERS.map((name) => Object.assign({ name, grants: [{ period: '1h', ...grant }] }, keys.get(name)));
  await writeFile(path('policy.yaml'), JSON.stringify({ users }));
  return admin('policy', 'apply', path('policy.yaml'), '--yes');
}

/** Signs a user in, and returns a function that says whether the token of that login can read a namespace. */
async function signIn(who: string): Promise<() => Promise<boolean>> {
  expect(await logIn(who)).toMatchObject({ code: 0 });
  const { token } = JSON.parse((await muster(who, 'credential', '--mesh', 'acme', 'eu')).stdout).status;
  return async () =>
    kubectl(`--token=${token}`, 'get', 'pods', '--namespace=shop').then(
      () => true,
      (error: Error) => (/Unauthorized|Forbidden/.test(error.message) ? false : Promise.reject(error)),
    );
}

async function breakWebhook(operation: 'CREATE' | 'DELETE'): Promise<void> {
  const resources = ['serviceaccounts', 'rolebindings', 'clusterrolebindings'];
  const webhook = {
    name: 'guard.example.com',
    clientConfig: { url: `https://${await closedAddress()}/validate` },
    rules: [{ apiGroups: ['*'], apiVersions: ['*'], operations: [operation], resources }],
    failurePolicy: 'Fail',
    sideEffects: 'None',
    admissionReviewVersions: ['v1'],
  };
  const kind = { apiVersion: 'admissionregistration.k8s.io/v1', kind: 'ValidatingWebhookConfiguration' };
  await writeFile(path('webhook.json'), JSON.stringify({ ...kind, metadata: { name: 'guard' }, webhooks: [webhook] }));
  await kubectl('apply', '-f', path('webhook.json'));
  onTestFinished(async () => void (await removeWebhook()));
  const attempt = operation === 'CREATE' ? ['create', 'sa', 'other'] : ['delete', 'sa', 'muster-auth-server'];
  await soon(async () => kubectl(...attempt, '--dry-run=server').catch(String)).toContain(WEBHOOK);
}

const removeWebhook = async (): Promise<string> => kubectl('delete', '-f', path('webhook.json'), '--ignore-not-found');

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'muster-webhooks-'));
  api = await ApiServer.start();
  await prepareForAuthServer(api, path('kubeconfig'));
  // No controller runs, so the auth server alone deletes objects, and nothing else fills the role.
  const rules = [{ apiGroups: [''], resources: ['pods'], verbs: ['list'] }];
  await kubectl('patch', 'clusterrole', 'view', '--type=merge', '--patch', JSON.stringify({ rules }));
  await outputOf(['init', 'acme', '--dir', path('acme')]);
  const ports = ['--host=127.0.0.1', `--gossip-port=${gossip}`, `--auth-port=${auth}`];
  const config = parse(await outputOf(['invite', 'eu', '--dir', path('acme'), ...ports])) as Record<string, object>;
  const settings = {
    ...config,
    dataDir: undefined,
    gossip: { ...config['gossip'], bind: `127.0.0.1:${gossip}` },
    http: { bind: `127.0.0.1:${http}` },
    cluster: { ...config['cluster'], apiEndpoint: api.url, apiCaFile: api.authority },
    auth: { ...config['auth'], bind: `127.0.0.1:${auth}`, kubeconfig: path('kubeconfig') },
  };
  await writeFile(path('eu.yaml'), JSON.stringify(settings));
  for (const who of ['admin', ...USERS]) await mkdir(path(who));
  for (const who of USERS) keys.set(who, parse(await outputOf(['key', 'new', path(`${who}.key`)])) as object);
  await start();
  await eventually({
    what: 'the auth server is ready',
    deadlineMs: 60_000,
    read: async () => readiness().catch(() => undefined),
    until: (state) => state !== undefined,
  });
  const applied = await apply({ role: 'view' });
  if (applied.code !== 0) throw new Error(`the policy is not in force: ${applied.stdout}${applied.stderr}`);
});
afterAll(async () => {
  await stop();
  await api.stop();
  await rm(folder, { recursive: true });
});

test('a block is not in force while a webhook keeps the account, also after a restart', async () => {
  expect(await apply({ role: 'view', namespaces: ['shop'] })).toMatchObject({ code: 0 });
  const works = await signIn('alice');
  expect(await apply({ role: 'view' })).toMatchObject({ code: 0 });
  expect(await works()).toBe(true);

  await breakWebhook('DELETE');
  expect(await admin('block', 'alice', '--yes', '--timeout', '3s')).toMatchObject({ code: 3 });
  await soon(problem).toContain(WEBHOOK);
  await stop();
  await start();
  await soon(problem).toContain(WEBHOOK);
  expect(await admin('policy', 'status')).toMatchObject({ code: 3, stdout: expect.stringContaining(WEBHOOK) });
  expect(await admin('sessions')).toMatchObject({
    stdout: expect.stringMatching(/^alice +eu /m),
    stderr: expect.stringContaining('blocked, but still signed in to eu: alice'),
  });
  expect(await works()).toBe(true);

  await removeWebhook();
  expect(await admin('policy', 'status', '--wait', '60s')).toMatchObject({ code: 0 });
  expect(await works()).toBe(false);
  expect(await admin('sessions')).toMatchObject({ code: 0, stderr: expect.stringContaining('nobody is signed in') });
});

test('an account that a finalizer keeps after its SignIn is a problem, and muster sessions says so', async () => {
  await signIn('bob');
  const inSessions = '--namespace=muster-sessions';
  const account = (await kubectl('get', 'sa', inSessions, '--selector=muster.internal/sign-in', '-o=name')).trim();
  const finalize = async (finalizers: readonly string[]) =>
    kubectl('patch', account, inSessions, '--type=merge', '--patch', JSON.stringify({ metadata: { finalizers } }));
  await finalize(['example.com/keep']);
  await kubectl('delete', 'signins', '--all');
  const listed = await admin('sessions');
  expect(listed).toMatchObject({ code: 3, stderr: expect.stringContaining('1 ended session may still work') });
  expect(listed.stderr).not.toContain('nobody');
  await soon(problem).toContain('"example.com/keep"');
  await finalize([]);
  expect(await admin('policy', 'status', '--wait', '60s')).toMatchObject({ code: 0 });
});

test('sign-in is shown as failing while a webhook refuses new sessions, and recovers without a login', async () => {
  await breakWebhook('CREATE');
  const message = `no session can be created: ${WEBHOOK}`;
  await soon(published).toMatchObject({ authServer: { status: 'NOT_READY', message } });
  expect(await readiness()).toEqual({ status: 'ready', warnings: [message], signInError: message });
  const doctor = await muster('admin', 'doctor', '--config', path('eu.yaml'));
  expect(doctor).toMatchObject({ code: 3, stdout: expect.stringContaining(message) });
  expect(up.output).toContain('SESSION_CREATION_FAILS');

  await removeWebhook();
  await soon(published).toMatchObject({ authServer: { status: 'READY' } });
  expect(up.output).toContain('SESSION_CREATION_WORKS');
  onTestFinished(async () => {
    await muster('carol', 'logout');
    await soon(async () => api.get(ACCOUNTS)).not.toContain('carol');
  });
  expect(await (await signIn('carol'))()).toBe(true);
});

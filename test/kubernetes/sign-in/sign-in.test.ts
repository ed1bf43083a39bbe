import { execFile } from 'node:child_process';
import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { unixMillis } from '../../../src/base/brands.ts';
import { KubernetesClient } from '../../../src/platform/kubernetes/client.ts';
import { findAccess } from '../../../src/platform/kubernetes/find-access.ts';
import { checkAdmission } from '../../../src/sign-in/auth/operator/admission.ts';
import { SIGN_INS } from '../../../src/sign-in/auth/sessions/store.ts';
import { eventually } from '../../helpers/general/eventually.ts';
import { AuthProcess } from '../../helpers/sign-in/auth-process.ts';
import { describeImpersonation, IMPERSONATING, named } from '../../helpers/sign-in/impersonation-cases.ts';
import { describeSessions, EDIT, Replica, user, VIEW, type World } from '../../helpers/sign-in/session-cases.ts';
import { ApiServer } from '../lab/api-server.ts';
import { prepareForAuthServer } from '../lab/documented.ts';
import { applyManifest } from '../lab/manifest.ts';
import { WriteLimit } from '../lab/write-limit.ts';

const run = promisify(execFile);
const ended = new AbortController();
const TOKEN = 'alice-0123456789abcdef';
const USERS = `users:
  - name: alice
    token: ${TOKEN}
    groups: [shop]
    grants:
      - { role: view, period: 1h, priority: 1 }
      - { role: edit, period: 1h, namespaces: [shop] }
`;

let server: ApiServer;
let folder: string;
let kubeconfig: string;
let api: KubernetesClient;
let waitedMs = 0;

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'muster-sign-in-'));
  await writeFile(join(folder, 'users.yaml'), USERS);
  server = await ApiServer.start();
  await server.startControllers();
  kubeconfig = join(folder, 'auth-server.kubeconfig');
  await prepareForAuthServer(server, kubeconfig);
  api = new KubernetesClient(await findAccess({ kubeconfig }, {}), ended.signal);
  await eventually({
    what: 'the admission policy is in force',
    read: async () => kubectl('create', '--dry-run=server', '-f', await signInFile('mallory')).catch(String),
    until: (answer) => answer.includes('only the auth server'),
  });
  await eventually({
    what: 'the role edit has rules',
    read: async () => kubectl('get', 'clusterrole', 'edit', '--output=jsonpath={.rules}'),
    until: (rules) => rules.includes('configmaps'),
  });
});
afterEach(() => {
  waitedMs = 0;
  vi.useRealTimers();
});
afterAll(async () => {
  ended.abort();
  await server.stop();
  await rm(folder, { recursive: true });
});

const kubectl = async (...args: readonly string[]): Promise<string> => (await server.run('kubectl', ...args)).stdout;

/** Runs kubectl with a token. @returns its output or its error */
async function kubectlAs(token: string, ...args: readonly string[]): Promise<string> {
  const flags = ['--server', server.url, '--certificate-authority', server.authority, '--token', token];
  const outcome = await run('kubectl', [...flags, ...args], { env: { PATH: process.env['PATH'], HOME: folder } }).catch(
    String,
  );
  return typeof outcome === 'string' ? outcome : outcome.stdout;
}

/** Runs kubectl as the auth server. @returns its output or its error */
const asServer = async (...args: readonly string[]): Promise<string> =>
  run('kubectl', ['--kubeconfig', kubeconfig, ...args]).then(
    ({ stdout }) => stdout,
    (error: unknown) => String(error),
  );

const bindAsServer = async (binding: string, account: string) =>
  asServer(
    'create',
    'clusterrolebinding',
    binding,
    '--clusterrole=view',
    `--serviceaccount=${account}`,
    '--dry-run=server',
  );

const startServer = (...flags: readonly string[]): AuthProcess =>
  new AuthProcess(['--auth-kubeconfig', kubeconfig, '--auth-users-file', join(folder, 'users.yaml'), ...flags]);

const readiness = async ({ address }: AuthProcess): Promise<number> => (await fetch(`http://${address}/readyz`)).status;

async function signInFile(subject: string, name = `signin-${'0'.repeat(32)}`): Promise<string> {
  const path = join(folder, `${subject}.json`);
  const spec = {
    source: 'file',
    subject,
    username: subject,
    role: 'view',
    period: '1h',
    requestedAt: new Date().toISOString(),
  };
  const metadata = { name };
  await writeFile(path, JSON.stringify({ apiVersion: 'muster.internal/v1alpha1', kind: 'SignIn', metadata, spec }));
  return path;
}

/** The real API server, whose clock seems to advance at once in a wait. */
function world(): World {
  return {
    api: {
      send: async (request) => api.send(request),
      get serverTime() {
        return unixMillis(api.serverTime + waitedMs);
      },
    },
    wait: async (ms) => {
      waitedMs += ms;
    },
  };
}

describe('sessions', () => {
  describeSessions(world);

  it('a lesser role takes effect while an old token is in use', async () => {
    const auth = new Replica(api);
    const token = await auth.signIn(user('alice', EDIT));
    const create = ['create', 'configmap', 'test', '--namespace', 'shop', '--dry-run=server'];
    expect(await kubectlAs(token, ...create)).toContain('created');
    await auth.signIn(user('alice', VIEW));
    expect(await kubectlAs(token, ...create)).toMatch(/forbidden|Unauthorized/i);
    await eventually({
      what: 'the old token is refused',
      read: async () => kubectlAs(token, 'get', 'namespaces'),
      until: (answer) => /Unauthorized|must be logged in/i.test(answer),
    });
    await auth.sessions.signOut(user('alice'));
    await auth.operator.pass();
  });

  it('a session that was deleted while the auth server was down does not give its role to the next one', async () => {
    const auth = new Replica(api);
    const token = await auth.signIn(user('alice', EDIT));
    await kubectl('delete', 'signins', '--all', '--cascade=orphan');
    const next = new Replica(api);
    const lesser = await next.signIn(user('alice', VIEW));
    expect(await next.present()).toEqual(['alice view Ready']);
    const create = ['create', 'configmap', 'test', '--namespace', 'shop', '--dry-run=server'];
    expect(await kubectlAs(token, ...create)).toMatch(/forbidden|Unauthorized/i);
    expect(await kubectlAs(lesser, ...create)).toContain('forbidden');
    await next.sessions.signOut(user('alice'));
    await next.operator.pass();
  });

  it('Kubernetes removes everything when somebody deletes a session while no auth server runs', async () => {
    const auth = new Replica(api);
    await auth.signIn(user('alice', EDIT));
    await kubectl('delete', 'signins', '--all', '--cascade=foreground', '--timeout=60s');
    await eventually({
      what: 'nothing is left',
      read: async () => auth.store.objects(),
      until: (objects) => objects.ok && objects.value.length === 0,
    });
  });

  it('the clock of the auth server does not matter', async () => {
    const now = Date.now();
    for (const offset of [-600_000, 600_000]) {
      vi.useFakeTimers({ toFake: ['Date'], now: now + offset });
      const auth = new Replica(api);
      await auth.signIn(user('alice', VIEW));
      const { spec } = await auth.sessions.find(user('alice', VIEW));
      expect(Math.abs(Date.parse(spec.requestedAt) - now)).toBeLessThan(60_000);
      await auth.sessions.signOut(user('alice'));
      await auth.operator.pass();
      vi.useRealTimers();
    }
  });
});

describe('the account of the auth server', () => {
  it('is the only one that may create or change a SignIn', async () => {
    expect(await kubectl('create', '-f', await signInFile('mallory')).catch(String)).toContain('only the auth server');
    const auth = new Replica(api);
    await auth.signIn(user('alice', VIEW));
    const [name = ''] = (await kubectl('get', 'signins', '-o', 'name')).split('\n');
    const patch = async (body: object, ...flags: readonly string[]) =>
      kubectl('patch', name, '--type=merge', '-p', JSON.stringify(body), ...flags).catch(String);
    expect(await patch({ spec: { role: 'admin' } })).toContain('only the auth server');
    expect(await patch({ status: { serviceAccount: 'default' } }, '--subresource=status')).toContain(
      'only the auth server',
    );
    await auth.sessions.signOut(user('alice'));
    await auth.operator.pass();
  });

  it.each([
    [
      'grant cluster-admin',
      'create clusterrolebinding x --clusterrole=cluster-admin --serviceaccount=muster-sessions:x',
    ],
    [
      'grant edit in the whole cluster',
      'create clusterrolebinding x --clusterrole=edit --serviceaccount=muster-sessions:x',
    ],
    [
      'grant a role to itself',
      'create clusterrolebinding x --clusterrole=view --serviceaccount=muster:muster-auth-server',
    ],
    [
      'grant a role where nobody allows it',
      'create rolebinding x -n default --clusterrole=view --serviceaccount=muster-sessions:x',
    ],
    ['delete a binding of others', 'delete clusterrolebinding cluster-admin'],
    ['read secrets', 'get secrets -A'],
    ['create a token in kube-system', 'create token default -n kube-system'],
    ['create a token for itself', 'create token muster-auth-server -n muster'],
    ['create a pod', 'run x --image=x -n muster-sessions'],
    ['change its own policy', 'delete validatingadmissionpolicy muster-auth-server'],
  ])('may not %s', async (_what, command) => {
    expect(await asServer(...command.split(' '))).toMatch(/forbidden|denied/i);
  });

  it('may grant view only to accounts of sessions, under a name of a session', async () => {
    const name = `signin-${'1'.repeat(32)}`;
    expect(await bindAsServer(name, 'muster-sessions:x')).toContain('created');
    expect(await bindAsServer(name, 'default:default')).toContain('only to the accounts of sessions');
    expect(await bindAsServer('other', 'muster-sessions:x')).toContain('only names of sessions');
  });
});

describe('impersonation', () => {
  beforeAll(async () => applyManifest(server, { impersonate: true }));
  afterAll(async () => applyManifest(server));

  describeImpersonation(world);

  it('the operator goes on after the plain manifest has taken the rights on roles from a running auth server', async () => {
    const auth = new Replica(api, {
      settings: IMPERSONATING,
      admission: async () => checkAdmission(api, IMPERSONATING),
    });
    const alice = named(user('alice', VIEW));
    await auth.signIn(alice);
    await applyManifest(server);
    onTestFinished(async () => applyManifest(server, { impersonate: true }));
    await auth.sessions.signOut(alice);
    for (let passes = 0; passes < 2; passes += 1) await auth.operator.pass();
    expect([auth.operator.isReady, auth.operator.canImpersonate]).toEqual([true, false]);
  });

  it('GET /kubeconfig acts as the person, and switching impersonation off leaves nothing behind', async () => {
    const auth = await startServer('--auth-impersonate', '--api-ca-file', server.authority).ready();
    onTestFinished(() => auth.kill('SIGKILL'));
    await auth.send('POST', '/login', TOKEN);
    const path = join(folder, 'impersonating.json');
    await writeFile(path, await (await auth.whenReady('GET', '/kubeconfig', TOKEN)).text());
    onTestFinished(async () => rm(path));
    const asAlice = async (...args: readonly string[]) =>
      (await run('kubectl', ['--kubeconfig', path, ...args])).stdout;
    expect(await asAlice('auth', 'whoami')).toMatch(/muster:file:alice\n.*muster:shop muster:session:signin-/);
    expect(await asAlice('get', 'namespaces')).toContain('shop');
    auth.kill('SIGKILL');
    await auth.exited;

    await new Replica(api).operator.pass();
    await eventually({
      what: 'nothing is left',
      read: async () => new Replica(api, { settings: IMPERSONATING }).present(),
      until: (sessions) => sessions.length === 0,
    });
  });

  it('an auth server that is killed after any write leaves nothing that the next one does not repair', async () => {
    const limit = await WriteLimit.start(server);
    const limited = join(folder, 'limited.kubeconfig');
    await writeFile(limited, (await readFile(kubeconfig, 'utf8')).replace(server.url, limit.url));
    const replica = new Replica(api, { settings: IMPERSONATING });
    const until = async (what: string, sessions: RegExp) =>
      eventually({
        what,
        read: async () => (limit.isReached ? undefined : replica.present()),
        until: (present) => present === undefined || sessions.test(present.join()),
      });
    const logOut = async (auth: AuthProcess): Promise<void> => {
      await auth.send('POST', '/logout', TOKEN);
      await until('nothing is left', /^$/);
    };

    let writes = 1;
    for (; ; writes += 1) {
      const auth = startServer('--auth-impersonate', '--auth-kubeconfig', limited);
      onTestFinished(() => auth.kill('SIGKILL'));
      await auth.ready();
      await eventually({
        what: 'people can sign in',
        read: async () => readiness(auth),
        until: (code) => code === 200,
      });
      await until(`the session is whole or gone after ${writes - 1} writes`, /^(?:alice view Ready)?$/);
      await logOut(auth);

      limit.set(writes, () => auth.kill('SIGKILL'));
      try {
        expect((await auth.send('POST', '/login', TOKEN, { roles: ['view', 'edit'] })).ok).toBe(true);
        await until('the session is ready', /^alice view Ready$/);
        await logOut(auth);
      } catch (error) {
        if (!limit.isReached) throw error;
      }
      if (!limit.isReached) break;
      await auth.exited;
      limit.lift();
    }
    // The garbage collector may spare it the deletions.
    expect(writes).toBeGreaterThan(6);
  }, 600_000);
});

describe('muster auth-server', () => {
  it('gives a kubeconfig that kubectl can load, and writes no token anywhere', async () => {
    const auth = await startServer('--log-level', 'trace', '--api-ca-file', server.authority).ready();
    try {
      expect((await auth.send('GET', '/kubeconfig', TOKEN)).status).toBe(404);
      const signedIn = await auth.send('POST', '/login', TOKEN, { role: 'edit', period: '10m' });
      expect([signedIn.status, await signedIn.json()]).toMatchObject([202, { username: 'alice', role: 'edit' }]);
      const answer = await auth.whenReady('GET', '/kubeconfig', TOKEN, { accept: 'application/yaml' });
      const text = await answer.text();
      const path = join(folder, 'alice.yaml');
      await writeFile(path, text);
      const { stdout } = await run('kubectl', ['--kubeconfig', path, 'get', 'configmaps', '-n', 'shop', '-o', 'name']);
      expect(stdout).toBe('');
      await rm(path);
      const credential = (await (await auth.send('POST', '/credential', TOKEN)).json()) as {
        status: { token: string };
      };
      const [, issued = ''] = /token: (\S+)/.exec(text) ?? [];
      expect(issued.length).toBeGreaterThan(100);
      expect((await auth.send('POST', '/logout', TOKEN)).status).toBe(200);
      auth.kill('SIGTERM');
      expect(await auth.exited).toEqual({ code: 0, signal: null });
      expect(auth.output).toContain('TOKEN_ISSUED');
      const files = (await readdir(folder, { recursive: true, withFileTypes: true }))
        .filter((file) => file.isFile() && file.name !== 'users.yaml')
        .map((file) => join(file.parentPath, file.name));
      const written = await Promise.all(files.map(async (file) => readFile(file, 'utf8')));
      for (const secret of [issued, credential.status.token, TOKEN]) {
        expect(`${auth.output}${written.join('')}`).not.toContain(secret);
      }
    } finally {
      auth.kill('SIGKILL');
    }
  });

  it('gives nobody a role without the admission policy, and says why', async () => {
    await kubectl('delete', 'validatingadmissionpolicybinding', 'muster-auth-server');
    onTestFinished(async () => applyManifest(server));
    await eventually({
      what: 'the policy is gone',
      read: async () =>
        api.send({
          method: 'POST',
          path: `${SIGN_INS}?dryRun=All`,
          body: JSON.parse(await readFile(await signInFile('x', 'x'), 'utf8')) as object,
        }),
      until: ({ ok }) => ok,
    });
    const auth = await startServer().ready();
    await eventually({
      what: 'the log names the policy',
      read: () => auth.output,
      until: (output) => output.includes('the policy muster-auth-server is not in force'),
    });
    expect(await readiness(auth)).toBe(503);
    auth.kill('SIGTERM');
    await auth.exited;
  });
});

import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, onTestFinished } from 'vitest';
import { parse } from 'yaml';
import { codeBlock } from '../../cluster/lab/manual.ts';
import { eventually } from '../../helpers/general/eventually.ts';
import { closedAddress, reservePorts } from '../../helpers/general/ports.ts';
import { procedure } from '../../helpers/general/procedure.ts';
import { type ProgramOptions, runMuster } from '../../helpers/general/program.ts';
import { buildRelease, lastRelease, programIn, RELEASE_BUILD_MS } from '../../helpers/released/release.ts';
import { AuthProcess } from '../../helpers/sign-in/auth-process.ts';
import { ask, ca, cookiesOf, credentials } from '../../helpers/sign-in/cluster-mesh.ts';
import { startIdentityProvider } from '../../helpers/sign-in/identity-provider.ts';
import { ApiServer } from '../lab/api-server.ts';
import { prepareForAuthServer } from '../lab/documented.ts';
import { GuidePage } from '../lab/guide-page.ts';
import { applyManifest } from '../lab/manifest.ts';

// The tests are the life of one cluster, from the last release to today's and back, so each needs those before it.

const run = promisify(execFile);
const TODAY: ProgramOptions = {};
const TOKEN = 'bob-0123456789abcdef';
const grants = [{ role: 'view', period: '1h' }];
const usersWith = (...groups: readonly string[]): string =>
  JSON.stringify({
    users: [{ name: 'bob', token: TOKEN, grants }],
    rules: groups.map((group) => ({ when: { groups: group }, grants })),
  });
/** The namespace `lab` does not exist in this cluster. */
const TEAMS = `
users:
  - { name: bob, token: ${TOKEN}, groups: [shop, pay, on-call] }
rules:
  - when: { groups: shop }
    grants: [{ role: view, period: 8h }, { role: edit, period: 4h, namespaces: [shop] }]
  - when: { groups: pay }
    grants: [{ role: view, period: 4h }, { role: edit, period: 2h, namespaces: [pay, lab] }]
  - when: { groups: on-call }
    grants: [{ role: cluster-admin, period: 1h, reasonRequired: true }]
`;
const ELEVATION = ['--role', 'cluster-admin', '--for', '30m', '--reason', 'INC-12'];
const ELEVATING = { 'auth-grantable-roles': 'view,edit,cluster-admin' };
const [port = 0, replicaPort = 0] = await reservePorts(2);
const url = `https://127.0.0.1:${port}`;
/** So kubectl needs a tunnel. */
const NOWHERE = await closedAddress();

let release: string;
let folder: string;
let api: ApiServer;
let provider: Awaited<ReturnType<typeof startIdentityProvider>>;
const servers = new Map<number, AuthProcess>();

beforeAll(async () => {
  [release, api, provider] = await Promise.all([
    buildRelease(lastRelease()),
    ApiServer.start(
      '127.0.0.1',
      {},
      { audit: parse(codeBlock('sign-in/audit.md', 'What the API server must log', 'yaml')) as object },
    ),
    startIdentityProvider('muster'),
  ]);
  folder = await mkdtemp(join(tmpdir(), 'muster-sessions-'));
  await api.startControllers();
  await prepareForAuthServer(api, join(folder, 'kubeconfig'));
  await admin('apply', '-f', join(release, 'deploy/auth-server.yaml'));
  const files = { ...credentials.eu, ca: ca.cert, users: usersWith('platform', 'others') };
  for (const name of ['cert', 'key', 'ca', 'users'] as const) await writeFile(join(folder, name), files[name]);
  await writeFile(join(folder, 'token'), TOKEN);
  await writeFile(join(folder, 'browser'), '#!/bin/sh\nexec curl -sL -b /dev/null "$1"\n', { mode: 0o755 });
}, RELEASE_BUILD_MS);
afterAll(async () => {
  for (const at of servers.keys()) await stop(at);
  provider.stop();
  await api.stop();
  await rm(folder, { recursive: true });
});

const admin = async (...args: readonly string[]): Promise<string> => (await api.run('kubectl', ...args)).stdout;
const signIns = async (): Promise<string[]> =>
  (await admin('get', 'signins', '-o', 'name')).split('\n').filter(Boolean);
const readiness = async (at = port): Promise<string> => (await ask({ port: at }, '/readyz', { headers: {} })).text;

async function stop(at: number): Promise<void> {
  servers.get(at)?.kill('SIGKILL');
  await servers.get(at)?.exited;
}

/** Starts an auth server in place of the one at a port. */
async function serve(program: ProgramOptions, at = port, settings = {}): Promise<void> {
  await stop(at);
  const flags = {
    'auth-bind': `127.0.0.1:${at}`,
    'auth-kubeconfig': join(folder, 'kubeconfig'),
    'auth-users-file': join(folder, 'users'),
    'auth-tls-cert': join(folder, 'cert'),
    'auth-tls-key': join(folder, 'key'),
    'gossip-tls-ca': join(folder, 'ca'),
    'auth-oidc-issuer': provider.url,
    'auth-oidc-client-id': 'muster',
    'auth-agent': `http://${NOWHERE}`,
    'api-endpoint': `https://${NOWHERE}`,
    'api-ca-file': api.authority,
    'log-format': 'json',
    'node-id': 'eu',
    mesh: 'acme',
    ...settings,
  };
  const args = Object.entries(flags).map(([name, value]) => `--${name}=${value}`);
  const server = new AuthProcess(args, ['auth-server'], program);
  servers.set(at, server);
  await server.ready();
  await until('people can sign in', async () => readiness(at), /"status":"ready"/);
}

async function until(what: string, read: () => Promise<string> | string, expected: RegExp): Promise<void> {
  await eventually({ what, deadlineMs: 60_000, read, until: (text) => expected.test(text) });
}

/** A laptop of alice, or of bob. */
function laptop(name: string) {
  const env = { HOME: join(folder, name), PATH: process.env['PATH'] ?? '', BROWSER: join(folder, 'browser') };
  const muster = async (program: ProgramOptions, ...args: readonly string[]) => runMuster(args, { ...program, env });
  return {
    home: env.HOME,
    muster,
    login: async (program: ProgramOptions) => {
      await mkdir(env.HOME, { recursive: true });
      expect(await muster(program, 'login', url, '--ca', join(folder, 'ca'))).toMatchObject({ code: 0 });
    },
    loginAsBob: async (...flags: readonly string[]) => {
      await mkdir(env.HOME, { recursive: true });
      return muster(TODAY, 'login', url, '--ca', join(folder, 'ca'), '--token-file', join(folder, 'token'), ...flags);
    },
    /** The namespaces in which it may edit. */
    edits: async (): Promise<string> => {
      const namespaces = ['default', 'pay', 'shop'];
      const create = ['create', 'configmap', 'test', '--dry-run=server', '--namespace'];
      const outcomes = await Promise.allSettled(
        namespaces.map(async (each) => run('kubectl', [...create, each], { env })),
      );
      return namespaces.filter((_, at) => outcomes[at]?.status === 'fulfilled').join();
    },
    kubectl: async (line: string): Promise<string> => (await run('kubectl', line.split(' '), { env })).stdout,
    /** With a new token. */
    namespaces: async (): Promise<string> => {
      await rm(join(env.HOME, '.config/muster/acme.credentials/eu'), { force: true });
      return run('kubectl', ['get', 'namespaces'], { env }).then(({ stdout }) => stdout, String);
    },
    watch: async () => {
      const child = spawn('kubectl', ['get', 'namespaces', '--watch'], { env, stdio: ['ignore', 'pipe', 'ignore'] });
      onTestFinished(() => void child.kill());
      const ended = once(child, 'exit');
      await once(child.stdout, 'data');
      return { ended, isRunning: () => child.exitCode === null };
    },
  };
}

const worksOn = async (machine: ReturnType<typeof laptop>) => until('kubectl works', machine.namespaces, /^shop /m);

const step = procedure();

step('upgrade: the SignIn, profile, kubeconfig and ticket of the release work without a new login', async () => {
  const old = laptop('old');
  await serve(programIn(release));
  await old.login(programIn(release));
  await laptop('early').login(TODAY);
  await worksOn(laptop('early'));
  const before = await admin('get', 'signins', '-o', 'jsonpath={..uid} {..spec}');

  await serve(TODAY);
  await worksOn(old);
  expect(await readFile(join(old.home, '.kube/config'), 'utf8')).toContain('proxy-url');
  // From now on kubectl starts today's command.
  const path = join(old.home, '.local/share/muster/run-muster');
  const launcher = await readFile(path, 'utf8');
  expect(launcher).toContain(release);
  await writeFile(path, launcher.replaceAll(release, process.cwd()));
  await worksOn(old);
  await worksOn(laptop('early'));
  expect((await old.muster(TODAY, 'whoami')).stdout).toMatch(/^eu +alice@example.com +view/m);
  expect(await admin('get', 'signins', '-o', 'jsonpath={..uid} {..spec}')).toBe(before);
});

step("upgrade: both commands sign in with the manifest of the release, and today's gives no warning", async () => {
  await laptop('one').login(TODAY);
  await laptop('released').login(programIn(release));
  await worksOn(laptop('one'));
  await worksOn(laptop('released'));
  expect(await signIns()).toHaveLength(4);
  await admin('apply', '-f', 'deploy/auth-server.yaml');
  await eventually({
    what: 'a new auth server has no warning',
    deadlineMs: 60_000,
    read: async () => serve(TODAY, replicaPort).then(async () => readiness(replicaPort)),
    until: (answer) => !answer.includes('warnings'),
  });
});

step('the admission policy guards the login of a session, and the markers', async () => {
  const [session = ''] = await signIns();
  const place = '--namespace=muster-sessions';
  const [marker = ''] = (await admin('get', 'sa', place, '-l', 'muster.internal/marker', '-o', 'name')).split('\n');
  for (const args of [
    ['annotate', session, 'muster.internal/login-'],
    ['annotate', marker, place, '--overwrite', 'muster.internal/login={}'],
    ['label', marker, place, 'muster.internal/marker-'],
    ['create', 'serviceaccount', place, `logout-${'0'.repeat(32)}`],
  ]) {
    await expect(admin(...args), args.join(' ')).rejects.toThrow('only the auth server');
  }
  await admin('annotate', session, 'note=fine');
  await admin('annotate', marker, place, 'note=fine');
  await admin('create', 'serviceaccount', place, 'default');
});

step(
  'OpenShift: the token in the pull Secret of an account has the role of the session, and ends with it',
  async () => {
    const place = '--namespace=muster-sessions';
    const accounts = async () => (await admin('get', 'sa', place, '-o', 'jsonpath={..metadata.name}')).split(' ');
    const before = await accounts();
    const machine = laptop('openshift');
    await machine.login(TODAY);
    await worksOn(machine);
    const added = (await accounts()).filter((name) => !before.includes(name));
    // What the controllers of openshift-controller-manager do, also to markers.
    const patch = {
      metadata: { annotations: { 'openshift.io/internal-registry-pull-secret-ref': 'pull' } },
      imagePullSecrets: [{ name: 'pull' }],
    };
    await admin('patch', 'sa', ...added, place, '--patch', JSON.stringify(patch));
    await admin('create', 'secret', 'generic', 'pull', place);
    const account = added.find((name) => name.startsWith('signin-')) ?? '';
    const token = await admin(
      'create',
      'token',
      account,
      place,
      '--bound-object-kind=Secret',
      '--bound-object-name=pull',
    );
    const read = async () => admin(`--token=${token.trim()}`, 'get', 'namespaces').catch(String);
    expect(await read()).toMatch(/^shop /m);

    expect(await machine.muster(TODAY, 'logout')).toMatchObject({ code: 0 });
    await until('the token is refused', read, /Forbidden|Unauthorized|must be logged in/);
    expect(await accounts()).not.toContain(account);
  },
);

step('a logout at another replica closes the tunnel of that login, and no other', async () => {
  const [one, two] = [laptop('one'), laptop('two')];
  await two.login(TODAY);
  await worksOn(two);
  const [staying, ending] = await Promise.all([one.watch(), two.watch()]);
  const path = join(two.home, '.config/muster/acme.json');
  const profile = await readFile(path, 'utf8');
  await writeFile(path, profile.replaceAll(url, `https://127.0.0.1:${replicaPort}`));
  expect(await two.muster(TODAY, 'logout')).toMatchObject({ code: 0 });
  await ending.ended;
  expect(staying.isRunning()).toBe(true);
  await until('the log says why', () => servers.get(port)?.output ?? '', /"result":"session_ended"/);

  await writeFile(path, profile);
  expect((await two.muster(programIn(release), 'credential', '--mesh=acme', 'eu')).stderr).toContain('has ended');
  const anonymous = run('kubectl', [`--kubeconfig=${two.home}/.kube/config`, '--token=x', 'get', '--raw=/livez']);
  await expect(anonymous).rejects.toThrow('Your session has ended');
});

step("rollback: the release keeps the sessions, and both commands work with today's profile", async () => {
  const [one, before] = [laptop('one'), await signIns()];
  await stop(replicaPort);
  await serve(programIn(release));
  await worksOn(one);
  expect((await one.muster(programIn(release), 'whoami')).stdout).toMatch(/^eu +alice@example.com +view/m);
  expect(await signIns()).toEqual(before);
});

step('a browser whose SignIn is deleted while no auth server runs needs a new login', async () => {
  await serve(TODAY);
  const form = { 'content-type': 'application/x-www-form-urlencoded' };
  const logIn = async () =>
    cookiesOf(await ask({ port }, '/login', { method: 'POST', headers: form, body: `token=${TOKEN}` }));
  const signIn = async (cookie: string) =>
    (await ask({ port }, '/clusters/eu/sign-in', { method: 'POST', headers: { cookie } })).text;
  const [before, cookie] = [await signIns(), await logIn()];
  await until('the browser has a session', async () => signIn(cookie), /"role":"view"/);
  await stop(port);
  await admin('delete', ...(await signIns()).filter((name) => !before.includes(name)));
  await serve(TODAY);
  expect(await signIn(cookie)).toContain('LOGIN_ENDED');
  expect(await signIn(await logIn())).toContain('"role":"view"');
});

step('a deleted rule ends its sessions although another has the same grant, also those of the release', async () => {
  expect(await signIns()).toHaveLength(5);
  await writeFile(join(folder, 'users'), usersWith('others'));
  await serve(TODAY);
  await until('only bob is left', async () => admin('get', 'signins', '-o', 'jsonpath={..username}'), /^bob$/);
  await until('the log says why', () => servers.get(port)?.output ?? '', /no longer granted/);
});

step(
  'bob, in the teams shop and pay, edits both namespaces, views the rest, and is told what the cluster refuses',
  async () => {
    await admin('delete', 'signins', '--all');
    await admin('create', 'namespace', 'pay');
    const binding = 'muster-grants --clusterrole=muster-grants --serviceaccount=muster:muster-auth-server';
    await admin('create', 'rolebinding', '--namespace=pay', ...binding.split(' '));
    await applyManifest(api, { grantableRoles: ['view', 'edit', 'cluster-admin'] });
    await writeFile(join(folder, 'users'), TEAMS);
    await serve(TODAY, port, ELEVATING);
    const bob = laptop('bob');
    const { code, stdout, stderr } = await bob.loginAsBob();
    expect([code, stdout + stderr]).toEqual([0, expect.stringMatching(/edit in lab: the namespace does not exist/)]);
    await worksOn(bob);
    expect(await bob.edits()).toBe('pay,shop');
    expect(await admin('get', 'signins')).toContain('view; edit in shop; edit in pay');
    expect(servers.get(port)?.output).not.toContain('SESSIONS_OUTDATED');
  },
);

step('his second laptop and two parallel jobs disturb nobody', async () => {
  const [bob, second, build, deploy] = [laptop('bob'), laptop('second'), laptop('build'), laptop('deploy')];
  const watch = await bob.watch();
  await Promise.all([second.loginAsBob(), build.loginAsBob('--role', 'view'), deploy.loginAsBob('--role', 'edit')]);
  expect(await Promise.all([build.edits(), deploy.edits()])).toEqual(['', 'pay,shop']);
  await build.muster(TODAY, 'logout');
  expect(await signIns()).toHaveLength(3);
  expect(await Promise.all([bob, second, deploy].map(async (each) => each.edits()))).toEqual(Array(3).fill('pay,shop'));
  expect(watch.isRunning()).toBe(true);
});

step('the CLI of the release gets all of his grants too', async () => {
  const old = laptop('old-bob');
  await mkdir(old.home);
  const flags = ['--ca', join(folder, 'ca'), '--token-file', join(folder, 'token')];
  expect(await old.muster(programIn(release), 'login', url, ...flags)).toMatchObject({ code: 0 });
  expect(await old.edits()).toBe('pay,shop');
  await old.muster(programIn(release), 'logout');
});

/** Moves the elevated session into the past, which only the auth server may do. */
async function endElevationIn(ms: number): Promise<void> {
  const name = await admin('get', 'signins', '-o', 'jsonpath={.items[?(@.spec.reason=="INC-12")].metadata.name}');
  const patch = JSON.stringify({ spec: { requestedAt: new Date(Date.now() - 30 * 60_000 + ms).toISOString() } });
  const account = ['--as=system:serviceaccount:muster:muster-auth-server', '--as-group=system:masters'];
  await admin('patch', 'signin', name, '--type=merge', '-p', patch, ...account);
}

step('after an elevation ends he has his ordinary grants with the same token, and its tunnel is closed', async () => {
  const bob = laptop('bob');
  const refused = await bob.loginAsBob('--role', 'cluster-admin');
  expect(refused).toMatchObject({ code: 1, stderr: expect.stringContaining('needs a reason: add --reason') });
  expect(await bob.loginAsBob(...ELEVATION)).toMatchObject({ code: 0 });
  expect(await Promise.all([bob.edits(), laptop('second').edits()])).toEqual(['default,pay,shop', 'pay,shop']);
  expect(servers.get(port)?.output).toMatch(/"SIGNED_IN".*"reason":"INC-12"/);
  const credential = async () => readFile(join(bob.home, '.config/muster/acme.credentials/eu'), 'utf8');
  const [token, ending, staying] = await Promise.all([credential(), bob.watch(), laptop('second').watch()]);

  await endElevationIn(3_000);
  // This wakes the operator, which then knows the new end.
  await laptop('deploy').muster(TODAY, 'logout');
  await ending.ended;
  expect([await bob.edits(), await credential(), staying.isRunning()]).toEqual(['pay,shop', token, true]);
  expect((await bob.muster(TODAY, 'whoami')).stdout).not.toContain('cluster-admin');
});

/** She takes over the token and the groups of bob. */
const ZOE = 'Zoë.Ng@example.com';
const PLAIN = /:signin-[0-9a-f]{32}$/;
const READABLE = /:signin-alice-at-example\.com-[0-9a-f]{32}$/;
const accountOn = async (name: string) => laptop(name).kubectl('auth whoami -o jsonpath={..username}');

/** Applies a manifest whose admission policy refuses readable names of accounts, and waits until it is in force. */
async function applyOutdatedManifest(): Promise<void> {
  await admin('apply', '-f', 'test/released/ae4f214/auth-server.yaml');
  const attempt = `create sa signin-a-${'0'.repeat(32)} -n muster-sessions --dry-run=server --kubeconfig=${folder}/kubeconfig`;
  await until(
    'the policy is in force',
    async () => admin(...attempt.split(' ')).catch(String),
    /only names of sessions/,
  );
}

step(
  "under an outdated manifest accounts have plain names, and new ones have the user's name once today's manifest is applied",
  async () => {
    await admin('delete', 'signins', '--all');
    await writeFile(
      join(folder, 'users'),
      `${TEAMS.replace('bob,', `${ZOE},`)}  - { when: { groups: platform }, grants: [{ role: view, period: 1h }] }`,
    );
    await applyOutdatedManifest();
    await serve(TODAY, port, ELEVATING);
    await laptop('before').login(TODAY);
    await worksOn(laptop('before'));
    await applyManifest(api, { grantableRoles: ['view', 'edit', 'cluster-admin'] });
    await laptop('last').login(TODAY);
    const names = ['before', 'last'];
    await Promise.all(names.map(async (name) => worksOn(laptop(name))));
    expect(await Promise.all(names.map(accountOn))).toEqual(
      [PLAIN, READABLE].map((each) => expect.stringMatching(each)),
    );
  },
);

step(
  'audit.md: the logs name who deleted a ConfigMap through a tunnel, after the session and its auth server are gone',
  async () => {
    const [page, zoe] = [new GuidePage('sign-in/audit.md'), laptop('zoe')];
    await admin('create', 'configmap', 'cart', '--namespace=shop');
    await admin('delete', 'configmap', 'cart', '--namespace=shop');
    await admin('create', 'configmap', 'cart', '--namespace=shop');
    expect(await zoe.loginAsBob(...ELEVATION)).toMatchObject({ code: 0 });
    await expect(laptop('last').kubectl('delete configmap cart --namespace=shop')).rejects.toThrow('Forbidden');
    await zoe.kubectl('delete configmap cart --namespace=shop --dry-run=server');
    await zoe.kubectl('delete configmap cart --namespace=shop');
    expect(await zoe.kubectl('config view --minify')).toContain('proxy-url');
    await zoe.muster(TODAY, 'logout');
    await until('the account is gone', async () => admin('get', 'sa', '-A', '-o=name'), /^(?![^]*zoe)/);
    await writeFile(join(folder, 'auth-server.log'), servers.get(port)?.output ?? '');
    await serve(TODAY, port, ELEVATING);

    const events = await api.auditEvents();
    await writeFile(join(folder, 'audit.log'), events.map((event) => JSON.stringify(event)).join('\n'));
    const ask = async (heading: string, containing: string, ACCOUNT = ''): Promise<string> => {
      const options = { cwd: folder, env: { PATH: process.env['PATH'], ACCOUNT } };
      return (await run('bash', ['-eo', 'pipefail', '-c', page.block(heading, containing)], options)).stdout;
    };
    const [withoutMuster, deletion = '', ...others] = (await ask('Who deleted this?', 'configmaps')).split(/(?<=\n)/);
    expect([withoutMuster, others]).toEqual([expect.stringMatching(/^\S+\tdelete\t(?!.*signin-)\S+\n$/), []]);
    expect(deletion).toMatch(/^\S+\tdelete\t\S+:signin-zoe\.ng-at-example\.com-[0-9a-f]{32}\n$/);
    const person = await ask('Who deleted this?', 'ACCOUNT', deletion.trim().split(':').at(-1));
    expect(JSON.parse(person)).toEqual({ username: ZOE, subject: `file:${ZOE}` });
    expect(await ask('Who was administrator last week?', 'jq')).toMatch(
      /^\S+Z\t\S+Z\teu\tZoë\.Ng@example\.com\tcluster-admin\t\*\tINC-12\t[0-9a-f-]{36}\n$/,
    );
    expect(page.untested()).toEqual([]);
  },
);

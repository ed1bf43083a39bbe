import { execFile, spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { chown, cp, mkdir, mkdtemp, readdir, readFile, rm, stat, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { WebSocket } from 'ws';
import { parse } from 'yaml';
import { eventually } from '../../helpers/general/eventually.ts';
import { reservePorts } from '../../helpers/general/ports.ts';
import { type Finished, runMuster } from '../../helpers/general/program.ts';
import { type ForwardProxy, startForwardProxy } from '../../helpers/platform/forward-proxy.ts';
import { AuthProcess } from '../../helpers/sign-in/auth-process.ts';
import { startUi } from '../../helpers/sign-in/ui-process.ts';
import { ApiServer } from '../lab/api-server.ts';
import { prepareForAuthServer } from '../lab/documented.ts';
import { startKubelet } from '../lab/kubelet.ts';

const run = promisify(execFile);
const TOKEN = 'made-up-token-0123456789';
const GATEWAY = 'gateway.test';
const API_HOST = 'api.test';
const PYTHON_CLIENT = 'test/kubernetes/lab/clients/client.py';
const NODE_CLIENT = 'test/kubernetes/lab/clients/client.mjs';

let folder: string;
let clients: string;
let api: ApiServer;
let kubelet: Awaited<ReturnType<typeof startKubelet>>;
/** It alone resolves the names, and allows only the port of the gateway. */
let company: ForwardProxy;
/** It allows all ports. */
let open: ForwardProxy;
let gateway: string;
let firstLogin: Finished;
const cleanUps: (() => unknown)[] = [];

const person = (more = {}) => ({ HOME: folder, PATH: process.env['PATH'] ?? '', HTTPS_PROXY: company.url, ...more });
const muster = async (args: readonly string[], more = {}) => runMuster(args, { env: person(more) });
const login = async (more = {}) =>
  muster(['login', gateway, '--ca', join(folder, 'acme', 'ca.crt'), '--token-file', join(folder, 'token')], more);

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'muster-loopback-'));
  cleanUps.push(async () => rm(folder, { recursive: true, force: true }));
  clients = (await run('bash', ['scripts/install/kubernetes-clients.sh'])).stdout.trim();
  const [gossip = 0, http = 0, auth = 0] = await reservePorts(3);
  company = await startForwardProxy({
    credentials: { user: 'alice', password: 'made-up' },
    ports: [auth],
    names: [GATEWAY, API_HOST],
  });
  open = await startForwardProxy({ names: [GATEWAY, API_HOST] });
  cleanUps.push(async () => Promise.all([company.stop(), open.stop()]));
  const tls = { cert: join(folder, 'api.crt'), key: join(folder, 'api.key') };
  await run('openssl', [
    ...'req -x509 -newkey rsa:2048 -nodes -days 1 -subj /CN=api -addext'.split(' '),
    `subjectAltName=DNS:${API_HOST}`,
    '-out',
    tls.cert,
    '-keyout',
    tls.key,
  ]);
  api = await ApiServer.start('127.0.0.1', { 'tls-cert-file': tls.cert, 'tls-private-key-file': tls.key });
  cleanUps.push(async () => api.stop());
  await api.startControllers();
  const kubeconfig = join(folder, 'auth-server.kubeconfig');
  await prepareForAuthServer(api, kubeconfig);
  kubelet = await startKubelet(api);
  cleanUps.push(() => kubelet.stop());

  const grants = [{ role: 'edit', period: '1h', namespaces: ['shop'] }];
  const users = [{ name: 'alice', tokenSha256: createHash('sha256').update(TOKEN).digest('hex'), grants }];
  await writeFile(join(folder, 'users.yaml'), JSON.stringify({ users }));
  await writeFile(join(folder, 'token'), TOKEN);
  const flags = { dir: join(folder, 'acme'), host: GATEWAY, 'gossip-port': gossip, 'auth-port': auth };
  await muster(['init', 'acme', '--dir', flags.dir]);
  const invited = await muster(['invite', 'us', ...Object.entries(flags).map(([name, value]) => `--${name}=${value}`)]);
  const config = parse(invited.stdout) as Readonly<Record<string, object>>;
  const settings = {
    ...config,
    gossip: { ...config['gossip'], bind: `127.0.0.1:${gossip}`, advertise: `127.0.0.1:${gossip}`, bootstrapPeers: [] },
    http: { bind: `127.0.0.1:${http}` },
    cluster: { ...config['cluster'], apiEndpoint: api.url.replace('127.0.0.1', API_HOST), apiCaFile: tls.cert },
    auth: { ...config['auth'], bind: `127.0.0.1:${auth}`, kubeconfig, usersFile: join(folder, 'users.yaml') },
  };
  await writeFile(join(folder, 'us.yaml'), JSON.stringify(settings));
  // So its checks of the API server ask no name server.
  const up = new AuthProcess([join(folder, 'us.yaml')], ['up'], { env: { HTTPS_PROXY: open.url } });
  cleanUps.push(() => up.kill('SIGKILL'));
  await up.ready();
  gateway = `https://${GATEWAY}:${auth}`;
  firstLogin = await login();
  if (firstLogin.code !== 0) throw new Error(firstLogin.stderr);
  await run('kubectl', ['config', 'set-context', 'us', '--namespace=shop'], { env: person() });
}, 300_000);
afterAll(async () => {
  for (const cleanUp of cleanUps.toReversed()) await cleanUp();
});

async function prints(process: { readonly output: string }, text: string): Promise<void> {
  await eventually({ what: `"${text}" is printed`, read: () => process.output, until: (all) => all.includes(text) });
}

test('muster login takes the 403 of a company proxy for no route, and says that kubectl needs muster proxy', async () => {
  expect(firstLogin.stderr).toContain('run "muster proxy" to use us: the gateway is behind your proxy');
  expect(await company.log()).toContain(`CONNECT ${API_HOST}:`);
});

/** Runs a client that reaches the gateway directly, but not the API server, and returns its error output. */
async function errorOf(command: readonly string[], more = {}): Promise<string> {
  // The client gets its own /etc/hosts. The API server does not listen at 127.0.0.2.
  const hosts = join(folder, 'hosts');
  await writeFile(hosts, `127.0.0.1 ${GATEWAY}\n127.0.0.2 ${API_HOST}\n`);
  const withHosts = ['--mount', 'sh', '-c', 'mount --bind "$0" /etc/hosts && exec "$@"', hosts];
  const env = { HOME: process.env['HOME'], PATH: process.env['PATH'], KUBECONFIG: join(folder, '.kube', 'config') };
  return run('unshare', [...withHosts, ...command], { env: { ...env, ...more } }).then(() => 'no error', String);
}

/** Returns the row of Troubleshooting that quotes an error. */
async function rowOf(error: string): Promise<string | undefined> {
  const guide = await readFile('docs/sign-in/troubleshooting.md', 'utf8');
  return guide.split('\n').find((line) => line.includes(`\`${error}\``));
}

describe('without muster proxy, a client behind a gateway prints an error that Troubleshooting lists:', () => {
  const PYTHON_ERROR = 'Max retries exceeded with url';
  const NODE_ERROR = 'unable to verify the first certificate';

  test.for(['28.1.0', '36.0.3'])("Python's Kubernetes client %s", async (version) => {
    const error = await errorOf(['python3', PYTHON_CLIENT], { PYTHONPATH: join(clients, `python-${version}`) });
    expect(error).toContain(PYTHON_ERROR);
    expect(await rowOf(PYTHON_ERROR)).toContain('`muster proxy`');
  });

  test("Node's Kubernetes client", async () => {
    expect(await errorOf([process.execPath, NODE_CLIENT, clients])).toContain(NODE_ERROR);
    expect(await rowOf(NODE_ERROR)).toContain('`muster proxy`');
  });
});

describe('muster proxy -- PROGRAM, through a company proxy and a tunnel,', () => {
  test.for(['28.1.0', '36.0.3'])("lets Python's Kubernetes client %s list, watch and exec", async (version) => {
    const python = await muster(['proxy', '--', 'python3', PYTHON_CLIENT], {
      PYTHONPATH: join(clients, `python-${version}`),
      // For a Python that is found through a version manager.
      HOME: process.env['HOME'],
      XDG_CONFIG_HOME: join(folder, '.config'),
      KUBECONFIG: join(folder, '.kube', 'config'),
    });
    expect(python).toMatchObject({ code: 0, stdout: 'list web\nwatch ADDED\nexec hello\n' });
  });

  test("lets Node's Kubernetes client list, watch and forward a port", async () => {
    const node = await muster(['proxy', '--', process.execPath, NODE_CLIENT, clients]);
    expect(node).toMatchObject({ code: 0, stdout: 'list web\nwatch ADDED\nport-forward hello\n' });
  });

  test('lets kubectl work in the namespace of the user, passes on its exit code, and leaves no file', async () => {
    expect(await muster(['proxy', '--', 'kubectl', 'get', 'pods', '-o', 'name'])).toMatchObject({
      code: 0,
      stdout: 'pod/web\n',
      stderr: '',
    });
    expect(await muster(['proxy', '--', 'sh', '-c', 'exit 7'])).toMatchObject({ code: 7 });
    expect((await muster(['proxy', '--', join(folder, 'missing')])).stderr).toContain('no such program');
    expect(await muster(['proxy', '--port', 'http'])).toMatchObject({ code: 2 });
    expect(await readdir(join(folder, '.config', 'muster', 'proxy'))).toEqual([]);
  });
});

test('muster kubectl works through a company proxy and a tunnel', async () => {
  const all = await muster(['kubectl', '-l', '', '--', 'get', 'pods', '-n', 'shop', '-o', 'name']);
  expect(all).toMatchObject({ code: 0, stdout: 'us: pod/web\n' });
});

test('muster proxy serves kubectl until Ctrl-C, says when the session has ended, and picks up a new login', async () => {
  const proxy = new AuthProcess([], ['proxy'], { env: person() });
  onTestFinished(() => proxy.kill('SIGKILL'));
  await prints(proxy, 'export NO_PROXY=127.0.0.1\n');
  expect(proxy.output).toMatch(/^\* +us +shop +tunnel at 127\.0\.0\.1:\d+$/m);
  const KUBECONFIG = /export KUBECONFIG=(.*)/.exec(proxy.output)?.[1] ?? '';
  const env = person({ KUBECONFIG });
  const pods = async () => (await run('kubectl', ['get', 'pods', '-o', 'name'], { env })).stdout;
  expect((await muster(['proxy'])).stderr).toContain('it runs already');

  const follower = spawn('kubectl', ['logs', 'web', '--follow'], { env, stdio: ['ignore', 'pipe', 'ignore'] });
  onTestFinished(() => void follower.kill());
  const logs = { output: '' };
  follower.stdout.on('data', (text: Buffer) => {
    logs.output += text.toString();
  });
  await prints(logs, 'first\n');
  kubelet.log('second');
  await prints(logs, 'second\n');
  follower.kill();

  await api.run('kubectl', 'delete', 'signins', '--all', '--all-namespaces');
  await eventually({
    what: 'the tunnel is refused',
    read: async () => pods().catch(String),
    until: (output) => output.includes('tls: access denied'),
  });
  await prints(proxy, 'us: Your session has ended: run "muster login"');

  // In the shell that uses the proxy.
  expect(await login({ KUBECONFIG })).toMatchObject({ code: 0 });
  expect(await pods()).toBe('pod/web\n');
  expect(await readFile(KUBECONFIG, 'utf8')).not.toMatch(/proxy-url|gateway|made-up/);
  expect((await stat(KUBECONFIG)).mode & 0o777).toBe(0o600);

  proxy.kill('SIGINT');
  expect(await proxy.exited).toEqual({ code: 0, signal: null });
  await expect(pods()).rejects.toThrow(/127\.0\.0\.1:\d+ was refused/);
});

test('muster ui passes what Headlamp sends through a company proxy and a tunnel, and no page of a pod', async () => {
  await mkdir(join(folder, 'frontend'));
  await writeFile(join(folder, 'frontend', 'index.html'), '');
  const ui = await startUi(['--no-browser', '--headlamp', join(folder, 'frontend')], { env: person() });
  const shop = 'headlamp/clusters/us/api/v1/namespaces/shop';
  const json = async (path: string, body?: object): Promise<unknown> =>
    JSON.parse((await ui.send(path, {}, body)).body);
  const connect = (path: string, protocols: string[] = []) => {
    const socket = new WebSocket(`${ui.address}${shop}${path}`, protocols, { origin: new URL(ui.address).origin });
    onTestFinished(() => socket.terminate());
    return socket;
  };
  expect(await json('clusters/us/access')).toMatchObject({ grants: [{ role: 'edit', namespaces: ['shop'] }] });
  expect(await json(`${shop}/pods`)).toMatchObject({ items: [{ metadata: { name: 'web' } }] });
  expect(await json('clusters/us/api/v1/nodes')).toMatchObject({ code: 403 });
  expect(await json('clusters/other/api')).toMatchObject({ reason: 'NOT_SIGNED_IN' });

  const created = (await json(`${shop}/configmaps`, { metadata: { name: 'a' } })) as {
    metadata: { resourceVersion: string };
  };
  const watch = connect(`/configmaps?watch=1&resourceVersion=${created.metadata.resourceVersion}`);
  const [event] = await Promise.all([once(watch, 'message'), json(`${shop}/configmaps`, { metadata: { name: 'b' } })]);
  expect(JSON.parse(String(event[0]))).toMatchObject({ type: 'ADDED', object: { metadata: { name: 'b' } } });
  const output: string[] = [];
  const exec = connect('/pods/web/exec?command=echo&command=hello&stdout=1', ['v4.channel.k8s.io']);
  await once(
    exec.on('message', (data: Buffer) => output.push(data.toString())),
    'close',
  );
  expect(output.join('')).toContain('hello');
  const log = await fetch(`${ui.address}${shop}/pods/web/log?follow=true`);
  expect(Buffer.from((await log.body?.getReader().read())?.value ?? []).toString()).toBe('first\n');

  // Like the HTML of a pod, its type `application/jwk-set+json` is none of the API's.
  const page = await ui.send('clusters/us/openid/v1/jwks');
  expect(page.status).toBe(200);
  expect(page.headers).toMatchObject({
    'content-type': 'text/plain; charset=utf-8',
    'content-security-policy': "default-src 'none';sandbox",
    'x-content-type-options': 'nosniff',
  });
  for (const purpose of ['document', 'script', 'worker']) {
    expect((await ui.send(`${shop}/pods`, { 'sec-fetch-dest': purpose })).status).toBe(403);
  }

  // Another machine ends the session. The token of the login is still valid, and would read the memberlist.
  const closed = once(watch, 'close');
  await cp(join(folder, '.config'), join(folder, 'elsewhere'), { recursive: true });
  expect(await muster(['logout'], { XDG_CONFIG_HOME: join(folder, 'elsewhere') })).toMatchObject({ code: 0 });
  expect(await json('clusters/us/access')).toMatchObject({ status: 'NONE' });
  const ended = await ui.send('members/us', { accept: 'text/html' });
  expect(ended).toMatchObject({ status: 401, body: expect.stringContaining('Your login has ended') });
  await ui.prints('muster ui: your login to acme has ended; run "muster login"');
  await closed;
  expect(await login()).toMatchObject({ code: 0 });
  expect(await json(`${shop}/pods`)).toMatchObject({ kind: 'PodList' });
});

test('muster proxy leaves a cluster without a tunnel as it is', async () => {
  const env = { HTTPS_PROXY: open.url };
  expect(await login(env)).toMatchObject({ code: 0, stderr: '' });
  const { stdout } = await muster(['proxy', '--', 'sh', '-c', 'kubectl get pods -o name; kubectl config view'], env);
  expect(stdout).toMatch(/^pod\/web\n.*server: https:\/\/api\.test:/s);
});

const home = () => join(folder, 'person');
const NOBODY = 65_534;
const PODS = ['get', 'pods', '--namespace=shop', '--output=name'];
const kubeconfig = () => join(home(), '.kube', 'config');
const profile = () => join(home(), 'settings', 'muster', 'acme.json');
/** It runs as root, in another folder, and has only kubectl on its PATH. */
const caller = (more = {}) => ({
  env: { PATH: join(folder, 'bin'), KUBECONFIG: kubeconfig(), HTTPS_PROXY: open.url, ...more },
  cwd: '/',
});
const forgetToken = async () => rm(join(home(), 'settings', 'muster', 'acme.credentials', 'us'), { force: true });
const onTerminal = async (command: string, more = {}) =>
  (await run('/usr/bin/script', ['-qc', command, '/dev/null'], caller({ HOME: join(folder, 'root'), ...more }))).stdout;

/** As with sudo and the person's HOME, with a relative variable, and with a umask that leaves nothing. */
async function loginBehind({ url }: ForwardProxy): Promise<void> {
  const flags = ['--ca', join(folder, 'acme', 'ca.crt'), '--token-file', join(folder, 'token')];
  const env = person({ HOME: home(), XDG_CONFIG_HOME: 'settings', HTTPS_PROXY: url });
  const inside = ['sh', '-c', 'cd && umask 777 && exec "$@"', 'sh'];
  const program = resolve('dist/src/cli/main.js');
  expect(await runMuster(['login', gateway, ...flags], { env, inside, program })).toMatchObject({ code: 0 });
}

async function endSessions(): Promise<void> {
  await api.run('kubectl', 'delete', 'signins', '--all', '--all-namespaces');
  await forgetToken();
}

describe('a caller of muster credential that is not the shell of the login', () => {
  beforeAll(async () => {
    await Promise.all([mkdir(home()), mkdir(join(folder, 'bin'))]);
    await symlink((await run('sh', ['-c', 'command -v kubectl'])).stdout.trim(), join(folder, 'bin', 'kubectl'));
    await chown(home(), NOBODY, NOBODY);
    await loginBehind(open);
  });

  test('finds the login with another HOME and XDG_CONFIG_HOME, or with none', async () => {
    const cache = `--cache-dir=${join(folder, 'cache')}`;
    for (const more of [{}, { HOME: folder, XDG_CONFIG_HOME: join(folder, 'other') }]) {
      await forgetToken();
      expect(await run('kubectl', [cache, ...PODS], caller(more))).toEqual({ stdout: 'pod/web\n', stderr: '' });
    }
  });

  test('muster logout with other variables names the login that kubectl still uses', async () => {
    const shell = { HOME: folder, XDG_CONFIG_HOME: join(folder, 'other'), KUBECONFIG: kubeconfig() };
    const MUSTER_LOGIN_DIR = join(home(), 'settings', 'muster');
    expect(await muster(['logout'], shell)).toMatchObject({
      code: 1,
      stderr: expect.stringContaining(`kubectl uses a login in ${MUSTER_LOGIN_DIR}; set MUSTER_LOGIN_DIR`),
    });
    expect(await muster(['whoami'], { ...shell, MUSTER_LOGIN_DIR })).toMatchObject({ code: 0 });
  });

  test('gets v1beta1 if it asks for that, with a new and with a stored token', async () => {
    const KUBECONFIG = join(folder, 'v1beta1');
    await writeFile(KUBECONFIG, (await readFile(kubeconfig(), 'utf8')).replace('k8s.io/v1"', 'k8s.io/v1beta1"'));
    expect(await readFile(KUBECONFIG, 'utf8')).toContain('v1beta1');
    await forgetToken();
    for (const path of [KUBECONFIG, KUBECONFIG, kubeconfig()]) {
      expect((await run('kubectl', PODS, caller({ HOME: folder, KUBECONFIG: path }))).stdout).toBe('pod/web\n');
    }
  });

  test('starts no login under tab completion or in a prompt', async () => {
    await endSessions();
    const before = await readFile(profile(), 'utf8');
    const completion = 'out=$(kubectl __complete get pods "" 2>/dev/null)';
    const screen = await onTerminal(`${completion}; out=$(kubectl get --raw=/api 2>&1); echo "$out"`);
    expect(screen).toContain('your session at us has ended; run "muster login"');
    expect(await readFile(profile(), 'utf8')).toBe(before);
  });

  test('keeps the command and the direct route of the contexts when it logs in again behind another proxy', async () => {
    await endSessions();
    const before = await readFile(kubeconfig(), 'utf8');
    const screen = await onTerminal('umask 777; kubectl get --raw=/api', { HTTPS_PROXY: company.url });
    expect(screen).toContain('logging in again');
    expect(await readFile(kubeconfig(), 'utf8')).toBe(before);
    expect((await run('kubectl', PODS, caller({ HOME: folder }))).stdout).toBe('pod/web\n');
  });

  test('keeps a tunnel, with a new ticket, when it logs in again although it needs none', async () => {
    await loginBehind(company);
    await endSessions();
    const before = await readFile(kubeconfig(), 'utf8');
    expect(await onTerminal('umask 777; kubectl get --raw=/api')).toContain('your kubeconfig has changed');
    const after = await readFile(kubeconfig(), 'utf8');
    expect(after).not.toBe(before);
    expect(after.replace(/us:\S+@/, '')).toBe(before.replace(/us:\S+@/, ''));
    const shell = { HOME: home(), XDG_CONFIG_HOME: join(home(), 'settings') };
    const cache = `--cache-dir=${join(folder, 'cache')}`;
    expect(await muster(['proxy', '--', 'kubectl', cache, ...PODS], shell)).toMatchObject({ stdout: 'pod/web\n' });
  });

  test('has left all files and folders to the person, although it is root and has an odd umask', async () => {
    const names = await readdir(home(), { recursive: true });
    expect(names).toEqual(expect.arrayContaining(['.kube/config', 'settings/muster/acme.credentials/us']));
    for (const name of names) {
      const found = await stat(join(home(), name));
      const mode = found.isDirectory() || name.endsWith('run-muster') ? 0o700 : 0o600;
      expect([name, found.uid, found.mode & 0o777]).toEqual([name, NOBODY, mode]);
    }
  });
});

import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmod, mkdir, mkdtemp, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import { text as textOf } from 'node:stream/consumers';
import { setTimeout as delay } from 'node:timers/promises';
import { connect, createServer, type Server } from 'node:tls';
import { promisify } from 'node:util';
import { afterAll, afterEach, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { WebSocket } from 'ws';
import { parse } from 'yaml';
import type { ListedMember } from '../../../src/remote/agent-api.ts';
import { eventually } from '../../helpers/general/eventually.ts';
import { reservePorts } from '../../helpers/general/ports.ts';
import { type Finished, type ProgramOptions, runMuster } from '../../helpers/general/program.ts';
import { TestBrowser } from '../../helpers/http/browser.ts';
import { lastRelease, programOf, RELEASE_BUILD_MS } from '../../helpers/released/release.ts';
import { AuthProcess } from '../../helpers/sign-in/auth-process.ts';
import { startIdentityProvider } from '../../helpers/sign-in/identity-provider.ts';
import { untilMeshReady } from '../../helpers/sign-in/ready-mesh.ts';
import { ApiServer } from '../lab/api-server.ts';
import { prepareForAuthServer } from '../lab/documented.ts';
import { startKubelet } from '../lab/kubelet.ts';
import { Laptop } from '../lab/laptop.ts';
import { KINDS, writeChart } from '../lab/large-deployment.ts';

const run = promisify(execFile);
const CHROMIUM = process.env['MUSTER_TEST_CHROMIUM'] ?? '/usr/bin/chromium';
const GRANTS = `rules: [{ when: { groups: platform }, grants: [
  { role: view, period: 1h, priority: 1 },
  { role: edit, period: 1h, namespaces: [shop] }] }]`;
/** They have keys. */
const DEPLOYERS = ['deployer', 'colleague'] as const;
/** The auth servers see the memory limit that the chart gives them. */
const CHART_MEMORY = { NODE_OPTIONS: `--import=data:text/javascript,process.constrainedMemory=()=>${256 << 20}` };

interface Cluster {
  readonly url: string;
  /** The certificate of the auth server, with its key. */
  readonly tls: { readonly cert: string; readonly key: string };
  /** Address of the agent's HTTP server. */
  readonly agent: string;
  readonly api: ApiServer;
  readonly up: AuthProcess;
}

let folder: string;
let clusters: readonly Cluster[];
let provider: Awaited<ReturnType<typeof startIdentityProvider>>;
/** Where `muster` and `kubectl` run. */
let laptop: Laptop;

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'muster-login-'));
  const [eu = 0, us = 0] = await reservePorts(2);
  provider = await startIdentityProvider('muster', [`https://muster.test:${eu}/login/callback`]);
  laptop = await Laptop.start(provider.url);
  const users = DEPLOYERS.map(async (name) => {
    const { stdout } = await muster('key', 'new', join(folder, `${name}.key`));
    const { publicKey } = parse(stdout) as { readonly publicKey: string };
    return { name, publicKey, grants: [{ role: 'edit', period: '1h', namespaces: ['shop'] }] };
  });
  await writeFile(join(folder, 'users.yaml'), `${GRANTS}\nusers: ${JSON.stringify(await Promise.all(users))}`);
  const browser = join(folder, 'browser');
  const flags = '--headless --no-sandbox --disable-gpu --disable-quic --no-first-run --disable-background-networking';
  await writeFile(browser, `#!/bin/sh\nexec ${CHROMIUM} ${flags} --user-data-dir=${folder}/chromium --dump-dom "$1"\n`);
  await chmod(browser, 0o755);
  await muster('init', 'acme', '--dir', join(folder, 'acme'));
  clusters = [await startCluster('eu', eu), await startCluster('us', us)];
  await untilMeshReady(
    clusters.map(({ agent }) => agent),
    ['eu', 'us'],
  );
});
afterAll(async () => {
  for (const { up, api } of clusters) {
    up.kill('SIGTERM');
    await up.exited;
    await api.stop();
  }
  provider.stop();
  laptop.remove();
  await rm(folder, { recursive: true, force: true, maxRetries: 5 });
});

/** The environment of a person with an own home directory. */
const person = () => ({ HOME: folder, PATH: process.env['PATH'] ?? '', BROWSER: join(folder, 'browser') });
const muster = async (...args: readonly string[]) => runMuster(args, { env: person(), inside: laptop.inside });
const kubectl = async (...args: readonly string[]) => run('ip', onLaptop('kubectl', ...args), { env: person() });
/** The arguments of `ip` that run a command on the laptop. */
const onLaptop = (...command: readonly string[]) => [...laptop.inside.slice(1), ...command];

/** Starts a cluster with an agent and an auth server, as docs/sign-in/without-helm.md says. */
async function startCluster(id: string, auth: number): Promise<Cluster> {
  const api = await ApiServer.start(laptop.server);
  await api.startControllers();
  const kubeconfig = join(folder, `${id}.kubeconfig`);
  await prepareForAuthServer(api, kubeconfig);
  const [gossip = 0] = await reservePorts(1);
  const flags = [`--host=${laptop.server}`, `--gossip-port=${gossip}`, `--auth-port=${auth}`];
  const started = await startMember(id, flags, { apiEndpoint: api.url, apiCaFile: api.authority }, { kubeconfig });
  return { ...started, url: `https://${laptop.server}:${auth}`, api };
}

/** @param flags of `muster invite` */
async function startMember(id: string, flags: readonly string[], cluster: object, auth: object) {
  const [http = 0] = await reservePorts(1);
  const invited = await muster('invite', id, '--dir', join(folder, 'acme'), ...flags);
  expect(invited.code).toBe(0);
  const config = parse(invited.stdout) as { readonly cluster: object; readonly auth: Pick<Cluster, 'tls'> };
  const agent = `http://127.0.0.1:${http}`;
  const file = join(folder, `${id}.yaml`);
  await writeFile(
    file,
    JSON.stringify({
      ...config,
      http: { bind: `127.0.0.1:${http}` },
      cluster: {
        ...config.cluster,
        ...cluster,
        labels: { env: 'prod', region: id },
      },
      auth: {
        ...config.auth,
        ...auth,
        usersFile: join(folder, 'users.yaml'),
        oidc: { issuer: provider.url, clientId: 'muster', pageClientId: 'muster-page' },
        trustedGateways: ['eu'],
      },
    }),
  );
  return { tls: config.auth.tls, agent, up: await new AuthProcess([file], ['up'], { env: CHART_MEMORY }).ready() };
}

/** Starts `kubectl` until the test ends, and collects its output. */
function startKubectl(...args: readonly string[]): { output: string } {
  return startKubectlIn(person(), args);
}

function startKubectlIn(env: NodeJS.ProcessEnv, args: readonly string[]): { output: string } {
  const child = spawn('ip', onLaptop('kubectl', ...args), { env, stdio: ['ignore', 'pipe', 'ignore'] });
  onTestFinished(() => void child.kill());
  const started = { output: '' };
  child.stdout.on('data', (text: Buffer) => {
    started.output += text.toString();
  });
  return started;
}

test('one sign-in in a browser gives access to every cluster, also through another one, until it ends', async () => {
  const [eu, us] = clusters;
  if (eu === undefined || us === undefined) throw new Error('no clusters');
  laptop.reachOnly(eu.url, eu.api.url);
  const signedIn = await muster('login', eu.url, '--ca', join(folder, 'acme', 'ca.crt'));
  expect(signedIn).toMatchObject({ code: 0 });
  expect(signedIn.stdout).toMatch(/^eu +alice@example.com +view .*\nus +alice@example.com +view /m);

  expect((await kubectl('get', 'namespaces')).stdout).toContain('muster-sessions');
  expect((await kubectl('--context', 'us', 'get', 'namespaces')).stdout).toContain('muster-sessions');
  const all = await muster('kubectl', '-l', 'env=prod', '--', 'get', 'namespaces', '--no-headers');
  expect(all.stdout).toMatch(/^eu: default /m);
  expect(all.stdout).toMatch(/^us: default /m);
  expect((await muster('whoami')).stdout).toContain('alice@example.com');
  expect((await muster('login', '--no-browser')).stderr).toContain('no address was given');
  await expect(kubectl('create', 'namespace', 'mine')).rejects.toThrow('forbidden');

  const home = join(folder, '.config', 'muster');
  for (const name of await readdir(home, { recursive: true })) {
    const { mode } = await stat(join(home, name));
    expect((mode & 0o077).toString(8), name).toBe('0');
  }
  const kubeconfig = await readFile(join(folder, '.kube', 'config'), 'utf8');
  expect(kubeconfig).not.toMatch(/token:/);
  expect(kubeconfig.match(/proxy-url: "https:\/\/\w+/g)).toEqual(['proxy-url: "https://us']);

  expect(await muster('logout')).toMatchObject({ code: 0, stderr: '' });
  await expect(kubectl('get', 'namespaces')).rejects.toThrow(/not signed in/);
  for (const { api, up } of clusters) {
    await eventually({
      what: 'nothing of the session is left',
      read: async () =>
        (await api.run('kubectl', 'get', 'signins,serviceaccounts', '-n', 'muster-sessions', '-o', 'name')).stdout,
      until: (names) => !names.includes('signin-'),
    });
    expect(up.output).not.toMatch(/eyJ/);
  }
});

/** Signs in to a cluster as the script of a page, lists its namespaces, and waits for the first event of a watch. */
const useApi = (cluster: string): string => `(async () => {
  const ask = async (path, options) => fetch('/clusters/${cluster}' + path, options);
  while ((await ask('/sign-in', { method: 'POST' })).status === 202) await new Promise((done) => setTimeout(done, 100));
  const { items } = await (await ask('/api/v1/namespaces')).json();
  const watch = await ask('/api/v1/namespaces?watch=1&resourceVersion=0');
  const { value } = await watch.body.getReader().read();
  return [...items.map(({ metadata }) => metadata.name), new TextDecoder().decode(value)];
})()`;

test('a browser shows all clusters at the address of an auth server, and uses their APIs, after a login at the provider', {
  tags: 'full',
}, async () => {
  const browser = await TestBrowser.start();
  onTestFinished(async () => browser.close());
  const { port } = new URL(clusters[0]?.url ?? '');
  const shown = await browser.open(`https://muster.test:${port}`, { width: 1_440, height: 900 });
  await shown.live();
  await shown.page.locator('#members .name', { hasText: 'us' }).waitFor();
  expect((await shown.members()).toSorted()).toEqual(['eu', 'us']);
  await shown.keep('auth-server');
  for (const cluster of ['eu', 'us']) {
    const found = await shown.page.evaluate(useApi(cluster));
    expect(found).toEqual(expect.arrayContaining(['muster-sessions', expect.stringContaining('"type":"ADDED"')]));
  }
  await failPod(clusters[1]?.api);
  await shown.page.goto(`https://muster.test:${port}/members/us`);
  await shown.page.getByText('default/cart ImagePullBackOff').waitFor();
  await clusters[1]?.api.run('kubectl', 'delete', 'pod', 'cart', '--namespace=default', '--force');
  await shown.page.getByText('No pod has a problem. The role view may not list nodes.').waitFor();
  expect(shown.complaints.splice(0)).toEqual([]);
  await shown.page.getByRole('button', { name: 'Log out' }).click();
  await shown.page.getByRole('link', { name: 'Log in with 127.0.0.1' }).waitFor();
  await shown.keep('auth-server-login');
  // The logout cuts the watches of the page, which keeps sending requests while the logout waits for the clusters.
  const sinceLogout = shown.complaints.filter((text) => !/ERR_INCOMPLETE_CHUNKED_ENCODING|status of 40[13]/.test(text));
  expect([...(await shown.findings()), ...sinceLogout]).toEqual([]);
});

/** Creates a pod that cannot start. */
async function failPod(api: ApiServer | undefined): Promise<void> {
  const place = '--namespace=default';
  await api?.run('kubectl', 'create', 'serviceaccount', 'default', place);
  await api?.run('kubectl', 'run', 'cart', '--image=cart', place);
  const state = { waiting: { reason: 'ImagePullBackOff' } };
  const container = { name: 'cart', image: '', imageID: '', ready: false, restartCount: 0, state };
  const patch = JSON.stringify({ status: { containerStatuses: [container] } });
  await api?.run('kubectl', 'patch', 'pod', 'cart', place, '--subresource=status', `--patch=${patch}`);
}

// test/cluster has the commands that need a kubelet.
describe('on a laptop that reaches only the auth server of another cluster, which sees no token,', {
  tags: 'full',
}, () => {
  const SHOP = ['--context', 'us', '--namespace', 'shop'];
  /** All that the auth server has received and sent since the last test, by connection, without its encryption. */
  const conversations: { text: string }[] = [];
  let gateway: string;
  let spy: Server;

  beforeAll(async () => {
    const [eu] = clusters;
    if (eu === undefined) throw new Error('no clusters');
    spy = createServer(eu.tls, (client) => {
      const conversation = { text: '' };
      conversations.push(conversation);
      const { hostname: host, port } = new URL(eu.url);
      const server = connect({ host, port: Number(port), rejectUnauthorized: false });
      for (const side of [client, server]) {
        side.on('data', (bytes: Buffer) => {
          conversation.text += bytes.toString('latin1');
        });
      }
      pipeline(client, server, client, () => undefined);
    });
    spy.listen(0, laptop.server);
    await once(spy, 'listening');
    gateway = `https://${laptop.server}:${(spy.address() as AddressInfo).port}`;
    laptop.reachOnly(gateway);
    await muster('login', gateway, '--ca', join(folder, 'acme', 'ca.crt'), '--role', 'edit');
  });
  afterAll(() => {
    spy.close();
  });
  afterEach(expectNoToken);

  async function expectNoToken(): Promise<void> {
    // What `muster credential` has given to kubectl.
    const credential = await readFile(join(folder, '.config', 'muster', 'acme.credentials', 'us'), 'utf8');
    const { status } = JSON.parse(credential) as { readonly status: { readonly token: string } };
    expect(status.token).toMatch(/^eyJ/);
    const seen = conversations.splice(0).map(({ text }) => text);
    expect(seen.filter((text) => text.includes(status.token))).toHaveLength(0);
    const relayed = seen.filter((text) => text.startsWith('CONNECT '));
    const { host } = new URL(clusters[1]?.api.url ?? '');
    expect(relayed.filter((text) => text.startsWith(`CONNECT ${host} `))).not.toHaveLength(0);
    expect(relayed.filter((text) => /(?<!proxy-)authorization:|bearer/i.test(text))).toHaveLength(0);
  }

  test('kubectl reaches the API server, which the laptop can not reach directly', async () => {
    const servers = [gateway, ...clusters.flatMap(({ url, api }) => [url, api.url])];
    const reached = async (...inside: readonly string[]) => {
      const attempts = servers.map(async (url) => {
        const { hostname, port } = new URL(url);
        return run('env', [...inside, 'timeout', '2', 'bash', '-c', `: > /dev/tcp/${hostname}/${port}`]);
      });
      const results = await Promise.allSettled(attempts);
      return servers.filter((_url, at) => results[at]?.status === 'fulfilled');
    };
    expect(await reached()).toEqual(servers);
    expect(await reached(...laptop.inside)).toEqual([gateway]);
    expect((await kubectl(...SHOP, 'auth', 'can-i', 'create', 'pods')).stdout).toBe('yes\n');
  });

  test('kubectl get --watch shows what kubectl apply creates', async () => {
    const watch = startKubectl(...SHOP, 'get', 'configmaps', '--watch', '--output', 'name');
    const file = join(folder, 'prices.json');
    await writeFile(file, JSON.stringify({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'prices' } }));
    expect((await kubectl(...SHOP, 'apply', '--filename', file)).stdout).toContain('configmap/prices created');
    await eventually({
      what: 'the watch has the new object',
      read: () => watch.output,
      until: (names) => names.includes('configmap/prices'),
    });
  });
});

const login = (url: string) => ['login', url, '--ca', join(folder, 'acme', 'ca.crt')];

const sessionsIn = async ({ api }: Cluster): Promise<readonly string[]> =>
  (await api.run('kubectl', 'get', 'signins', '-n', 'muster-sessions', '-o', 'name')).stdout.split('\n');

// The last tests end `us`.
describe('clusters that only dial out, on a laptop that reaches only the gateway eu:', { tags: 'full' }, () => {
  const PODS = ['get', 'pods', '--namespace=shop', '--output=name'];
  const outbound: AuthProcess[] = [];
  let eu: Cluster;
  let us: Cluster;
  let release: ProgramOptions;
  let signedIn: Finished;
  let sessionsBefore: readonly string[];

  /** It has no API endpoint, and shares the API server of another cluster. */
  async function startOutbound(id: string, { api }: Cluster, kubeconfig: string, ...flags: readonly string[]) {
    const cluster = { apiCheckUrl: `${api.url}/readyz`, apiCaFile: api.authority };
    const { up } = await startMember(id, ['--outbound', ...flags], cluster, { kubeconfig: join(folder, kubeconfig) });
    outbound.push(up);
  }

  /** Signs in to one cluster alone, which becomes the current context, until the test ends. */
  async function signInWithKey(name: (typeof DEPLOYERS)[number], id = 'store') {
    const env = { ...person(), HOME: join(folder, name), GOGC: process.env['GOGC'] ?? '' };
    await rm(env.HOME, { recursive: true, force: true });
    await mkdir(env.HOME);
    const args = [...login(eu.url), '--key', join(folder, `${name}.key`), '-l', `region=${id}`];
    expect(await runMuster(args, { env, inside: laptop.inside })).toMatchObject({ code: 0 });
    onTestFinished(async () => void (await runMuster(['logout'], { env, inside: laptop.inside })));
    return { env, run: async (...command: readonly string[]) => run('ip', onLaptop(...command), { env }) };
  }

  beforeAll(async () => {
    [eu, us] = clusters as [Cluster, Cluster];
    release = await programOf(lastRelease());
    // As in a pod, the auth server of `store` has the CA of its API server. That of `kiosk` does not verify it.
    const verifying = (await readFile(join(folder, 'us.kubeconfig'), 'utf8')).replace(
      '"insecure-skip-tls-verify": true',
      `"certificate-authority": "${us.api.authority}"`,
    );
    if (!verifying.includes(us.api.authority)) throw new Error('the kubeconfig has another form');
    await writeFile(join(folder, 'store.kubeconfig'), verifying);
    await startOutbound('store', us, 'store.kubeconfig');
    await startOutbound('kiosk', eu, 'eu.kubeconfig', '--relay=us');
    await us.api.run('kubectl', 'create', 'serviceaccount', 'default', '--namespace=shop');
    await us.api.run('kubectl', 'run', 'till', '--image=till', '--namespace=shop');
    await untilMeshReady([eu.agent, us.agent], ['kiosk', 'store']);
    await eventually({
      what: 'both have their links, and their API servers are READY',
      read: async () => (await fetch(`${eu.agent}/api/v1alpha1/memberlist?id=kiosk&id=store`)).json(),
      until: (members) =>
        (members as readonly ListedMember[])
          .map(({ state, apiServer }) => `${state.tunnelRelays?.toSorted().join()} ${apiServer.status}`)
          .join('; ') === 'us READY; eu,us READY',
    });
    laptop.reachOnly(eu.url);
    sessionsBefore = await sessionsIn(us);
    signedIn = await muster(...login(eu.url));
  }, RELEASE_BUILD_MS);
  afterAll(async () => {
    for (const up of outbound) up.kill('SIGKILL');
    await Promise.all(outbound.map(async ({ exited }) => exited));
  });

  test('after muster login, kubectl gets and watches the pods of an outbound cluster', async () => {
    expect(signedIn).toMatchObject({ code: 0, stderr: expect.not.stringMatching(/store|kiosk/) });
    expect(signedIn.stdout).toMatch(/^kiosk +alice@example.com +view .*\nstore +alice@example.com +view /m);
    expect((await kubectl('--context=store', ...PODS)).stdout).toBe('pod/till\n');
    const watch = startKubectl('--context=store', ...PODS, '--watch');
    const shows = async (pod: string) =>
      eventually({ what: `the watch has ${pod}`, read: () => watch.output, until: (names) => names.includes(pod) });
    await shows('pod/till');
    await us.api.run('kubectl', 'run', 'scale', '--image=scale', '--namespace=shop');
    await shows('pod/scale');
  });

  test('kubectl reaches an outbound cluster through a gateway without a link: gateway, relay, target', async () => {
    expect((await kubectl('--context=kiosk', 'get', 'namespaces')).stdout).toContain('muster-sessions');
  });

  test('an outbound cluster has a discovery cache of its own, although another has the same address inside', async () => {
    const cache = join(folder, 'cache');
    const contexts = ['eu', 'us', 'kiosk', 'store'];
    await Promise.all(
      contexts.map(async (context) => kubectl(`--context=${context}`, `--cache-dir=${cache}`, ...PODS)),
    );
    expect(await readdir(join(cache, 'discovery'))).toHaveLength(contexts.length);
  });

  test('muster kubectl and muster proxy reach an outbound cluster', async () => {
    expect((await muster('kubectl', '-l', 'region=store', '--', ...PODS)).stdout).toContain('store: pod/till');
    expect((await muster('proxy', '--context=store', '--', 'kubectl', ...PODS)).stdout).toContain('pod/till');
  });

  test('the released muster login signs in to reachable and outbound clusters alike', async () => {
    const env = { ...person(), HOME: join(folder, 'released') };
    const released = async (...args: readonly string[]) => runMuster(args, { ...release, env, inside: laptop.inside });
    const { stdout, stderr } = await released(...login(eu.url));
    expect(stdout.match(/^\w+(?= +alice)/gm), stderr).toEqual(['eu', 'kiosk', 'store', 'us']);
    for (const context of ['us', 'store']) {
      const got = await run('ip', onLaptop('kubectl', `--context=${context}`, ...PODS), { env });
      expect(got.stdout).toContain('pod/till');
    }
    expect(await released('logout')).toMatchObject({ code: 0 });
  });

  test('muster login works at the auth server of an outbound cluster itself, as through a forwarded port', async () => {
    const env = { ...person(), HOME: join(folder, 'on-site') };
    const { stderr } = await runMuster([...login(`https://${outbound[0]?.address}`), '-l', 'region=store'], { env });
    expect(stderr).not.toContain('muster login:');
    expect((await run('kubectl', ['--context=store', ...PODS], { env })).stdout).toContain('pod/till');
    expect(await runMuster(['logout'], { env })).toMatchObject({ code: 0 });
  });

  test('exec through kubectl proxy fails as the troubleshooting guide says, and works with its command', async () => {
    const guide = await readFile('docs/sign-in/troubleshooting.md', 'utf8');
    const [, remedy = ''] = /`error dialing backend`.*?`muster (proxy [^`]+)`/.exec(guide) ?? [];
    // Otherwise kubectl would wait 30 s for the API server.
    await run('ip', onLaptop('nft', 'add rule ip laptop reach meta l4proto tcp reject with tcp reset'));
    onTestFinished(() => laptop.reachOnly(eu.url));
    const { env } = await signInWithKey('colleague', 'eu');
    const kubelet = await startKubelet(eu.api);
    onTestFinished(() => kubelet.stop());
    const execThrough = async (name: string, ...command: readonly string[]): Promise<string> => {
      const path = join(folder, name);
      const args = onLaptop(...command, '--reject-paths=^$', `--unix-socket=${path}`);
      const proxy = spawn('ip', args, { env, stdio: ['ignore', 'pipe', 'ignore'] });
      onTestFinished(() => void proxy.kill());
      await once(proxy.stdout, 'data');
      const exec = '/api/v1/namespaces/shop/pods/web/exec?command=echo&command=hello&stdout=1';
      return new Promise((resolve, reject) => {
        new WebSocket(`ws+unix:${path}:${exec}`, ['v4.channel.k8s.io'])
          .on('message', (data: Buffer) => resolve(String(data)))
          .on('unexpected-response', (_request, response) => resolve(textOf(response)))
          .on('error', reject);
      });
    };
    expect(await execThrough('plain.sock', 'kubectl', 'proxy')).toContain('error dialing backend');
    const command = [process.execPath, 'dist/src/cli/main.js', ...remedy.replace('prod-us', 'eu').split(' ')];
    expect(await execThrough('muster.sock', ...command)).toContain('hello');
  });

  test("Python's client is told by the gateway to use muster proxy", async () => {
    const clients = (await run('bash', ['scripts/install/kubernetes-clients.sh'])).stdout.trim();
    const { env } = await signInWithKey('colleague');
    const KUBECONFIG = join(env.HOME, '.kube', 'config');
    // Version 37 takes this setting from `proxy-url` by itself.
    const HTTPS_PROXY = /proxy-url: "(.*)"/.exec(await readFile(KUBECONFIG, 'utf8'))?.[1];
    const own = { PYTHONPATH: join(clients, 'python-36.0.3'), KUBECONFIG, HTTPS_PROXY };
    // The real home folder is for a Python that is found through a version manager.
    const options = { env: { ...env, ...own, HOME: process.env['HOME'] }, timeout: 120_000 };
    await expect(run('ip', onLaptop('python3', 'test/kubernetes/lab/clients/client.py'), options)).rejects.toThrow(
      /407 This needs a ticket .*"muster proxy --"/,
    );
  });

  test('Helm installs 600 objects of one kind with the memory limit of the chart', async () => {
    const deployer = await signInWithKey('deployer');
    await writeChart(join(folder, 'maps'), 'maps', 600, '1', false);
    await deployer.run('helm', 'install', 'maps', join(folder, 'maps'), '--namespace=shop');
    const listed = await us.api.get('/api/v1/namespaces/shop/configmaps?labelSelector=maps');
    expect(JSON.parse(listed)).toHaveProperty('items.length', 600);
  });

  test('kubectl and Helm deploy 500 objects, while quiet streams and the requests of another user go on', async () => {
    const [deployer, colleague] = await Promise.all([signInWithKey('deployer'), signInWithKey('colleague')]);
    const kubelet = await startKubelet(us.api);
    onTestFinished(() => kubelet.stop());
    const watch = startKubectlIn(deployer.env, [...PODS, '--watch']);
    const logs = startKubectlIn(deployer.env, ['logs', '--namespace=shop', '--follow', 'web']);
    const show = async (pod: string, line: string) =>
      eventually({
        what: `the watch has ${pod}, and the log ${line}`,
        read: () => [watch.output, logs.output] as const,
        until: ([pods, lines]) => pods.includes(pod) && lines.includes(line),
      });
    await show('pod/web', 'first');
    /** Runs a command of the deployer, and the colleague's all the while. */
    const deploy = async (...command: readonly string[]): Promise<void> => {
      const done = deployer.run(...command, '--namespace=shop');
      const hasEnded = done.then(
        () => true,
        () => true,
      );
      do {
        expect((await colleague.run('kubectl', ...PODS)).stdout).toContain('pod/web');
      } while (!(await Promise.race([hasEnded, delay(5_000, false)])));
      await done;
    };
    const count = async (selector: string): Promise<number> => {
      const lists = Object.keys(KINDS).map(async (path) => us.api.get(`${path}?labelSelector=${selector}`));
      return (await Promise.all(lists)).flatMap((list) => (JSON.parse(list) as { items: object[] }).items).length;
    };

    const [plain, chart] = [join(folder, 'plain'), join(folder, 'chart')];
    await Promise.all([writeChart(plain, 'plain', 500), writeChart(chart, 'chart', 500)]);
    await deploy('kubectl', 'apply', '--filename', join(plain, 'templates'));
    expect(await count('plain')).toBe(500);
    await deploy('helm', 'install', 'chart', chart);
    expect(await count('chart=1')).toBe(500);
    await writeChart(chart, 'chart', 500, '2');
    await deploy('helm', 'upgrade', 'chart', chart);
    expect(await count('chart=2')).toBe(500);
    await deploy('helm', 'uninstall', 'chart');
    expect(await count('chart')).toBe(0);

    kubelet.log('last');
    await us.api.run('kubectl', 'run', 'last', '--image=last', '--namespace=shop');
    await show('pod/last', 'last');
    expect([eu.up, ...outbound].map(({ output }) => output).join()).not.toMatch(/MaxListeners|displaced/);
  }, 900_000);

  test('after the other relay is killed, kubectl still works, and muster logout ends the session there', async () => {
    const begun = (await sessionsIn(us)).filter((name) => !sessionsBefore.includes(name));
    expect(begun).not.toEqual([]);
    us.up.kill('SIGKILL');
    await us.up.exited;
    await rm(join(folder, '.config', 'muster', 'acme.credentials', 'store'));
    expect((await kubectl('--context=store', ...PODS)).stdout).toContain('pod/till');

    const { stderr } = await muster('logout');
    expect(stderr).toMatch(/kiosk \(through https:\S+\) cannot be reached: .*relay/);
    expect(stderr).toMatch(/your sessions go on at (?:kiosk, us|us, kiosk)$/m);
    expect(stderr).not.toContain('.invalid');
    await expect(kubectl('--context=store', ...PODS)).rejects.toThrow('not signed in to store');
    await eventually({
      what: 'the session has ended',
      read: async () => sessionsIn(us),
      until: (names) => !names.some((name) => begun.includes(name)),
    });
  });

  test('muster login shows what the clusters and the provider have said if nothing is granted', async () => {
    const { code, stderr } = await muster('login', '-l', 'region=eu', '--role', 'auditor');
    expect(code).toBe(1);
    expect(stderr).toMatch(/refused by eu: You may not sign in here.*\n.*the claims \{.*"groups":\["platform"/);
  });

  test('muster login at the address of the dead gateway uses another one, without --ca', async () => {
    const { code, stderr } = await muster('login', `${us.url}/`, '-l', 'region=store');
    expect([code, stderr]).toEqual([0, expect.stringContaining(`using eu at ${eu.url} as the gateway instead`)]);
    expect((await kubectl('--context=store', ...PODS)).stdout).toContain('pod/till');
  });
});

// @module-tag external
/** The guide to Keycloak, with a real one. Its steps share Bob's login, and the last ones change and stop Keycloak. */
import { execFile } from 'node:child_process';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, afterEach, beforeAll, expect, onTestFinished } from 'vitest';
import { parse } from 'yaml';
import type { ListedMember } from '../../../src/remote/agent-api.ts';
import { outputOf } from '../../helpers/admin/invited-mesh.ts';
import { eventually } from '../../helpers/general/eventually.ts';
import { reservePorts } from '../../helpers/general/ports.ts';
import { procedure } from '../../helpers/general/procedure.ts';
import { endProcess, exitOf, runMuster, startMuster } from '../../helpers/general/program.ts';
import { TestBrowser, type TestPage } from '../../helpers/http/browser.ts';
import { AuthProcess } from '../../helpers/sign-in/auth-process.ts';
import { ApiServer } from '../lab/api-server.ts';
import { prepareForAuthServer } from '../lab/documented.ts';
import { Keycloak } from '../lab/keycloak.ts';
import { applyManifest } from '../lab/manifest.ts';

const GUIDE = 'docs/sign-in/providers.md';
const PASSWORD = 'correct horse';
/** With these the id token exceeds the 16 KiB that Node.js allows for all headers by default. */
const PROJECTS = Array.from({ length: 297 }, (_, index) => `engineering-europe-project-${index}-contributors`);
const GROUPS = ['shop', 'pay', ...PROJECTS, 'auditors'];

/** `eu` is the gateway. `us` only dials out, so Bob's groups pass through tunnels, and it impersonates. */
const CLUSTERS = ['eu', 'us'] as const;
type Id = (typeof CLUSTERS)[number];

let folder: string;
let keycloak: Keycloak;
let browser: TestBrowser;
let ports: Readonly<Record<'gossip' | 'auth' | 'first' | 'second' | Id, number>>;
const apis = new Map<Id, ApiServer>();
const servers = new Map<Id, AuthProcess>();

const path = (...names: readonly string[]): string => join(folder, ...names);
const pageUrl = (): string => `https://muster.test:${ports.auth}`;
/** The tests open the address that `muster login` prints. */
const laptop = () => ({ env: { HOME: folder, PATH: process.env['PATH'] ?? '', BROWSER: 'true' } });
const kubectl = async (id: Id, command: string): Promise<string> =>
  (await promisify(execFile)('kubectl', [`--context=${id}`, ...command.split(' ')], laptop())).stdout;

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'muster-keycloak-'));
  keycloak = await Keycloak.start(folder);
  const [gossip = 0, auth = 0, first = 0, second = 0, eu = 0, us = 0] = await reservePorts(6);
  ports = { gossip, auth, first, second, eu, us };
  const [clients = '', settings = '', rules = ''] = await blocksOfGuide();
  await writeFile(path('users.yaml'), rules);
  await writeFile(path('page-secret'), 'PAGE-SECRET\n');
  await outputOf(['init', 'acme', '--dir', path('acme')]);
  for (const id of CLUSTERS) await prepareCluster(id, parse(settings) as Settings);
  await keycloak.ready();
  await createRealm(JSON.parse(clients) as object);
  await startServers();
  browser = await TestBrowser.start();
}, 600_000);
afterEach(async () => browser.closePages());
afterAll(async () => {
  await keycloak.stop();
  await stopServers();
  for (const api of apis.values()) await api.stop();
  await browser.close();
  await rm(folder, { recursive: true, force: true, maxRetries: 5 });
});

/** The code blocks of the guide, with the addresses and paths of this test. */
async function blocksOfGuide(): Promise<readonly string[]> {
  const sections = (await readFile(GUIDE, 'utf8')).split(/^## /m);
  const guide = (sections.find((text) => text.startsWith('Keycloak\n')) ?? '')
    .replaceAll(/\b1?8250\b/g, (port) => String(port === '8250' ? ports.first : ports.second))
    .replaceAll('https://muster.eu.example.com:8443', pageUrl())
    .replaceAll('https://login.example.com', keycloak.url)
    .replaceAll('login.example.com', new URL(keycloak.url).hostname)
    .replaceAll('/etc/muster/keycloak-ca.crt', keycloak.caFile)
    .replaceAll('/etc/muster', folder);
  return [...guide.matchAll(/^```\w+\n(.*?)^```$/gms)].map(([, block = '']) => block);
}

async function createRealm(clients: object): Promise<void> {
  const bob = {
    username: 'bob',
    firstName: 'Bob',
    lastName: 'Example',
    email: 'bob@example.com',
    emailVerified: true,
    enabled: true,
    credentials: [{ type: 'password', value: PASSWORD }],
    groups: GROUPS,
  };
  const carol = { ...bob, username: 'carol', email: 'carol@example.com', groups: ['shop'] };
  const groups = GROUPS.map((name) => ({ name }));
  await keycloak.admin('POST', '', { realm: 'acme', enabled: true, groups, users: [bob, carol] });
  await keycloak.admin('POST', '/acme/partialImport', { ...clients, ifResourceExists: 'FAIL' });
}

interface Settings {
  readonly cluster?: object;
  readonly auth: object;
}

async function prepareCluster(id: Id, guide: Settings): Promise<void> {
  const api = await ApiServer.start();
  apis.set(id, api);
  await api.startControllers();
  const kubeconfig = path(`${id}.kubeconfig`);
  await prepareForAuthServer(api, kubeconfig);
  const admin = async (command: string) => api.run('kubectl', ...command.split(' '));
  await admin('create namespace pay');
  await admin(
    'create rolebinding muster-grants -n pay --clusterrole=muster-grants --serviceaccount=muster:muster-auth-server',
  );
  await admin('create role secrets -n default --verb=list --resource=secrets');
  await admin('create rolebinding auditors -n default --role=secrets --group=muster:/auditors');
  if (id === 'us') await applyManifest(api, { impersonate: true });

  const reachable = ['--host=127.0.0.1', `--gossip-port=${ports.gossip}`, `--auth-port=${ports.auth}`];
  const flags = id === 'eu' ? reachable : ['--outbound'];
  const invited = parse(await outputOf(['invite', id, '--dir', path('acme'), ...flags])) as Settings;
  const endpoint = id === 'eu' ? { apiEndpoint: api.url } : { apiCheckUrl: `${api.url}/readyz` };
  const config = {
    ...invited,
    http: { bind: `127.0.0.1:${ports[id]}` },
    cluster: { ...invited.cluster, ...endpoint, apiCaFile: api.authority },
    auth: { ...invited.auth, ...guide.auth, kubeconfig, trustedGateways: ['eu'], impersonate: id === 'us' },
  };
  await writeFile(path(`${id}.yaml`), JSON.stringify(config), { mode: 0o600 });
}

async function startServers(env: Readonly<Record<string, string>> = {}): Promise<void> {
  for (const id of CLUSTERS) {
    const server = new AuthProcess([path(`${id}.yaml`)], ['up'], { env });
    servers.set(id, server);
    await server.ready();
  }
  await eventually({
    what: 'us has its link to eu',
    read: async () => (await fetch(`http://127.0.0.1:${ports.eu}/api/v1alpha1/memberlist?id=us`)).json(),
    until: (members) =>
      (members as readonly ListedMember[]).some(
        ({ state, apiServer }) => state.tunnelRelays?.includes('eu') === true && apiServer.status === 'READY',
      ),
  });
}

async function stopServers(): Promise<void> {
  for (const server of [...servers.values()].toReversed()) {
    server.kill('SIGTERM');
    await server.exited;
  }
}

/** Opens an address that leads to Keycloak, and fills in its form. */
async function signInAt(address: string): Promise<TestPage> {
  const shown = await browser.open(address);
  await fillIn(shown, 'bob');
  return shown;
}

async function fillIn({ page }: TestPage, username: string): Promise<void> {
  await page.locator('#username').fill(username);
  await page.locator('#password').fill(PASSWORD);
  await page.getByRole('button', { name: 'Sign In' }).click();
}

/** Runs `muster login`, whose machine knows only the mesh's CA. */
async function login(visit: (address: string) => Promise<unknown> = signInAt, ...flags: readonly string[]) {
  const child = startMuster(
    ['login', `https://127.0.0.1:${ports.auth}`, '--ca', path('acme', 'ca.crt'), ...flags],
    laptop(),
  );
  onTestFinished(() => endProcess(child));
  const exit = exitOf(child);
  let output = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (text: string) => (output += text));
  const address = (): string => /^(https:\S+\/openid-connect\/auth\?\S+)\n/m.exec(output)?.[1] ?? '';
  await eventually({ what: 'the address is printed', read: () => output, until: () => address() !== '' });
  await visit(address());
  const { code } = await exit;
  return { code, output, redirect: new URL(address()).searchParams.get('redirect_uri') };
}

/** Opens the page of a cluster, and lists the Secrets of two namespaces as its script. @returns the statuses */
async function secretsInBrowser({ page }: TestPage, id: Id): Promise<object> {
  await page.goto(`${pageUrl()}/members/${id}`);
  await page.getByText('No pod has a problem.').waitFor();
  const send = async (url: string, method = 'GET') =>
    page.evaluate<number>(`fetch('/clusters/${id}${url}', { method: '${method}' }).then(({ status }) => status)`);
  expect(await send('/sign-in', 'POST')).toBe(200);
  return {
    pay: await send('/api/v1/namespaces/pay/secrets'),
    default: await send('/api/v1/namespaces/default/secrets'),
  };
}

const step = procedure();

step('Keycloak: one muster login with 300 groups signs in to both clusters, at a registered port', async () => {
  const { code, output, redirect } = await login();
  expect(code, output).toBe(0);
  expect(redirect).toBe(`http://127.0.0.1:${ports.first}/callback/127.0.0.1`);
  for (const id of CLUSTERS) expect(output).toMatch(new RegExp(`^${id} +bob@example.com `, 'm'));

  const claims = await outputOf(['whoami', '--claims'], laptop());
  expect(GROUPS.filter((group) => claims.includes(`/${group}`))).toHaveLength(300);
});

for (const id of CLUSTERS) {
  step(`Keycloak: Bob, in the teams shop and pay, edits both and views the rest of ${id}`, async () => {
    for (const namespace of ['shop', 'pay']) {
      expect(await kubectl(id, `create configmap bob -n ${namespace}`)).toBe('configmap/bob created\n');
    }
    expect(await kubectl(id, 'get configmaps --all-namespaces')).toMatch(/^kube-system /m);
    await expect(kubectl(id, 'create configmap bob -n default')).rejects.toThrow('forbidden');
  });
}

step(
  'Keycloak: only with impersonation Kubernetes sees Bob and all his groups, and their RoleBindings apply',
  async () => {
    const { status } = JSON.parse(await kubectl('us', 'auth whoami -o json')) as { readonly status: unknown };
    const groups: unknown = expect.arrayContaining(GROUPS.map((group) => `muster:/${group}`));
    expect(status).toMatchObject({ userInfo: { username: 'muster:bob@example.com', groups } });
    expect(await kubectl('us', 'get secrets -n default -o name')).toBe('');
    await expect(kubectl('eu', 'get secrets -n default')).rejects.toThrow('forbidden');
  },
);

step("Keycloak: the page logs in with a confidential client, and a cluster's page and API act as Bob", async () => {
  const asked = `${pageUrl()}/api/v1alpha1/memberlist?id=eu&id=us`;
  const shown = await signInAt(asked);
  await shown.live();
  expect(shown.page.url()).toBe(asked);
  await shown.page.locator('#person', { hasText: 'bob@example.com' }).waitFor();
  for (const id of CLUSTERS) {
    const roles = shown.page.locator(`muster-role[data-member="${id}"] [part="role"]`);
    expect((await roles.innerText()).split('; ').toSorted()).toEqual(['edit in pay', 'edit in shop', 'view']);
    const title = (await roles.getAttribute('title')) ?? '';
    expect(title.includes('RoleBindings for your name')).toBe(id === 'us');
  }
  expect(await secretsInBrowser(shown, 'eu')).toEqual({ pay: 200, default: 403 });
  expect(await secretsInBrowser(shown, 'us')).toEqual({ pay: 200, default: 200 });
  for (const { output } of servers.values()) expect(output).not.toMatch(/PAGE-SECRET|eyJ/);
});

step(
  'Keycloak: asks for the account after a logout and with --choose-account, and otherwise takes the last one',
  async () => {
    const shown = await signInAt(pageUrl());
    await shown.live();
    const { page } = shown;
    /** Keycloak asks for the password of the present account, and has a button for another one. */
    const changeTo = async (username: string): Promise<void> => {
      await page.locator('#reset-login').click();
      await fillIn(shown, username);
    };
    const loginAs = async (username: string | undefined, ...flags: readonly string[]): Promise<string> => {
      const visit = async (address: string): Promise<void> => {
        await page.goto(address);
        if (username !== undefined) await changeTo(username);
      };
      const { code, output } = await login(visit, ...flags);
      expect(code, output).toBe(0);
      return kubectl('us', 'auth whoami -o jsonpath={.status.userInfo.username}');
    };
    expect(await loginAs('carol', '--choose-account')).toBe('muster:carol@example.com');
    expect(await loginAs(undefined)).toBe('muster:carol@example.com');
    await outputOf(['logout'], laptop());
    expect(await loginAs('bob')).toBe('muster:bob@example.com');

    await page.goto(pageUrl());
    await page.getByRole('button', { name: 'Log out' }).click();
    await page.getByRole('link', { name: 'Log in with' }).click();
    await changeTo('carol');
    await page.locator('#person', { hasText: 'carol@example.com' }).waitFor();
  },
);

step("Keycloak: the page shows Keycloak's description if its secret is wrong", async () => {
  await writeFile(path('page-secret'), 'outdated');
  onTestFinished(async () => writeFile(path('page-secret'), 'PAGE-SECRET'));
  const { page } = await signInAt(pageUrl());
  await page.waitForURL(/\/login\/callback/);
  expect(await page.locator('body').innerText()).toContain('Invalid client or Invalid client credentials');
});

step(
  "Keycloak: muster login shows Keycloak's description if the client needs a secret, and works with it",
  async () => {
    const [{ id }] = (await keycloak.admin('GET', '/acme/clients?clientId=muster')) as [{ readonly id: string }];
    await keycloak.admin('PUT', `/acme/clients/${id}`, { publicClient: false, secret: 'known-to-all' });
    const description: unknown = expect.stringContaining('Invalid client or Invalid client credentials');
    expect(await login()).toMatchObject({ code: 1, output: description });

    await stopServers();
    await startServers({ MUSTER_AUTH_OIDC_CLIENT_SECRET: 'known-to-all' });
    const { code, output } = await login();
    expect(code, output).toBe(0);
    for (const each of CLUSTERS) expect(output).toMatch(new RegExp(`^${each} +bob@example.com `, 'm'));
  },
);

step('Keycloak: with Keycloak stopped and the auth servers restarted, live sessions get new tokens', async () => {
  const shown = await signInAt(pageUrl());
  await shown.live();
  await keycloak.stop();
  await stopServers();
  await startServers();
  await rm(path('.config', 'muster', 'acme.credentials'), { recursive: true });
  for (const id of CLUSTERS) {
    expect(await kubectl(id, 'create configmap later -n pay')).toBe('configmap/later created\n');
    expect(servers.get(id)?.output).toContain('TOKEN_ISSUED');
  }
  expect(await kubectl('us', 'get secrets -n default -o name')).toBe('');
  // The browser has not used us before, so the gateway must still know Bob's groups.
  expect(await secretsInBrowser(shown, 'us')).toEqual({ pay: 200, default: 200 });
  expect(await runMuster(['logout'], laptop())).toMatchObject({ code: 0, stderr: '' });
});

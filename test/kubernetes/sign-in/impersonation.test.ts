import { execFile } from 'node:child_process';
import { createHash, randomUUID } from 'node:crypto';
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { parse } from 'yaml';
import { KubernetesClient } from '../../../src/platform/kubernetes/client.ts';
import { StoredPersons } from '../../../src/sign-in/auth/browser/stored-persons.ts';
import { Profiles } from '../../../src/sign-in/login/profile/profile.ts';
import { eventually } from '../../helpers/general/eventually.ts';
import { closedAddress, reservePorts } from '../../helpers/general/ports.ts';
import { runMuster } from '../../helpers/general/program.ts';
import { AuthProcess } from '../../helpers/sign-in/auth-process.ts';
import { startIdentityProvider } from '../../helpers/sign-in/identity-provider.ts';
import { startUi } from '../../helpers/sign-in/ui-process.ts';
import { ApiServer } from '../lab/api-server.ts';
import { prepareForAuthServer } from '../lab/documented.ts';
import { startKubelet } from '../lab/kubelet.ts';
import { startLabellingWebhook } from '../lab/labelling-webhook.ts';
import { PageClient } from '../lab/page-client.ts';

const run = promisify(execFile);
const BOB = 'muster:bob@example.com';
/** With ids as long as those of Entra ID. */
const GROUPS = ['shop', 'Küche, 厨房', ...Array.from({ length: 298 }, () => randomUUID())];
const FORBIDDEN_GROUPS = ['system:masters', `session:signin-${'0'.repeat(32)}`];
const TOKEN = 'made-up-token-0123456789';
const USERS = {
  users: [
    {
      name: 'carol',
      tokenSha256: createHash('sha256').update(TOKEN).digest('hex'),
      groups: ['pay'],
      grants: [{ period: '1h' }],
    },
  ],
  rules: [{ when: { groups: 'shop' }, grants: [{ role: 'view', period: '1h' }] }],
};
const WHO_AM_I = { method: 'POST', body: { apiVersion: 'authentication.k8s.io/v1', kind: 'SelfSubjectReview' } };
const REVIEWS = '/apis/authentication.k8s.io/v1/selfsubjectreviews';
/** `us` through the gateway. */
const us = (): string => `${urls.eu}/clusters/us`;

/** `us` impersonates. `eu` is a gateway that does not. */
type Id = 'eu' | 'us';

interface UserInfo {
  readonly username: string;
  readonly groups: readonly string[];
}

let folder: string;
let blocks: readonly string[];
let api: ApiServer;
/** Of `eu`. */
let gatewayApi: ApiServer;
let issuer: string;
const urls: Record<Id, string> = { eu: '', us: '' };
const servers = new Map<Id, AuthProcess>();
const cleanUps: (() => unknown)[] = [];

const home = (name: string) => ({
  HOME: join(folder, name),
  PATH: `${join(folder, 'bin')}:${process.env['PATH']}`,
  BROWSER: join(folder, 'bin', 'browser'),
});
const shell = async (name: string, command: string) =>
  (await run('bash', ['-ec', command], { env: home(name), cwd: join(folder, name) })).stdout;
/** The block of the guide that has this text. */
const documented = (text: string): string => blocks.find((block) => block.includes(text)) ?? 'false';
const admin = async (command: string) => api.run('kubectl', ...command.split(' '));
const asAdministrator = async (command: string) =>
  api.run('bash', '-ec', `set -o pipefail; PATH=${home('').PATH}; ${command}`);

async function logIn(name: string, url: string, ...flags: readonly string[]): Promise<string> {
  await mkdir(join(folder, name), { recursive: true });
  const done = await runMuster(['login', url, '--ca', join(folder, 'acme', 'ca.crt'), ...flags], { env: home(name) });
  if (done.code !== 0) throw new Error(done.stderr);
  await shell(name, 'kubectl config use-context us');
  return done.stdout + done.stderr;
}

/** Applies the manifest for the settings of the guide that have this text. */
async function applyManifest(text: string): Promise<void> {
  await writeFile(join(folder, 'acme/prod-eu.yaml'), documented(text));
  await asAdministrator(`cd '${folder}' && ${documented('--print-manifest')}`);
}

/** Starts a member, or starts it again with further settings. */
async function start(id: Id, more: { cluster?: object; auth?: object } = {}): Promise<void> {
  servers.get(id)?.kill('SIGKILL');
  await servers.get(id)?.exited;
  const config = parse(await readFile(join(folder, `${id}.invited`), 'utf8')) as Readonly<Record<string, object>>;
  const { url: apiEndpoint, authority: apiCaFile } = id === 'us' ? api : gatewayApi;
  const [http = 0] = await reservePorts(1);
  const auth = {
    ...config['auth'],
    bind: new URL(urls[id]).host,
    kubeconfig: join(folder, id === 'us' ? 'us.kubeconfig' : 'eu.kubeconfig'),
    usersFile: join(folder, id === 'us' ? 'us.users' : 'eu.users'),
    oidc: { issuer, clientId: 'muster', pageClientId: 'page' },
    trustedGateways: ['eu'],
    ...(id === 'us' ? { impersonate: true } : {}),
    ...(id === 'eu' ? { headlamp: join(folder, 'headlamp') } : {}),
    ...more.auth,
  };
  const cluster = { ...config['cluster'], apiEndpoint, apiCaFile, ...more.cluster };
  const file = join(folder, `${id}.yaml`);
  await writeFile(file, JSON.stringify({ ...config, http: { bind: `127.0.0.1:${http}` }, cluster, auth }));
  const up = new AuthProcess([file], ['up']);
  servers.set(id, up);
  await up.ready();
  await eventually({
    what: `${id} is ready, and knows the others`,
    deadlineMs: 30_000,
    read: async () => ({
      ready: (await new PageClient().fetch(`${urls[id]}/readyz`)).body,
      members: ((await (await fetch(`http://127.0.0.1:${http}/api/v1alpha1/memberlist`)).json()) as unknown[]).length,
    }),
    until: ({ ready, members }) =>
      members >= servers.size && /^(?!.*print-manifest).*"ready"/.test(JSON.stringify(ready)),
  });
}

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'muster-impersonation-'));
  cleanUps.push(async () => rm(folder, { recursive: true, force: true, maxRetries: 5 }));
  const guide = await readFile('docs/sign-in/impersonation.md', 'utf8');
  blocks = [...guide.matchAll(/^```\w+\n(.*?)^```$/gms)].map(([, block = '']) => block);
  await Promise.all(['bin', 'headlamp'].map(async (name) => mkdir(join(folder, name))));
  const script = async (name: string, line: string) =>
    writeFile(join(folder, 'bin', name), `#!/bin/sh\nexec ${line}\n`, { mode: 0o755 });
  await script('muster', `"${process.execPath}" "${resolve('dist/src/cli/main.js')}" "$@"`);
  await script('browser', 'curl --silent --location --cookie "" "$1"');
  await writeFile(join(folder, 'headlamp', 'index.html'), '');
  await writeFile(join(folder, 'token'), TOKEN);
  const key = parse((await runMuster(['key', 'new', join(folder, 'job.key')])).stdout) as object;
  const job = { name: 'job', ...key, grants: [{ period: '1h' }] };
  await writeFile(join(folder, 'us.users'), JSON.stringify({ ...USERS, users: [...USERS.users, job] }));
  await writeFile(join(folder, 'eu.users'), JSON.stringify({ rules: USERS.rules }));

  [api, gatewayApi] = await Promise.all([ApiServer.start('127.0.0.1', {}, { audit: true }), ApiServer.start()]);
  cleanUps.push(async () => Promise.all([api.stop(), gatewayApi.stop()]));
  await api.startControllers();
  await Promise.all([
    prepareForAuthServer(api, join(folder, 'us.kubeconfig')),
    prepareForAuthServer(gatewayApi, join(folder, 'eu.kubeconfig')),
  ]);
  await runMuster(['init', 'acme', '--dir', join(folder, 'acme')]);
  await applyManifest('impersonate: true');
  await asAdministrator(documented('create rolebinding'));
  const kubelet = await startKubelet(api);
  cleanUps.push(() => kubelet.stop());

  for (const id of ['eu', 'us'] as const) {
    const [gossip = 0, auth = 0] = await reservePorts(2);
    urls[id] = `https://127.0.0.1:${auth}`;
    const flags = ['--host=127.0.0.1', `--gossip-port=${gossip}`, `--auth-port=${auth}`];
    const invited = await runMuster(['invite', id, '--dir', join(folder, 'acme'), ...flags]);
    await writeFile(join(folder, `${id}.invited`), invited.stdout);
  }
  const callbacks = Object.values(urls).map((url) => `${url}/login/callback`);
  const account = { id: 'bob', groups: [...GROUPS, ...FORBIDDEN_GROUPS] };
  const provider = await startIdentityProvider('muster', [], undefined, account, [
    { client_id: 'page', token_endpoint_auth_method: 'none', redirect_uris: callbacks },
  ]);
  issuer = provider.url;
  cleanUps.push(provider.stop, () => {
    for (const server of servers.values()) server.kill('SIGKILL');
  });
  await start('eu');
  await start('us');
}, 300_000);
afterAll(async () => {
  for (const cleanUp of cleanUps.toReversed()) await cleanUp();
});

const userIn = (review: unknown): UserInfo => (review as { status: { userInfo: UserInfo } }).status.userInfo;
const whoAmI = async (name: string, flags = ''): Promise<UserInfo> =>
  userIn(JSON.parse(await shell(name, `kubectl ${flags} auth whoami -o json`)));
const canI = async (name: string, what: string): Promise<boolean> =>
  (await shell(name, `kubectl auth can-i ${what} || true`)) === 'yes\n';

function expectBob({ username, groups }: UserInfo, prefix = 'muster:'): void {
  expect(username).toBe(`${prefix}bob@example.com`);
  expect(groups).toEqual([
    ...GROUPS.toSorted().map((group) => prefix + group),
    expect.stringMatching(new RegExp(`^${prefix}session:signin-[0-9a-f]{32}$`)),
    'system:authenticated',
  ]);
}

/** Expects that the audit log has requests whose address has this text, and names Bob for all. */
async function expectAudited(text: string, name = BOB): Promise<void> {
  const read = async () => (await api.auditEvents()).filter(({ requestURI }) => requestURI.includes(text));
  await eventually({ what: `the audit log has ${text}`, read, until: (events) => events.length > 0 });
  for (const { user, impersonatedUser } of await read()) {
    expect(user.username).toMatch(/^system:serviceaccount:muster-sessions:signin-/);
    expect(impersonatedUser?.username).toBe(name);
  }
}

async function loggedInAt(id: Id): Promise<PageClient> {
  const browser = new PageClient();
  expect(await browser.open(`${urls[id]}/`)).toBe(200);
  return browser;
}

const personMarkers = async (server: ApiServer): Promise<string> =>
  (await server.run('kubectl', ...'get sa -n muster-sessions -l muster.internal/marker=person -o yaml'.split(' ')))
    .stdout;

describe('impersonation with kubectl', () => {
  let printed: string;
  beforeAll(async () => {
    printed = await logIn('bob', urls.eu);
  });

  test('names Bob with 300 groups, applies the binding of one, and is in the audit log', async () => {
    expect(await shell('bob', documented('auth whoami'))).toMatch(/^Username +muster:bob@example.com\n.*\nyes\n$/ms);
    expectBob(await whoAmI('bob'));
    await shell('bob', 'kubectl create configmap direct --namespace shop --field-manager direct');
    await expectAudited('fieldManager=direct');
    expect(await canI('bob', 'list pods --namespace default')).toBe(true);
    expect(await canI('bob', 'create pods --namespace default')).toBe(false);
  });

  test('holds for muster ui, which shows the role of a login at a provider', async () => {
    const { send } = await startUi(['--no-browser'], { env: home('bob') });
    expectBob(userIn(JSON.parse((await send(`clusters/us${REVIEWS}`, {}, WHO_AM_I.body)).body)));
    const access: unknown = JSON.parse((await send('clusters/us/access')).body);
    expect(access).toMatchObject({ grants: [{ role: 'view' }], impersonates: true });
    expect((await send('members/us')).body).toContain('data-member="us"');
  });

  test('says which groups it leaves out', () => {
    expect(printed).toContain('the group "system:masters" begins with system:');
  });

  test('is absent in a cluster that has not turned it on', async () => {
    expect((await whoAmI('bob', '--context eu')).username).toMatch(/^system:serviceaccount:muster-sessions:/);
  });

  test('leaves a client that ignores "as" the grants and nothing more', async () => {
    await shell('bob', documented('plain.kubeconfig'));
    const plain = '--kubeconfig plain.kubeconfig';
    expect((await whoAmI('bob', plain)).username).toMatch(/^system:serviceaccount:muster-sessions:/);
    expect(await canI('bob', `${plain} list pods --namespace default`)).toBe(true);
    expect(await canI('bob', `${plain} create pods --namespace shop`)).toBe(false);
  });

  test('adds the own groups to kubectl auth can-i --as, as the guide warns', async () => {
    await admin(
      'create clusterrole support --verb=impersonate --resource=users --resource-name=muster:eve@example.com',
    );
    const eve = '--as muster:eve@example.com create deployments --namespace shop';
    await expect(shell('bob', `kubectl auth can-i ${eve}`)).rejects.toThrow('cannot impersonate');
    const session = (await whoAmI('bob')).groups.at(-2)?.split(':').at(-1);
    const account = session?.replace('signin-', 'signin-bob-at-example.com-');
    await admin(`create clusterrolebinding support --clusterrole=support --serviceaccount=muster-sessions:${account}`);
    // Eve has no binding: this is the right of Bob's group.
    await expect.poll(async () => canI('bob', eve), { timeout: 30_000 }).toBe(true);
    await admin('delete clusterrolebinding support');
  });

  test('stays on if a webhook adds a harmless label to all new objects', async () => {
    await startLabellingWebhook(api);
    await start('us');
    await logIn('labelled', urls.eu);
    expectBob(await whoAmI('labelled'));
    const labelled = '--selector=example.com/cost-centre,muster.internal/sign-in';
    expect((await api.run('kubectl', 'get', 'clusterroles', labelled, '-o=name')).stdout).toContain('/signin-');
    await shell('labelled', 'muster logout');
  });

  test("is ignored by Python's client, and Node's sends only the name, as the guide says", async () => {
    const clients = (await run('bash', ['scripts/install/kubernetes-clients.sh'])).stdout.trim();
    const env = {
      ...home('bob'),
      // For a Python that is found through a version manager.
      HOME: process.env['HOME'],
      XDG_CONFIG_HOME: join(folder, 'bob', '.config'),
      KUBECONFIG: join(folder, 'bob', '.kube', 'config'),
      PYTHONPATH: join(clients, 'python-36.0.3'),
    };
    const python = `from kubernetes import client, config
config.load_kube_config()
print(client.AuthenticationV1Api().create_self_subject_review({}).status.user_info.username)`;
    expect((await run('python3', ['-c', python], { env })).stdout).toMatch(/^system:serviceaccount:muster-sessions:/);
    const node = `import { AuthenticationV1Api, KubeConfig } from '@kubernetes/client-node';
const config = new KubeConfig();
config.loadFromDefault();
console.log(JSON.stringify(await config.makeApiClient(AuthenticationV1Api).createSelfSubjectReview({ body: {} })));`;
    const { stdout } = await run(process.execPath, ['--input-type=module', '-e', node], { env, cwd: clients });
    expect(userIn(JSON.parse(stdout))).toEqual({ username: BOB, groups: ['system:authenticated'] });
  });

  test('gives a grant without a role only the existing bindings', async () => {
    await logIn('carol', urls.us, '--token-file', join(folder, 'token'));
    expect(await whoAmI('carol')).toMatchObject({ username: 'muster:file:carol' });
    expect(await canI('carol', 'list pods --namespace shop')).toBe(false);
    await asAdministrator('kubectl create rolebinding pay --namespace shop --clusterrole view --group muster:pay');
    const read = async () => canI('carol', 'list pods --namespace shop');
    await eventually({ what: 'the binding applies', read, until: Boolean });
    expect(await canI('carol', 'list pods --namespace default')).toBe(false);
  });
});

describe('impersonation in a browser', () => {
  let browser: PageClient;
  beforeAll(async () => {
    browser = await loggedInAt('eu');
  });

  test('keeps 300 groups out of the cookie, and encrypts them in the cluster', async () => {
    expect(browser.cookiesFor('/').length).toBeLessThan(1_500);
    const markers = await personMarkers(gatewayApi);
    expect(markers).toContain('name: login-');
    // Each is too long to occur in the ciphertext by chance.
    for (const text of ['bob@example.com', ...GROUPS.slice(1)]) expect(markers).not.toContain(text);
  });

  test('names Bob through a gateway, which has restarted since the login', async () => {
    await start('eu');
    expect(await browser.signIn(us())).toMatchObject({ impersonation: { user: BOB } });
    expectBob(userIn((await browser.fetch(us() + REVIEWS, WHO_AM_I)).body));
    const created = await browser.fetch(`${us()}/api/v1/namespaces/shop/configmaps?fieldManager=page`, {
      method: 'POST',
      body: { metadata: { name: 'page' } },
    });
    expect(created.status).toBe(201);
    await expectAudited('fieldManager=page');
  });

  test.for(['Impersonate-User', 'Impersonate-Group', 'Impersonate-Extra-a'])('refuses its own %s', async (name) => {
    const refused = await browser.fetch(us() + REVIEWS, { ...WHO_AM_I, headers: { [name]: BOB } });
    expect(refused).toMatchObject({ status: 403, body: { reason: 'FORBIDDEN' } });
  });

  test('holds for Headlamp', async () => {
    expectBob(userIn((await browser.fetch(`${urls.eu}/headlamp/clusters/us${REVIEWS}`, WHO_AM_I)).body));
  });

  test.for(['eu', 'us'] as const)('holds for watches, logs and terminals at the page of %s', async (id) => {
    const { socket, messages } = await (id === 'eu' ? browser : await loggedInAt(id)).connect(urls[id]);
    onTestFinished(() => socket.terminate());
    const pod = { cluster: 'us', namespace: 'shop', pod: 'web' };
    const watched = { cluster: 'us', apiVersion: 'v1', resource: 'configmaps' };
    // The etcd of the tests may not support a watch that begins with all objects.
    const created = await asAdministrator(`kubectl create configmap ${id} -o jsonpath={.metadata.resourceVersion}`);
    const resourceVersion = String(Number(created.stdout) - 1);
    const channels = {
      'watch:a': { ...watched, resourceVersion, labelSelector: `!page-${id}` },
      'logs:a': pod,
      'terminal:a': { ...pod, command: ['echo', `hello-${id}`] },
    };
    for (const [channel, payload] of Object.entries(channels)) {
      socket.send(JSON.stringify({ type: 'subscribe', channel, payload }));
    }
    await eventually({
      what: 'all channels have content',
      read: () => messages.join('\n'),
      until: (all) => ['"ADDED"', 'first', `hello-${id}`].every((text) => all.includes(text)),
    });
    for (const text of [`page-${id}`, '/web/log', `hello-${id}`]) await expectAudited(text);
  });

  test('is absent in a cluster that has not turned it on', async () => {
    const eu = `${urls.eu}/clusters/eu`;
    expect(await browser.signIn(eu)).not.toHaveProperty('impersonation');
    expect(userIn((await browser.fetch(eu + REVIEWS, WHO_AM_I)).body).username).toMatch(/^system:serviceaccount:/);
  });

  test('leaves no groups behind after a logout or the end of a login', async () => {
    const { stdout: token } = await gatewayApi.run('kubectl', 'create', 'token', 'muster-auth-server');
    const access = {
      server: new URL(gatewayApi.url),
      namespace: 'muster',
      tls: { rejectUnauthorized: false },
      credentials: async () => ({ token }),
    };
    const ended = new AbortController();
    onTestFinished(() => ended.abort());
    const persons = new StoredPersons(new KubernetesClient(access, ended.signal), () => 'made-up', console);
    const user = { source: 'oidc', subject: 'a', username: 'a', basis: {} };
    await persons.add({ ...user, login: { id: 'a', until: Date.now() + 1_000 } }, { name: 'a', groups: [] });
    const count = async () => (await personMarkers(gatewayApi)).split('name: login-').length - 1;
    expect(await count()).toBe(2);
    await eventually({ what: 'one is left', read: async () => persons.sweep().then(count), until: (left) => left < 2 });
    expect(await count()).toBe(1);
    await browser.fetch(`${urls.eu}/logout`, { method: 'POST' });
    await eventually({ what: 'none is left', read: count, until: (left) => left === 0 });
  });
});

const endSession = async () => {
  const name = (
    await admin('get signins -n muster-sessions -o jsonpath={.items[?(@.spec.username=="job")].metadata.name}')
  ).stdout;
  await admin(`delete signin -n muster-sessions ${name}`);
};

test('a job that stays signed in has a new session by its second command, and behind muster proxy by its first', async () => {
  await logIn('job', urls.us, '--key', join(folder, 'job.key'), '--stay-signed-in');
  const first = await whoAmI('job');
  await endSession();
  await expect(whoAmI('job')).rejects.toThrow('your kubeconfig has changed');
  const second = await whoAmI('job');
  expect(second.username).toBe('muster:file:job');
  expect(second.groups).not.toEqual(first.groups);

  await endSession();
  await new Profiles({ XDG_CONFIG_HOME: join(folder, 'job', '.config') }).changeKnown('acme', (known) => ({
    ...known,
    clusters: known.clusters.map((cluster) => ({ ...cluster, until: Date.now() })),
  }));
  expect(await shell('job', 'muster proxy -- kubectl auth whoami; muster logout')).toContain('muster:file:job');
});

test('a program that impersonates outlasts a new login only with its first token, also behind muster proxy', async () => {
  await logIn('job', urls.us, '--key', join(folder, 'job.key'));
  const program = [
    'cp "$KUBECONFIG" read-at-start',
    'token=$(muster credential --mesh acme us | jq -r .status.token)',
    'muster login >/dev/null',
    'kubectl --kubeconfig read-at-start --token "$token" auth whoami',
    'kubectl --kubeconfig read-at-start get namespaces 2>&1 || true',
  ].join('; ');
  const output = await shell('job', `muster proxy --context us -- bash -ec '${program}'; muster logout`);
  expect(output).toMatch(/Username +muster:file:job.*\(Forbidden\)/s);
});

test('impersonation names Bob through a tunnel, and with the prefix oidc: his existing binding applies', async () => {
  await asAdministrator('kubectl create rolebinding existing --namespace shop --clusterrole edit --group oidc:shop');
  await applyManifest('impersonationPrefix');
  const cluster = { apiEndpoint: `https://${await closedAddress()}` };
  await start('us', { cluster, auth: { impersonationPrefix: 'oidc:' } });
  await logIn('bob', urls.eu);
  expect(await shell('bob', 'kubectl config view --minify')).toContain('proxy-url');
  expectBob(await whoAmI('bob'), 'oidc:');
  await shell('bob', 'kubectl create configmap tunnel --namespace shop --field-manager tunnel');
  await expectAudited('fieldManager=tunnel', 'oidc:bob@example.com');
});

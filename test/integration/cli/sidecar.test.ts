import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import { parse } from 'yaml';
import { runInProcess } from '../../helpers/cli/in-process.ts';
import { CHARTS, container, documents, HEALTHZ, workload } from '../../helpers/cli/sidecar-manifests.ts';

const root = mkdtempSync(join(tmpdir(), 'muster-sidecar-'));
const at = (...names: string[]) => join(root, ...names);
const FOLDER = at('apps/prod');
const read = (name: string) => readFileSync(join(FOLDER, name), 'utf8');
const WEB = documents(workload([HEALTHZ]));

async function sidecar(manifest: string, flags: readonly string[] = [], invitation = 'ap') {
  writeFileSync(at('server.yaml'), manifest);
  const usual = ['--service-url', 'https://shop.example.com', '--image', 'own.test/muster', '--output', FOLDER];
  return runInProcess(['sidecar', at(`${invitation}.yaml`), '--workload', at('server.yaml'), ...usual, ...flags]);
}

beforeAll(async () => {
  await runInProcess(['init', 'acme', '--dir', at('acme')]);
  const invitations = {
    ap: ['--host', 'ap.example.com', '--label', 'env=prod'],
    high: ['--host', 'high.example.com', '--gossip-port', '9000'],
    out: ['--outbound'],
  };
  for (const [id, flags] of Object.entries(invitations))
    await runInProcess(['invite', id, '--dir', at('acme'), '--output', at(`${id}.yaml`), ...flags]);
});
beforeEach(() => rmSync(at('apps'), { recursive: true, force: true }));
afterAll(() => rmSync(root, { recursive: true }));

test('it copies the manifest and the component, writes no key, and can be repeated', async () => {
  const first = await sidecar(`# mine\n${WEB}`, ['--namespace', 'shop']);
  expect(first).toMatchObject({ code: 0, stderr: '' });
  expect(first.stdout).toMatch(/readiness probe of the container web.\nA redirect fails/);
  expect(first.stdout).toContain('kubectl rollout status deployment/web --namespace shop\n');
  expect(read('server.yaml')).toBe(`# mine\n${WEB}`);
  expect(read('../muster/patch.yaml')).toBe(readFileSync('deploy/sidecar/patch.yaml', 'utf8'));
  expect(statSync(at('apps/muster/helm/run')).mode & 0o100).toBe(0o100);
  const files = readdirSync(at('apps'), { recursive: true, withFileTypes: true }).filter((each) => each.isFile());
  expect(files.map((each) => readFileSync(join(each.parentPath, each.name), 'utf8')).join()).not.toContain(
    '-----BEGIN',
  );
  expect(await sidecar(`# mine\n${WEB}`, ['--namespace', 'shop'])).toEqual(first);
});

test.each(Object.entries(CHARTS))('the check and the URL of %s are those of the guide', async (name, manifest) => {
  const row = readFileSync('docs/install/sidecar.md', 'utf8')
    .split('\n')
    .find((line) => line.includes(`[${name}](https`));
  const url = /`(https:\S+)`/.exec(row ?? '')?.[1]?.replace('HOST', 'shop.example.com') ?? '';
  expect(await sidecar(manifest, ['--service-url', url])).toMatchObject({
    code: 0,
    stderr: expect.not.stringContaining('does not route'),
  });
  expect(parse(read('overrides.yaml')).cluster.serviceCheckUrl).toBe(/`(http:\S+)`/.exec(row ?? '')?.[1]);
});

test('a service URL that the Ingress does not route gets one line, and the folder is written', async () => {
  expect(await sidecar(CHARTS.keycloakx)).toMatchObject({
    code: 0,
    stderr: expect.stringMatching(/^.*the Ingress web does not route .* https:\/\/shop.example.com\/auth\/\n$/),
  });
});

test.each([
  [{ httpGet: { port: 8443, scheme: 'HTTPS' } }, 'https://127.0.0.1:8443/'],
  [{ httpGet: { port: '81', path: 'up?full=1' } }, 'http://127.0.0.1:81/up?full=1'],
  [{ httpGet: { port: 81, path: '//other.test/ü a' } }, 'http://127.0.0.1:81//other.test/%C3%BC%20a'],
  [{ httpGet: { port: 81, path: '/', host: '::1' } }, 'http://[::1]:81/'],
  [{ tcpSocket: { port: 389 } }, 'tcp://127.0.0.1:389'],
  [{ grpc: { port: 5557 } }, 'grpc://127.0.0.1:5557'],
  [{ grpc: { port: 5557, service: 'a.B' } }, 'grpc://127.0.0.1:5557/a.B'],
])('the probe %j becomes %s', async (probe, url) => {
  await sidecar(documents(workload([container(probe)])));
  expect(parse(read('overrides.yaml'))).toEqual({
    cluster: { serviceUrl: 'https://shop.example.com', serviceCheckUrl: url },
  });
});

test('it copies the Host header, and only names the others', async () => {
  const httpHeaders = [
    { name: 'host', value: 'shop.test' },
    { name: 'Authorization', value: 'hunter2' },
  ];
  const { stdout } = await sidecar(documents(workload([container({ httpGet: { port: 80, httpHeaders } })])));
  expect(parse(read('overrides.yaml')).cluster.serviceCheckHost).toBe('shop.test');
  expect(stdout).toContain('header Authorization was not copied');
  expect(stdout + read('overrides.yaml')).not.toContain('hunter2');
});

const TWO = documents(workload([HEALTHZ]), workload([HEALTHZ], { metadata: { name: 'api' } }));
const BOTH = documents(workload([HEALTHZ, container({ tcpSocket: { port: 81 } }, { name: 'proxy' })]));
const UNPROBED = documents(workload([container(undefined)]));
const KEY = Buffer.from('-----BEGIN EC PRIVATE KEY-----').toString('base64');
const LABELLED = { name: 'api', labels: { 'muster.internal/sidecar': 'true' } };

test.each<readonly [string, string, readonly string[]]>([
  ['add --name with one of deployment/web, deployment/api', TWO, []],
  ['no workload "db"', TWO, ['--name', 'db']],
  [
    'would get the agent too',
    documents(workload([HEALTHZ]), workload([HEALTHZ], { metadata: LABELLED })),
    ['--name', 'web'],
  ],
  ['add --container with one of web, proxy', BOTH, []],
  ['add --service-check-url', UNPROBED, []],
  ['has no port "http"', documents(workload([container({ tcpSocket: { port: 'http' } })])), []],
  [
    'serviceCheckHost',
    documents(workload([container({ httpGet: { port: 1, httpHeaders: [{ name: 'Host', value: 'a\nb' }] } })])),
    [],
  ],
  ['no Deployment', 'kind: Service\n', []],
  ['private key', `${WEB}---\n${documents({ kind: 'Secret', data: { 'tls.key': KEY } })}`, []],
  ['is in the namespace a', documents(workload([HEALTHZ], { metadata: { namespace: 'a' } })), ['--namespace', 'b']],
  ['either --workload FILE or --helm', WEB, ['--helm']],
  ['--service-url', WEB, ['--service-url', 'shop.example.com']],
  ['--image: must be', WEB, ['--image', 'a b']],
  ['--namespace: must be', WEB, ['--namespace', '$(id)']],
  ['--gateway: must be', WEB, ['--gateway', 'main']],
  ['it is a folder', WEB, ['--workload', root]],
])('it writes nothing, and says: %s', async (message, manifest, flags) => {
  expect(await sidecar(manifest, flags)).toMatchObject({
    code: 2,
    stderr: expect.stringContaining(message),
  });
  expect(existsSync(at('apps'))).toBe(false);
});

test.each([
  ['out', 'needs an invitation with a DNS name'],
  ['server', 'not an invitation'],
])('with --gateway, the file %s is refused: %s', async (invitation, message) => {
  expect(await sidecar(WEB, ['--gateway', 'a/b'], invitation)).toMatchObject({
    code: 2,
    stderr: expect.stringContaining(message),
  });
});

test.each<readonly [string, readonly string[], string]>([
  [TWO, ['--name', 'deployment/api'], 'for deployment/api'],
  [BOTH, ['--container', 'proxy'], 'tcp://127.0.0.1:81'],
  [UNPROBED, ['--service-check-url', 'tcp://127.0.0.1:1'], 'Check: tcp://127.0.0.1:1.'],
])('the flag that it has named helps (%#)', async (manifest, flags, printed) => {
  expect(await sidecar(manifest, flags)).toMatchObject({ code: 0, stdout: expect.stringContaining(printed) });
});

const podIp = (name: string) => ({ name, valueFrom: { fieldRef: { fieldPath: 'status.podIP' } } });
const variable = (name: string, value: string) => ({ env: [podIp('POD_IP'), { name, value }] });
const command = (...words: readonly string[]) => ({ env: [podIp('POD_IP')], command: words });

test.each([
  command('web', '--http=$(POD_IP):8080'),
  command('sh', '-c', 'exec web --bind "$POD_IP" --password hunter2'),
  command('web', '--listen-address=$(POD_IP):$(PORT)'),
  command('etcd', '--listen-client-urls=http://$(POD_IP):8080'),
  variable('LISTEN', '[$(POD_IP)]:8080'),
  variable('SHOP_ADDR', '$(POD_IP):8080'),
  variable('KC_HTTP_HOST', '$(POD_IP)'),
  variable('SERVER_ADDRESS', '$(POD_IP)'),
  { env: [podIp('HTTP_HOST')] },
  { env: [podIp('KC_CACHE_EMBEDDED_NETWORK_BIND_ADDRESS'), podIp('KC_HTTP_HOST')] },
])("the pod's address: the advice to listen on 0.0.0.0 is a condition, for %j", async (settings) => {
  const { code, stderr } = await sidecar(documents(workload([{ ...HEALTHZ, ...settings }])));
  expect([code, stderr]).toEqual([
    0,
    expect.stringMatching(/If .* port 8080 .* 0\.0\.0\.0\. Otherwise change nothing/),
  ]);
  expect(stderr).not.toMatch(/hunter2|KC_CACHE/);
});

test.each([
  variable('KC_CACHE_EMBEDDED_NETWORK_BIND_ADDRESS', '$(POD_IP)'),
  { env: [podIp('KC_CACHE_EMBEDDED_NETWORK_BIND_ADDRESS')] },
  command('kc.sh', 'start', '--cache-embedded-network-bind-address', '$(POD_IP)'),
  variable('JAVA_OPTS', '-Djgroups.bind.address=$(POD_IP)'),
  variable('KC_HOSTNAME', '$(POD_IP)'),
  // OpenBao's chart announces the very port that its probe checks.
  variable('BAO_API_ADDR', 'http://$(POD_IP):8080'),
  variable('VAULT_API_ADDR', 'https://[$(POD_IP)]:8080'),
  variable('RAFT_BIND_ADDR', '$(POD_IP)'),
  variable('STATSD_HOST', '$(POD_IP)'),
  { env: [podIp('POD_IP_ADDRESS')] },
  command('web', '--advertise-addr=$(POD_IP):8080', '--listen=$(POD_IP):9094', '--bind=$(OTHER)'),
])("the pod's address: there is no warning for %j", async (settings) => {
  expect(await sidecar(documents(workload([{ ...HEALTHZ, ...settings }])))).toMatchObject({ code: 0, stderr: '' });
});

const CACHE = workload([container({ tcpSocket: { port: 6379 } })], { metadata: { name: 'cache' } });
const ROLLOUT = { ...workload([HEALTHZ], { kind: 'Rollout' }), apiVersion: 'argoproj.io/v1alpha1' };
const rolloutOf = (name: string) => ({ ...ROLLOUT, spec: { workloadRef: { kind: 'Deployment', name } } });

test.each([
  ['rollout/web', documents(ROLLOUT, CACHE)],
  ['rollout/web', JSON.stringify({ kind: 'List', items: [CACHE, ROLLOUT] })],
  ['rollout/web', documents(rolloutOf('elsewhere'), CACHE)],
  ['the Rollout at line 1', documents(ROLLOUT, CACHE).replace('name: web', 'name:\u00a0web\n  labels: {}')],
  ['deploymentconfig/web', documents(workload([HEALTHZ], { kind: 'DeploymentConfig' }), CACHE)],
  ['service/web', documents({ ...ROLLOUT, apiVersion: 'serving.knative.dev/v1', kind: 'Service' }, CACHE)],
  ['keycloak/web', documents({ kind: 'Keycloak', metadata: { name: 'web' }, spec: { instances: 2 } }, CACHE)],
  ['helmrelease/web', documents({ kind: 'HelmRelease', metadata: { name: 'web' } }, CACHE)],
])('it warns that the cache gets the agent instead of %s, unless --name confirms it (%#)', async (title, manifest) => {
  const warning = expect.stringMatching(`goes into deployment/cache.*Passed over: ${title}\\. .*chart\\.md`);
  expect(await sidecar(manifest)).toMatchObject({ code: 0, stderr: warning });
  const confirmed = await sidecar(manifest, ['--name', 'cache']);
  expect(confirmed).toMatchObject({ code: 0, stderr: expect.not.stringContaining('Passed over') });
});

test.each([
  ['the cache has no probe', documents(ROLLOUT, workload([container(undefined)], { metadata: { name: 'cache' } })), []],
  ['--name is the Rollout', documents(ROLLOUT, CACHE), ['--name', 'rollout/web']],
])('the error names the Rollout if %s', async (_name, manifest, flags) => {
  const { code, stderr } = await sidecar(manifest, flags);
  expect(code).not.toBe(0);
  expect(stderr).toMatch(/cannot go into rollout\/web.*chart\.md/);
});

test.each([
  ['a Rollout that refers to the chosen Deployment', rolloutOf('web')],
  ['a Job', workload([container(undefined)], { kind: 'Job' })],
  ["a chart's test pod", { kind: 'Pod', metadata: { name: 'test' }, spec: { containers: [HEALTHZ] } }],
  ['a template of a Secret', { kind: 'SealedSecret', metadata: { name: 'web' }, spec: { template: { data: {} } } }],
])('%s does not count as passed over', async (_name, object) => {
  expect(await sidecar(documents(workload([HEALTHZ]), object))).toMatchObject({ code: 0, stderr: '' });
});

test("labels are texts, and keep the invitation's", async () => {
  await sidecar(WEB, ['--label', 'zone=012', '--label', 'main=yes']);
  expect(parse(read('overrides.yaml'), { version: '1.1' }).cluster.labels).toEqual({
    env: 'prod',
    zone: '012',
    main: 'yes',
  });
});

test('--prefer is written as one string', async () => {
  expect(await sidecar(WEB, ['--prefer', 'role=not valid!'])).toMatchObject({ code: 2 });
  expect(await sidecar(WEB, ['--prefer', 'role=primary,region'])).toMatchObject({ code: 0, stderr: '' });
  expect(parse(read('overrides.yaml')).cluster.prefer).toBe('role=primary,region');
});

test('it can be repeated over the folder that 0.13.0 wrote with --prefer, and changes nothing there', async () => {
  cpSync('test/released/95ccc3a/kustomization/prod-ap', FOLDER, { recursive: true });
  const before = read('overrides.yaml');
  const flags = [
    '--namespace=shop',
    '--service-url=https://shop.ap.example.com',
    '--image=registry.example.com/muster',
    '--label=env=prod',
    '--prefer=role=primary',
  ];
  expect(await sidecar(read('server.yaml'), flags)).toMatchObject({ code: 0, stderr: '' });
  expect(read('overrides.yaml')).toBe(before);
});

test("a new folder records its member on the overrides' ConfigMap", async () => {
  await sidecar(WEB);
  const [{ options }] = parse(read('kustomization.yaml')).configMapGenerator;
  expect(options.annotations).toMatchObject({ 'muster.internal/member': 'acme/ap' });
});

test('a path stays one word in the printed commands', async () => {
  const { stdout } = await sidecar(WEB, ['--output', at("apps/a b'$(id)")]);
  expect(stdout).toContain(String.raw`--kustomize '${at('apps')}/a b'\''$(id)' &&`);
});

function put(path: string, text: string): void {
  mkdirSync(dirname(at(path)), { recursive: true });
  writeFileSync(at(path), text);
}

test('it overwrites nothing, and then writes nothing', async () => {
  put('apps/prod/overrides.yaml', 'mine');
  expect(await sidecar(WEB)).toMatchObject({ code: 1, stderr: expect.stringContaining('overrides.yaml exists') });
  expect(readdirSync(at('apps'), { recursive: true })).toEqual(['prod', join('prod', 'overrides.yaml')]);
  expect(read('overrides.yaml')).toBe('mine');
});

const CLAIM = { apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: { name: 'data' } };

test.each([
  ['claim.yaml', documents(CLAIM)],
  ['claim.json', JSON.stringify(CLAIM)],
  ['windows.yml', `\uFEFF${documents(CLAIM).replaceAll('\n', '\r\n')}`],
  ['conflict.yaml', `<<<<<<< HEAD\n${documents(CLAIM)}=======\n>>>>>>> main\n`],
  ['flux-system/gotk-sync.yaml', documents(CLAIM)],
  ['base/kustomization.yaml', 'resources: [../../base]'],
  ['kustomization.yml', 'resources: [../base]'],
  ['main.jsonnet', '[]'],
])('it refuses a folder with the manifest %s, and writes nothing', async (name, text) => {
  put(`apps/prod/${name}`, text);
  const before = readdirSync(at('apps'), { recursive: true });
  expect(await sidecar(WEB)).toMatchObject({ code: 1, stderr: expect.stringContaining(`written: ${name}. `) });
  expect(readdirSync(at('apps'), { recursive: true })).toEqual(before);
});

test("the folder may hold the server's manifest, and files that nothing deploys", async () => {
  put('apps/prod/web.yaml', WEB);
  put('apps/prod/values.yaml', 'kind: StatefulSet');
  put('apps/prod/README.md', documents(CLAIM));
  put('apps/prod/.git/claim.yaml', documents(CLAIM));
  expect(await sidecar(WEB, ['--workload', join(FOLDER, 'web.yaml')])).toMatchObject({ code: 0, stderr: '' });
  expect(parse(read('kustomization.yaml')).resources).toEqual(['web.yaml']);
});

test('over its own folder, it names a manifest that was added but is not deployed', async () => {
  await sidecar(WEB);
  put('apps/prod/claim.yaml', documents(CLAIM));
  expect(await sidecar(WEB)).toMatchObject({ code: 0, stderr: expect.stringContaining('not deploy: claim.yaml') });
});

test('it removes what it has written if a later file cannot be written', async () => {
  mkdirSync(FOLDER, { recursive: true });
  // A link without a target reads as a missing file, but no file can be created in its place.
  symlinkSync(at('nowhere'), join(FOLDER, 'overrides.yaml'));
  expect(await sidecar(WEB)).toMatchObject({ code: 1, stderr: expect.stringContaining('overrides.yaml') });
  expect(readdirSync(at('apps'))).toEqual(['prod']);
  expect(readdirSync(FOLDER)).toEqual(['overrides.yaml']);
});

test('it reuses the component of another release with its image, and says so', async () => {
  put('apps/muster/kustomization.yaml', '- name: muster\n  image: ghcr.test/acme/muster:0.7.0\n');
  expect(await sidecar(WEB)).toMatchObject({ code: 1, stderr: expect.stringContaining('has no folder siblings') });
  put('apps/muster/siblings/kustomization.yaml', '');
  const flags = ['--image', 'own.test:5000/muster:1.2'];
  expect(await sidecar(WEB, flags)).toMatchObject({ code: 0, stderr: expect.stringContaining('is from 0.7.0') });
  expect(readdirSync(at('apps/muster'))).toEqual(['kustomization.yaml', 'siblings']);
  expect(parse(read('kustomization.yaml')).images).toEqual([
    { name: 'ghcr.test/acme/muster', newName: 'own.test:5000/muster', newTag: '1.2' },
  ]);
});

test.each([
  ['out', [], ['../muster/outbound']],
  ['high', ['--gateway', 'edge/main'], ['../muster/gateway']],
  ['high', [], []],
])('the invitation %s with %j gets the components %j', async (invitation, flags, options) => {
  await sidecar(WEB, flags, invitation);
  expect(parse(read('kustomization.yaml')).components).toEqual([
    'label',
    '../muster',
    ...options,
    '../muster/siblings',
  ]);
});

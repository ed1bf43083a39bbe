import { cp, mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { parse, parseAllDocuments, stringify } from 'yaml';
import { codeBlock } from '../../cluster/lab/manual.ts';
import { runMuster } from '../../helpers/general/program.ts';
import { lastRelease } from '../../helpers/released/release.ts';
import { ApiServer } from '../lab/api-server.ts';

// The chart as tools install it: what Helm accepts gives objects that the API server admits, and all else is refused
// before the first one.

const CHART = 'deploy/helm/muster';
const EVERY_OPTION = `--values=${CHART}/ci/every-option-values.yaml`;
const PAGE = 'install/chart.md';
/** Not that of the kubeconfig, so that an object without a namespace is noticed. */
const NAMESPACE = '1000';
const SMALL = { nodeId: 'eu', gossip: { advertise: 'eu.example.com:7946', insecure: true } };
const SIGN_IN = '--set=kubernetes.authServer.usersSecret=users';

interface Manifest {
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly namespace?: string; readonly labels?: object };
  readonly spec?: { readonly selector?: object; readonly template?: { readonly spec: object } };
  readonly data?: Readonly<Record<string, string>>;
  readonly stringData?: Readonly<Record<string, string>>;
}

let server: ApiServer;
let folder: string;
let small: string;
beforeAll(async () => {
  [server, folder] = await Promise.all([ApiServer.start(), mkdtemp(join(tmpdir(), 'muster-installers-'))]);
  small = `--values=${await write('small.json', SMALL)}`;
  const namespaces = ['muster', 'shop'].map((name) => ({ apiVersion: 'v1', kind: 'Namespace', metadata: { name } }));
  const definitions = [
    definition('cert-manager.io', 'Certificate'),
    definition('monitoring.coreos.com', 'ServiceMonitor'),
    definition('monitoring.coreos.com', 'PrometheusRule'),
  ];
  const list = { apiVersion: 'v1', kind: 'List', items: [...namespaces, ...definitions] };
  await kubectl('create', '--filename', await write('cluster.json', list));
  await runMuster(['init', 'no', '--dir', join(folder, 'mesh')]);
});
afterAll(async () => {
  await server.stop();
  await rm(folder, { recursive: true });
});

/** With it the API server checks the metadata of an operator's objects. */
function definition(group: string, kind: string): object {
  const plural = `${kind.toLowerCase()}s`;
  const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
  const versions = [{ name: 'v1', served: true, storage: true, schema }];
  return {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: `${plural}.${group}` },
    spec: { group, scope: 'Namespaced', names: { kind, plural }, versions },
  };
}

async function write(name: string, content: string | object): Promise<string> {
  await writeFile(join(folder, name), typeof content === 'string' ? content : JSON.stringify(content));
  return join(folder, name);
}

const kubectl = async (...args: readonly string[]) => (await server.run('kubectl', ...args)).stdout;
const helm = async (...args: readonly string[]) => (await server.run('helm', ...args)).stdout;
const template = async (...args: readonly string[]) => helm('template', `--namespace=${NAMESPACE}`, ...args);
const ofKind = (objects: readonly Manifest[], kind: string) => objects.filter((object) => object.kind === kind);
const namesOf = (objects: readonly Manifest[]) => objects.map(({ metadata }) => metadata.name).toSorted();
const podOf = (objects: readonly Manifest[]) => ofKind(objects, 'Deployment')[0]?.spec?.template?.spec;

/**
 * The objects as the API server would store them. Server-side apply, which Helm 4 and Flux use, is the stricter kind.
 */
async function admitted(manifests: string): Promise<readonly Manifest[]> {
  // Kustomize, and so Flux, refuses a key twice.
  expect(parseAllDocuments(manifests).flatMap(({ errors }) => errors)).toEqual([]);
  // They are the same for all names, and the first test applies them.
  const own = manifests.split(/^---\n/m).filter((text) => !/^# Source: .*\/auth-server\.yaml/.test(text));
  // The API server refuses unknown fields without the validation of kubectl, which is slow.
  const flags = ['--server-side', '--dry-run=server', '--validate=false', '--output=json'];
  const printed = await kubectl('apply', ...flags, '--filename', await write('dry-run.yaml', own.join('---\n')));
  const result = JSON.parse(printed) as Manifest & { readonly items?: readonly Manifest[] };
  return result.items ?? [result];
}

/** The objects of the chart, which are all in the namespace of the release unless they belong elsewhere. */
async function admittedChart(...args: readonly string[]): Promise<readonly Manifest[]> {
  const objects = await admitted(await template(...args));
  expect(objects.filter(({ metadata }) => metadata.namespace === 'muster')).toEqual([]);
  return objects;
}

// It comes first: it needs a cluster without the auth server's objects, and leaves the namespaces for the dry runs.
test('helm template and kubectl apply, as in the docs, install all objects in their namespaces', async () => {
  const [values, manifests] = [join(folder, 'prod-eu.yaml'), join(folder, 'manifests.yaml')];
  await runMuster(['invite', '1e3', '--host', 'eu.example.com', '--dir', join(folder, 'mesh'), '--output', values]);
  const own = await write('values.yaml', { kubernetes: { authServer: { enabled: true, grantNamespaces: ['shop'] } } });
  const commands = codeBlock(PAGE, 'Install without Helm', 'sh')
    .replaceAll('namespace muster', `namespace ${NAMESPACE}`)
    .replaceAll('acme/manifests.yaml', manifests)
    .replace('acme/prod-eu.yaml', values)
    .replace('values.yaml', own);
  await server.run('bash', '-ec', commands);
  const kinds = 'deployments,services,secrets,serviceaccounts,networkpolicies';
  expect((await kubectl('get', kinds, `--namespace=${NAMESPACE}`, '--output=name')).trim().split('\n')).toEqual([
    'deployment.apps/muster',
    'service/muster',
    'service/muster-gossip',
    'secret/muster',
    'secret/muster-health',
    'secret/muster-state',
    'secret/muster-state-token',
    'serviceaccount/muster-auth-server',
    'serviceaccount/muster-health',
    'serviceaccount/muster-state',
    'networkpolicy.networking.k8s.io/muster',
  ]);
  // For the pod of `helm test` in the dry runs. No controller runs here.
  await kubectl('create', 'serviceaccount', 'default', `--namespace=${NAMESPACE}`);
  // Argo CD renders again for each comparison.
  const again = await template('muster', CHART, '--skip-tests', '--values', values, '--values', own);
  expect(again).toBe(await readFile(manifests, 'utf8'));
});

test('an agent that is rendered without a namespace gets that of kubectl', async () => {
  const manifests = await write(
    'any.yaml',
    await helm('template', 'any', CHART, '--namespace=default', '--skip-tests', small),
  );
  const flags = ['--namespace=shop', '--dry-run=server', '--output=jsonpath={.items[*].metadata.namespace}'];
  expect(new Set((await kubectl('apply', '--filename', manifests, ...flags)).split(' '))).toEqual(new Set(['shop']));
});

test('the Secret of muster invite and the objects of the sidecar are valid', async () => {
  const file = join(folder, 'keys.yaml');
  const flags = ['--dir', join(folder, 'mesh'), '--secret-file', file, '--secret-name', '1e3'];
  const { stdout } = await runMuster(['invite', 'true', '--host', 'us.example.com', ...flags]);
  const sidecar = await readFile('deploy/sidecar/objects.yaml', 'utf8');
  expect(namesOf(await admitted(`${await readFile(file, 'utf8')}---\n${sidecar}`))).toContain('1e3');
  const objects = await admittedChart('us', CHART, '--values', await write('true.yaml', stdout));
  expect(JSON.stringify(podOf(objects))).toContain('{"secret":{"items":[{"key":"gossip.crt"');
});

describe('names', () => {
  const LONG = 'r'.repeat(53);
  test.each([
    { release: '123', name: '123', service: 'muster-123' },
    { release: 'null', name: 'null', service: 'null' },
    { release: 'eu.prod', name: 'eu.prod', service: 'eu-prod' },
    { release: LONG, name: LONG, service: LONG },
    { release: 'eu', flag: 'nameOverride=mesh', name: 'eu-mesh', service: 'eu-mesh' },
    { release: 'eu', flag: 'nameOverride=mesh,fullnameOverride=true', name: 'true', service: 'true' },
  ])('the release $release can have the name $name', async ({ release, flag, name, service }) => {
    const objects = await admittedChart(release, CHART, EVERY_OPTION, ...(flag ? ['--set-string', flag] : []));
    expect(namesOf(ofKind(objects, 'Deployment'))).toEqual([name, `${name}-sync`]);
    expect(namesOf(ofKind(objects, 'Service'))).toEqual([service, `${service}-gossip`, `${service}-sync`]);
    expect(namesOf(ofKind(objects, 'Secret'))).toEqual([
      name,
      `${name}-health`,
      `${name}-state`,
      `${name}-state-token`,
    ]);
    for (const secret of [name, `${name}-health`, `${name}-gossip-certificate`])
      expect(JSON.stringify(podOf(objects))).toContain(`"name":"${secret}"`);
    expect(JSON.stringify(ofKind(objects, 'Pod'))).toContain(`http://${service}:9090/readyz`);
  });

  test('a name that is too long for a Service is shortened', async () => {
    const name = `${'1'.repeat(46)}.${'b'.repeat(100)}`;
    const objects = await admittedChart('eu', CHART, small, `--set=fullnameOverride=${name}`);
    expect(namesOf(ofKind(objects, 'Deployment'))).toEqual([expect.stringMatching(/^1{46}-[0-9a-f]{8}$/)]);
  });

  test('helm upgrade from the chart of the last release keeps all objects', async () => {
    const release = lastRelease();
    await mkdir(join(folder, release));
    await server.run(
      'bash',
      '-c',
      'git archive "$1" deploy/helm | tar -x -C "$2"',
      '-',
      release,
      join(folder, release),
    );
    const name = `from-${release}`;
    // The auth server's objects exist already.
    const flags = ['--namespace=muster', '--take-ownership', '--force-conflicts'];
    const more = '--set=auth.tls.cert=cert,auth.tls.key=key,kubernetes.dashboard.enabled=true';
    await helm('install', name, join(folder, release, CHART), ...flags, small, SIGN_IN, more);
    const kinds = 'deployments,services,secrets,networkpolicies,configmaps';
    const columns = '--output=custom-columns=NAME:.metadata.name,UID:.metadata.uid,SELECTOR:.spec.selector';
    const objects = async () =>
      (await kubectl('get', kinds, `--selector=app.kubernetes.io/instance=${name}`, columns))
        .replaceAll(/ +/g, ' ')
        .split('\n');
    const before = await objects();
    expect(before.length).toBeGreaterThan(6);
    await helm('upgrade', name, CHART, ...flags, '--reuse-values');
    expect(await objects()).toEqual(expect.arrayContaining(before));
  });
});

test('rollingUpdate: an installed release changes its strategy in both directions, also by a rollback', async () => {
  const values = { nodeId: 'store', outbound: true, gossip: { bootstrapPeers: ['eu.example.com:7946'] } };
  const flags = [CHART, '--namespace=shop', '--values', await write('store.json', values)];
  const strategyAfter = async (...args: readonly string[]): Promise<unknown> => {
    await helm(...args);
    return JSON.parse(
      await kubectl('get', 'deployment/store', '--namespace=shop', '--output=jsonpath={.spec.strategy}'),
    );
  };
  const recreate = { type: 'Recreate' };
  const rolling = { type: 'RollingUpdate', rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } };
  await helm('install', 'store', ...flags);
  expect(await strategyAfter('upgrade', 'store', ...flags, '--set=kubernetes.rollingUpdate=true')).toEqual(rolling);
  expect(await strategyAfter('upgrade', 'store', ...flags)).toEqual(recreate);
  expect(await strategyAfter('rollback', 'store', '2', '--namespace=shop')).toEqual(rolling);
  expect(await strategyAfter('rollback', 'store', '1', '--namespace=shop')).toEqual(recreate);
});

test.each([
  ['0.2.0+0123456789ab', '0.2.0+build.1', 'muster-0.2.0_0123456789ab', '0.2.0_build.1'],
  [`0.2.0-${'a'.repeat(49)}+0123456789ab`, `${'1'.repeat(62)}.1`, `muster-0.2.0-${'a'.repeat(49)}`, '1'.repeat(62)],
])('the versions %s and %s give valid labels and a valid tag', async (version, appVersion, chart, app) => {
  await helm('package', CHART, `--version=${version}`, `--app-version=${appVersion}`, `--destination=${folder}`);
  const objects = await admittedChart('eu', join(folder, `muster-${version}.tgz`), small);
  const labels = { 'helm.sh/chart': chart, 'app.kubernetes.io/version': app };
  expect(ofKind(objects, 'Deployment')).toMatchObject([{ metadata: { labels } }]);
  expect(podOf(objects)).toHaveProperty('containers.0.image', expect.stringMatching(/^muster:\w[\w.-]*$/));
});

describe('as a dependency', () => {
  let parent: string;
  beforeAll(async () => {
    parent = join(folder, 'parent');
    await cp(CHART, join(parent, 'charts/muster'), { recursive: true });
    const dependencies = [
      { name: 'muster', version: '*', repository: 'file://../muster', condition: 'muster.enabled' },
    ];
    const alias = { ...dependencies[0], alias: 'Second_', condition: 'Second_.enabled' };
    const chart = { apiVersion: 'v2', name: 'parent', version: '1.0.0', dependencies: [...dependencies, alias] };
    await write('parent/Chart.yaml', chart);
    const global = { imageRegistry: 'registry.example.com' };
    await write('parent/values.yaml', {
      global,
      muster: { ...SMALL, enabled: true },
      Second_: { ...SMALL, enabled: false },
    });
  });

  test.each(['muster.enabled=true', 'muster.enabled=false,Second_.enabled=true'])(
    '%s: the objects have the name of the release, and the agent gets only its settings',
    async (value) => {
      const objects = await admittedChart('eu', parent, '--set', value);
      expect(namesOf(ofKind(objects, 'Deployment'))).toEqual(['eu']);
      const [settings = ''] = objects.flatMap(({ data }) => data?.['muster.yaml'] ?? []);
      const keys = Object.keys(parse(Buffer.from(settings, 'base64').toString()) as object);
      expect(keys).toEqual(['cluster', 'dataDir', 'drainTimeout', 'gossip', 'http', 'metrics', 'nodeId']);
    },
  );

  test('two aliases have names and selectors of their own', async () => {
    const objects = await admittedChart('eu', parent, '--set=Second_.enabled=true,Second_.nameOverride=lab');
    const selectors = ofKind(objects, 'Service').map(({ metadata, spec }) => [metadata.name, spec?.selector]);
    const [first, second] = ['eu', 'eu-lab'].map((name) => ({
      'app.kubernetes.io/name': 'muster',
      'app.kubernetes.io/instance': name,
    }));
    expect(Object.fromEntries(selectors)).toEqual({
      eu: first,
      'eu-gossip': first,
      'eu-lab': second,
      'eu-lab-gossip': second,
    });
  });

  test('two aliases with the same names, or with two auth servers, are refused', async () => {
    const both = ['eu', parent, '--set=Second_.enabled=true'];
    await expect(template(...both)).rejects.toThrow('both give their objects the same names');
    const authServers = ['muster', 'Second_'].map(
      (key) => `--set=${key}.kubernetes.authServer.usersSecret=users,${key}.kubernetes.existingSecret=keys`,
    );
    await expect(template(...both, '--set=Second_.nameOverride=lab', ...authServers)).rejects.toThrow(
      'both run an auth server',
    );
  });
});

describe('values', () => {
  test.each(['1000', 'true', 'null', '1e3'])('the text %s stays text in every value', async (text) => {
    const map = { [text]: text };
    const image = { repository: text, tag: text, digest: '', pullSecrets: [{ name: text }] };
    const monitoring = { labels: map };
    const kubernetes = {
      image,
      existingSecret: text,
      certificate: { issuerRef: null },
      authServer: {
        usersSecret: text,
        publicTlsSecret: text,
        oidcSecret: text,
        oidcCaConfigMap: text,
        serviceAnnotations: map,
      },
      headlamp: { image },
      gossipService: { annotations: map, loadBalancerClass: text },
      proxy: { urlSecret: text, noProxy: [text] },
      serviceMonitor: monitoring,
      prometheusRule: monitoring,
      dashboard: monitoring,
      priorityClassName: text,
      nodeSelector: map,
      podLabels: map,
      podAnnotations: map,
      extraEnv: [{ name: 'TEXT', value: text }],
    };
    const cluster = { labels: map, apiPort: 7946, authPublicUrl: 'https://login.example.com' };
    const file = await write('texts.json', { nodeId: text, mesh: text, cluster, kubernetes });
    const manifests = await template('eu', CHART, EVERY_OPTION, '--values', file);
    const objects = await admitted(manifests);
    expect(podOf(objects)).toMatchObject({ priorityClassName: text, nodeSelector: map });
    expect(objects.find(({ metadata }) => metadata.name === 'eu-auth')).toHaveProperty('spec.loadBalancerClass', text);
    const settings = parseAllDocuments(manifests).map((each) => (each.toJS() as Manifest).stringData?.['muster.yaml']);
    expect(parse(settings.join(''))).toMatchObject({ nodeId: text, mesh: text, cluster: { labels: map } });
  });

  test('a label, annotation or variable of the values replaces that of the chart', async () => {
    const labels = { 'app.kubernetes.io/version': 'own' };
    const variable = { name: 'MUSTER_HTTP_BIND', value: '127.0.0.1:8081' };
    const kubernetes = {
      dashboard: { enabled: true, labels },
      podLabels: { 'app.kubernetes.io/name': 'muster' },
      podAnnotations: { 'checksum/fixed-settings': 'own' },
      extraEnv: [variable],
    };
    const objects = await admittedChart('eu', CHART, small, '--values', await write('own.json', { kubernetes }));
    expect(ofKind(objects, 'ConfigMap')).toMatchObject([{ metadata: { labels } }]);
    expect(podOf(objects)).toHaveProperty('containers.0.env.4', variable);
  });

  test('a variable of the chart stays if one of the values refers to it', async () => {
    const extra = '--set-json=kubernetes.extraEnv=[{"name":"NO_PROXY","value":"$(NO_PROXY),.lab"}]';
    const manifests = await template('eu', CHART, EVERY_OPTION, extra);
    expect(manifests).toMatch(/NO_PROXY\s+value: \.internal.*\s+- name: NO_PROXY\s+value: \$\(NO_PROXY\),\.lab/);
  });

  test.each([
    ['replicas=2,kubernetes.disruptionBudget.maxUnavailable=1000000', 1_000_000],
    ['replicas=2,kubernetes.disruptionBudget.maxUnavailable="010"', 10],
    ['replicas=2,kubernetes.disruptionBudget=null,kubernetes.resources=null,kubernetes.healthToken=null', 1],
    ['replicas=2,kubernetes.resources={"requests":{"cpu":0.1,"memory":"0.5Gi"},"limits":{"cpu":"100m"}}', 1],
  ])('%s is admitted', async (value, most) => {
    const objects = await admittedChart('eu', CHART, small, `--set-json=kubernetes.${value}`);
    expect(ofKind(objects, 'PodDisruptionBudget')).toMatchObject([{ spec: { maxUnavailable: most } }]);
  });

  test('the API server admits what envsubst makes of placeholders', async () => {
    const kubernetes = {
      replicas: 3,
      disruptionBudget: { maxUnavailable: '$MOST' },
      podLabels: { team: `\${TEAM}`, 'app.kubernetes.io/name': '$APP' },
      gossipService: { loadBalancerSourceRanges: [`\${OFFICE}`] },
      resources: { requests: { memory: '$MEMORY' } },
    };
    const values = await write('placeholders.json', { kubernetes });
    const manifests = await helm('template', 'eu', CHART, `--namespace=\${NS}`, small, '--values', values);
    const variables = [`NS=${NAMESPACE}`, 'MOST=2', 'TEAM=shop', 'APP=muster', 'OFFICE=192.0.2.0/24', 'MEMORY=256Mi'];
    const file = await write('placeholders.yaml', manifests);
    const { stdout } = await server.run('env', ...variables, 'sh', '-c', 'envsubst <"$0"', file);
    const objects = await admitted(stdout);
    expect(new Set(objects.map(({ metadata }) => metadata.namespace))).toEqual(new Set([NAMESPACE]));
    expect(ofKind(objects, 'Deployment')).toHaveProperty('0.spec.template.metadata.labels.team', 'shop');
    expect(podOf(objects)).toHaveProperty('containers.0.resources.requests.memory', '256Mi');
    expect(ofKind(objects, 'PodDisruptionBudget')).toHaveProperty('0.spec.maxUnavailable', 2);
    const balancer = objects.find(({ metadata }) => metadata.name === 'eu-gossip');
    expect(balancer).toHaveProperty('spec.loadBalancerSourceRanges', ['192.0.2.0/24']);
  });

  test('a mount may get its volume from a post-renderer, and the API server names a volume that is missing', async () => {
    const mounts = '--set-json=kubernetes.extraVolumeMounts=[{"name":"ca","mountPath":"/ca"}]';
    const manifests = await template('eu', CHART, small, mounts);
    await expect(admitted(manifests)).rejects.toThrow('Not found: "ca"');
    const patch = '[{ op: add, path: /spec/template/spec/volumes/-, value: { name: ca, configMap: { name: ca } } }]';
    await mkdir(join(folder, 'overlay'));
    await write('overlay/chart.yaml', manifests);
    await write('overlay/kustomization.yaml', {
      resources: ['chart.yaml'],
      patches: [{ target: { kind: 'Deployment' }, patch: stringify(parse(patch)) }],
    });
    expect(podOf(await admitted(await kubectl('kustomize', join(folder, 'overlay'))))).toMatchObject({
      containers: [{ volumeMounts: expect.arrayContaining([{ name: 'ca', mountPath: '/ca' }]) }],
    });
  });

  test.each([
    ['--namespace=eu.prod', 'the namespace must be'],
    ['--set=enabled=false', 'condition: muster.enabled'],
    ['--set=metrics.bind=0.0.0.0:70000', 'metrics.bind must be HOST:PORT'],
    ['--set=metrics.bind=null', 'metrics.bind must be HOST:PORT'],
    ['--set=metrics.bind=0.0.0.0:8080', 'and auth.bind have the port 8080'],
    ['--set=kubernetes.image.repository=example.com:5000/muster:0.2.0', 'move it to kubernetes.image.tag'],
    ['--set=kubernetes.gossipService=null', 'kubernetes.gossipService is null'],
    ['--set=kubernetes.networkPolicy.clients=null', 'would admit everybody'],
    ['--set=kubernetes.podLabels.app\\.kubernetes\\.io/name=web', 'podLabels must not change'],
    [
      '--set=kubernetes.resources.requests.memory=1Gi',
      'agent requests 1Gi of memory, which is more than its limit of 512Mi',
    ],
    ['--set=kubernetes.extraVolumes[0].name=data', 'two volumes have the name data'],
    ['--set-json=kubernetes.extraContainers=[{"name":"agent","image":"web"}]', 'two containers have the name agent'],
    [
      '--set-json=kubernetes.extraVolumeMounts=[{"name":"data","mountPath":"/etc/muster"}]',
      'two volumes at /etc/muster',
    ],
  ])('%s is refused', async (flag, message) => {
    await expect(template('eu', CHART, small, flag)).rejects.toMatchObject({
      stderr: expect.stringContaining(message),
    });
  });

  test('the schema names each value that Kubernetes would refuse', async () => {
    const kubernetes = {
      authServer: null,
      certificate: { issuerRef: { kind: 'ClusterIssuer' } },
      image: { repository: 'muster ', tag: '1+2', pullSecrets: [{ name: 1 }] },
      existingSecret: 'Keys',
      disruptionBudget: { maxUnavailable: '200%' },
      gossipService: { annotations: { 'a b': '' }, loadBalancerClass: 'a b', loadBalancerSourceRanges: ['10.0.0.1'] },
      resources: { limits: { memory: '1GB' } },
      priorityClassName: 'High',
      nodeSelector: { zone: 'a b' },
      podLabels: { team: 'a'.repeat(64) },
      tolerations: [{ key: 'spot', value: true }],
      extraEnv: [{ name: 'PORT', value: 80 }],
      extraVolumes: [{ name: 'a.b' }],
      extraVolumeMounts: [{ name: 'data' }],
      extraContainers: [{ name: 'web' }],
    };
    const file = await write('invalid.json', { fullnameOverride: 'A_', drainTimeout: null, kubernetes });
    const refusal = await template('eu', CHART, small, '--values', file).then(() => '', String);
    const inner = ['repository', 'tag', 'pullSecrets', 'a b', 'loadBalancerClass', 'loadBalancerSourceRanges'];
    const keys = ['fullnameOverride', 'drainTimeout', ...Object.keys(kubernetes), ...inner];
    expect(keys.filter((key) => !refusal.includes(key))).toEqual([]);
  });
});

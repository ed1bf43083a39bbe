import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { afterEach, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { parseAllDocuments, stringify } from 'yaml';
import { codeBlock, codeBlocks } from '../../cluster/lab/manual.ts';
import { mergeBlock } from '../../cluster/lab/settings.ts';
import { sidecarExample } from '../../helpers/docs/guide-folder.ts';
import type { ApiAdmin } from '../lab/api-admin.ts';
import { GuideCheckout } from '../lab/guide-checkout.ts';
import { REPEATING_POD } from '../lab/repeating-pod.ts';
import { sharedApiServer } from '../lab/shared-api-server.ts';

// The variants of deploy/sidecar, from the text of the docs. Each test starts from the sidecar guide's files.
// test/cluster runs the sidecar in real pods.

const OPERATE_PAGE = 'operate/everyday.md';
const REFERENCE = 'install/sidecar-options.md';
const HELM_PAGE = 'install/helm-flux-argo.md';
const NETWORKING = 'install/networking.md';
const SERVER = 'base/web/server.yaml';
const SITE = 'sites/prod-ap';
const OWN_FILE = `${SITE}/kustomization.yaml`;
const BUILD = `kubectl kustomize ${SITE}`;
const UNLABELLED = 'helm template web ./web-chart --set deploymentLabels.app=web';

interface Manifest {
  readonly kind: string;
  readonly metadata: { readonly name: string };
  readonly spec?: { readonly postRenderers?: readonly { readonly kustomize: object }[] };
}

let server: ApiAdmin;
let checkout: GuideCheckout;

const run = async (script: string) => checkout.run(script);
const write = (name: string, content: string) => checkout.write(name, content);
const edit = (heading: string, page: string) => checkout.edit(page, heading);
const objectsOf = async (script: string) => parseAllDocuments(await run(script)).map((each) => each.toJS() as Manifest);

/** Renders the sites, with other values for these keys of sites.yaml. */
async function renderSites(keys: object = {}): Promise<void> {
  checkout.set('sites.yaml', keys);
  await run('muster render');
}

/** Renders the sites for a chart that no Kustomize folder installs. */
async function renderForChart(keys: object = {}): Promise<void> {
  edit("Name the chart's workload", HELM_PAGE);
  await run("sed -i '/^workload:/d' sites.yaml");
  await renderSites(keys);
}

/** The workloads that have the agent, as the API server would store them. */
async function withAgent(build: string): Promise<readonly Manifest[]> {
  const printed = await run(
    `${build} | kubectl apply -n shop --server-side --dry-run=server --output json --filename -`,
  );
  return (JSON.parse(printed) as { items: Manifest[] }).items.filter((item) =>
    JSON.stringify(item).includes('initContainers'),
  );
}

function web(agent: object = {}): object {
  const initContainers = [{ name: 'muster', image: expect.stringMatching(/^own\.example\.com\/muster:\d/), ...agent }];
  return { metadata: { name: 'web' }, spec: { template: { spec: { containers: [{ name: 'web' }], initContainers } } } };
}

const REPEATING = { spec: { template: { spec: REPEATING_POD } } };

async function repeatEntries(): Promise<void> {
  // This pod has no readiness probe.
  checkout.set('sites.yaml', { cluster: { serviceCheckUrl: 'http://127.0.0.1:8080/healthz' } });
  write(SERVER, await run(`kubectl patch --local -f ${SERVER} --type merge -p '${JSON.stringify(REPEATING)}' -o yaml`));
}

beforeAll(async () => {
  server = await sharedApiServer();
  // The namespaces that the docs name belong to this file.
  for (const name of ['shop', 'renamed', 'patched', 'broad']) await server.run('kubectl', 'create', 'namespace', name);
});
beforeEach(async () => {
  checkout = new GuideCheckout(server);
  checkout.writeSites();
  await run(`ln -s ${resolve('test/cluster/lab/web-chart')} .`);
});
afterEach(() => checkout[Symbol.dispose]());

test.each(['Deployment', 'StatefulSet', 'DaemonSet'])(
  'component: a %s gets the agent and a variable, but no user',
  async (kind) => {
    await run(`sed -i 's/Deployment/${kind}/; /replicas/d' ${SERVER}; muster render`);
    edit('Change labels and other settings', OPERATE_PAGE);
    const env = expect.arrayContaining(
      ['MUSTER_SUPERVISE', 'MUSTER_DEAD_RETENTION'].map((name): unknown => expect.objectContaining({ name })),
    );
    const workloads = await withAgent(BUILD);
    expect(workloads).toMatchObject([{ kind, ...web({ env }) }]);
    expect(workloads[0]).not.toHaveProperty('spec.template.spec.initContainers.0.securityContext.runAsUser');
  },
);

test('component: a chart without a value for the label gets it from muster render', async () => {
  await run(`${UNLABELLED} > ${SERVER}; muster render`);
  expect(await withAgent(BUILD)).toMatchObject([web()]);
});

test('component: all references follow a prefix, the account has only its Secret, and applying again keeps the state', async () => {
  await renderSites({ namespace: 'renamed' });
  checkout.set(OWN_FILE, { namePrefix: 'eu-' });
  expect((await run(BUILD)).match(/(?<!eu-)muster-agent.*/g)).toEqual(['muster-agent']);
  const kubectl = 'kubectl --namespace renamed';
  const [agent, anybody] = ['eu-muster-agent-state', 'default'].map(
    (name) => `${kubectl} --as system:serviceaccount:renamed:${name}`,
  );
  await run(`kubectl apply --kustomize ${SITE}`);
  const rightsOf = async (who = '') => (await run(`${who} auth can-i --list | tr -s ' '`)).split('\n');
  const ofAnybody = await rightsOf(anybody);
  expect((await rightsOf(agent)).filter((line) => !ofAnybody.includes(line))).toEqual([
    'secrets [] [eu-muster-agent-state] [get update]',
  ]);

  const stored = await run(`
    ${kubectl} patch secret eu-muster-agent-state --field-manager muster --patch 'data: { state: a2VwdA== }' >&2
    kubectl apply --kustomize ${SITE} >&2
    kubectl apply --kustomize ${SITE} --server-side --force-conflicts >&2
    ${agent} get secret eu-muster-agent-state --output jsonpath={.data.state}`);
  expect(stored).toBe('a2VwdA==');
});

test('component: it takes over from kubectl patch, with the names of objects defined before their use', async () => {
  await renderSites({ namespace: 'patched' });
  const variables = await run(`
    kubectl apply --namespace patched --filename deploy/sidecar/sample-server.yaml >&2
    { ${codeBlocks(REFERENCE, 'Use kubectl patch', 'sh').join('').replaceAll('shop', 'patched')} } >&2
    { ${codeBlock(REFERENCE, 'Calls between pods', 'sh').replaceAll('shop', 'patched')} } >&2
    kubectl apply --kustomize ${SITE} >&2
    kubectl get deployment web --namespace patched --output 'jsonpath={..env[*].name}'`);
  expect(variables).toContain(' STATE_SECRET MUSTER_STATE_SECRET ');
  expect(variables).toContain('SIBLINGS_SERVICE MUSTER_SIBLINGS');
});

test.each([
  ['Change labels and other settings', OPERATE_PAGE],
  ['Patch the agent', REFERENCE],
  ['Proxies and company CAs', NETWORKING],
])('the patch under "%s" keeps the repeated entries of the server', async (heading, page) => {
  await repeatEntries();
  await renderSites();
  edit(heading, page);
  expect((await objectsOf(BUILD)).find(({ kind }) => kind === 'Deployment')).toMatchObject(REPEATING);
});

test('the patch that labels the workload keeps the repeated entries of the server', async () => {
  await run(`sed -i /muster.internal/d ${SERVER}`);
  await repeatEntries();
  await renderSites();
  const workload = (await objectsOf(BUILD)).find(({ kind }) => kind === 'Deployment');
  expect(workload).toMatchObject(REPEATING);
  expect(workload).toMatchObject(web());
});

test.each(['without-supervisor', 'pod-token'])(
  'the example %s keeps the repeated entries of the server',
  async (name) => {
    await repeatEntries();
    await renderSites();
    mergeBlock(checkout, sidecarExample(name));
    expect((await objectsOf(BUILD)).find(({ kind }) => kind === 'Deployment')).toMatchObject(REPEATING);
  },
);

test('a second server passes the preflight with its own namespace and invitation', async () => {
  await checkout.prepare('prod-ap', 'login');
  edit('Add a second server to a cluster', REFERENCE);
  const printed = await run(`
    muster init acme; cp -R base/web base/login; kubectl apply --namespace login --kustomize base/login; NS=login
    { ${codeBlock(OPERATE_PAGE, 'Add a cluster', 'sh').replace('prod-us', 'prod-ap-login')} } 2>&1`);
  expect(printed).toContain('The preflight has found no problems');
  expect(printed).not.toMatch(/^warning/m);
  const get = async (what: string) => run(`kubectl get --namespace login ${what}`);
  expect(JSON.parse(await get('deployment/web --output json'))).toMatchObject(web());
  expect(atob(await get("secret/muster-agent --output 'jsonpath={.data.*}'"))).toBe(
    checkout.read('acme/prod-ap-login.yaml'),
  );
});

test('outbound: the load balancer goes, and the headless Service stays', async () => {
  edit('Add a cluster behind NAT', NETWORKING);
  await renderSites({ readers: false });
  expect((await objectsOf('kubectl kustomize sites/store-17')).filter(({ kind }) => kind === 'Service')).toMatchObject([
    { metadata: { name: 'muster-agent-pods' }, spec: { clusterIP: 'None', publishNotReadyAddresses: true } },
  ]);
});

test('component: the documented patch raises the requests, and keeps the memory limit and the supervisor', async () => {
  await renderSites();
  edit('Patch the agent', REFERENCE);
  const env = expect.arrayContaining([{ name: 'MUSTER_SUPERVISE', value: 'true' }]);
  const resources = { requests: { cpu: '100m', memory: '192Mi' }, limits: { memory: '512Mi' } };
  expect(await withAgent(BUILD)).toMatchObject([web({ resources, env })]);
});

test('component: the documented patch turns off the supervisor', async () => {
  await renderSites();
  mergeBlock(checkout, sidecarExample('without-supervisor'));
  const env = expect.arrayContaining([{ name: 'MUSTER_SUPERVISE', value: 'false' }]);
  expect(await withAgent(BUILD)).toMatchObject([web({ env })]);
});

test('component: the documented patch empties MUSTER_SIBLINGS', async () => {
  await renderSites();
  mergeBlock(
    checkout,
    sidecarExample('without-supervisor')
      .replaceAll('env/2', 'env/1')
      .replace('SUPERVISE', 'SIBLINGS')
      .replace('false', ''),
  );
  expect(await withAgent(BUILD)).toMatchObject([web({ env: expect.arrayContaining([{ name: 'MUSTER_SIBLINGS' }]) })]);
});

test('component: a patch of all Services cannot expose the headless one, and a name in its target mends it', async () => {
  await renderSites({ namespace: 'broad', readers: false });
  const patch = stringify([
    { op: 'add', path: '/spec/type', value: 'NodePort' },
    { op: 'replace', path: '/spec/ports/0/port', value: 443 },
  ]);
  const apply = async (target: object) => {
    write('kustomization.yaml', stringify({ resources: [SITE], patches: [{ target, patch }] }));
    await run('kubectl apply --kustomize .');
  };
  const types = 'kubectl get services --namespace broad --output jsonpath={..spec.type}';
  await expect(apply({ kind: 'Service' })).rejects.toThrow('"muster-agent-pods" is invalid');
  expect(await run(types)).toBe('NodePort');
  await apply({ kind: 'Service', name: 'muster-agent' });
  expect(await run(types)).toBe('NodePort ClusterIP');
});

test.each([
  ['an ordinary pod', false, false, { startupProbe: {} }],
  ['a pod that runs as root', true, false, { securityContext: { runAsNonRoot: true, runAsUser: 65_532 } }],
  ['a pod in a service mesh', false, true, { lifecycle: { postStart: {} } }],
])(
  'Flux: %s gets the agent from the post-renderer of the HelmRelease',
  async (_pod, rootPod, hasServiceMesh, agent) => {
    write(
      SERVER,
      stringify({ apiVersion: 'helm.toolkit.fluxcd.io/v2', kind: 'HelmRelease', metadata: { name: 'web' }, spec: {} }),
    );
    edit("Name the chart's workload", HELM_PAGE);
    await renderSites({ rootPod });
    if (hasServiceMesh) edit('Istio and Linkerd', REFERENCE);
    const objects = await objectsOf(BUILD);
    expect(objects.map(({ metadata }) => metadata.name)).toEqual(
      expect.arrayContaining(['muster-agent-state', 'muster-agent-pods']),
    );
    const env = expect.arrayContaining([{ name: 'MUSTER_SIBLINGS', value: 'muster-agent-pods' }]);
    // Flux's helm-controller makes this kustomization of a post-renderer.
    const [renderer] = objects.flatMap(({ spec }) => spec?.postRenderers ?? []);
    write('kustomization.yaml', stringify({ resources: ['chart.yaml'], ...renderer?.kustomize }));
    const workloads = await withAgent(`${UNLABELLED} > chart.yaml && kubectl kustomize`);
    expect(workloads).toMatchObject([web({ ...agent, env })]);
    expect(/startupProbe|livenessProbe/.test(JSON.stringify(workloads))).toBe(!hasServiceMesh);
  },
);

test('service-mesh: the agent has a hook in place of its probes, and the server keeps its own', async () => {
  await renderSites();
  edit('Istio and Linkerd', REFERENCE);
  const workloads = await withAgent(BUILD);
  expect(workloads).toMatchObject([web({ lifecycle: { postStart: {} } })]);
  expect(JSON.stringify(workloads).match(/\w+Probe/g)).toEqual(['readinessProbe']);
});

test('component: it changes nothing in a workload that already has the agent', async () => {
  await renderSites();
  const once = (await objectsOf(BUILD)).find(({ kind }) => kind === 'Deployment');
  write(SERVER, stringify(once));
  expect(await objectsOf(BUILD)).toContainEqual(once);
});

test('component: a native sidecar of the user keeps a repeated port and variable', async () => {
  const ports = ['http', 'metrics'].map((name) => ({ name, containerPort: 9090 }));
  const env = ['first', '$(A) and second'].map((value) => ({ name: 'A', value }));
  const proxy = { name: 'proxy', image: 'proxy', restartPolicy: 'Always', ports, env };
  await run(`echo '      initContainers: [${JSON.stringify(proxy)}]' >> ${SERVER}; muster render`);
  edit('Istio and Linkerd', REFERENCE);
  const stored = await run(`
    ${BUILD} | kubectl create --dry-run=server --filename - --output 'jsonpath={.spec.template.spec.initContainers}'`);
  expect(JSON.parse(stored)).toMatchObject([{ name: 'muster', lifecycle: {} }, proxy]);
});

test('load balancer: the patch for AWS is valid, and reaches only the load balancer', async () => {
  await renderSites();
  edit("The sidecar's load balancer", NETWORKING);
  const classes = await run(`${BUILD} | kubectl create --dry-run=server -f - -o jsonpath={.spec.loadBalancerClass}`);
  expect(classes).toBe('service.k8s.aws/nlb');
});

test('kubectl patch: it keeps repeated entries, and undoing it restores the workload', async () => {
  const follow = async (heading: string, containing = '') =>
    run(codeBlock(REFERENCE, heading, 'sh', containing).replaceAll('shop', 'undone'));
  const spec = async () => run('kubectl get deployment web --namespace undone --output jsonpath={.spec}');
  await repeatEntries();
  await run(`kubectl create namespace undone; kubectl apply -n undone -f ${SERVER}`);
  const before = await spec();
  expect(JSON.parse(before)).toMatchObject(REPEATING.spec);
  await follow('Use kubectl patch', 'objects.yaml');
  await follow('Use kubectl patch', 'patch-file');
  expect(await spec()).toContain('muster-account');
  await follow('Calls between pods');
  expect(await spec()).toContain('muster-agent-pods');
  await follow('Readers in other pods', 'patch-file');
  expect(await spec()).toContain('MUSTER_HTTP_READERS_BIND');
  await run('kubectl set env deployment/web --namespace undone --containers muster MUSTER_LABELS=env=prod');
  await follow('Undo the patch');
  expect(await spec()).toBe(before);
});

describe('the post-renderer', () => {
  const script = `${SITE}/generated/muster/helm/run`;
  const render = `${script} ${SITE}`;
  beforeEach(async () => {
    write('values.yaml', '');
    await renderForChart();
  });

  test.each(['helm3', 'helm4'])(
    '%s: forgetting it removes only the agent, and a rollback restores that',
    async (helm) => {
      const path = `PATH=$(${resolve('scripts/install/kubernetes.sh')} ${helm}):$PATH`;
      const renderer = helm === 'helm3' ? script : 'muster';
      const follow = async (containing: string) => {
        const block = codeBlock(HELM_PAGE, 'Plain Helm', 'sh', containing).replaceAll('shop', helm);
        await run(`${path}\n${block.replace('--post-renderer muster', `--post-renderer ${renderer}`)}`);
      };
      const get = async (what: string, field: string) => run(`kubectl get -n ${helm} ${what} -o 'jsonpath={${field}}'`);
      const agent = async () => get('deployment/web', '..initContainers[*].name');
      await checkout.prepare('prod-ap', helm);
      await run(`ln -sfn ${resolve('test/cluster/lab/proxy-chart')} web-chart; muster init acme`);
      checkout.set('sites.yaml', { namespace: helm, cluster: { serviceCheckUrl: 'http://127.0.0.1:4180/ready' } });
      await follow('muster deploy');
      await follow('preflight');
      if (helm === 'helm4') await follow('plugin install');
      await follow('helm upgrade');
      expect(await agent()).toBe('muster');
      const ids = await get(`--kustomize ${SITE}`, '.items[*].metadata.uid');

      await run(`${path}; helm upgrade web ./web-chart --namespace ${helm} --values values.yaml`);
      expect(await agent()).toBe('');
      await follow('rollback');
      expect(await agent()).toBe('muster');
      expect(await get(`--kustomize ${SITE}`, '.items[*].metadata.uid')).toBe(ids);
    },
  );

  test("it prints exactly the chart's objects, also with a label and a Secret from the folder", async () => {
    await run(`echo 'secretGenerator: [{ name: cache, options: { disableNameSuffixHash: true } }]' >> ${OWN_FILE}`);
    const [before, after] = [await objectsOf(UNLABELLED), await objectsOf(`${UNLABELLED} | ${render}`)];
    expect(after).toHaveLength(before.length);
    const changed = after.filter((object) => !before.some((each) => isDeepStrictEqual(each, object)));
    expect(changed).toMatchObject([web()]);
    expect(JSON.stringify(changed)).toContain('"muster.internal/siblings-service":"muster-agent-pods"');
  });

  test('Helm 3: an upgrade that adds the agent keeps repeated entries', async () => {
    await repeatEntries();
    const stored = await run(`
      PATH=$(${resolve('scripts/install/kubernetes.sh')} helm3):$PATH
      mkdir -p odd/templates; cp web-chart/Chart.yaml odd; cp ${SERVER} odd/templates
      helm install web ./odd --namespace odd --create-namespace >&2
      helm upgrade web ./odd --namespace odd --post-renderer ${script} --post-renderer-args ${SITE} >&2
      kubectl get deployment web --namespace odd --output json`);
    expect(JSON.parse(stored)).toMatchObject(web());
    expect(JSON.parse(stored)).toMatchObject(REPEATING);
  });

  test('Helm 4: it renders a repeated label, and a hook with the name of another object', async () => {
    const account = 'apiVersion: v1\nkind: ServiceAccount\nmetadata:\n  name: web\n';
    await run('cp -RL web-chart odd; helm plugin install deploy/sidecar/helm');
    write('odd/templates/a-hook.yaml', `${account}  annotations: { helm.sh/hook: pre-install }`);
    write('odd/templates/account.yaml', `${account}  labels: { team: first, team: last }`);
    const objects = await objectsOf(
      `helm template web ./odd -f values.yaml --post-renderer muster --post-renderer-args ${SITE}`,
    );
    expect(objects.filter(({ metadata }) => metadata.name === 'web')).toMatchObject([
      { kind: 'ServiceAccount', metadata: { labels: { team: 'last' } } },
      { kind: 'Service' },
      web(),
      { kind: 'ServiceAccount', metadata: { annotations: { 'helm.sh/hook': 'pre-install' } } },
    ]);
  });

  test.each([
    ['helm3', script],
    // Server-side apply needs a name.
    ['helm4', 'muster --server-side=false'],
  ])('%s: hooks with generateName run, and the server gets the agent', async (helm, renderer) => {
    // By default Helm first deletes the previous hook, for which it needs a name.
    const annotations = { 'helm.sh/hook': 'pre-install', 'helm.sh/hook-delete-policy': 'hook-failed' };
    const metadata = { generateName: 'migrate-', annotations };
    const hook = stringify({ apiVersion: 'v1', kind: 'ConfigMap', metadata, data: { name: 'other' } });
    await run('cp -RL web-chart odd; helm plugin install deploy/sidecar/helm');
    write('odd/templates/a-hook.yaml', `${hook}---\n${hook}`);
    const created = await run(`
      PATH=$(${resolve('scripts/install/kubernetes.sh')} ${helm}):$PATH
      helm template web ./odd -f values.yaml | ${render} | muster preflight - >&2
      helm install web ./odd -f values.yaml --namespace hooks-${helm} --create-namespace \
        --post-renderer ${renderer} --post-renderer-args ${SITE} >&2
      kubectl get configmaps,deployments --namespace hooks-${helm} --output json`);
    const migration = { metadata: { name: expect.stringMatching(/^migrate-\w+$/) } };
    expect(JSON.parse(created)).toMatchObject({
      items: [migration, migration, { metadata: { name: 'cache' } }, web()],
    });
  });

  test('it names an object that the chart has twice', async () => {
    const stderr = expect.stringContaining('the chart has the Service web twice');
    await expect(run(`{ ${UNLABELLED}; ${UNLABELLED}; } | ${render}`)).rejects.toMatchObject({ stdout: '', stderr });
  });

  test.each([
    ['a namespace', `echo 'namespace: shop' >> ${OWN_FILE}`, 'remove namespace'],
    ['a prefix', `echo 'namePrefix: eu-' >> ${OWN_FILE}`, 'remove namespace'],
    ['a folder that is no component', `sed -i /^kind:/d ${OWN_FILE}`, "expected kind 'Component'"],
    ['a missing kustomization', `rm ${OWN_FILE}`, 'does not exist'],
    ['a chart without the workload', 'echo kind: StatefulSet > values.yaml', 'no workload got the agent'],
  ])('it refuses %s, and leaves no file behind', async (_what, mistake, message) => {
    const rendering = run(
      `${mistake}; mkdir tmp; ${UNLABELLED} -f values.yaml > chart.yaml; TMPDIR=$PWD/tmp ${render} < chart.yaml`,
    );
    await expect(rendering).rejects.toMatchObject({ stdout: '', stderr: expect.stringContaining(message) });
    expect(await run('ls -A tmp')).toBe('');
  });
});

test('Argo CD: Kustomize renders the chart, and adds the agent', async () => {
  await renderForChart();
  edit('Argo CD', HELM_PAGE);
  // Kustomize downloads no chart that it finds here.
  const charts = 'argo/prod-ap/charts/web-chart-1.0.0';
  await run(`mkdir -p ${charts} && cp -RL web-chart ${charts}`);
  const helm = `$(${resolve('scripts/install/kubernetes.sh')} helm3)/helm`;
  const build = `kubectl kustomize argo/prod-ap --enable-helm --helm-command "${helm}"`;
  expect(await withAgent(build)).toMatchObject([web()]);
});

test('patch.yaml works in a kustomization once it has a kind and a name', async () => {
  const head = 'apiVersion: apps/v1\nkind: Deployment\nmetadata: { name: web }\n';
  write('patch.yaml', `${head}${readFileSync('deploy/sidecar/patch.yaml', 'utf8').replace('registry.', 'own.')}`);
  await run('cp deploy/sidecar/objects.yaml .');
  const resources = [SERVER, 'objects.yaml'];
  write('kustomization.yaml', stringify({ resources, patches: [{ path: 'patch.yaml' }] }));
  expect(await withAgent('kubectl kustomize')).toMatchObject([web()]);
});

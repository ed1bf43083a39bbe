import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { parse, stringify } from 'yaml';
import { SERVICE_ACCOUNT } from '../../../src/platform/kubernetes/access.ts';
import { codeBlock } from '../../cluster/lab/manual.ts';
import { sidecarExample } from '../../helpers/docs/guide-folder.ts';
import { makeCa, makeNodeCertificate } from '../../helpers/platform/certificates.ts';
import { ApiServer } from '../lab/api-server.ts';
import { REPEATING_POD } from '../lab/repeating-pod.ts';
import { App } from './app.ts';
import { startPodWebhook } from './pod-webhook.ts';

// Real controllers create the pods and count the quotas. There is no node, so no pod becomes ready.

const CLEAN = { code: 0, alarms: [] };
const REFUSED = { code: 3, alarms: ['problem admission'] };
const STATEFUL = {
  kind: 'StatefulSet',
  container: { volumeMounts: [{ name: 'data', mountPath: '/data' }] },
  spec: {
    podManagementPolicy: 'Parallel',
    volumeClaimTemplates: [
      {
        metadata: { name: 'data' },
        spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } },
      },
    ],
  },
};

let api: ApiServer;
let secret: object;

beforeAll(async () => {
  api = await ApiServer.start('127.0.0.1', {}, { audit: true });
  await api.startControllers(
    ...['deployment', 'replicaset', 'statefulset', 'resourcequota'].map((name) => `${name}-controller`),
  );
  const ca = await makeCa();
  const tls = { ...(await makeNodeCertificate('acme', 'ap', ca)), ca: ca.cert };
  const file = stringify({ mesh: 'acme', nodeId: 'ap', gossip: { advertise: 'ap.example.com:7946', tls } });
  secret = { kind: 'Secret', metadata: { name: 'muster-agent' }, stringData: { 'muster.yaml': file } };
});
afterAll(async () => api.stop());

async function prepared(server?: ConstructorParameters<typeof App>[1], ...objects: readonly object[]): Promise<App> {
  const app = new App(api, server);
  await app.apply(secret, ...objects);
  return app;
}

async function installWithoutAgent(app: App, count = 2): Promise<void> {
  await app.run('kubectl apply --validate=false -n $NS -f server.json');
  await app.until('pods', (pods) => pods.length === count);
}

const limitRange = (limit: object) => ({
  kind: 'LimitRange',
  metadata: { name: 'team' },
  spec: { limits: [{ type: 'Container', ...limit }] },
});
const add = (path: string, value: unknown) => ({ op: 'add', path: `/spec/${path}`, value });
const saying = (pattern: RegExp, code = 0) => ({ code, text: expect.stringMatching(pattern) });

test.each([
  ['a Deployment', {}],
  ['a StatefulSet with claims', STATEFUL],
])('%s with just enough quota passes at its first install and at a second apply', async (_name, server) => {
  const app = await prepared(server);
  const hard = { pods: '2', cpu: '500m', 'requests.memory': '456Mi', 'limits.memory': '1224Mi' };
  await app.setQuota(hard);
  expect(await app.preflight()).toMatchObject({
    ...CLEAN,
    ...saying(/^ok +certificate.*^ok +admission.*^ok +quota/ms),
  });
  await app.install(2);
  expect(await app.until('resourcequotas', () => true)).toMatchObject([{ status: { used: hard } }]);
  expect(await app.preflight()).toMatchObject({ ...CLEAN, ...saying(/^skipped +injection.*^ok +quota/ms) });
});

test.each([
  ['the growth of a StatefulSet', STATEFUL, 456],
  ['the growth and the surge of a Deployment', {}, 684],
  ['no surge with Recreate', { spec: { strategy: { type: 'Recreate' } } }, 456],
])('a quota needs room for %s', async (_name, server, needed) => {
  const app = await prepared(server);
  await installWithoutAgent(app);
  await app.setQuota({ 'requests.memory': `${needed - 1}Mi` });
  const raise = saying(new RegExp(`raise requests.memory from ${needed - 1}Mi to ${needed}Mi`), 3);
  expect(await app.preflight()).toMatchObject({ alarms: ['problem quota'], ...raise });
  await app.setQuota({ 'requests.memory': `${needed}Mi` });
  expect(await app.preflight()).toMatchObject(CLEAN);
});

test('a quota needs room for the first smaller pod beside all old ones', async () => {
  const app = await prepared({ spec: { replicas: 3 }, container: { resources: { requests: { memory: '1Gi' } } } });
  await installWithoutAgent(app, 3);
  await app.run('sed -i s/1Gi/384Mi/ server.json');
  await app.setQuota({ 'requests.memory': '3Gi' });
  expect(await app.preflight()).toMatchObject({ alarms: ['problem quota'], ...saying(/from 3Gi to 3584Mi/, 3) });
  const scaledDown = "kubectl kustomize . | sed 's/replicas: 3/replicas: 2/' | muster preflight - --cluster";
  expect(await app.preflight(scaledDown)).toMatchObject(CLEAN);
  await app.setQuota({ 'requests.memory': '3584Mi' });
  expect(await app.preflight()).toMatchObject(CLEAN);
  await app.install(1);
});

test("the namespace's label shows Istio's ambient mode, unless the pod opts out", async () => {
  const app = await prepared();
  await app.run('kubectl label namespace $NS istio.io/dataplane-mode=ambient');
  expect(await app.preflight()).toMatchObject({ alarms: ['warning service mesh'], ...saying(/portLevelMtls/) });
  const patch = stringify([add('template/metadata/labels/istio.io~1dataplane-mode', 'none')]);
  app.append(`  - ${JSON.stringify({ target: { kind: 'Deployment' }, patch })}`);
  expect(await app.preflight()).toMatchObject(CLEAN);
});

test('a full quota counts the containers that a webhook injects, and one of another scope does not count', async () => {
  const app = await prepared(STATEFUL);
  const proxy = { name: 'proxy', image: 'proxy', resources: { requests: { cpu: '100m' } } };
  (await startPodWebhook(app)).review = () => [add('containers/-', proxy)];
  await installWithoutAgent(app);
  const matchExpressions = [{ scopeName: 'PriorityClass', operator: 'In', values: ['high'] }];
  await app.setQuota({ pods: '0' }, { scopeSelector: { matchExpressions } }, 'high');
  await app.setQuota({ cpu: '600m' }, { scopes: ['NotTerminating'] });
  expect(await app.preflight()).toMatchObject({ alarms: ['problem quota'], ...saying(/cpu from 600m to 700m/, 3) });
});

test.each([
  ['a quota on limits.cpu', undefined],
  ['a minimum of 100m', { min: { cpu: '100m' } }],
  ['a maximum and ratios', { max: { memory: '300Mi' }, maxLimitRequestRatio: { cpu: 3, memory: '1500m' } }],
  ['a default limit below the request', { default: { cpu: '20m' } }],
])('the printed patch mends %s', async (_name, limit) => {
  const app = await prepared(STATEFUL);
  await (limit === undefined ? app.setQuota({ 'limits.cpu': '2' }) : app.apply(limitRange(limit)));
  const report = await app.preflight();
  expect(report).toMatchObject(REFUSED);
  app.mend(report);
  expect(await app.preflight()).toMatchObject(CLEAN);
  await app.install(2);
});

test('no patch is printed that would leave the agent too little memory', async () => {
  const app = await prepared({}, limitRange({ max: { memory: '100Mi' } }));
  const report = await app.preflight();
  expect(report).toMatchObject({ ...REFUSED, ...saying(/at least 128Mi/, 3) });
  expect(report.text).not.toContain('patch:');
});

test('the printed patches keep Guaranteed and allow for a long grace period, also under a name prefix', async () => {
  const container = { resources: { limits: { cpu: 1, memory: '1Gi' } } };
  const { hostAliases } = REPEATING_POD;
  const app = await prepared({ container, pod: { hostAliases, terminationGracePeriodSeconds: 60 } });
  await app.run("sed -i '1i namePrefix: a-' kustomization.yaml");
  const report = await app.preflight();
  expect(report).toMatchObject({ code: 0, alarms: ['warning grace period', 'warning QoS class'] });
  app.mend(report);
  expect(await app.preflight()).toMatchObject(CLEAN);
  expect((await app.install(2))[0]).toMatchObject({ spec: { hostAliases }, status: { qosClass: 'Guaranteed' } });
});

const POD_LIMITS = { container: { resources: {} }, pod: { resources: { limits: { cpu: '1', memory: '1Gi' } } } };

test.each([
  ['no quota', {}],
  ['a quota that refuses the dry run without the agent', { 'requests.cpu': '500m' }],
])('lower requests are a problem with %s, and the printed patch keeps them', async (_name, hard) => {
  const app = await prepared(POD_LIMITS);
  await app.setQuota({ pods: '9', ...hard });
  const report = await app.preflight();
  const fall = saying(/cpu from 1000m to 50m, and memory from 1024Mi to 128Mi/, 3);
  expect(report).toMatchObject({ alarms: ['problem requests'], ...fall });
  app.mend(report);
  await app.setQuota({ pods: '9', 'requests.cpu': '9' });
  expect(await app.preflight()).toMatchObject(CLEAN);
  expect((await app.install(2))[0]).toMatchObject({
    spec: { resources: { requests: POD_LIMITS.pod.resources.limits } },
    status: { qosClass: 'Guaranteed' },
  });
});

test('a pod that is Guaranteed by a LimitRange gets a warning, and the printed patch keeps the class', async () => {
  const limits = { cpu: '300m', memory: '512Mi' };
  const app = await prepared({ container: { resources: {} } }, limitRange({ default: limits, max: limits }));
  const report = await app.preflight();
  expect(report).toMatchObject({ code: 0, alarms: ['warning QoS class'] });
  expect((await (await asViewer(app))()).alarms).toContain('warning QoS class');
  app.mend(report);
  expect(await app.preflight()).toMatchObject(CLEAN);
  expect((await app.install(2))[0]).toMatchObject({ status: { qosClass: 'Guaranteed' } });
});

test('a pod that is Guaranteed by a webhook gets that warning too', async () => {
  const app = await prepared();
  const resources = { limits: { cpu: '1', memory: '1Gi' } };
  (await startPodWebhook(app)).review = () => [add('containers/0/resources', resources)];
  expect(await app.preflight()).toMatchObject({ code: 0, alarms: ['warning QoS class'] });
});

test.each(['printed', 'documented'])("the %s patch gives the agent the pod's token again", async (source) => {
  const app = await prepared();
  const env = [{ name: 'MUSTER_STATE_TOKEN_FILE', value: `${SERVICE_ACCOUNT}/token` }];
  const spec = { template: { spec: { initContainers: [{ name: 'muster', env }] } } };
  const patch = stringify({ kind: 'Deployment', metadata: { name: 'web' }, spec });
  app.append(`  - ${JSON.stringify({ target: { kind: 'Deployment' }, patch })}`);
  const report = await app.preflight();
  expect(report).toMatchObject({ code: 3, alarms: ['problem state'] });
  const text = sidecarExample('pod-token');
  app.mend(source === 'printed' ? report : { ...report, text });
  expect(await app.preflight()).toMatchObject({ code: 0, alarms: ['warning token'] });
  const [pod] = await app.install(2);
  const mount = pod?.spec.initContainers[0]?.volumeMounts.find(({ mountPath }) => mountPath === SERVICE_ACCOUNT);
  expect(mount?.name).toMatch(/^kube-api-access-/);
});

test("the guide's variable is a problem without optional, until its Secret has the key", async () => {
  const app = await prepared();
  const variable = codeBlock('reference/health.md', 'Health of services', 'yaml', 'secretKeyRef');
  const patch = stringify([add('template/spec/initContainers/0/env/-', parse(variable))]);
  app.append(`  - ${JSON.stringify({ target: { kind: 'Deployment' }, patch })}`);
  expect(await app.preflight()).toMatchObject(CLEAN);
  await app.run("sed -i 's/optional: true/optional: false/' kustomization.yaml");
  expect(await app.preflight()).toMatchObject(saying(/^problem +reference .*muster-check, which does not exist/m, 3));
  const store = async (stringData: object) =>
    app.apply({ kind: 'Secret', metadata: { name: 'muster-check' }, stringData });
  await store({ other: '{}' });
  expect(await app.preflight()).toMatchObject(saying(/^problem +reference .*has no key headers/m, 3));
  await store({ headers: '{}' });
  expect(await app.preflight()).toMatchObject({ code: 0, alarms: ['warning reference'] });
});

test('a proxy that starts after the agent is found, and the component service-mesh mends it', async () => {
  const app = await prepared();
  const webhook = await startPodWebhook(app);
  const rewrite = add('initContainers/0/startupProbe/httpGet', { path: '/app-health/muster/startupz', port: 15_020 });
  const proxy = { name: 'istio-proxy', image: 'proxy' };
  webhook.review = () => [rewrite, add('initContainers/0', { ...proxy, restartPolicy: 'Always' })];
  expect(await app.preflight()).toMatchObject({ alarms: ['warning service mesh'], ...saying(/STRICT/) });
  const annotations: unknown = parse(
    codeBlock('install/sidecar-options.md', 'Istio and Linkerd', 'yaml', 'excludeInbound'),
  );
  const patch = stringify([
    add('template/metadata/annotations', { 'muster.internal/state-secret': 'state', ...(annotations as object) }),
  ]);
  app.append(`  - ${JSON.stringify({ target: { kind: 'Deployment' }, patch })}`);
  expect(await app.preflight()).toMatchObject(CLEAN);
  // The guide offers to exempt the port of the metrics too.
  const [, ports] =
    /`excludeInboundPorts: "(.*?)"`/.exec(readFileSync('docs/install/sidecar-options.md', 'utf8')) ?? [];
  expect(ports).toBe('7946,7990');
  const exemption = stringify([
    add('template/metadata/annotations/traffic.sidecar.istio.io~1excludeInboundPorts', ports),
  ]);
  app.append(`  - ${JSON.stringify({ target: { kind: 'Deployment' }, patch: exemption })}`);
  expect(await app.preflight()).toMatchObject(CLEAN);
  webhook.review = () => [add('containers/0', { ...proxy, name: 'linkerd-proxy' })];
  expect(await app.preflight()).toMatchObject({ code: 0, alarms: ['warning service mesh'] });
  webhook.review = ({ spec }) => [
    ...('initContainers' in spec && spec.initContainers[0]?.startupProbe ? [rewrite] : []),
    add('containers/-', proxy),
  ];
  expect(await app.preflight()).toMatchObject(saying(/^problem +service mesh .*service-mesh$/m, 3));
  await app.run(String.raw`sed -i 's|\[muster\]|[muster, muster/service-mesh]|' kustomization.yaml`);
  expect(await app.preflight()).toMatchObject({ ...CLEAN, ...saying(/^ok +admission/m) });
});

test('an injected token warns, and a policy is a problem only if it refuses the agent', async () => {
  const app = await prepared();
  const webhook = await startPodWebhook(app);
  webhook.review = () => [
    add('volumes/-', { name: 'aws', projected: { sources: [{ serviceAccountToken: { path: 'token' } }] } }),
    add('initContainers/0/volumeMounts/-', {
      name: 'aws',
      mountPath: '/var/run/secrets/eks.amazonaws.com/serviceaccount',
    }),
  ];
  expect(await app.preflight()).toMatchObject(saying(/^warning +token .*eks.amazonaws.com\/skip-containers/m));
  webhook.review = ({ spec }) => (spec.volumes.some((volume) => 'emptyDir' in volume) ? 'no emptyDir' : []);
  expect(await app.preflight()).toMatchObject({ ...REFUSED, ...saying(/no emptyDir/, 3) });
  webhook.review = () => 'no bare pods';
  expect(await app.preflight()).toMatchObject({
    alarms: ['warning admission'],
    ...saying(/not checked.*no bare pods/),
  });
});

test('without the namespace, the Secret and admission are warnings', async () => {
  const skipped = saying(/^warning +admission .*namespaces "\S+" not found/m);
  expect(await new App(api).preflight()).toMatchObject({
    alarms: ['warning settings', 'warning admission'],
    ...skipped,
  });
});

test('a workload alone is checked with the Secret, the overrides and the HPA in --namespace', async () => {
  const app = new App(api);
  await app.apply(
    { ...secret, stringData: { 'muster.yaml': '' } },
    { kind: 'ConfigMap', metadata: { name: 'muster-agent-overrides' }, data: { 'overrides.yaml': 'mesh: a' } },
    {
      apiVersion: 'autoscaling/v1',
      kind: 'HorizontalPodAutoscaler',
      metadata: { name: 'web' },
      spec: { maxReplicas: 3, scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'web' } },
    },
  );
  const render = 'kubectl patch --local -f muster/sample-server.yaml --patch-file muster/patch.yaml -o yaml';
  expect(await app.preflight(`${render} | muster preflight - --cluster --namespace $NS`)).toMatchObject({
    code: 3,
    alarms: ['problem settings', 'problem overrides', 'warning image', 'warning autoscaler'],
  });
});

test('it warns of what a user may not do, sends only reads and dry runs, and fails without credentials', async () => {
  const app = await prepared();
  await installWithoutAgent(app);
  await app.setQuota({ pods: '3' });
  await app.run('kubectl kustomize . > all.yaml');
  const withUser = async (fields: string) =>
    app.preflight(
      `sed 's/"token":"secret"/${fields}/' $KUBECONFIG > own; muster preflight all.yaml --cluster --kubeconfig own`,
    );
  const skipped = saying(
    /^warning +settings.*^warning +network.*^warning +admission [^\n]*cannot create.*^warning +quota/ms,
  );
  expect(await withUser('&,"as":"ana"')).toMatchObject(skipped);
  await app.run('kubectl create rolebinding ana -n $NS --clusterrole edit --user ana');
  expect(await withUser('&,"as":"ana"')).toMatchObject({ ...CLEAN, text: expect.not.stringContaining('skipped') });
  expect(await withUser('"token":"expired"')).toMatchObject(saying(/credentials were refused/, 1));
  const requests = (await api.auditEvents())
    .filter(({ impersonatedUser }) => impersonatedUser?.username === 'ana')
    .map(({ verb, requestURI }) => (requestURI.endsWith('?dryRun=All') ? `dry ${verb}` : verb));
  expect(new Set(requests)).toEqual(new Set(['get', 'list', 'dry create', 'dry patch']));
  expect(await app.run('kubectl get deployments,pods -n $NS -o yaml')).not.toContain('initContainers');
});

async function asViewer(app: App) {
  await app.run('kubectl create rolebinding view -n $NS --clusterrole view --user viewer');
  await app.run(`sed 's/"token":"secret"/&,"as":"viewer"/' $KUBECONFIG > viewer`);
  return async () => app.preflight('kubectl kustomize . | muster preflight - --cluster --kubeconfig viewer');
}

test('with the role view, a missing CPU limit is a problem, and room without a dry run is a warning', async () => {
  const app = await prepared(STATEFUL);
  const preflight = await asViewer(app);
  await app.setQuota({ 'limits.cpu': '2' });
  const report = await preflight();
  expect(report).toMatchObject(saying(/^problem +quota .*without limits.cpu for muster\./m, 3));
  app.mend(report);
  const mended = await preflight();
  expect(mended).toMatchObject(saying(/^warning +quota +not checked/m));
  expect(report.text + mended.text).not.toMatch(/^ok +quota/m);
  await app.install(2);
});

test("with the role view, a LimitRange's default counts, and the namespace's label shows Istio", async () => {
  const app = await prepared({}, limitRange({ default: { cpu: '500m' } }));
  const preflight = await asViewer(app);
  await app.setQuota({ 'limits.cpu': '2' });
  await app.run('kubectl label namespace $NS istio-injection=enabled');
  expect(await preflight()).toMatchObject(saying(/^warning +service mesh .*STRICT/m));
});

test('a quota needs room for the new objects, but not again for those that exist', async () => {
  const app = await prepared();
  const enough = { 'count/secrets': '4', 'services.loadbalancers': '1', 'services.nodeports': '1' };
  await app.setQuota({ 'count/secrets': '3', 'services.loadbalancers': '0', 'services.nodeports': '0' });
  expect(await app.preflight()).toMatchObject(
    saying(/secrets from 3 to 4.*loadbalancers from 0 to 1.*nodeports from 0 to 1/s, 3),
  );
  const preflight = await asViewer(app);
  expect(await preflight()).toMatchObject(saying(/^warning +quota [^\n]*secrets.*^problem [^\n]*loadbalancers/ms, 3));
  await expect(app.install(2)).rejects.toThrow(/exceeded quota.*services.loadbalancers/);
  await app.setQuota(enough);
  await app.install(2);
  expect(await app.preflight()).toMatchObject(CLEAN);
});

test.each([
  ['the default strategy', {}, CLEAN],
  ['maxUnavailable: 0', { maxUnavailable: 0, maxSurge: 3 }, saying(/pods from 4 to 5/, 3)],
  ['a percentage that comes to 0', { maxUnavailable: '24%' }, saying(/pods from 4 to 5/, 3)],
])('four replicas under a quota of four pods, with %s', async (_name, rollingUpdate, expected) => {
  const app = await prepared({ spec: { replicas: 4, strategy: { rollingUpdate } } });
  await installWithoutAgent(app, 4);
  await app.setQuota({ pods: '4' });
  expect(await app.preflight()).toMatchObject(expected);
});

test('a second workload with the agent is a warning with the same service URL, and a problem with another', async () => {
  const app = await prepared();
  await app.run(`
    sed -i 's|cluster: {}|cluster: { serviceUrl: https://shop.example.com }|' kustomization.yaml
    sed -i '1i generatorOptions: { disableNameSuffixHash: true }' kustomization.yaml`);
  await app.install(2);
  expect((await app.preflight()).text).not.toContain('agent too');
  await app.run('sed -i s/web/second/g server.json');
  expect(await app.preflight()).toMatchObject(saying(/^warning +workload +the Deployment web .*canary/m));
  await app.run('sed -i s/shop.example/login.example/ kustomization.yaml');
  expect(await app.preflight()).toMatchObject(saying(/^problem +workload +the Deployment web .*service URLs/m, 3));
});

test("the printed NetworkPolicy opens what the cluster's policies block, and a later one does not replace it", async () => {
  const spec = { podSelector: {}, policyTypes: ['Ingress', 'Egress'] };
  const app = await prepared(
    {},
    { apiVersion: 'networking.k8s.io/v1', kind: 'NetworkPolicy', metadata: { name: 'deny' }, spec },
  );
  const open = async (blocked: RegExp) => {
    const report = await app.preflight();
    expect(report).toMatchObject({ alarms: ['warning network'], ...saying(blocked) });
    await app.run(`kubectl apply -n $NS -f - <<'END'\n${report.text.replaceAll(/^\S.*\n/gm, '')}END`);
  };
  await open(/\(deny\) block port 7946 from other clusters/);
  await app.run(String.raw`sed -i 's|\[muster\]|[muster, muster/siblings, muster/readers]|' kustomization.yaml`);
  expect(await app.preflight()).toMatchObject(saying(/^warning +readers .*muster-readers does not exist/m));
  await app.apply({ kind: 'Secret', metadata: { name: 'muster-readers' }, stringData: { apps: 'a'.repeat(32) } });
  await open(/block port 7981 from readers\./);
  expect(await app.preflight()).toMatchObject(CLEAN);
});

test('it reads the JSON objects that kubectl create prints in a row', async () => {
  const app = await prepared();
  const json = 'kubectl create -k . --dry-run=client --validate=false -o json | muster preflight - --cluster';
  expect(await app.preflight(json)).toEqual(await app.preflight());
});

test.each([
  ['true | muster preflight -', /^standard input cannot be used: it is empty/],
  ['truncate -s 65M big.yaml; muster preflight big.yaml', /larger than 64 MiB/],
  ['muster preflight server.json --namespace ../a', /^--namespace: must be/],
  ['muster preflight server.json --context test', /need --cluster/],
  ['muster preflight server.json --cluster --context other', /^--cluster: .*other/],
])('%s exits with 2', async (command, message) => {
  expect(await new App(api).preflight(command)).toMatchObject(saying(message, 2));
});

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, expect, test } from 'vitest';
import { parseAllDocuments, stringify } from 'yaml';
import { codeBlock } from '../cluster/lab/manual.ts';
import { editSettings } from '../cluster/lab/settings.ts';
import { ApiServer } from './api-server.ts';

// The variants of deploy/sidecar, from the text of the docs. test/cluster runs the sidecar in real pods.

const PAGE = 'guides/sidecar.md';
const REFERENCE = 'reference/sidecar.md';
const PREPARE = 'Prepare the image, the mesh and a server';
const CLUSTER = 'clusters/prod-ap';
const BUILD = `kubectl kustomize ${CLUSTER}`;
const UNLABELLED = 'helm template web ./web-chart';

interface Manifest {
  readonly kind: string;
  readonly metadata: { readonly name: string };
  readonly spec?: { readonly postRenderers?: readonly { readonly kustomize: object }[] };
}

let server: ApiServer;
let folder: string;

const run = async (script: string) =>
  (await server.run('bash', '-euo', 'pipefail', '-c', `cd ${folder}\n${script}`)).stdout;
const write = (name: string, content: string | Buffer) => writeFileSync(join(folder, name), content);
const withOwnImage = (text: string) => text.replace(/\S+ # your image/, 'own.example.com/muster');
const edit = (heading: string, page = PAGE) => editSettings({ folder, write }, page, heading, withOwnImage);
const objectsOf = async (script: string) => parseAllDocuments(await run(script)).map((each) => each.toJS() as Manifest);

/** The values at a JSONPath in objects that the API server has accepted. */
const valuesIn = async (flags: string, path: string) =>
  new Set((await run(`kubectl create -n shop --dry-run=server ${flags} -o 'jsonpath=${path}'`)).split(' '));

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

beforeAll(async () => {
  server = await ApiServer.start();
  for (const name of ['shop', 'renamed', 'patched', 'broad']) await server.run('kubectl', 'create', 'namespace', name);
});
afterAll(async () => server.stop());
beforeEach(async () => {
  folder = mkdtempSync(join(tmpdir(), 'muster-sidecar-'));
  await run(`
    ln -s ${resolve('deploy')} ${resolve('test/cluster/lab/web-chart')} .
    ${codeBlock(PAGE, PREPARE, 'sh', 'mkdir')}
    ${codeBlock(PAGE, PREPARE, 'sh', 'sample-server').replace(/^kubectl create namespace.*/, '')}`);
  edit('Add the agent');
});
afterEach(() => rmSync(folder, { recursive: true }));

test.each(['Deployment', 'StatefulSet', 'DaemonSet'])(
  'component: a %s gets the agent and a variable, but no user',
  async (kind) => {
    await run(`sed -i 's/Deployment/${kind}/; /replicas/d' ${CLUSTER}/server.yaml`);
    edit('Change labels and other settings');
    const env = expect.arrayContaining(
      ['MUSTER_SUPERVISE', 'MUSTER_API_ENDPOINT'].map((name): unknown => expect.objectContaining({ name })),
    );
    const workloads = await withAgent(BUILD);
    expect(workloads).toMatchObject([{ kind, ...web({ env }) }]);
    expect(workloads[0]).not.toHaveProperty('spec.template.spec.initContainers.0.securityContext.runAsUser');
  },
);

test('component: a chart without a value for the label gets it from a second folder', async () => {
  edit('Select the workload', REFERENCE);
  await run(`${UNLABELLED} > ${CLUSTER}/server/server.yaml`);
  expect(await withAgent(BUILD)).toMatchObject([web()]);
});

test('component: all references follow a prefix, the account has only its Secret, and applying again keeps the state', async () => {
  await run(String.raw`sed -i 's/namespace: shop/namespace: renamed\nnamePrefix: eu-/' ${CLUSTER}/kustomization.yaml`);
  expect((await run(BUILD)).match(/(?<!eu-)muster-agent.*/g)).toEqual(['muster-agent']);
  const kubectl = 'kubectl --namespace renamed';
  const [agent, anybody] = ['eu-muster-agent-state', 'default'].map(
    (name) => `${kubectl} --as system:serviceaccount:renamed:${name}`,
  );
  await run(`kubectl apply --kustomize ${CLUSTER}`);
  const rightsOf = async (who = '') => (await run(`${who} auth can-i --list | tr -s ' '`)).split('\n');
  const ofAnybody = await rightsOf(anybody);
  expect((await rightsOf(agent)).filter((line) => !ofAnybody.includes(line))).toEqual([
    'secrets [] [eu-muster-agent-state] [get update]',
  ]);

  const stored = await run(`
    ${kubectl} patch secret eu-muster-agent-state --field-manager muster --patch 'data: { state: a2VwdA== }' >&2
    kubectl apply --kustomize ${CLUSTER} >&2
    kubectl apply --kustomize ${CLUSTER} --server-side --force-conflicts >&2
    ${agent} get secret eu-muster-agent-state --output jsonpath={.data.state}`);
  expect(stored).toBe('a2VwdA==');
});

test('component: it takes over from kubectl patch, with the names of objects defined before their use', async () => {
  const variables = await run(`
    kubectl apply --namespace patched --filename deploy/sidecar/sample-server.yaml >&2
    { ${codeBlock(REFERENCE, 'Use kubectl patch', 'sh').replaceAll('shop', 'patched')} } >&2
    sed -i s/shop/patched/ ${CLUSTER}/kustomization.yaml
    kubectl apply --kustomize ${CLUSTER} >&2
    kubectl get deployment web --namespace patched --output 'jsonpath={..env[*].name}'`);
  expect(variables).toContain(' STATE_SECRET MUSTER_STATE_SECRET ');
  expect(variables).toContain(' SIBLINGS_SERVICE MUSTER_SIBLINGS');
});

test('outbound: the load balancer goes, and the headless Service stays', async () => {
  await run(`sed -i 's|- ../muster|&\\n  &/outbound|' ${CLUSTER}/kustomization.yaml`);
  expect((await objectsOf(BUILD)).filter(({ kind }) => kind === 'Service')).toMatchObject([
    { metadata: { name: 'muster-agent-pods' }, spec: { clusterIP: 'None', publishNotReadyAddresses: true } },
  ]);
});

test('the NetworkPolicy of the reference is valid, and selects the pods and the port of the headless Service', async () => {
  write('policy.yaml', codeBlock(REFERENCE, 'Calls between pods', 'yaml'));
  expect(await valuesIn('-f policy.yaml', '{..matchLabels} {..port}')).toEqual(
    await valuesIn('-f deploy/sidecar/objects.yaml -l muster.internal/siblings', '{..selector} {..targetPort}'),
  );
});

test('component: the documented patch empties MUSTER_SIBLINGS', async () => {
  editSettings({ folder, write }, PAGE, 'Change labels and other settings', (text) =>
    text.replace(/MUSTER_API_ENDPOINT.*"/, 'MUSTER_SIBLINGS, value: ""'),
  );
  expect(await withAgent(BUILD)).toMatchObject([web({ env: expect.arrayContaining([{ name: 'MUSTER_SIBLINGS' }]) })]);
});

test('component: a patch of all Services cannot expose the headless one, and a name in its target mends it', async () => {
  const patch = stringify([
    { op: 'add', path: '/spec/type', value: 'NodePort' },
    { op: 'replace', path: '/spec/ports/0/port', value: 443 },
  ]);
  const apply = async (target: object) => {
    write('kustomization.yaml', stringify({ namespace: 'broad', resources: [CLUSTER], patches: [{ target, patch }] }));
    await run('kubectl apply --kustomize .');
  };
  const types = 'kubectl get services --namespace broad --output jsonpath={..spec.type}';
  await expect(apply({ kind: 'Service' })).rejects.toThrow('"muster-agent-pods" is invalid');
  expect(await run(types)).toBe('NodePort');
  await apply({ kind: 'Service', name: 'muster-agent' });
  expect(await run(types)).toBe('NodePort ClusterIP');
});

test.each([
  ['"true"', { runAsNonRoot: true }],
  ['root-pod', { runAsNonRoot: true, runAsUser: 65_532 }],
])('Flux: the post-renderer adds the agent to a workload with the label %s', async (label, securityContext) => {
  write(
    `${CLUSTER}/server.yaml`,
    stringify({ apiVersion: 'helm.toolkit.fluxcd.io/v2', kind: 'HelmRelease', metadata: { name: 'web' } }),
  );
  editSettings({ folder, write }, PAGE, 'Flux', (text) => withOwnImage(text).replace('"true" } }', `${label} } }`));
  const objects = await objectsOf(BUILD);
  expect(objects.map(({ metadata }) => metadata.name)).toEqual(
    expect.arrayContaining(['muster-agent-state', 'muster-agent-pods']),
  );
  const env = expect.arrayContaining([{ name: 'MUSTER_SIBLINGS', value: 'muster-agent-pods' }]);
  // Flux's helm-controller makes this kustomization of a post-renderer.
  const [renderer] = objects.flatMap(({ spec }) => spec?.postRenderers ?? []);
  write('kustomization.yaml', stringify({ resources: ['chart.yaml'], ...renderer?.kustomize }));
  expect(await withAgent(`${UNLABELLED} > chart.yaml && kubectl kustomize`)).toMatchObject([
    web({ securityContext, env }),
  ]);
});

test('Argo CD: Kustomize renders the chart, and adds the agent', async () => {
  edit('Argo CD');
  // Kustomize downloads no chart that it finds here.
  await run(`mkdir -p ${CLUSTER}/charts/web-chart-1.0.0 && cp -RL web-chart ${CLUSTER}/charts/web-chart-1.0.0`);
  const helm = `$(${resolve('scripts/install-kubernetes.sh')} helm3)/helm`;
  expect(await withAgent(`${BUILD} --enable-helm --helm-command "${helm}"`)).toMatchObject([web()]);
});

test('patch.yaml works in a kustomization once it has a kind and a name', async () => {
  const head = 'apiVersion: apps/v1\nkind: Deployment\nmetadata: { name: web }\n';
  write('patch.yaml', `${head}${readFileSync('deploy/sidecar/patch.yaml', 'utf8').replace('registry.', 'own.')}`);
  const resources = [`${CLUSTER}/server.yaml`, 'clusters/muster/objects.yaml'];
  write('kustomization.yaml', stringify({ resources, patches: [{ path: 'patch.yaml' }] }));
  expect(await withAgent('kubectl kustomize')).toMatchObject([web()]);
});

test('README: its files and commands give the sample server an agent with the built image, its Secret and its overrides', async () => {
  const readme = readFileSync('README.md', 'utf8').replaceAll(/(?<=namespace:? )shop/g, 'readme');
  for (const [content, name = ''] of readme.matchAll(/^# (\w+\.yaml)\n[^`]*/gm)) write(name, content);
  write('eu.yaml', 'nodeId: prod-eu');
  // Kustomize follows no link to a file outside its folder.
  await run(`rm deploy; cp -R ${resolve('deploy')} .\n${readme.match(/^kubectl .*/gm)?.join('\n')}`);
  const pod = async (path: string) =>
    run(`kubectl get deployment/web -n readme -o 'jsonpath={.spec.template.spec.${path}}'`);
  expect(await pod('initContainers[0].image')).toBe(/docker build --tag (\S+)/.exec(readme)?.[1]);
  const names = await run('kubectl get -n readme secret/muster-agent configmap/muster-agent-overrides -o name');
  for (const name of names.trim().split('\n')) expect(await pod('volumes')).toContain(`"${name.split('/')[1]}"`);
});

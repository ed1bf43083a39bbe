// @module-tag long
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterAll, assert, expect, test } from 'vitest';
import { parse, parseAllDocuments, stringify } from 'yaml';

// These tests only render the component. test/cluster/deploy/readers.test.ts runs it.

interface Pod {
  readonly initContainers: readonly [Record<'env' | 'volumeMounts', readonly object[]>, ...object[]];
  readonly volumes: readonly object[];
}

interface Manifest {
  readonly kind: string;
  readonly spec: { readonly template: { readonly spec: Pod }; readonly postRenderers: [{ kustomize: object }] };
}

const ADDED = (parse(readFileSync('deploy/sidecar/readers/patch.yaml', 'utf8')) as Manifest).spec.template.spec;
const metadata = { name: 'web', labels: { 'muster.internal/sidecar': 'true' } };
const SERVER_POD = {
  initContainers: [{ name: 'migrate', env: [{ name: 'DATABASE', value: 'web' }] }],
  containers: [{ name: 'web', ports: [{ containerPort: 8080 }] }],
  volumes: [{ name: 'cache', emptyDir: {} }],
};
const SERVER = { apiVersion: 'apps/v1', kind: 'Deployment', metadata, spec: { template: { spec: SERVER_POD } } };
const RELEASE = { kind: 'HelmRelease', metadata, spec: { postRenderers: [{ kustomize: { patches: [] } }] } };

const folder = mkdtempSync(join(tmpdir(), 'muster-readers-'));
symlinkSync(resolve('deploy/sidecar'), join(folder, 'muster'));
afterAll(() => rmSync(folder, { recursive: true }));

const write = (name: string, content: object) => writeFileSync(join(folder, name), stringify(content));
const objectsOf = (printed: Buffer) => parseAllDocuments(String(printed)).map((each) => each.toJS() as Manifest);
const using = (names: readonly string[]) => ({ components: ['muster', ...names.map((name) => `muster/${name}`)] });

function kustomize(resource: object, fields: object): readonly Manifest[] {
  write('resource.yaml', resource);
  write('kustomization.yaml', { resources: ['resource.yaml'], ...fields });
  return objectsOf(execFileSync('kubectl', ['kustomize', folder]));
}

function find(objects: readonly Manifest[], wanted = 'Deployment'): Manifest {
  const found = objects.find(({ kind }) => kind === wanted);
  assert.isDefined(found);
  return found;
}

function postRender(names: readonly string[]): readonly Manifest[] {
  write('kustomization.yaml', { kind: 'Component', ...using(names) });
  const objects = objectsOf(
    execFileSync(join(process.cwd(), 'deploy/sidecar/helm/run'), [folder], { input: stringify(SERVER) }),
  );
  expect(objects).toHaveLength(1);
  return objects;
}

function renderLikeFlux(names: readonly string[]): readonly Manifest[] {
  const release = find(kustomize(RELEASE, using(['flux', ...names])), 'HelmRelease');
  return kustomize(SERVER, release.spec.postRenderers[0].kustomize);
}

const RENDERERS = {
  Kustomize: (names: readonly string[]) => kustomize(SERVER, using(names)),
  'the post-renderer': postRender,
  Flux: renderLikeFlux,
};

test.each<[keyof typeof RENDERERS, string[]]>([
  ['Kustomize', ['readers']],
  ['Kustomize', ['outbound', 'siblings', 'readers', 'service-mesh']],
  ['Kustomize', ['service-mesh', 'readers', 'siblings', 'outbound']],
  ['the post-renderer', ['siblings', 'readers']],
  ['Flux', ['siblings', 'readers', 'service-mesh']],
])('readers: with %s and %j, it only appends to the lists of the pod', (renderer, names) => {
  const podWith = (list: readonly string[]) => find(RENDERERS[renderer](list)).spec.template.spec;
  const before = podWith(names.filter((name) => name !== 'readers'));
  const [agent, ...others] = before.initContainers;
  const [added] = ADDED.initContainers;
  const lists = (['env', 'volumeMounts'] as const).map((key) => [key, agent[key].concat(added[key])]);
  expect(podWith(names)).toEqual({
    ...before,
    initContainers: [{ ...agent, ...Object.fromEntries(lists) }, ...others],
    volumes: [...before.volumes, ...ADDED.volumes],
  });
});

test('readers: it changes nothing in a workload that already has it', () => {
  const once = find(kustomize(SERVER, using(['readers'])));
  expect(find(kustomize(once, using(['readers'])))).toEqual(once);
});

test.each([
  ['muster-readers', []],
  ['eu-muster-readers', [{ name: 'muster-readers', options: { disableNameSuffixHash: true } }]],
])('readers: its Service follows a prefix and a namespace, and the pod mounts %s', (secretName, secretGenerator) => {
  const fields = { ...using(['outbound', 'readers']), namePrefix: 'eu-', namespace: 'shop', secretGenerator };
  const objects = kustomize(SERVER, fields);
  expect(find(objects, 'Service')).toMatchObject({ metadata: { name: 'eu-muster-readers', namespace: 'shop' } });
  expect(find(objects).spec.template.spec.volumes.at(-1)).toMatchObject({ secret: { secretName, optional: true } });
});

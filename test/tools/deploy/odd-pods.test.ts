// @module-tag long
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import * as fc from 'fast-check';
import { afterAll, beforeEach, describe, expect, test, vi } from 'vitest';
import { parseAllDocuments, stringify } from 'yaml';
import { isRecord } from '../../../src/base/json.ts';
import { SEED } from '../../helpers/general/seed.ts';

// docs/install/sidecar-options.md names what these pods lack: unquoted dates.

const some = <Value>(...values: Value[]) => fc.constantFrom(...values);
const list = <Item>(item: fc.Arbitrary<Item>) => fc.option(fc.array(item, { maxLength: 4 }));
const partial = (fields: Record<string, fc.Arbitrary<unknown>>) => fc.record(fields, { requiredKeys: [] });
const named = (prefix: string, item: fc.Arbitrary<object>, minLength = 0) =>
  fc.array(item, { minLength, maxLength: 2 }).map((items) => items.map((each, at) => ({ name: prefix + at, ...each })));

const NAME = some('a', 'b');
const TEXT = some('', 'yes', 'null', '0644', '1e3', '2026-01-31', '$(A)', 'a: b\n---\n', ' ü <&> ');
const VARIABLE = fc.record({ name: NAME, value: TEXT });
const PORT = fc.record(
  { name: NAME, containerPort: some(53, 8080), protocol: some('TCP', 'UDP') },
  { requiredKeys: ['containerPort'] },
);
const MOUNT = fc.record({ name: NAME, mountPath: some('/a', '/b'), subPath: some(null, 'a') });
const CONTAINER = partial({
  args: list(TEXT),
  env: list(VARIABLE),
  ports: list(PORT),
  // Kubernetes refuses two mounts at one path.
  volumeMounts: fc.option(fc.uniqueArray(MOUNT, { selector: ({ mountPath }) => mountPath, maxLength: 2 })),
  resources: some<object | null>(null, {}, { limits: { cpu: 0.5, memory: 4_294_967_296 } }),
});
const POD = fc.record(
  {
    containers: named('server', CONTAINER, 1),
    initContainers: fc.option(named('init', CONTAINER)),
    volumes: fc.option(
      named('volume', some<object>({ emptyDir: {} }, { secret: { secretName: 'a', defaultMode: 288 } })),
    ),
    hostAliases: list(fc.record({ ip: some('192.0.2.1', '::1'), hostnames: list(NAME) })),
    imagePullSecrets: list(fc.record({ name: NAME })),
    topologySpreadConstraints: list(
      fc.record({ topologyKey: NAME, whenUnsatisfiable: some('DoNotSchedule', 'ScheduleAnyway') }),
    ),
    securityContext: some<object | null>(null, {}, { runAsUser: 1_000_680_000 }),
  },
  { requiredKeys: ['containers'] },
);
const TEMPLATE = fc.record({
  metadata: partial({ labels: partial({ a: NAME }), annotations: fc.option(partial({ a: TEXT })) }),
  spec: POD,
});
// One call of Kustomize renders them all, which is much faster than a call for each.
const SERVERS = (
  await fc.sample(fc.tuple(some('Deployment', 'StatefulSet', 'DaemonSet'), some('true', 'root-pod'), TEMPLATE), {
    seed: SEED,
    numRuns: 25,
  })
).map(([kind, label, template], index) => ({
  apiVersion: 'apps/v1',
  kind,
  metadata: { name: `web-${index}`, labels: { 'muster.internal/sidecar': label } },
  spec: { template },
}));
const CHART = SERVERS.map((each, index) =>
  stringify(each, { version: '1.1', aliasDuplicateObjects: false, nullStr: index % 2 === 0 ? '' : 'null' }),
).join('---\n');
const RELEASE = {
  kind: 'HelmRelease',
  metadata: { name: 'web', labels: { 'muster.internal/sidecar': 'true' } },
  spec: { postRenderers: [{ kustomize: { patches: [] } }] },
};

const folder = mkdtempSync(join(tmpdir(), 'muster-odd-pods-'));
symlinkSync(resolve('deploy/sidecar'), join(folder, 'muster'));
afterAll(() => rmSync(folder, { recursive: true }));

const objectsOf = (printed: Buffer) => parseAllDocuments(String(printed)).map((each) => each.toJS() as typeof RELEASE);
const using = (names: readonly string[]) => ({ components: ['muster', ...names.map((name) => `muster/${name}`)] });

function kustomize(input: string, fields: object | undefined) {
  writeFileSync(join(folder, 'input.yaml'), input);
  writeFileSync(join(folder, 'kustomization.yaml'), stringify({ resources: ['input.yaml'], ...fields }));
  return objectsOf(execFileSync('kubectl', ['kustomize', folder]));
}

const RENDERERS = {
  Kustomize: (names: readonly string[]) => kustomize(CHART, using(names)),
  Flux(names: readonly string[]) {
    const release = kustomize(stringify(RELEASE), using(['flux', ...names])).find(({ kind }) => kind === RELEASE.kind);
    return kustomize(CHART, release?.spec.postRenderers[0]?.kustomize);
  },
  'the post-renderer'(names: readonly string[]) {
    writeFileSync(join(folder, 'kustomization.yaml'), stringify({ kind: 'Component', ...using(names) }));
    return objectsOf(execFileSync(join(process.cwd(), 'deploy/sidecar/helm/run'), [folder], { input: CHART }));
  },
};

/** The maps and lists that the components create if they are missing. */
const SHARED = new Set(['labels', 'annotations', 'initContainers', 'volumes']);
const isOfAgent = (entry: unknown) => isRecord(entry) && /^muster\b/.test(String(entry['name']));

/** Leaves out the agent's entries, and fields that are null. */
function serversPart(value: unknown): unknown {
  if (Array.isArray(value)) return value.filter((each) => !isOfAgent(each)).map(serversPart);
  if (!isRecord(value)) return value;
  const fields = Object.entries(value)
    .filter(([key, inner]) => inner !== null && !key.startsWith('muster.internal/'))
    .map(([key, inner]) => [key, serversPart(inner)] as const);
  return Object.fromEntries(fields.filter(([key, inner]) => !SHARED.has(key) || Object.keys(inner ?? {}).length > 0));
}

const ALL = ['outbound', 'siblings', 'readers', 'service-mesh'];

/** It has no `null` that is written out, because kubectl 1.29 spoils that without the components too. */
const WITH_EMPTY_FIELDS = `
apiVersion: apps/v1
kind: Deployment
metadata: { name: web, labels: { muster.internal/sidecar: "true" } }
spec:
  replicas:
  template:
    # The components put a comment of their own here.
    spec:
      serviceAccountName:
      affinity:
      securityContext:
        runAsUser:
        fsGroup: 1
      containers:
        - name: web
          workingDir:
          env: [{ name: A, value: a }]
          volumeMounts:
            - name: a
              mountPath: /a
              subPath:
      volumes:
        - name: a
          emptyDir:
            medium:
`;

/** A strategic merge of the user's own. */
function addingVariable(name: string): object {
  const template = { spec: { containers: [{ name: 'web', env: [{ name, value: 'a' }] }] } };
  return {
    patch: stringify({ apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name: 'web' }, spec: { template } }),
  };
}

describe.each([
  ['kubectl 1.29', ['old-kubectl']],
  ['the current kubectl', []],
])('%s', (_name, install) => {
  const programs = execFileSync('bash', ['scripts/install/kubernetes.sh', ...install], { encoding: 'utf8' }).trim();
  beforeEach(() => {
    vi.stubEnv('PATH', `${programs}:${process.env['PATH']}`);
    return () => void vi.unstubAllEnvs();
  });

  test.each<[keyof typeof RENDERERS, string[]]>([
    ['Kustomize', []],
    ['Kustomize', ALL],
    ['Flux', ALL],
    ['the post-renderer', ALL],
  ])("odd pods: %s with the components %j leaves the server's part unchanged", (renderer, names) => {
    const objects = RENDERERS[renderer](names);
    for (const server of SERVERS) {
      const rendered = objects.find(({ metadata }) => metadata.name === server.metadata.name);
      expect(rendered).toHaveProperty('spec.template.spec.initContainers.0.name', 'muster');
      expect(serversPart(rendered)).toEqual(serversPart(server));
    }
  });

  test.each([[[]], [ALL]])(
    'empty fields: with the components %j, two merges of the user make no text "null"',
    (names) => {
      const objects = kustomize(WITH_EMPTY_FIELDS, { ...using(names), patches: ['B', 'C'].map(addingVariable) });
      const env = ['C', 'B', 'A'].map((name) => ({ name, value: 'a' }));
      const spec = {
        securityContext: { fsGroup: 1 },
        containers: [{ name: 'web', env, volumeMounts: [{ name: 'a', mountPath: '/a' }] }],
        volumes: [{ name: 'a', emptyDir: {} }],
      };
      expect(serversPart(objects.find(({ kind }) => kind === 'Deployment')?.spec)).toEqual({
        template: { metadata: {}, spec },
      });
    },
  );
});

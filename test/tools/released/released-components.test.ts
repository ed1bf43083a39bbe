// @module-tag long
import { execFileSync } from 'node:child_process';
import { cp, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, type TestContext, test } from 'vitest';
import { parseAllDocuments, stringify } from 'yaml';
import { agentsOf } from '../../helpers/node/agents.ts';
import { ReleasedSidecar } from '../../helpers/released/released-sidecar.ts';

// Users' patches select objects by name, and JSON patches count the positions in lists. So the components may only
// append. The exception is the list of the agent's declared ports, which sidecar-targets.test.ts covers.

interface Manifest {
  readonly kind: string;
  readonly metadata: { readonly name: string };
  readonly spec?: { readonly postRenderers?: readonly { readonly kustomize: object }[] };
}

const IMAGES = [{ name: 'registry.example.com/muster', newTag: 'own' }];
const HELM_RELEASE = {
  apiVersion: 'helm.toolkit.fluxcd.io/v2',
  kind: 'HelmRelease',
  metadata: { name: 'web', labels: { 'muster.internal/sidecar': 'true' } },
  spec: { postRenderers: [{ kustomize: { patches: [] } }] },
};
const POD = '/spec/template/spec';
const TUNED_AGENT = { name: 'muster', startupProbe: { failureThreshold: 300 }, livenessProbe: { periodSeconds: 30 } };
const ON_CLAIM = { name: 'muster-data', emptyDir: null, persistentVolumeClaim: { claimName: 'data' } };

function patched(patch: object): object {
  return { components: ['muster'], patches: [{ target: { kind: 'Deployment' }, patch: stringify(patch) }] };
}

function merged(spec: object): object {
  return patched({ kind: 'Deployment', metadata: { name: 'web' }, spec: { template: { spec } } });
}

const KUSTOMIZATIONS = {
  'tuned probes': merged({ initContainers: [TUNED_AGENT] }),
  'data on a claim': merged({ volumes: [ON_CLAIM] }),
  'JSON patch': patched([
    { op: 'replace', path: `${POD}/initContainers/0/startupProbe/periodSeconds`, value: 2 },
    { op: 'replace', path: `${POD}/volumes/2/secret/secretName`, value: 'other' },
  ]),
  plain: { components: ['muster'] },
  prefixed: { components: ['muster'], namePrefix: 'eu-' },
  outbound: { components: ['muster', 'muster/outbound'] },
  Flux: { components: ['muster', 'muster/flux'], resources: ['release.yaml'] },
};
const SINCE_050 = {
  siblings: { components: ['muster', 'muster/siblings'], namePrefix: 'eu-' },
  'siblings with Flux': { components: ['muster', 'muster/flux', 'muster/siblings'], resources: ['release.yaml'] },
  'service mesh': { components: ['muster', 'muster/service-mesh'] },
};
const SINCE_060 = {
  readers: { components: ['muster', 'muster/readers'], namePrefix: 'eu-' },
  'readers with Flux': { components: ['muster', 'muster/flux', 'muster/readers'], resources: ['release.yaml'] },
};
const SINCE_080 = {
  gateway: { components: ['muster', 'muster/gateway'], namePrefix: 'eu-' },
};
const FOR_TRAEFIK = /^Service\/\S*muster-readers\/metadata\/annotations\/traefik\S+nativelb="true"$/;

/** Each value with its path, as in `Service/muster-agent/spec/ports/0/port=7946`. A null counts as absent. */
function valuesIn(value: unknown, path: string): readonly string[] {
  if (value === null) return [];
  if (typeof value !== 'object') return [`${path}=${JSON.stringify(value)}`];
  return Object.entries(value).flatMap(([key, inner]) => valuesIn(inner, `${path}/${key}`));
}

describe.for(ReleasedSidecar.all)('the Kustomize components of release $release', (sidecar) => {
  async function render(context: TestContext, component: string, kustomization: object): Promise<readonly string[]> {
    const folder = await agentsOf(context).directory();
    await cp(component, join(folder, 'muster'), { recursive: true });
    const server = sidecar.text('component/sample-server.yaml');
    await writeFile(
      join(folder, 'server.yaml'),
      `${server}      affinity:\n      volumes: [{ name: tls, secret: { secretName: tls } }]`,
    );
    await writeFile(join(folder, 'release.yaml'), stringify(HELM_RELEASE));
    const build = async (fields: object): Promise<readonly Manifest[]> => {
      const all = { namespace: 'shop', resources: ['server.yaml'], images: IMAGES, ...fields };
      await writeFile(join(folder, 'kustomization.yaml'), stringify(all));
      const printed = execFileSync('kubectl', ['kustomize', folder], { encoding: 'utf8' });
      return parseAllDocuments(printed).map((each) => each.toJS() as Manifest);
    };
    const objects = await build(kustomization);
    // Flux's helm-controller makes a kustomization of a post-renderer.
    const [renderer] = objects.flatMap(({ spec }) => spec?.postRenderers ?? []);
    return [...objects, ...(renderer === undefined ? [] : await build(renderer.kustomize))]
      .filter(({ kind }) => kind !== 'HelmRelease')
      .flatMap((object) => valuesIn(object, `${object.kind}/${object.metadata.name}`))
      .filter((value) => !value.includes('/initContainers/0/ports/'));
  }

  test('a patch of all Services reaches no new one', async (context) => {
    const patch = stringify([{ op: 'add', path: '/spec/type', value: 'NodePort' }]);
    const kustomization = { components: ['muster'], patches: [{ target: { kind: 'Service' }, patch }] };
    const reached = async (component: string) =>
      (await render(context, component, kustomization)).filter((value) => value.includes('NodePort'));
    expect(await reached('deploy/sidecar')).toEqual(await reached(sidecar.path('component')));
  });

  test.for([
    [{ components: ['muster', 'muster/siblings'], namePrefix: 'eu-' }, 'eu-muster-agent-pods'],
    [{ components: ['muster', 'muster/flux', 'muster/siblings'], resources: ['release.yaml'] }, 'muster-agent-pods'],
  ] as const)('siblings: %j adds the headless Service, and gives the pod its name', async ([fields, name], context) => {
    const values = (await render(context, 'deploy/sidecar', fields)).filter((value) => value.endsWith(`="${name}"`));
    expect(values.map((value) => value.split('/')[0])).toEqual(['Service', 'Deployment']);
  });

  const isSince050 = ReleasedSidecar.since050.includes(sidecar);
  const isSince060 = isSince050 && sidecar.release !== '87b8278';
  const isSince080 = ReleasedSidecar.since070.includes(sidecar) && sidecar.release !== '8a8eaa4';
  const isSince090 = isSince080 && sidecar.release !== 'ddd84b8';
  const added = { ...(isSince050 && SINCE_050), ...(isSince060 && SINCE_060), ...(isSince080 && SINCE_080) };
  test.for(Object.entries({ ...KUSTOMIZATIONS, ...added }))(
    "%s: a kustomization keeps every value in its place with today's components",
    async ([name, kustomization], context) => {
      const before = await render(context, sidecar.path('component'), kustomization);
      const after = new Set(await render(context, 'deploy/sidecar', kustomization));
      expect(before).toContainEqual(expect.stringMatching(/initContainers\/0\/env\/\d\/name="MUSTER_SUPERVISE"/));
      expect(before.filter((value) => !after.has(value))).toEqual([]);
      // Since 0.5.0 only the readers' Service has gained a value. To 0.4.0, the components add what those of 0.5.0 did.
      const [since = sidecar] = isSince050 ? [sidecar] : ReleasedSidecar.since050;
      const released = since === sidecar ? before : await render(context, since.path('component'), kustomization);
      const gained = [...after].filter((value) => !released.includes(value));
      const annotation: unknown = expect.stringMatching(FOR_TRAEFIK);
      expect(gained).toEqual(Object.hasOwn(SINCE_060, name) && !isSince090 ? [annotation] : []);
      expect(released.filter((value) => !after.has(value))).toEqual([]);
    },
  );
});

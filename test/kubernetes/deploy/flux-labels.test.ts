import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { parseAllDocuments, stringify } from 'yaml';
import { OWN_FOLDER } from '../../cluster/lab/manual.ts';
import { editSettings } from '../../cluster/lab/settings.ts';
import type { ApiAdmin } from '../lab/api-admin.ts';
import { sharedApiServer } from '../lab/shared-api-server.ts';

// Kustomize adds `commonLabels` to the selectors of Services, but cannot add them to the pods of a HelmRelease.

const CLUSTER = 'apps/web/prod-ap';
const BUILD = `kubectl kustomize ${CLUSTER}`;
const COMPONENTS = ['../muster', '../muster/flux', '../muster/siblings', '../muster/readers'];

interface Manifest {
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly uid: string; readonly labels: object };
  readonly spec: {
    readonly clusterIP: string;
    readonly ports: readonly object[];
    readonly selector: Readonly<Record<string, string>>;
    readonly postRenderers: readonly [{ readonly kustomize: object }];
  };
}

let server: ApiAdmin;
const folder = mkdtempSync(join(tmpdir(), 'muster-flux-labels-'));
beforeAll(async () => {
  server = await sharedApiServer();
});
afterAll(() => rmSync(folder, { recursive: true }));

const write = (name: string, content: string | Buffer) => writeFileSync(join(folder, name), content);
const run = async (script: string) =>
  (await server.run('bash', '-euo', 'pipefail', '-c', `cd ${folder}\n${script}`)).stdout;
const preflight = async () => run(`${BUILD} | ${resolve('dist/src/cli/main.js')} preflight -`);
const identityOf = ({ metadata, spec }: Manifest) => [metadata.uid, metadata.labels, spec.clusterIP, spec.ports];

/** Does what Flux would, and creates a pod of the workload. @returns Muster's Services as they are stored */
async function reconcile(): Promise<readonly Manifest[]> {
  const objects = parseAllDocuments(await run(BUILD)).map((each) => each.toJS() as Manifest);
  const renderer = objects.find(({ kind }) => kind === 'HelmRelease')?.spec.postRenderers[0].kustomize;
  write('kustomization.yaml', stringify({ resources: ['chart.yaml'], ...renderer }));
  const items = objects.filter(({ kind }) => kind !== 'HelmRelease');
  write('objects.yaml', stringify({ apiVersion: 'v1', kind: 'List', items }));
  const stored = await run(`
    kubectl apply --server-side --filename objects.yaml >&2
    helm template web ${resolve('test/cluster/lab/web-chart')} --set deploymentLabels.app=web > chart.yaml
    kubectl kustomize | kubectl apply --server-side --filename - >&2
    kubectl get deployment web --output json |
      jq '.spec.template | .apiVersion = "v1" | .kind = "Pod" | .metadata.generateName = "web-"' |
      kubectl create --filename - >&2
    kubectl get services --selector team=shop --output json`);
  return (JSON.parse(stored) as { items: Manifest[] }).items;
}

async function podsSelectedBy({ spec }: Manifest): Promise<number> {
  const selector = Object.entries(spec.selector).map((pair) => pair.join('='));
  const query = `labelSelector=${encodeURIComponent(selector.join())}`;
  const pods = await server.get(`/api/v1/namespaces/${server.namespace}/pods?${query}`);
  return (JSON.parse(pods) as { items: object[] }).items.length;
}

test("commonLabels beside a HelmRelease: the preflight names the cause, and the guide's line mends the Services in place", async () => {
  await run(`
    mkdir -p ${CLUSTER} apps/web/muster
    cp -R ${resolve('deploy/sidecar')}/. apps/web/muster`);
  const release = { apiVersion: 'helm.toolkit.fluxcd.io/v2', kind: 'HelmRelease', metadata: { name: 'web' } };
  write(`${CLUSTER}/server.yaml`, stringify(release));
  const followGuide = () =>
    editSettings({ folder, write }, OWN_FOLDER, 'Flux', (text) =>
      text.replace('siblings]', 'siblings, ../muster/readers]'),
    );
  followGuide();
  const own = { namespace: server.namespace, resources: ['server.yaml'], commonLabels: { team: 'shop' } };
  write(`${CLUSTER}/kustomization.yaml`, stringify({ ...own, components: COMPONENTS }));
  const before = await reconcile();
  expect(await Promise.all(before.map(podsSelectedBy))).toEqual([0, 0, 0]);
  expect(await preflight()).toMatch(/^warning +selector .*label team.*commonLabels.*\n.*muster\/flux\/selectors/m);

  followGuide();
  const after = await reconcile();
  expect(await Promise.all(after.map(podsSelectedBy))).toEqual([2, 2, 2]);
  expect(await preflight()).not.toContain('selector');
  expect(after.map(identityOf)).toEqual(before.map(identityOf));
});

import { resolve } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { parseAllDocuments, stringify } from 'yaml';
import type { ApiAdmin } from '../lab/api-admin.ts';
import { GuideCheckout } from '../lab/guide-checkout.ts';
import { sharedApiServer } from '../lab/shared-api-server.ts';

// Kustomize adds `commonLabels` to the selectors of Services, but cannot add them to the pods of a HelmRelease.

const PAGE = 'install/helm-flux-argo.md';
const SITE = 'sites/prod-ap';
const BUILD = `kubectl kustomize ${SITE}`;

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
let checkout: GuideCheckout;
beforeAll(async () => {
  server = await sharedApiServer();
  checkout = new GuideCheckout(server);
});
afterAll(() => checkout[Symbol.dispose]());

const run = async (script: string) => checkout.run(script);
const preflight = async () => run(`${BUILD} | muster preflight -`);
const identityOf = ({ metadata, spec }: Manifest) => [metadata.uid, metadata.labels, spec.clusterIP, spec.ports];

/** Does what Flux would, and creates a pod of the workload. @returns Muster's Services as they are stored */
async function reconcile(): Promise<readonly Manifest[]> {
  const objects = parseAllDocuments(await run(BUILD)).map((each) => each.toJS() as Manifest);
  const renderer = objects.find(({ kind }) => kind === 'HelmRelease')?.spec.postRenderers[0].kustomize;
  checkout.write('kustomization.yaml', stringify({ resources: ['chart.yaml'], ...renderer }));
  const items = objects.filter(({ kind }) => kind !== 'HelmRelease');
  checkout.write('objects.yaml', stringify({ apiVersion: 'v1', kind: 'List', items }));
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
  checkout.writeSites();
  checkout.edit(PAGE, "Name the chart's workload");
  checkout.set('sites.yaml', { namespace: server.namespace });
  const release = { apiVersion: 'helm.toolkit.fluxcd.io/v2', kind: 'HelmRelease', metadata: { name: 'web' }, spec: {} };
  checkout.write('base/web/server.yaml', stringify(release));
  await run('muster render');
  checkout.set(`${SITE}/kustomization.yaml`, { commonLabels: { team: 'shop' } });
  const before = await reconcile();
  expect(await Promise.all(before.map(podsSelectedBy))).toEqual([0, 0, 0]);
  expect(await preflight()).toMatch(/^warning +selector .*label team.*commonLabels.*\n.*muster\/flux\/selectors/m);

  checkout.edit(PAGE, 'Flux');
  const after = await reconcile();
  expect(await Promise.all(after.map(podsSelectedBy))).toEqual([2, 2, 2]);
  expect(await preflight()).not.toContain('selector');
  expect(after.map(identityOf)).toEqual(before.map(identityOf));
});

import { beforeAll, describe, expect, test } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { codeBlock } from '../../cluster/lab/manual.ts';
import { CHARTS, documents, HEALTHZ, workload } from '../../helpers/cli/sidecar-manifests.ts';
import { siteKeys } from '../../helpers/sites/sites-folder.ts';
import type { ApiAdmin } from '../lab/api-admin.ts';
import { sharedApiServer } from '../lab/shared-api-server.ts';
import { OLD_KUBECTL, OneSite } from './one-site.ts';

// What kubectl, Helm and the API server make of the folders of `muster render`.

const WEB = documents(workload([HEALTHZ]));
let server: ApiAdmin;

const settings = (name: string, namespace?: string) => ({
  apiVersion: 'v1',
  kind: 'ConfigMap',
  metadata: { name, namespace },
});

beforeAll(async () => {
  server = await sharedApiServer();
});

describe.each(['kubectl', OLD_KUBECTL])('kubectl %#', (kubectl) => {
  const build = `${kubectl} kustomize sites/eu`;

  async function render(manifest: string, keys: object = {}) {
    const site = new OneSite(server, manifest, keys);
    const objects = parseAllDocuments(await site.run(`muster render >/dev/null; ${build}`)).map((each) => each.toJS());
    return { site, objects, agents: objects.flatMap(({ spec }) => spec?.template?.spec.initContainers ?? []) };
  }

  test.each([
    ...Object.entries(CHARTS),
    ['a workload without labels', WEB],
    ['empty labels', documents(workload([HEALTHZ], { metadata: { labels: {} } }))],
    ['labels that are null', documents(workload([HEALTHZ], { metadata: { labels: null } }))],
  ])('%s: one workload gets the agent', async (_name, manifest) => {
    expect((await render(manifest)).agents).toMatchObject([{ image: expect.stringMatching(/^own\.test\/muster:\d/) }]);
  });

  test('labels that are added later are not erased silently', async () => {
    const { site } = await render(WEB);
    site.put('base/server.yaml', documents(workload([HEALTHZ], { metadata: { labels: { a: 'b' } } })));
    await expect(site.run(build)).rejects.toThrow('/metadata/labels');
  });

  test('in a pod that runs as root, the agent does not', async () => {
    const { agents } = await render(documents(workload([HEALTHZ], { pod: { securityContext: { runAsUser: 0 } } })));
    expect(agents).toMatchObject([{ securityContext: { runAsUser: 65_532 } }]);
  });

  test('an object of another namespace stays there', async () => {
    const other = settings('dashboard', 'monitoring');
    const { objects } = await render(documents(workload([HEALTHZ]), other));
    expect(objects.filter(({ metadata }) => metadata.namespace !== server.namespace)).toEqual([other]);
  });

  test("the load balancer has the port of the site's host, and the route its name", async () => {
    const sites = { eu: siteKeys('eu', { host: 'high.example.com:9000' }) };
    const find = async (kind: string, keys: object = {}) =>
      (await render(WEB, { sites, ...keys })).objects.find((each) => each.kind === kind).spec;
    expect((await find('Service')).ports).toMatchObject([{ port: 9000, targetPort: 7946 }]);
    expect(await find('TLSRoute', { gateway: 'edge/main' })).toMatchObject({
      parentRefs: [{ namespace: 'edge', name: 'main' }],
      hostnames: ['high.example.com'],
      rules: [{ backendRefs: [{ name: 'muster-agent', port: 7946 }] }],
    });
  });
});

test('a List as kubectl prints it can be applied, and applied again', async () => {
  const site = new OneSite(server, WEB);
  await site.run(`
    kubectl apply --kustomize base; kubectl expose deployment/web --port 80
    kubectl get deployments,services -o yaml > base/server.yaml
    muster render; kubectl apply --kustomize sites/eu
    kubectl scale deployment/web --replicas 3; kubectl apply --kustomize sites/eu`);
  expect(await site.run('kubectl get deployment/web -o jsonpath={..initContainers[*].name}')).toBe('muster');
});

test("Helm: Muster's objects reach the workload's namespace, and the chart's objects keep theirs", async () => {
  const cluster = { serviceCheckUrl: 'http://127.0.0.1:8080/healthz', serviceMaintenance: 'new database' };
  const sites = { eu: siteKeys('eu', {}, cluster) };
  const keys = { namespace: 'auth', workload: undefined, chart: 'Deployment/web', readers: true, sites };
  const site = new OneSite(server, '', keys);
  const web = workload([HEALTHZ], { metadata: { namespace: 'auth', labels: { app: 'web' } } });
  site.put('chart/Chart.yaml', '{ apiVersion: v2, name: web, version: 1.0.0 }');
  site.put('chart/templates/all.yaml', documents(web, settings('own'), settings('board', 'graphs')));
  const run = site.run.bind(site);
  const inDefault = async () => run('kubectl get services,configmaps,secrets,serviceaccounts,roles -n default -o name');
  const before = await inDefault();
  await run(`
    export HELM_DATA_HOME=$PWD/helm
    for name in auth graphs release; do kubectl create namespace $name; done
    muster render
    helm plugin install sites/eu/generated/muster/helm
    helm install web chart --namespace release --post-renderer muster --post-renderer-args sites/eu
    kubectl apply --kustomize sites/eu`);
  expect(await inDefault()).toBe(before);
  expect(await run('kubectl get -n auth configmap/muster-agent-overrides -o yaml')).toContain('new database');
  expect(await run('kubectl get -n auth services -o name')).toMatch(/muster-agent\n.*-pods\n.*muster-readers/);
  expect(await run('kubectl get -n auth deployment/web -o jsonpath={..initContainers[*].name}')).toBe('muster');
  expect(await run('kubectl get -n release configmaps -o name; kubectl get -n graphs configmaps -o name')).toBe(
    'configmap/own\nconfigmap/board\n',
  );
  await expect(run('kubectl apply --kustomize sites/eu --namespace graphs')).rejects.toThrow('does not match');
});

test('the reader pod of the manual is admitted under Pod Security "restricted"', async () => {
  const pod = codeBlock('use/find-a-server.md', 'Read it from another pod', 'yaml', 'reader.yaml');
  const printed = await new OneSite(server, pod.replace('namespace: shop', 'namespace: strict')).run(`
    kubectl create namespace strict; kubectl create serviceaccount default -n strict
    kubectl label namespace strict pod-security.kubernetes.io/enforce=restricted
    kubectl apply --filename base/server.yaml`);
  expect(printed).toContain('pod/reader created');
});

import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { codeBlock, OWN_FOLDER } from '../../cluster/lab/manual.ts';
import { CHARTS, documents, HEALTHZ, workload } from '../../helpers/cli/sidecar-manifests.ts';
import type { ApiAdmin } from '../lab/api-admin.ts';
import { sharedApiServer } from '../lab/shared-api-server.ts';

// What kubectl and the API server make of the folders of `muster sidecar`.

const folder = mkdtempSync(join(tmpdir(), 'muster-sidecar-'));
const WRITE =
  '--workload server.yaml --service-url https://shop.example.com --image own.test/muster --output apps/prod';
let server: ApiAdmin;

async function run(script: string): Promise<string> {
  const prelude = `cd ${folder}; muster() { ${resolve('dist/src/cli/main.js')} "$@"; }`;
  return (await server.run('bash', '-euo', 'pipefail', '-c', `${prelude}\n${script}`)).stdout;
}

beforeAll(async () => {
  server = await sharedApiServer();
  await run(`
    muster init acme
    muster invite ap --host ap.example.com --output ap.yaml
    muster invite high --host high.example.com --gossip-port 9000 --output high.yaml`);
});
afterAll(() => rmSync(folder, { recursive: true }));

describe.each(['kubectl', `$(${resolve('scripts/install/kubernetes.sh')} old-kubectl)/kubectl`])(
  'kubectl %#',
  (kubectl) => {
    const build = async () => parseAllDocuments(await run(`${kubectl} kustomize apps/prod`)).map((each) => each.toJS());
    async function render(manifest: string, args = 'ap.yaml') {
      writeFileSync(join(folder, 'server.yaml'), manifest);
      await run(`rm -rf apps; muster sidecar ${args} ${WRITE}`);
      const objects = await build();
      return { objects, withAgent: objects.filter(({ spec }) => spec?.template?.spec.initContainers !== undefined) };
    }

    const find = async (args: string, kind: string) =>
      (await render(documents(workload([HEALTHZ])), args)).objects.find((each) => each.kind === kind).spec;

    test.each([
      ...Object.entries(CHARTS),
      ['a workload without labels', documents(workload([HEALTHZ]))],
      ['empty labels', documents(workload([HEALTHZ], { metadata: { labels: {} } }))],
      ['labels that are null', documents(workload([HEALTHZ], { metadata: { labels: null } }))],
    ])('%s: one workload gets the agent', async (_name, manifest) => {
      const { withAgent } = await render(manifest);
      expect(withAgent).toHaveLength(1);
      expect(withAgent[0].spec.template.spec.initContainers[0].image).toMatch(/^own\.test\/muster:\d/);
    });

    test('labels that are added later are not erased silently', async () => {
      await render(documents(workload([HEALTHZ])));
      writeFileSync(
        join(folder, 'apps/prod/server.yaml'),
        documents(workload([HEALTHZ], { metadata: { labels: { a: 'b' } } })),
      );
      await expect(build()).rejects.toThrow('/metadata/labels');
    });

    test('in a pod that runs as root, the agent does not', async () => {
      const { withAgent } = await render(
        documents(workload([HEALTHZ], { pod: { securityContext: { runAsUser: 0 } } })),
      );
      expect(withAgent[0].spec.template.spec.initContainers[0].securityContext.runAsUser).toBe(65_532);
    });

    test('an object of another namespace stays there', async () => {
      const other = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'dashboard', namespace: 'monitoring' } };
      const { objects } = await render(documents(workload([HEALTHZ]), other), 'ap.yaml --namespace shop');
      expect(objects.filter(({ metadata }) => metadata.namespace !== 'shop')).toEqual([other]);
    });

    test("the load balancer has the invitation's port, and the route its name", async () => {
      expect((await find('high.yaml', 'Service')).ports).toMatchObject([{ port: 9000, targetPort: 7946 }]);
      expect(await find('high.yaml --gateway edge/main', 'TLSRoute')).toMatchObject({
        parentRefs: [{ namespace: 'edge', name: 'main' }],
        hostnames: ['high.example.com'],
        rules: [{ backendRefs: [{ name: 'muster-agent', port: 7946 }] }],
      });
    });
  },
);

test('a List as kubectl prints it: the printed commands deploy it, and it can be applied again', async () => {
  writeFileSync(join(folder, 'live.yaml'), documents(workload([HEALTHZ])));
  await run(`
    kubectl apply -f live.yaml; kubectl expose deployment/web --port 80
    kubectl get deployments,services -o yaml > server.yaml
    rm -rf apps; muster sidecar ap.yaml ${WRITE} > printed`);
  // No controller runs here, so no rollout ends.
  const printed = await run(
    readFileSync(join(folder, 'printed'), 'utf8').replaceAll(/^\S.*/gm, '').replace('rollout status', 'get'),
  );
  expect(printed).toMatch(/deployment.apps\/web configured.*muster-agent +LoadBalancer/s);
  await run('kubectl scale deployment/web --replicas 3; kubectl apply --kustomize apps/prod');
  expect(await run('kubectl get deployment/web -o jsonpath={..initContainers[*].name}')).toBe('muster');
});

const settings = (name: string, namespace?: string) => ({
  apiVersion: 'v1',
  kind: 'ConfigMap',
  metadata: { name, namespace },
});

test("Helm: the manual's maintenance reaches the workload's namespace, and the chart's objects keep theirs", async () => {
  const objects = [
    workload([HEALTHZ], { metadata: { namespace: 'auth' } }),
    settings('own'),
    settings('board', 'graphs'),
  ];
  mkdirSync(join(folder, 'chart/templates'), { recursive: true });
  writeFileSync(join(folder, 'chart/Chart.yaml'), '{ apiVersion: v2, name: web, version: 1.0.0 }');
  writeFileSync(join(folder, 'chart/templates/all.yaml'), documents(...objects));
  const inDefault = async () => run('kubectl get services,configmaps,secrets,serviceaccounts,roles -n default -o name');
  const before = await inDefault();
  await run(`
    export HELM_DATA_HOME=$PWD/helm
    for name in auth graphs release; do kubectl create namespace $name; done
    rm -rf apps; helm template chart --namespace release | muster sidecar ap.yaml --helm --namespace auth \\
      --service-url https://shop.example.com --image own.test/muster --output apps/web/prod-ap
    sed -i 's|^  - ../muster/siblings|&\\n  - ../muster/readers|' apps/web/prod-ap/kustomization.yaml
    helm plugin install apps/web/muster/helm
    helm install web chart --namespace release --post-renderer muster --post-renderer-args apps/web/prod-ap
    echo '  serviceMaintenance: new database' >> apps/web/prod-ap/overrides.yaml
    ${codeBlock(OWN_FOLDER, 'Take a cluster out for maintenance', 'sh', 'apply').split('\n')[0]}`);
  expect(await inDefault()).toBe(before);
  expect(await run('kubectl get -n auth configmap/muster-agent-overrides -o yaml')).toContain('new database');
  expect(await run('kubectl get -n auth services -o name')).toMatch(/muster-agent\n.*-pods\n.*muster-readers/);
  expect(await run('kubectl get -n auth deployment/web -o jsonpath={..initContainers[*].name}')).toBe('muster');
  expect(await run('kubectl get -n release configmaps -o name; kubectl get -n graphs configmaps -o name')).toBe(
    'configmap/own\nconfigmap/board\n',
  );
  await expect(run('kubectl apply --kustomize apps/web/prod-ap --namespace graphs')).rejects.toThrow('does not match');
});

test('the reader pod of the manual is admitted under Pod Security "restricted"', async () => {
  const pod = codeBlock('use/find-a-server.md', 'Read it from another pod', 'yaml', 'reader.yaml');
  writeFileSync(join(folder, 'reader.yaml'), pod.replace('namespace: shop', 'namespace: strict'));
  const printed = await run(`
    kubectl create namespace strict; kubectl create serviceaccount default -n strict
    kubectl label namespace strict pod-security.kubernetes.io/enforce=restricted
    kubectl apply --filename reader.yaml`);
  expect(printed).toContain('pod/reader created');
});

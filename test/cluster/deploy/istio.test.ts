// @module-tag external
import { afterAll, beforeAll, beforeEach, expect } from 'vitest';
import { parseAllDocuments, stringify } from 'yaml';
import { procedure } from '../../helpers/general/procedure.ts';
import { FOLDER, ProxyRelease } from '../lab/proxy-release.ts';
import { DEADLINE_MS } from '../lab/terminal.ts';
import { REFERENCE } from '../lab/web-server.ts';

// The steps follow "Istio and Linkerd" in docs/install/sidecar-options.md, with pods that imitate Istio's.
const step = procedure();

const MEMBERLIST = 'http://127.0.0.1:7980/api/v1alpha1/memberlist';

interface Container {
  startupProbe?: { httpGet: object };
  livenessProbe?: { httpGet: object };
}

interface Workload {
  readonly spec: {
    readonly template: {
      readonly metadata: object;
      readonly spec: { initContainers: Container[]; containers: object[] };
    };
  };
}

const release = new ProxyRelease({ namespace: 'injected', loadBalancer: '10.77.0.182', peerPort: 7982 });
const { admin, web } = release;

/**
 * Creates a pod of the chart as Istio's injector would change it: the agent's probes go to the proxy, which is an
 * ordinary container. Ours only reads the memberlist once, as a server might at its start.
 */
async function createInIstio(name: string): Promise<void> {
  const rendered = await admin.run(
    `helm template web ./web-chart -f values.yaml | ${FOLDER}/generated/muster/helm/run ${FOLDER}`,
  );
  const workload = parseAllDocuments(rendered).find((each) => each.get('kind') === 'Deployment');
  const { template } = (workload?.toJS() as Workload | undefined)?.spec ?? expect.unreachable();
  for (const probe of template.spec.initContainers.flatMap((each) => [each.startupProbe, each.livenessProbe])) {
    if (probe !== undefined) probe.httpGet = { path: '/app-health/muster', port: 15_020 };
  }
  const command = ['sh', '-c', `wget -qO- ${MEMBERLIST}; echo started; exec httpd -f -p 15020`];
  template.spec.containers.push({ name: 'istio-proxy', image: 'registry.example.com/busybox:1', command });
  const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { ...template.metadata, name }, spec: template.spec };
  admin.write('pod.yaml', stringify(pod));
  await web.kubectl('create --filename pod.yaml');
}

/** @returns what the proxy has read at its start */
async function startInIstio(name: string): Promise<string> {
  await createInIstio(name);
  await web.kubectl(`wait pod/${name} --for condition=Ready --timeout ${DEADLINE_MS}ms`);
  return admin.until(`kubectl logs ${name} --namespace injected --container istio-proxy`, /started\n/);
}

beforeAll(async () => {
  await release.install();
  await release.addAgent();
  await web.kubectl('delete pod client --now');
});
beforeEach(({ onTestFailed }) => {
  onTestFailed(() => void process.stderr.write(release.describe()));
});
afterAll(async () => release.remove());

step('Istio, imitated: with the probes, the server does not start although the agent is ready', async () => {
  await createInIstio('stuck');
  await admin.until('kubectl exec stuck -n injected -c muster -- wget -qO- http://127.0.0.1:7990/readyz');
  await admin.until('kubectl events --namespace injected --for pod/stuck', /Startup probe failed.*:15020/);
  expect(await web.kubectl('get pod stuck')).toContain('Init:0/1');
  await web.kubectl('delete pod stuck --now');
});

step('service-mesh: the server starts, and its first read has the whole memberlist', async () => {
  web.edit('Istio and Linkerd', REFERENCE);
  expect(await startInIstio('hooked')).toMatch(/"id": ?"peer"/);
});

step('service-mesh: the server also starts if the agent cannot', async () => {
  await web.kubectl('delete secret muster-agent');
  expect(await startInIstio('broken')).toContain(' 503 ');
  expect(await web.kubectl('get pod hooked broken --output jsonpath={..restartCount}')).toMatch(/^0(?: 0)+$/);
});

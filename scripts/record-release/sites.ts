// Keeps a sites.yaml with every key, its workloads, and the tree that `muster render` of a release writes for it.
import { cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { runMuster } from '../../test/helpers/general/program.ts';
import { programIn } from '../../test/helpers/released/release.ts';

const sitesOf = (version: string): string => `mesh: acme
image: registry.example.com/muster:${version}
namespace: shop
workload: base/web
cluster:
  prefer: role=primary,role=standby
  labels: { env: prod }
  annotations: { owner: Zürich }
sites:
  prod-ap:
    context: prod-ap
    host: muster.ap.example.com
    monitoring: { labels: { release: prometheus } }
    proxy: { domain: example.com, checkPath: /healthz, selector: env=prod }
    cluster: { serviceUrl: "https://shop.ap.example.com", labels: { env: prod, role: primary } }
  prod-eu:
    context: prod-eu
    host: muster.eu.example.com:443
    gateway: gateway/main
    workload: base/release
    chart: Deployment/web
    readers: true
    cluster:
      serviceUrl: https://shop.eu.example.com
      serviceCheckUrl: http://127.0.0.1:8080/healthz
      labels: { env: prod, role: standby }
  store:
    context: store
    outbound: true
    workload: ""
    chart: StatefulSet/web
    rootPod: true
    cluster:
      serviceUrl: https://shop.store.example.com
      serviceCheckUrl: http://127.0.0.1:8080/healthz
      serviceMaintenance: "Umzug: #7"
      labels: { role: staging }
`;

const HELM_RELEASE = `apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: { name: web }
spec:
  interval: 10m
  chart: { spec: { chart: web, sourceRef: { kind: HelmRepository, name: charts } } }
`;

/** @param release the folder of its build */
export async function writeReleasedSites(release: string, target: string): Promise<void> {
  const { version } = JSON.parse(readFileSync(join(release, 'package.json'), 'utf8')) as { version: string };
  for (const name of ['web', 'release']) {
    mkdirSync(join(target, 'base', name), { recursive: true });
    writeFileSync(join(target, 'base', name, 'kustomization.yaml'), 'resources: [server.yaml]\n');
  }
  cpSync(join(release, 'deploy/sidecar/sample-server.yaml'), join(target, 'base/web/server.yaml'));
  writeFileSync(join(target, 'base/release/server.yaml'), HELM_RELEASE);
  writeFileSync(join(target, 'sites.yaml'), sitesOf(version));
  const { code, stderr } = await runMuster(['render', '--file', join(target, 'sites.yaml')], programIn(release));
  if (code !== 0) throw new Error(`muster render: ${stderr}`);
}

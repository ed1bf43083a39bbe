import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { parse, stringify } from 'yaml';
import { codeBlock } from '../../cluster/lab/manual.ts';
import { eventually } from '../../helpers/general/eventually.ts';
import { reservePorts } from '../../helpers/general/ports.ts';
import type { ApiAdmin } from '../lab/api-admin.ts';
import { sharedApiServer } from '../lab/shared-api-server.ts';

// What Prometheus discovers in a pod with the sidecar.

const SCRAPE = { 'prometheus.io/scrape': 'true' };
const IP = '192.0.2.1';

interface Job {
  readonly job_name: string;
  readonly kubernetes_sd_configs: readonly object[];
  readonly relabel_configs: readonly object[];
}

let server: ApiAdmin;
const folder = mkdtempSync(join(tmpdir(), 'muster-targets-'));
beforeAll(async () => {
  server = await sharedApiServer();
});
afterAll(() => rmSync(folder, { recursive: true }));

const write = (name: string, content: object) => writeFileSync(join(folder, name), stringify(content));
const run = async (script: string) => (await server.run('bash', '-ec', `cd ${folder}\n${script}`)).stdout;

/** Does what the controllers and a kubelet would: creates the server's pod, and lists it in its Service. */
async function createPod(): Promise<void> {
  const template = {
    metadata: { annotations: SCRAPE },
    spec: { containers: [{ name: 'web', image: 'web', ports: [{ containerPort: 8080 }] }] },
  };
  const metadata = { name: 'web', labels: { 'muster.internal/sidecar': 'true' } };
  write('server.yaml', { apiVersion: 'apps/v1', kind: 'Deployment', metadata, spec: { template } });
  symlinkSync(resolve('deploy/sidecar'), join(folder, 'muster'));
  const components = ['muster', 'muster/siblings', 'muster/readers'];
  write('kustomization.yaml', { resources: ['server.yaml'], components });
  const addresses = [{ ip: IP, targetRef: { kind: 'Pod', name: 'web', namespace: server.namespace } }];
  const subsets = [{ addresses, ports: [{ port: 8080 }] }];
  write('endpoints.yaml', { apiVersion: 'v1', kind: 'Endpoints', metadata: { name: 'web' }, subsets });
  await run(`
    kubectl kustomize | kubectl create --dry-run=client --filename - --output json |
      jq 'select(.kind == "Deployment").spec.template | .apiVersion = "v1" | .kind = "Pod" | .metadata.name = "web"' |
      kubectl create --filename -
    kubectl patch pod web --subresource status --patch 'status: { podIP: ${IP}, podIPs: [{ ip: ${IP} }] }'
    kubectl create service clusterip web --tcp 8080
    kubectl annotate service web prometheus.io/scrape=true
    kubectl create --filename endpoints.yaml`);
}

/** The usual job for annotated pods or Services. Without `prometheus.io/port`, it keeps every port. */
function annotatedJob(role: string, annotated: string): Job {
  const label = `__meta_kubernetes_${annotated}_annotation_prometheus_io_scrape`;
  return {
    job_name: role,
    kubernetes_sd_configs: [{ role }],
    relabel_configs: [{ action: 'keep', source_labels: [label], regex: 'true' }],
  };
}

/** Runs Prometheus until each job has a target. @returns each target as its job and port */
async function targetsOf(jobs: readonly Job[]): Promise<readonly string[]> {
  const [port] = await reservePorts(1);
  const address = `127.0.0.1:${port}`;
  const here = { kubeconfig_file: server.kubeconfig, namespaces: { names: [server.namespace] } };
  write('prometheus.yaml', {
    scrape_configs: jobs.map((job) => ({
      ...job,
      kubernetes_sd_configs: job.kubernetes_sd_configs.map((each) => ({ ...each, ...here })),
      // The pod's address is made up, so Prometheus scrapes itself instead.
      relabel_configs: [
        ...job.relabel_configs,
        { source_labels: ['__address__'], regex: '.*:(.*)', target_label: 'port' },
        { target_label: '__address__', replacement: address },
      ],
    })),
  });
  const programs = (await run(`${resolve('scripts/install/server.sh')} prometheus`)).trim();
  const flags = ['--config.file=prometheus.yaml', `--web.listen-address=${address}`];
  const prometheus = spawn(join(programs, 'prometheus'), flags, { cwd: folder, stdio: 'ignore' });
  const ended = once(prometheus, 'exit');
  onTestFinished(async () => {
    prometheus.kill('SIGKILL');
    await ended;
  });
  let targets: readonly { readonly job: string; readonly port: string }[] = [];
  await eventually({
    what: 'each job has a target',
    async read() {
      const response = await fetch(`http://${address}/api/v1/targets`);
      const { data } = (await response.json()) as { data: { activeTargets: { labels: (typeof targets)[number] }[] } };
      targets = data.activeTargets.map(({ labels }) => labels);
      return targets;
    },
    until: (found) => new Set(found.map(({ job }) => job)).size === jobs.length,
  });
  return targets.map((target) => `${target.job} ${target.port}`).toSorted();
}

test("prometheus.io/scrape: the server's job gains no target without metrics, and the guide's job finds the agent", async () => {
  await createPod();
  const guide = codeBlock('operate/monitoring.md', 'Scrape the metrics', 'yaml', 'scrape_configs');
  const { scrape_configs: documented } = parse(guide) as { scrape_configs: Job[] };
  const jobs = [annotatedJob('pod', 'pod'), annotatedJob('endpoints', 'service'), ...documented];
  // The guide's job needs port 7990 to be declared, so the preflight warns of that one.
  expect(await targetsOf(jobs)).toEqual(['endpoints 8080', 'muster 7990', 'pod 7990', 'pod 8080']);
});

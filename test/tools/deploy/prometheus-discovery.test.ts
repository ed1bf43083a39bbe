import { expect, test } from 'vitest';
import { codeBlock } from '../../cluster/lab/manual.ts';
import { startPrometheus } from '../../helpers/deploy/prometheus.ts';
import { eventually } from '../../helpers/general/eventually.ts';
import { HANG_MS } from '../../helpers/general/patience.ts';
import { reservePorts } from '../../helpers/general/ports.ts';
import { allHealthy } from '../../helpers/node/agent-process.ts';
import { agentsOf } from '../../helpers/node/agents.ts';

interface Target {
  readonly health: string;
  readonly discoveredLabels: Readonly<Record<string, string>>;
  readonly labels: Readonly<Record<string, string>>;
}

const documented = (containing: string) => codeBlock('use/integrations.md', 'Prometheus', 'yaml', containing);

/** The configuration of a Prometheus that discovers the members with env=prod. */
function configuration(agent: string): string {
  return `
global: { scrape_interval: 1s, scrape_timeout: 1s }
scrape_configs:
  - job_name: muster
    http_sd_configs:
      - url: http://${agent}/api/v1alpha1/sd/prometheus?labelSelector=env%3Dprod
        refresh_interval: 1s
    relabel_configs:
      - { source_labels: [__meta_muster_scheme], target_label: __scheme__ }
      - { source_labels: [__meta_muster_id], target_label: cluster }
      - { source_labels: [__meta_muster_label_topology_kubernetes_io_region], target_label: region }
`;
}

test('Prometheus discovers the members with a label and scrapes them', async (context) => {
  const agents = agentsOf(context);
  const ports = await reservePorts(3);
  const https = ports.map((port) => `127.0.0.1:${port}`);
  const member = async (id: string, http: string, env: string, ...join: readonly string[]) => {
    const labels = ['--label', `env=${env}`, '--label', 'topology.kubernetes.io/region=eu'];
    return agents.start(id, '--http-bind', http, '--api-endpoint', `http://${http}`, ...labels, ...join);
  };
  const [first, second, third] = [https[0] ?? '', https[1] ?? '', https[2] ?? ''];
  const a = await member('a', first, 'prod');
  await member('b', second, 'prod', '--join', a.gossip);
  await member('c', third, 'dev', '--join', a.gossip);
  await a.waitFor(allHealthy('a', 'b', 'c'), HANG_MS, 'the three');

  const query = await startPrometheus(await agents.directory(), configuration(a.http));
  await eventually({
    what: 'the two members in production are up',
    deadlineMs: 4 * HANG_MS,
    read: async () => (await query<{ activeTargets: Target[] }>('/api/v1/targets?state=active')).activeTargets,
    until: (targets) => targets.length === 2 && targets.every(({ health }) => health === 'up'),
  });
  const up = await query<{ result: { metric: Record<string, string> }[] }>('/api/v1/query?query=muster_build_info');
  const seen = up.result.map(({ metric }) => `${metric['cluster']} ${metric['instance']} ${metric['region']}`);
  expect(new Set(seen)).toEqual(new Set([`a ${first} eu`, `b ${second} eu`]));
});

test("the guide's job scrapes the services, or with its further rule an address made of the id", async (context) => {
  const agents = agentsOf(context);
  // Agents stand in for the service and the exporter, because they serve /metrics.
  const [service, exporter] = await Promise.all([agents.start('service'), agents.start('exporter')]);
  const port = exporter.http.split(':')[1] ?? '';
  const flags = ['--label', 'env=prod', '--service-url', `http://${service.http}/dex`];
  // The id is the exporter's port, since a name would need DNS.
  const agent = await agents.start(port, ...flags);

  const job = documented('job_name').replace('127.0.0.1:7980', agent.http).replace('%3Dprod', '$&&target=service');
  const rule = documented('__address__').replace('metrics.$1.example.com:443', () => '127.0.0.1:$1');
  const second = job.replace('scrape_configs:\n', '').replace('clusters', 'exporters') + rule;
  const query = await startPrometheus(await agents.directory(), `global: { scrape_interval: 1s }\n${job}${second}`);
  const read = async () => {
    const { result } = await query<{ result: { metric: Record<string, string> }[] }>(
      '/api/v1/query?query=muster_member_local',
    );
    return result.map(({ metric }) => `${metric['job']} of ${metric['cluster']}: ${metric['member']}`).toSorted();
  };
  await eventually({
    what: 'both jobs have scraped',
    deadlineMs: 4 * HANG_MS,
    read,
    until: ({ length }) => length === 2,
  });
  expect(await read()).toEqual([`clusters of ${port}: service`, `exporters of ${port}: exporter`]);
});

import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { resolve } from 'node:path';
import { expect, test } from 'vitest';
import { startPrometheus } from '../../helpers/deploy/prometheus.ts';
import { PATIENT, START_MS } from '../../helpers/general/patience.ts';
import { agentsOf } from '../../helpers/node/agents.ts';

interface Panel {
  readonly title: string;
  readonly targets?: readonly { readonly expr: string }[];
}

interface Sample {
  readonly metric: { readonly member?: string };
  readonly value: readonly [number, string];
}

const PATIENTLY = { timeout: 3 * START_MS, interval: 1_000 };
/** The values that the column "Service" maps to words. */
const SERVICE = { ready: 1, maintenance: 2, notPassed: 3 };

function queriesOf(title: string): readonly string[] {
  const { panels } = JSON.parse(readFileSync('deploy/grafana/muster.json', 'utf8')) as { panels: Panel[] };
  const targets = panels.find((panel) => panel.title === title)?.targets ?? [];
  return targets.map(({ expr }) => expr.replaceAll(/\$job|\$instance/g, '.+'));
}

test('Prometheus: a flapping server raises an alert, short certificates do not, and the dashboard shows both', async (context) => {
  const agents = agentsOf(context);
  let startedAt = Number.POSITIVE_INFINITY;
  const server = createServer(({ url }, response) => {
    const isFailing = performance.now() > startedAt && (performance.now() - startedAt) % 40_000 < 20_000;
    response.writeHead(url === '/flaps' && isFailing ? 503 : 200).end();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  context.onTestFinished(() => server.close().closeAllConnections());
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const start = async (id: string, ...flags: readonly string[]) => {
    await agents.certify(id);
    return agents.start(id, ...PATIENT, '--service-url', url, ...flags);
  };
  const steady = await start('steady', '--service-check-url', url);
  const flaps = ['--join', steady.gossip, '--service-check-url', `${url}/flaps`];
  const [flapping] = await Promise.all([
    start('flapping', ...flaps),
    start('paused', ...flaps, '--service-maintenance', 'upgrade'),
    start('unchecked', '--join', steady.gossip),
  ]);

  // Only one cluster is scraped, as in the guide for sidecars.
  const request = await startPrometheus(
    await agents.directory(),
    JSON.stringify({
      global: { scrape_interval: '5s', evaluation_interval: '5s' },
      rule_files: [resolve('deploy/prometheus/muster.rules.yaml')],
      scrape_configs: [{ job_name: 'muster', static_configs: [{ targets: [steady.http] }] }],
    }),
  );
  const byMember = async (query = ''): Promise<Record<string, number>> => {
    const { result } = await request<{ result: Sample[] }>(`/api/v1/query?query=${encodeURIComponent(query)}`);
    return Object.fromEntries(result.map(({ metric, value }) => [metric.member ?? '', Number(value[1])]));
  };
  const until = async (query: string | undefined, values: Record<string, number>) =>
    expect.poll(async () => byMember(query), PATIENTLY).toEqual(values);
  const [agent, service, out, certificate] = queriesOf('Services and certificates');
  const all = { steady: 1, flapping: 1, paused: 1, unchecked: 1 };
  await until(agent, all);
  await until(service, { steady: SERVICE.ready, flapping: SERVICE.ready, paused: SERVICE.maintenance });
  await until(queriesOf('Whom clients get')[0], { steady: 1 });

  startedAt = performance.now();
  await until(service, { steady: SERVICE.ready, flapping: SERVICE.notPassed, paused: SERVICE.maintenance });
  await until('ALERTS{alertname="ClusterServiceFlaps",alertstate="firing"}', { flapping: 1 });
  await context.annotate(`firing after ${Math.round((performance.now() - startedAt) / 1_000)} s`);
  // The alert sends its reader to this line.
  expect(flapping.log.findLast(({ code }) => code === 'SERVICE_UNKNOWN')?.['problem']).toContain('503');

  for (const query of [out, queriesOf('Time out of service')[0]]) {
    await until(`(${query}) > bool 0.2`, { steady: 0, flapping: 1 });
  }
  // The certificates began an hour ago, and have a day left.
  await until(`round((${certificate}) / 3600) / 24`, all);
  await until('round(muster_peer_certificate_lifetime_seconds / 3600)', { flapping: 25, paused: 25, unchecked: 25 });
  await until('round(muster_gossip_certificate_lifetime_seconds / 3600)', { '': 25 });
  expect(await byMember('count_over_time(ALERTS{alertname=~".*Certificate.*"}[1h])')).toEqual({});
});

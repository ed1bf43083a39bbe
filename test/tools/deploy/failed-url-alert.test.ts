import { resolve } from 'node:path';
import { expect, test } from 'vitest';
import { startPrometheus } from '../../helpers/deploy/prometheus.ts';
import { PATIENT, START_MS } from '../../helpers/general/patience.ts';
import { startIngress } from '../../helpers/memberlist/changing-ingress.ts';
import { MEMBERLIST } from '../../helpers/node/agent-process.ts';
import { agentsOf } from '../../helpers/node/agents.ts';

const PATIENTLY = { timeout: 2 * START_MS, interval: 1_000 };

interface Alert {
  readonly labels: Readonly<Record<string, string>>;
  readonly state: string;
}

test('Prometheus: without a reader, a 502 is on each page, and critical from one cluster', async (context) => {
  const agents = agentsOf(context);
  const ingress = await startIngress(await agents.directory());
  const eu = await agents.start('eu', ...PATIENT, ...ingress.flags);
  const us = await agents.start('us', ...PATIENT, '--join', eu.gossip);
  const ap = await agents.start('ap', ...PATIENT, '--join', eu.gossip);
  const folder = await agents.directory();
  const request = await startPrometheus(
    folder,
    JSON.stringify({
      global: { scrape_interval: '2s', evaluation_interval: '2s' },
      rule_files: [resolve('deploy/prometheus/muster.rules.yaml')],
      scrape_configs: [
        { job_name: 'one cluster', static_configs: [{ targets: [us.http] }] },
        { job_name: 'own cluster', static_configs: [{ targets: [eu.http] }] },
      ],
    }),
  );
  const alerts = async (): Promise<readonly string[]> =>
    (await request<{ alerts: Alert[] }>('/api/v1/alerts')).alerts
      .filter(({ labels }) => labels['alertname'] === 'ClusterServiceDown')
      .map(({ labels, state }) => `${labels['job']}: ${labels['member']} ${labels['severity']} ${state}`)
      .toSorted();

  // The other two have no server of their own, so they must see this URL work before it can fail.
  await expect.poll(() => ingress.origin.tests, PATIENTLY).toBeGreaterThanOrEqual(6);

  ingress.fail('badGateway');
  await expect.poll(alerts, PATIENTLY).toEqual(['one cluster: eu critical firing', 'own cluster: eu critical firing']);
  for (const agent of [eu, us, ap])
    expect(await (await agent.get(MEMBERLIST, { accept: 'text/html' })).text()).toContain('its URL returned 502');

  ingress.fail(undefined);
  await expect.poll(alerts, PATIENTLY).toEqual([]);
});

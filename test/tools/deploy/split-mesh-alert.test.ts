import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { startPrometheus } from '../../helpers/deploy/prometheus.ts';
import { START_MS } from '../../helpers/general/patience.ts';
import { allHealthy } from '../../helpers/node/agent-process.ts';
import { agentsOf } from '../../helpers/node/agents.ts';
import { Balancer } from '../../helpers/transport/balancer.ts';

const PATIENTLY = { timeout: START_MS, interval: 1_000 };

interface Alert {
  readonly labels: { readonly alertname: string; readonly instance?: string };
  readonly state: string;
}

test('Prometheus: two halves that never met fire MusterHandshakesFail, and merge when their path opens', async (context) => {
  const agents = agentsOf(context);
  const firewall = new Balancer();
  context.onTestFinished(() => firewall.close());
  const eu = await agents.start('eu', '--join', await firewall.listen());
  const [us, [ap, sa]] = await Promise.all([agents.start('us', '--join', eu.gossip), agents.startPair(['ap', 'sa'])]);
  await eu.waitFor(allHealthy('eu', 'us'), START_MS, 'its own half');

  // The rules are the shipped ones, with 20 seconds in place of their five minutes.
  const folder = await agents.directory();
  const rules = join(folder, 'rules.yaml');
  writeFileSync(rules, readFileSync('deploy/prometheus/muster.rules.yaml', 'utf8').replaceAll(/\b5m\b/g, '20s'));
  const request = await startPrometheus(
    folder,
    JSON.stringify({
      global: { scrape_interval: '2s', evaluation_interval: '2s' },
      rule_files: [rules],
      scrape_configs: [{ job_name: 'muster', static_configs: [{ targets: [eu.http, us.http] }] }],
    }),
  );
  const read = async (): Promise<readonly string[]> => {
    const { alerts } = await request<{ alerts: Alert[] }>('/api/v1/alerts');
    const own = alerts.filter(({ labels }) => labels.alertname === 'MusterHandshakesFail');
    return own.map(({ labels, state }) => `${labels.instance} ${state}`);
  };
  await expect.poll(read, PATIENTLY).toEqual([`${eu.http} firing`]);
  expect(eu.logged('JOIN_FAILED')).not.toEqual([]);

  firewall.backends.add(Number(ap.gossip.split(':')[1]));
  for (const agent of [eu, us, ap, sa]) await agent.waitFor(allHealthy('ap', 'eu', 'sa', 'us'), START_MS, 'one mesh');
  await expect.poll(read, PATIENTLY).toEqual([]);
});

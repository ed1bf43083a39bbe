import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { agentsOf } from '../../helpers/agent/agents.ts';
import { startPrometheus } from '../../helpers/deploy/prometheus.ts';
import { PATIENT, START_MS } from '../../helpers/general/patience.ts';

const PATIENTLY = { timeout: 2 * START_MS, interval: 1_000 };

interface Alert {
  readonly labels: Readonly<Record<string, string>>;
  readonly state: string;
}

test('Prometheus: a URL that fails from one cluster is a warning, and from two critical', async (context) => {
  const agents = agentsOf(context);
  let urlStatus = 200;
  let urlRequests = 0;
  const server = createServer(({ url }, response) => {
    if (url === '/') urlRequests += 1;
    response.writeHead(url === '/' ? urlStatus : 200).end();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  context.onTestFinished(() => server.close().closeAllConnections());
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const eu = await agents.start('eu', ...PATIENT, '--service-url', url, '--service-check-url', `${url}/health`);
  const us = await agents.start('us', ...PATIENT, '--join', eu.gossip);
  const ap = await agents.start('ap', ...PATIENT, '--join', eu.gossip);

  // The rules are the shipped ones, with 4 seconds in place of their 30.
  const folder = await agents.directory();
  const rules = join(folder, 'rules.yaml');
  writeFileSync(rules, readFileSync('deploy/prometheus/muster.rules.yaml', 'utf8').replaceAll('for: 30s', 'for: 4s'));
  const request = await startPrometheus(
    folder,
    JSON.stringify({
      global: { scrape_interval: '2s', evaluation_interval: '2s' },
      rule_files: [rules],
      scrape_configs: [
        { job_name: 'one reader', static_configs: [{ targets: [eu.http, us.http] }] },
        { job_name: 'two readers', static_configs: [{ targets: [us.http, ap.http] }] },
      ],
    }),
  );
  const alerts = async (): Promise<readonly string[]> =>
    (await request<{ alerts: Alert[] }>('/api/v1/alerts')).alerts
      .filter(({ labels }) => labels['alertname'] === 'ClusterServiceDown')
      .map(({ labels, state }) => `${labels['job']}: ${labels['member']} ${labels['severity']} ${state}`)
      .toSorted();

  // An agent requests only the URLs of a list that has been read, and must see a URL work before it can fail.
  for (const reader of [us, ap]) {
    const read = async () => (await reader.get('/api/v1alpha1/services')).json();
    await expect.poll(read, PATIENTLY).toMatchObject([{ id: 'eu' }]);
  }
  urlRequests = 0;
  await expect.poll(() => urlRequests, PATIENTLY).toBeGreaterThanOrEqual(4);

  urlStatus = 502;
  await expect.poll(alerts, PATIENTLY).toEqual(['one reader: eu warning firing', 'two readers: eu critical firing']);

  urlStatus = 200;
  await expect.poll(alerts, PATIENTLY).toEqual([]);
});

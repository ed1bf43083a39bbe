import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { expect, type TestContext, test } from 'vitest';
import { parse, stringify } from 'yaml';
import { agentsOf } from '../../helpers/agent/agents.ts';
import { startPrometheus } from '../../helpers/deploy/prometheus.ts';
import { startWebhook } from '../../helpers/docs/slack.ts';
import { START_MS } from '../../helpers/general/patience.ts';
import { closedAddress } from '../../helpers/general/ports.ts';

/** An alert fires after a minute, and the recipe waits 90 s more. */
const PATIENTLY = { timeout: 150_000 + START_MS, interval: 1_000 };

interface Alert {
  readonly labels: Readonly<Record<string, string>>;
}

const RECIPE = readFileSync('examples/slack/alertmanager.yaml', 'utf8');

/**
 * Returns the configuration that the Prometheus Operator writes if the recipe is an `AlertmanagerConfig` in
 * Alertmanager's namespace, `shop`. See `getEnforcer` and `AddAlertmanagerConfigs` in its pkg/alertmanager/amcfg.go.
 */
function writtenByOperator(strategy: string): string {
  const { receivers } = parse(RECIPE) as { receivers: readonly object[] };
  const isExempt = ['None', 'OnNamespaceExceptForAlertmanagerNamespace'].includes(strategy);
  const matchers = ['job="muster"', ...(isExempt ? [] : ['namespace="shop"'])];
  // The waits of the recipe are left out, so that a lost alert cannot pass for a late one.
  const route = { receiver: 'slack', group_by: ['alertname'], group_wait: '1s', matchers, continue: true };
  return stringify({ route: { receiver: 'nobody', routes: [route] }, receivers: [{ name: 'nobody' }, ...receivers] });
}

/** Runs Alertmanager, by default with the configuration of the examples. @returns its address */
async function startAlertmanager(context: TestContext, webhookUrl: string, recipe = RECIPE): Promise<string> {
  const folder = await agentsOf(context).directory();
  const [address, file, urlFile] = [await closedAddress(), join(folder, 'config.yml'), join(folder, 'slack-url')];
  await writeFile(urlFile, webhookUrl);
  // By default, the news of a resolved alert takes five minutes.
  await writeFile(
    file,
    recipe.replace('/etc/alertmanager/slack-url', urlFile).replace('route:\n', 'route:\n  group_interval: 5s\n'),
  );
  const flags = [`--config.file=${file}`, `--storage.path=${folder}`, `--web.listen-address=${address}`];
  const child = spawn('prometheus-alertmanager', [...flags, '--cluster.listen-address=', '--log.level=warn'], {
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  context.onTestFinished(() => void child.kill('SIGKILL'));
  await once(child, 'spawn');
  return address;
}

test('Alertmanager: a lost uplink gives one message from each side, and none about the working clusters', async (context) => {
  const webhook = await startWebhook(context);
  const alertmanager = await startAlertmanager(context, webhook.url);
  /**
   * Loopback cannot be cut, so each side of the cut has its own mesh, in which the agents of the other side are
   * suspended.
   */
  const side = async (ids: readonly [string, string, string]) => {
    const agents = agentsOf(context);
    const all = await agents.startThree(ids);
    await startPrometheus(
      await agents.directory(),
      JSON.stringify({
        global: { scrape_interval: '2s', evaluation_interval: '2s', external_labels: { cluster: ids[0] } },
        rule_files: [resolve('deploy/prometheus/muster.rules.yaml')],
        alerting: { alertmanagers: [{ static_configs: [{ targets: [alertmanager] }] }] },
        scrape_configs: [{ job_name: 'muster', static_configs: [{ targets: [all[0].http] }] }],
      }),
    );
    return all;
  };
  const [[ap, ...beyondAp], [, , beyondEu]] = await Promise.all([side(['ap', 'eu', 'us']), side(['eu', 'us', 'ap'])]);
  const suspended = [...beyondAp, beyondEu];
  const lines = (pattern: RegExp): readonly string[] =>
    webhook.messages.flatMap((message) => message.split('\n').filter((line) => pattern.test(line))).toSorted();
  const inhibited = async (): Promise<readonly string[]> => {
    const response = await fetch(`http://${alertmanager}/api/v2/alerts?active=false`);
    const alerts = (await response.json()) as Alert[];
    return alerts.map(({ labels }) => `${labels['alertname']} ${labels['member']}`).toSorted();
  };
  const news = [`${ap.http} has lost contact with all other agents`, 'ap is down, or its agent is'];

  for (const agent of suspended) agent.kill('SIGSTOP');
  await expect.poll(() => lines(/is down/), PATIENTLY).not.toEqual([]);
  expect(lines(/is down|lost contact/)).toEqual(news.map((text) => `firing: ${text}`));
  expect(await inhibited()).toEqual(['ClusterAgentDown eu', 'ClusterAgentDown us']);

  for (const agent of suspended) agent.kill('SIGCONT');
  const resolved = news.map((text) => `resolved: ${text}`);
  await expect.poll(() => lines(/^resolved/), PATIENTLY).toEqual(expect.arrayContaining(resolved));
});

test("Alertmanager: the Operator's default route loses the alerts about clusters, and the manual's setting delivers them", async (context) => {
  const [documented = ''] = /alertmanagerConfigMatcherStrategy: .*/.exec(RECIPE) ?? [];
  const setting = parse(documented) as { alertmanagerConfigMatcherStrategy: { type: string } };
  const [byDefault, withSetting] = await Promise.all([startWebhook(context), startWebhook(context)]);
  const targets = [
    await startAlertmanager(context, byDefault.url, writtenByOperator('OnNamespace')),
    await startAlertmanager(
      context,
      withSetting.url,
      writtenByOperator(setting.alertmanagerConfigMatcherStrategy.type),
    ),
  ];
  const agents = agentsOf(context);
  const [eu, , ap] = await agents.startThree(['eu', 'us', 'ap']);
  await startPrometheus(
    await agents.directory(),
    JSON.stringify({
      global: { scrape_interval: '2s', evaluation_interval: '2s' },
      rule_files: [resolve('deploy/prometheus/muster.rules.yaml')],
      alerting: { alertmanagers: [{ static_configs: [{ targets }] }] },
      // The Operator gives each target the label of its namespace.
      scrape_configs: [
        { job_name: 'muster', static_configs: [{ targets: [eu.http, ap.http], labels: { namespace: 'shop' } }] },
      ],
    }),
  );
  const aboutCluster = 'firing: ap is down, or its agent is';
  const receiversByDefault = async (): Promise<unknown> =>
    (await fetch(`http://${targets[0]}/api/v2/alerts?filter=alertname=ClusterAgentDown`)).json();

  ap.kill('SIGKILL');
  await expect.poll(() => withSetting.messages.join(''), PATIENTLY).toContain(aboutCluster);
  await expect.poll(receiversByDefault, PATIENTLY).toMatchObject([{ receivers: [{ name: 'nobody' }] }]);
  for (const { messages } of [byDefault, withSetting])
    await expect.poll(() => messages.join(''), PATIENTLY).toContain(ap.http);
  expect(byDefault.messages.join('')).not.toContain(aboutCluster);
});

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { expect, type TestContext, test } from 'vitest';
import { parse, stringify } from 'yaml';
import { startPrometheus } from '../../helpers/deploy/prometheus.ts';
import { startWebhook } from '../../helpers/docs/slack.ts';
import { PATIENT, START_MS } from '../../helpers/general/patience.ts';
import { closedAddress } from '../../helpers/general/ports.ts';
import { startIngress } from '../../helpers/memberlist/changing-ingress.ts';
import { agentsOf } from '../../helpers/node/agents.ts';

/** MusterNodeDown, which is the slowest of these alerts, fires after two minutes. */
const PATIENTLY = { timeout: 150_000 + START_MS, interval: 1_000 };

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
  await writeFile(file, recipe.replace('/etc/alertmanager/slack-url', urlFile));
  const flags = [`--config.file=${file}`, `--storage.path=${folder}`, `--web.listen-address=${address}`];
  const child = spawn('prometheus-alertmanager', [...flags, '--cluster.listen-address=', '--log.level=warn'], {
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  context.onTestFinished(() => void child.kill('SIGKILL'));
  await once(child, 'spawn');
  return address;
}

test('Alertmanager: a lost uplink gives one message from each side, and hides no loss of another cluster', async (context) => {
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
        global: { scrape_interval: '2s', evaluation_interval: '2s' },
        rule_files: [resolve('deploy/prometheus/muster.rules.yaml')],
        alerting: { alertmanagers: [{ static_configs: [{ targets: [alertmanager] }] }] },
        scrape_configs: [
          { job_name: 'muster', static_configs: [{ targets: [all[0].http], labels: { mesh: 'acme' } }] },
        ],
      }),
    );
    return [...all, agents] as const;
  };
  const [[ap, euBeyondAp, usBeyondAp], [eu, us, apBeyondEu, besideEu]] = await Promise.all([
    side(['ap', 'eu', 'us']),
    side(['eu', 'us', 'ap']),
  ]);
  const suspended = [euBeyondAp, usBeyondAp, apBeyondEu];
  const lines = (pattern: RegExp): readonly string[] =>
    webhook.messages.flatMap((message) => message.split('\n').filter((line) => pattern.test(line))).toSorted();
  const news = [
    `${ap.http} has lost contact with all other agents (cluster ap) (mesh acme)`,
    'ap is down, or its agent is (mesh acme)',
  ];

  // Without a third agent on its side, the loss of us would isolate eu too.
  await besideEu.start('sa', '--join', eu.gossip);
  for (const agent of suspended) agent.kill('SIGSTOP');
  await expect.poll(() => lines(/^firing: /).length, PATIENTLY).toBeGreaterThanOrEqual(news.length);
  expect(lines(/^firing: /)).toEqual(news.map((text) => `firing: ${text}`));
  expect(lines(/muster maintenance start ap/)).toHaveLength(1);

  us.kill('SIGKILL');
  await expect.poll(() => lines(/^firing: us is down/), PATIENTLY).not.toEqual([]);
  expect(lines(/^firing: eu is down/)).toEqual([]);

  for (const agent of suspended) agent.kill('SIGCONT');
  const resolved = news.map((text) => `resolved: ${text}`);
  await expect.poll(() => lines(/^resolved/), PATIENTLY).toEqual(expect.arrayContaining(resolved));
});

test('Alertmanager: in a mesh of two, the lost site arrives by its name', async (context) => {
  const webhook = await startWebhook(context);
  const alertmanager = await startAlertmanager(context, webhook.url);
  const agents = agentsOf(context);
  const [eu, us] = await agents.startPair(['eu', 'us']);
  await startPrometheus(
    await agents.directory(),
    JSON.stringify({
      global: { scrape_interval: '2s' },
      rule_files: [resolve('deploy/prometheus/muster.rules.yaml')],
      alerting: { alertmanagers: [{ static_configs: [{ targets: [alertmanager] }] }] },
      scrape_configs: [{ job_name: 'muster', static_configs: [{ targets: [us.http] }] }],
    }),
  );

  eu.kill('SIGKILL');
  for (const text of [`${us.http} has lost contact with all other agents`, 'eu is down, or its agent is'])
    await expect.poll(() => webhook.messages.join(''), PATIENTLY).toContain(`firing: ${text}`);
});

test('Alertmanager: a 502 that one cluster sees arrives as the critical alert', async (context) => {
  const webhook = await startWebhook(context);
  const alertmanager = await startAlertmanager(context, webhook.url);
  const agents = agentsOf(context);
  const ingress = await startIngress(await agents.directory());
  const eu = await agents.start('eu', ...PATIENT, ...ingress.flags);
  const us = await agents.start('us', ...PATIENT, '--join', eu.gossip);
  await startPrometheus(
    await agents.directory(),
    JSON.stringify({
      global: { scrape_interval: '2s' },
      rule_files: [resolve('deploy/prometheus/muster.rules.yaml')],
      alerting: { alertmanagers: [{ static_configs: [{ targets: [alertmanager] }] }] },
      scrape_configs: [{ job_name: 'muster', static_configs: [{ targets: [us.http] }] }],
    }),
  );
  await expect.poll(() => ingress.origin.tests, PATIENTLY).toBeGreaterThanOrEqual(6);

  ingress.fail('badGateway');
  await expect.poll(() => webhook.messages.join(''), PATIENTLY).toContain('firing: The service of eu is unreachable');
  expect(webhook.messages.join('')).not.toContain('fails from one cluster');
});

test('Alertmanager: a failing site that is then lost is named, and not resolved before it works', async (context) => {
  const webhook = await startWebhook(context);
  const alertmanager = await startAlertmanager(context, webhook.url);
  const agents = agentsOf(context);
  const [failing, working] = [
    await startIngress(await agents.directory()),
    await startIngress(await agents.directory()),
  ];
  const us = await agents.start('us', ...working.flags);
  const ap = await agents.start('ap', '--join', us.gossip);
  const startEu = async () => agents.start('eu', '--join', us.gossip, ...failing.flags);
  const eu = await startEu();
  await startPrometheus(
    await agents.directory(),
    JSON.stringify({
      global: { scrape_interval: '15s' },
      rule_files: [resolve('deploy/prometheus/muster.rules.yaml')],
      alerting: { alertmanagers: [{ static_configs: [{ targets: [alertmanager] }] }] },
      scrape_configs: [{ job_name: 'muster', static_configs: [{ targets: [us.http, ap.http] }] }],
    }),
  );
  const headlines = () => webhook.messages.flatMap((message) => message.match(/^(?:firing|resolved): .*/gm) ?? []);
  const untilSent = async (headline: string): Promise<void> => {
    const began = performance.now();
    await expect.poll(headlines, PATIENTLY).toContain(headline);
    await context.annotate(`${headline}, after ${Math.round((performance.now() - began) / 1_000)} s`);
  };
  const news = ['The service of eu is unreachable or not ready', 'eu is down, or its agent is'];

  failing.origin.healthStatus = 500;
  await untilSent(`firing: ${news[0]}`);
  eu.kill('SIGKILL');
  await untilSent(`firing: ${news[1]}`);
  expect(headlines()).toEqual(news.map((text) => `firing: ${text}`));

  failing.origin.healthStatus = 200;
  await startEu();
  for (const text of news) await untilSent(`resolved: ${text}`);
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

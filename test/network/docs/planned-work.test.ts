import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { codeBlock } from '../../cluster/lab/manual.ts';
import { MEMBERLIST, type MemberJson } from '../../helpers/agent/agent-process.ts';
import { startPrometheus } from '../../helpers/deploy/prometheus.ts';
import { startPipe } from '../../helpers/docs/slack.ts';
import { HANG_MS, START_MS } from '../../helpers/general/patience.ts';
import { type InvitedSites, invitedSites } from '../lab/invited-sites.ts';
import { keepUp } from '../lab/lengths.ts';
import type { SidecarWorkload, WorkloadPod } from '../lab/sidecar-workload.ts';

const PAGE = 'operate/everyday.md';
const MAINTENANCE = 'Take a cluster out for maintenance';
const RULES = resolve('deploy/prometheus/muster.rules.yaml');
const PATIENTLY = { timeout: START_MS, interval: 1_000 };
const TIMEOUT_MS = 1_500_000;
/** How often Prometheus scrapes the pods and evaluates the rules. */
const INTERVAL_S = 2;
/** How long the mesh must stay quiet after a step. */
const QUIET_S = 15;
/** A removed address is called once a minute, and a warning is repeated as often. */
const REPETITION_MS = 65_000;
/** These alerts and this warning only say that the machine of the test is busy. */
const OF_BUSY_MACHINE = ['MusterLateCycles', 'MusterEventLoopSlow', 'LATE_CYCLE'];

type Member = MemberJson & { readonly certificateExpiresAt?: string };

interface Sample {
  readonly metric: Readonly<Record<string, string>>;
}

async function membersAt({ http }: WorkloadPod): Promise<readonly Member[]> {
  const response = await fetch(`http://${http}${MEMBERLIST}`, { signal: AbortSignal.timeout(HANG_MS) });
  return (await response.json()) as Member[];
}

/** Waits until the memberlist of every pod has a member with these properties. */
async function untilShown({ allPods }: InvitedSites, id: string, properties: object): Promise<void> {
  for (const pod of allPods()) {
    const read = async () => (await membersAt(pod)).find((member) => member.id === id);
    await expect.poll(read, { ...PATIENTLY, message: `${id} at ${pod.name}` }).toMatchObject(properties);
  }
}

/**
 * Returns the condition of `MusterHandshakesFail` for the quiet time alone. In the rule's own window, the successes
 * before a step would hide failures for minutes.
 */
function recentHandshakeFailures(): string {
  const { groups } = parse(readFileSync(RULES, 'utf8')) as { groups: [{ rules: { alert: string; expr: string }[] }] };
  const rule = groups[0].rules.find(({ alert }) => alert === 'MusterHandshakesFail');
  if (rule?.expr.includes('[5m]') !== true) throw new Error('MusterHandshakesFail has no window of five minutes');
  return rule.expr.replaceAll(/\[[15]m]/g, `[${QUIET_S}s]`);
}

/** Starts Prometheus with the shipped rules, and returns the function that ends each step. */
async function watch(sites: InvitedSites) {
  const request = await startPrometheus(
    await sites.lab.agents.directory(),
    JSON.stringify({
      global: { scrape_interval: `${INTERVAL_S}s`, evaluation_interval: `${INTERVAL_S}s` },
      rule_files: [RULES],
      scrape_configs: [{ job_name: 'muster', file_sd_configs: [{ files: [sites.targets] }] }],
    }),
  );
  const query = async (expression: string, ...labels: readonly string[]): Promise<readonly string[]> => {
    const { result } = await request<{ result: Sample[] }>(`/api/v1/query?query=${encodeURIComponent(expression)}`);
    return result.map(({ metric }) => labels.flatMap((label) => metric[label] ?? []).join(' ')).toSorted();
  };
  const all = `ALERTS{alertname!~"${OF_BUSY_MACHINE.join('|')}"}`;
  const alerts = async (expression: string) => query(expression, 'alertname', 'severity', 'member', 'instance');

  /**
   * @param categories the category of each member once the step has settled
   * @param announced the alerts that the manual announces for the step
   */
  return async (step: string, categories: Readonly<Record<string, string>>, announced: readonly string[] = []) => {
    const patiently = { ...PATIENTLY, message: step };
    const pods = sites.allPods();
    for (const pod of pods) {
      const read = async () => Object.fromEntries((await membersAt(pod)).map(({ id, category }) => [id, category]));
      await expect.poll(read, patiently).toEqual(categories);
    }
    // Prometheus has caught up once it has dropped the stopped pods, and has scraped the others for a whole interval.
    const names = pods.map(({ name }) => name).toSorted();
    for (const targets of ['up', `up == 1 and timestamp(up) > ${Date.now() / 1_000 + 2 * INTERVAL_S}`])
      await expect.poll(async () => query(targets, 'instance'), patiently).toEqual(names);
    await expect.poll(async () => alerts(all), patiently).toEqual(announced);
    const quiet = keepUp(QUIET_S * 1_000);
    for (const pod of [sites.ap, sites.eu, sites.us].flatMap((site) => site.pods.slice(0, 1))) {
      const { code, stdout, stderr } = await pod.exec(['doctor']);
      expect(code, `${step}, at ${pod.name}:\n${stdout}${stderr}`).toBe(0);
    }
    await quiet;
    expect(await alerts(`last_over_time(${all}[${QUIET_S}s])`), step).toEqual(announced);
    expect(await query(recentHandshakeFailures(), 'instance'), `${step}: failing handshakes`).toEqual([]);
  };
}

function healthy(...ids: readonly string[]): Record<string, string> {
  return Object.fromEntries(ids.map((id) => [id, 'HEALTHY']));
}

/** Returns the text below a heading of the page. */
function sectionOf(heading: string): string {
  return (
    readFileSync(`docs/${PAGE}`, 'utf8')
      .split('\n## ')
      .find((text) => text.startsWith(`${heading}\n`)) ?? ''
  );
}

async function changeLabels(sites: InvitedSites, site: SidecarWorkload, id: string, labels: object): Promise<void> {
  site.edit({ labels });
  site.apply();
  await untilShown(sites, id, { state: { labels } });
}

/** The steps of "Move the primary" are prose, so this takes each step's cluster and role from its words. */
async function movePrimary(sites: InvitedSites): Promise<void> {
  for (const step of sectionOf('Move the primary').match(/^\d\. .*/gm) ?? []) {
    const [, role] = /`role: (\w+)`/.exec(step) ?? [];
    const [site, id] = step.includes('the old primary') ? [sites.ap, 'prod-ap'] : [sites.eu, 'prod-eu'];
    await changeLabels(sites, site, id, { role });
  }
}

async function beginMaintenance(sites: InvitedSites, site: SidecarWorkload, id: string): Promise<void> {
  const { cluster } = parse(codeBlock(PAGE, MAINTENANCE, 'yaml')) as { cluster: { serviceMaintenance: string } };
  const { serviceMaintenance } = cluster;
  site.edit({ serviceMaintenance });
  await sites.follow(site, codeBlock(PAGE, MAINTENANCE, 'sh', 'kubectl apply'));
  const describe = codeBlock(PAGE, MAINTENANCE, 'sh', 'muster describe').replace('prod-ap', id);
  await expect.poll(async () => sites.follow(site, describe), PATIENTLY).toContain(serviceMaintenance);
}

async function renew(sites: InvitedSites): Promise<void> {
  const before = await membersAt(sites.eu.pod);
  await sites.follow(sites.eu, codeBlock(PAGE, 'Renew the certificates', 'sh'));
  for (const { id, certificateExpiresAt: earlier = '' } of before)
    await untilShown(sites, id, { certificateExpiresAt: expect.toSatisfy((now: string) => now > earlier) });
}

/**
 * Returns the warnings that a pod has logged more than once since a line of its log. Each peer counts by itself,
 * because its last report of a member may cross the removal, and is then refused once.
 */
function repeatedWarnings({ name, log }: WorkloadPod, from = 0): readonly string[] {
  const warnings = log
    .slice(from)
    .filter(({ level, code = '' }) => level !== 'info' && !OF_BUSY_MACHINE.includes(code))
    .map(({ code, msg, target = '', peer = '' }) => `${name}: ${JSON.stringify([code, msg, target, peer])}`);
  return warnings.filter((warning, at) => warnings.indexOf(warning) < at);
}

test('planned work by the manual raises no false alarm', { timeout: TIMEOUT_MS }, async (context) => {
  const sites = await invitedSites(context);
  const { ap, eu, us, follow, allPods } = sites;
  const endStep = await watch(sites);
  const three = healthy('prod-ap', 'prod-eu', 'prod-us');
  await endStep('the installation', three);
  const { messages } = await startPipe(context, await sites.lab.agents.directory(), () => eu.pod.http);

  await ap.rollOut();
  await endStep('a rollout', three);

  await changeLabels(sites, us, 'prod-us', { role: 'second', tier: 'gold' });
  await endStep('a changed label', three);

  await movePrimary(sites);
  await untilShown(sites, 'prod-eu', { state: { labels: { role: 'primary' } } });
  await endStep('moving the primary', three);

  await beginMaintenance(sites, ap, 'prod-ap');
  await untilShown(sites, 'prod-ap', { category: 'MAINTENANCE' });
  await follow(ap, codeBlock(PAGE, 'Rehearse a failover', 'sh'));
  await untilShown(sites, 'prod-ap', { peerState: 'DEAD' });
  await endStep('scaling to zero', { ...three, 'prod-ap': 'MAINTENANCE' }, ['ClusterAgentDown warning prod-ap']);
  await ap.scaleUp();
  await expect
    .poll(async () => (await ap.pod.exec(['doctor'])).stdout, PATIENTLY)
    .toMatch(/^ok +service +is in maint/m);
  ap.edit({ serviceMaintenance: undefined });
  await follow(ap, codeBlock(PAGE, MAINTENANCE, 'sh', 'kubectl apply'));
  await endStep('the end of the maintenance', three);

  await renew(sites);
  await endStep('a renewal', three);
  expect(messages).toEqual([]);

  await follow(ap, codeBlock(PAGE, 'Rename a cluster', 'sh', 'muster invite'));
  await follow(ap, codeBlock(PAGE, 'Rename a cluster', 'sh', 'muster remove'));
  await endStep('a renaming', healthy('prod-eu', 'prod-sg', 'prod-us'));

  expect(sectionOf('Remove a cluster')).toMatch(/^Remove a cluster\s+Start \[maintenance\]/);
  await beginMaintenance(sites, us, 'prod-us');
  // The pods that replace these have no sidecar.
  await us.scaleToZero();
  await follow(us, codeBlock(PAGE, 'Remove the agent', 'sh'));
  await follow(eu, codeBlock(PAGE, 'Remove a cluster', 'sh').replace('staging', 'prod-us'));
  const logged = new Map(allPods().map((pod) => [pod, pod.log.length]));
  const two = healthy('prod-eu', 'prod-sg');
  await endStep('a removal', two);
  // New pods learn of the removal only from the state Secret or from a peer.
  await ap.rollOut();
  await Promise.all([endStep('a rollout after the removal', two), keepUp(REPETITION_MS)]);
  expect(allPods().flatMap((pod) => repeatedWarnings(pod, logged.get(pod)))).toEqual([]);
  expect(messages.filter((text) => !/^(?:The failure of prod-ap|prod-ap is)/.test(text))).toEqual([]);
  await context.annotate(`Slack got: ${JSON.stringify(messages)}`);
});

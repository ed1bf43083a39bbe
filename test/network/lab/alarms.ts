/** What would alarm an operator of the sites of invited-sites.ts: their memberlists, alerts and `muster doctor`. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect } from 'vitest';
import { parse } from 'yaml';
import { startPrometheus } from '../../helpers/deploy/prometheus.ts';
import { HANG_MS, START_MS } from '../../helpers/general/patience.ts';
import { MEMBERLIST, type MemberJson } from '../../helpers/node/agent-process.ts';
import type { InvitedSites } from './invited-sites.ts';
import { keepUp } from './lengths.ts';
import type { WorkloadPod } from './sidecar-workload.ts';

const RULES = resolve('deploy/prometheus/muster.rules.yaml');
export const PATIENTLY = { timeout: START_MS, interval: 1_000 };
/** How often Prometheus scrapes the pods and evaluates the rules. */
const INTERVAL_S = 2;
/** How long the mesh must stay quiet after a step. */
const QUIET_S = 15;
/** These alerts and this warning only say that the machine of the test is busy. */
export const OF_BUSY_MACHINE = ['MusterLateCycles', 'MusterEventLoopSlow', 'LATE_CYCLE'];

type Member = MemberJson & { readonly certificateExpiresAt?: string };

interface Sample {
  readonly metric: Readonly<Record<string, string>>;
}

export async function membersAt({ http }: WorkloadPod): Promise<readonly Member[]> {
  const response = await fetch(`http://${http}${MEMBERLIST}`, { signal: AbortSignal.timeout(HANG_MS) });
  return (await response.json()) as Member[];
}

/** Waits until the memberlist of every pod has a member with these properties. */
export async function untilShown({ allPods }: InvitedSites, id: string, properties: object): Promise<void> {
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
export async function watchAlarms(sites: InvitedSites) {
  const folder = await sites.lab.agents.directory();
  const rules = join(folder, 'rules.yaml');
  writeFileSync(rules, readFileSync(RULES, 'utf8').replace('interval: 15s', `interval: ${INTERVAL_S}s`));
  const request = await startPrometheus(
    folder,
    JSON.stringify({
      global: { scrape_interval: `${INTERVAL_S}s` },
      rule_files: [rules],
      scrape_configs: [{ job_name: 'muster', file_sd_configs: [{ files: [sites.targets] }] }],
    }),
  );
  const query = async (expression: string, ...labels: readonly string[]): Promise<readonly string[]> => {
    const { result } = await request<{ result: Sample[] }>(`/api/v1/query?query=${encodeURIComponent(expression)}`);
    return result.map(({ metric }) => labels.flatMap((label) => metric[label] ?? []).join(' ')).toSorted();
  };
  // ClusterMaintenanceLasts is pending during every maintenance.
  const all = `ALERTS{alertname!~"${OF_BUSY_MACHINE.join('|')}|ClusterMaintenanceLasts"}`;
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

export function healthy(...ids: readonly string[]): Record<string, string> {
  return Object.fromEntries(ids.map((id) => [id, 'HEALTHY']));
}

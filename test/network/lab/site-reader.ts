/** What readers see in the mesh of two-sites.ts. */
import { spawn } from 'node:child_process';
import { text as readText } from 'node:stream/consumers';
import { setTimeout as delay } from 'node:timers/promises';
import { expect } from 'vitest';
import { SERVICES_PATH } from '../../../src/memberlist/json/paths.ts';
import { eventually } from '../../helpers/general/eventually.ts';
import { HANG_MS } from '../../helpers/general/patience.ts';
import { runMuster } from '../../helpers/general/program.ts';
import { MEMBERLIST, type MemberJson } from '../../helpers/node/agent-process.ts';
import type { SitePod } from './site.ts';

export const BOTH_HEALTHY = 'primary, standby';
export const FAILED_OVER = 'standby, primary (remembered, fails)';
export const DEMOTED = 'standby, primary (fails)';
export const LAST_RESORT = 'primary (fails), standby (fails)';
/** Longer than a question about the service, and than several checks of a URL. */
export const WATCH_MS = 15_000;
/** An overloaded node takes eight times as long for a verdict. */
const VERDICT_MS = 8 * HANG_MS;
export const PREFERRING_PRIMARY = `${SERVICES_PATH}?prefer=role=primary`;

/** What a reader that prefers the primary gets, such as `standby, primary (remembered, fails)`. */
async function listAt({ agent }: SitePod): Promise<string> {
  const response = await agent.get(PREFERRING_PRIMARY);
  const body = await response.text();
  return response.ok ? summaryOf(body) : `status ${response.status}`;
}

export function summaryOf(body: string): string {
  const entries = JSON.parse(body) as { id: string; lastKnown?: boolean; responds?: boolean }[];
  const shown = entries.map(({ id, lastKnown, responds }) => {
    const notes = lastKnown === true ? ['remembered'] : [];
    if (responds !== undefined) notes.push(responds ? 'responds' : 'fails');
    return notes.length === 0 ? id : `${id} (${notes.join(', ')})`;
  });
  return shown.join(', ');
}

/** @returns how long it took until all pods had the list, in milliseconds */
export async function untilListed(pods: readonly SitePod[], wanted: string, deadlineMs = VERDICT_MS): Promise<number> {
  return eventually({
    what: `all pods list "${wanted}"`,
    deadlineMs,
    read: async () => Promise.all(pods.map(listAt)),
    until: (lists) => lists.every((list) => list === wanted),
  });
}

/** @returns how long it took until the standby came first in all pods, in milliseconds */
export async function untilStandbyLeads(pods: readonly SitePod[]): Promise<number> {
  return eventually({
    what: 'the standby comes first in all pods',
    deadlineMs: VERDICT_MS,
    read: async () => Promise.all(pods.map(listAt)),
    until: (lists) => lists.every((list) => list.startsWith('standby')),
  });
}

/** All orders, without the notes of {@link listAt}, that readers get until some work has ended. */
export async function ordersDuring(pods: readonly SitePod[], work: Promise<unknown>): Promise<readonly string[]> {
  const seen = new Set<string>();
  const ended = work.then(() => true);
  do {
    for (const pod of pods) seen.add((await listAt(pod)).replaceAll(/ \(.*?\)/g, ''));
  } while (!(await Promise.race([ended, delay(200, false)])));
  return [...seen];
}

/** The lists that curl gets from a pod, one after the other, until some work has ended. */
export async function listsDuring(pod: SitePod, work: Promise<unknown>, perSecond = 5): Promise<readonly string[]> {
  // The range makes one curl repeat its request. A process for each request would stall the balancers, which run in
  // this process.
  const url = `http://${pod.agent.http}${PREFERRING_PRIMARY}#[1-5000]`;
  const flags = ['-fsSN', '--fail-early', '--noproxy', '*', '--rate', `${perSecond}/s`, '--write-out', '\n'];
  const curl = spawn('curl', [...flags, url], { stdio: ['ignore', 'pipe', 'inherit'] });
  const output = readText(curl.stdout);
  await work.finally(() => curl.kill());
  expect(curl.exitCode, 'curl has ended early').toBeNull();
  const lists = [...((await output).match(/.+\n/g) ?? []).map(summaryOf), await listAt(pod)];
  return lists.filter((list, index) => list !== lists[index - 1]);
}

/** The lists that do not begin with this site, among those that curl gets from any pod until some work has ended. */
export async function listsNotLedBy(id: string, pods: readonly SitePod[], work: Promise<unknown>) {
  const seen = await Promise.all(pods.map(async (pod) => listsDuring(pod, work)));
  return seen.flatMap((lists, index) =>
    lists.every((list) => list.startsWith(id)) ? [] : [`${pods[index]?.agent.id} ${index}: ${lists.join(' → ')}`],
  );
}

export async function untilPrimary(
  pods: readonly SitePod[],
  what: string,
  holds: (member: MemberJson) => boolean,
): Promise<number> {
  const isShown = (members: readonly MemberJson[]) => members.some((one) => one.id === 'primary' && holds(one));
  return Math.max(...(await Promise.all(pods.map(async ({ agent }) => agent.waitFor(isShown, VERDICT_MS, what)))));
}

export const untilDead = async (pods: readonly SitePod[]) =>
  untilPrimary(pods, 'is dead', ({ peerState }) => peerState === 'DEAD');

/** The page and `muster services` give this status for the primary, and the page says once that it is alone. */
export async function expectShown({ agent }: SitePod, status: string): Promise<void> {
  const page = async () => (await agent.get(MEMBERLIST, { accept: 'text/html' })).text();
  await eventually({
    what: 'the notice',
    deadlineMs: VERDICT_MS,
    read: page,
    until: (text) => text.includes('is isolated'),
  });
  const text = await page();
  expect(text).toContain(status);
  expect(text.match(/agent is isolated|agent is alone|No other cluster responds|only just started/g)).toHaveLength(1);
  const { stdout } = await runMuster(['services'], { env: { MUSTER_HTTP: `http://${agent.http}` } });
  expect(stdout).toMatch(new RegExp(`^primary .* ${status}$`, 'm'));
}

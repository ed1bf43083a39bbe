/** What curl gets from a pod about the failures of the members. */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { EVENTS_PATH, OUTAGES_PATH } from '../../../src/memberlist/json/paths.ts';
import { EVENT, OUTAGES } from '../../../src/memberlist/json/response-shapes.ts';
import { HANG_MS } from '../../helpers/general/patience.ts';
import { MEMBERLIST, type MemberJson } from '../../helpers/node/agent-process.ts';
import type { SitePod } from './site.ts';

export async function curl({ agent }: SitePod, path: string): Promise<unknown> {
  const flags = ['-fsS', '--noproxy', '*', '--max-time', String(HANG_MS / 1_000)];
  const { stdout } = await promisify(execFile)('curl', [...flags, `http://${agent.http}${path}`]);
  return JSON.parse(stdout);
}

/** The failures of a member in a pod's history, and the events about them, which the Slack pipe would send. */
export async function failuresAt(pod: SitePod, id: string) {
  const { members } = OUTAGES.parse(await curl(pod, OUTAGES_PATH));
  const member = members.find((each) => each.id === id);
  if (member === undefined) throw new Error(`the history has no member ${id}`);
  const events = EVENT.array().parse(await curl(pod, EVENTS_PATH));
  return {
    history: member.outages.filter(({ kind }) => kind === 'failure'),
    events: events.filter((event) => event.id === id && event.outage === 'failure'),
  };
}

/** The failures of a member in a pod's history that began after a moment, oldest first, as `lasts` or `ended`. */
export async function failuresSince(pod: SitePod, id: string, since: Date): Promise<readonly string[]> {
  const { history } = await failuresAt(pod, id);
  return history
    .filter(({ start }) => new Date(start) >= since)
    .toSorted((one, other) => one.start.localeCompare(other.start))
    .map(({ end }) => (end === undefined ? 'lasts' : 'ended'));
}

export const NO_FAILURE = { history: [], events: [] };

/** The category of each member, by its id. */
export async function categoriesAt(pod: SitePod): Promise<Record<string, unknown>> {
  const members = (await curl(pod, MEMBERLIST)) as readonly MemberJson[];
  return Object.fromEntries(members.map(({ id, category }) => [id, category]));
}

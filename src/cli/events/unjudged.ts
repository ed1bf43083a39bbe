import type { JudgedMember } from '../../memberlist/verdict/member-facts.ts';
import type { ListedEvent } from '../../remote/agent-api.ts';

export type MarkedEvent = ListedEvent & { readonly isUnjudged?: boolean };

/**
 * Marks the events of each `UNKNOWN` member since it was last seen, and past deaths that were never judged. An event
 * only says that gossip has declared a member dead, not whether the agent could tell a failure from a lost contact.
 *
 * @param members undefined if the memberlist cannot be read. Then no death is known to be a failure.
 */
export function markUnjudged(
  events: readonly ListedEvent[],
  members: readonly JudgedMember[] | undefined,
): readonly MarkedEvent[] {
  if (members === undefined) return events.map((event) => ({ ...event, isUnjudged: event.kind === 'died' }));
  const unknown = members.filter(({ verdict }) => verdict.category === 'UNKNOWN');
  const lostAt = new Map(unknown.map(({ id, lastSeen }) => [id, lastSeen]));
  const past = pastLossesOfContact(events);
  return events.map((event) => ({
    ...event,
    isUnjudged: past.has(event) || Date.parse(event.at) >= (lostAt.get(event.id) ?? Number.POSITIVE_INFINITY),
  }));
}

/**
 * Returns the deaths that the agent could not judge, because it was isolated before the member returned or its outage
 * began. A later outage has a line of its own, since the server may have worked until then.
 */
function pastLossesOfContact(events: readonly ListedEvent[]): ReadonlySet<ListedEvent> {
  const losses = new Set<ListedEvent>();
  const inOutage = new Set<string>();
  const deaths = new Map<string, { readonly death: ListedEvent; wasIsolated: boolean }>();
  let isIsolated = false;
  for (const event of events) {
    const { id, kind } = event;
    if (kind === 'isolated' || kind === 'reconnected') isIsolated = kind === 'isolated';
    if (kind === 'isolated') for (const open of deaths.values()) open.wasIsolated = true;
    if (kind === 'outageBegan') inOutage.add(id);
    if (kind === 'outageEnded') inOutage.delete(id);
    if (kind === 'died') deaths.set(id, { death: event, wasIsolated: isIsolated });
    const open = deaths.get(id);
    if (open === undefined || (kind !== 'returned' && !inOutage.has(id))) continue;
    if (kind !== 'died' && open.wasIsolated) losses.add(open.death);
    deaths.delete(id);
  }
  return losses;
}

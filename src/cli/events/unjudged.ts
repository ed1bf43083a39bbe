import type { JudgedMember } from '../../memberlist/verdict/member-facts.ts';
import type { ListedEvent } from '../../remote/agent-api.ts';

export type MarkedEvent = ListedEvent & { readonly isUnjudged?: boolean };

/**
 * Marks the events of each `UNKNOWN` member since it was last seen. An event only says that gossip has declared a
 * member dead. The memberlist says whether the agent can tell a failure from a lost contact.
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
  return events.map((event) => ({
    ...event,
    isUnjudged: Date.parse(event.at) >= (lostAt.get(event.id) ?? Number.POSITIVE_INFINITY),
  }));
}

import { timeOfEvent } from '../../memberlist/events/narrator.ts';
import { firstServerChanges } from '../../memberlist/json/first-server-text.ts';
import type { ListedEvent } from '../../remote/agent-api.ts';
import type { NodeAccess } from '../../remote/node-access.ts';
import { fetchOutages } from '../../remote/outages.ts';
import { warn } from '../terminal/complain.ts';
import type { ShownEvent } from './text.ts';

/** A busy agent dates an event a little later than its history does. */
const EVENT_LAG_MS = 1_000;

/**
 * Adds the changes of the first server that only the history still has, as after a restart of the agent.
 *
 * @param events all events of the agent, oldest first
 */
export async function withEarlierFirstServers(
  node: NodeAccess,
  events: readonly ListedEvent[],
): Promise<readonly ShownEvent[]> {
  // Any id leaves out the outages of the other members.
  const history = await fetchOutages(node, events[0]?.id);
  if (!history.ok) warn('muster events', `the earlier first servers cannot be read: ${history.error.message}`);
  const firstServers = history.ok ? history.value?.firstServers : undefined;
  if (firstServers === undefined) return events;
  const oldest = events.find(({ kind }) => kind === 'firstServer');
  const until = oldest === undefined ? Number.POSITIVE_INFINITY : timeOfEvent(oldest).getTime() - EVENT_LAG_MS;
  const all: ShownEvent[] = [...events];
  for (const change of firstServerChanges(firstServers)) {
    const time = Date.parse(change.at);
    if (time < until) all.splice(all.findLastIndex(({ at }) => Date.parse(at) <= time) + 1, 0, change);
  }
  return all;
}

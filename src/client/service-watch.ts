import { eventBatches, followList, type MemberlistOptions, type Update } from './agent-lists.ts';
import type { Client } from './client.ts';
import { ClusterError } from './error.ts';
import { pause } from './pause.ts';
import { listServices, SERVICES, type Service, type ServiceQuery, serviceParameters } from './services.ts';

const POLL_MS = 1_000;
/** The number of polls after which a refused watch is tried again. */
const POLLS_BETWEEN_TRIES = 30;
/**
 * How long a new watch may take to deliver its first list before it counts as refused. An agent sends the list at once,
 * but a proxy that buffers responses holds it back.
 */
const FIRST_LIST_MS = 3_000;

type Agent = Pick<Client, 'clusterFetch'>;

type ServicesEvent =
  | { readonly type: 'LIST'; readonly services: Service[]; readonly warning?: string }
  | { readonly type: 'BOOKMARK'; readonly warning?: string }
  | { readonly type: 'ENDED'; readonly reason: string };

/**
 * Yields the usable services, best first, at the start and after each change. It survives lost connections, and polls
 * every second while the agent or a proxy refuses the watch. It ends with an error if a poll is refused too, or if
 * `signal` is aborted.
 */
export function watchServices(
  client: Agent,
  query: ServiceQuery = {},
  options: MemberlistOptions = {},
): AsyncGenerator<Service[], never, undefined> {
  return followList(() => withoutRepeats(watchOrPoll(client, query, options)), options);
}

async function* withoutRepeats(updates: AsyncIterable<Update<Service>>): AsyncGenerator<Update<Service>> {
  let previous: string | undefined;
  for await (const { list, warning } of updates) {
    const text = list === undefined ? previous : JSON.stringify(list);
    yield list === undefined || text === previous ? { warning } : { list, warning };
    previous = text;
  }
}

/**
 * The cause of a refusal is not examined, because the poll settles it. For example, a proxy may refuse the watch with
 * the same status as the agent gives an invalid selector, but only the selector fails the poll too.
 *
 * @throws {ClusterError} when a watch that has worked ends, or a poll fails
 */
async function* watchOrPoll(
  client: Agent,
  query: ServiceQuery,
  options: MemberlistOptions,
): AsyncGenerator<Update<Service>, never, undefined> {
  for (;;) {
    yield* watchUnlessRefused(client, query, options);
    for (let polls = 0; polls < POLLS_BETWEEN_TRIES; polls += 1) {
      let warning: string | undefined;
      const list = await listServices(client, query, { ...options, onStale: (cause) => (warning = cause) });
      yield { list, warning };
      await pause(POLL_MS, options.signal);
    }
  }
}

/** Yields the updates of one connection. It returns without an error only if no list has arrived. */
async function* watchUnlessRefused(
  client: Agent,
  query: ServiceQuery,
  options: MemberlistOptions,
): AsyncGenerator<Update<Service>, void, undefined> {
  const tooLate = new AbortController();
  const timer = setTimeout(() => tooLate.abort(), FIRST_LIST_MS);
  const signal = AbortSignal.any([tooLate.signal, ...(options.signal ? [options.signal] : [])]);
  let hasList = false;
  try {
    for await (const update of streamedUpdates(client, query, { ...options, signal })) {
      clearTimeout(timer);
      hasList = true;
      yield update;
    }
  } catch (error) {
    if (hasList) throw error;
  } finally {
    clearTimeout(timer);
  }
}

/**
 * Yields one update for the events that arrive together, so that a slow caller skips outdated lists.
 *
 * @throws {ClusterError} when the connection ends
 */
async function* streamedUpdates(
  { clusterFetch }: Agent,
  query: ServiceQuery,
  options: MemberlistOptions,
): AsyncGenerator<Update<Service>, never, undefined> {
  let end = 'The server has closed the watch.';
  for await (const events of eventBatches<ServicesEvent>(clusterFetch, SERVICES, serviceParameters(query), options)) {
    let update: Update<Service> | undefined;
    for (const event of events) {
      if (event.type === 'LIST') update = { list: event.services, warning: event.warning };
      if (event.type === 'BOOKMARK') update = { ...update, warning: event.warning };
      if (event.type === 'ENDED') end = `The agent has ended the watch: ${event.reason}.`;
    }
    if (update !== undefined) yield update;
  }
  throw new ClusterError(end, { status: 502 });
}

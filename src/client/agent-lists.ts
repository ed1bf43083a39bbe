import { ClusterError, isTemporary } from './error.ts';
import { lineBatches } from './lines.ts';
import { pause, retryMs } from './pause.ts';

/** The default for the longest silence of the server. A watch gets an event at least every 15 s. */
const TIMEOUT_MS = 45_000;

/**
 * The pause before a watch is opened again. It doubles from the first value to the last while no list arrives. It stays
 * short because a sidecar is back in seconds.
 */
const FIRST_RETRY_MS = 500;
const LAST_RETRY_MS = 5_000;

export interface MemberlistOptions {
  readonly signal?: AbortSignal | null | undefined;
  /**
   * How long the server may be silent, in milliseconds. After that, a request fails with status 408, and a watch
   * reconnects. The default is 45,000.
   */
  readonly timeout?: number;
  /**
   * The client calls this function with the cause when the list may be out of date. A watch calls it with `undefined`
   * when the list is current again.
   */
  readonly onStale?: (cause: string | undefined) => void;
}

export type Fetch = (path: string, init: RequestInit) => Promise<Response>;

/** What a watch knows after a batch of events. */
export interface Update<Entry> {
  /** The list. The field is absent if nothing has changed, or if the list may lack entries. */
  readonly list?: Entry[];
  readonly warning: string | undefined;
}

/** Yields the lists among the updates of `connect`, and calls it again after each error that a retry can fix. */
export async function* followList<Entry>(
  connect: () => AsyncIterable<Update<Entry>>,
  options: MemberlistOptions,
): AsyncGenerator<Entry[], never, undefined> {
  let reported: string | undefined;
  const report = (cause: string | undefined): void => {
    if (cause !== reported) options.onStale?.(cause);
    reported = cause;
  };
  let failures = 0;
  for (;;) {
    try {
      for await (const { list, warning } of connect()) {
        report(warning);
        if (list === undefined) continue;
        failures = 0;
        yield list;
      }
    } catch (error) {
      options.signal?.throwIfAborted();
      if (!isTemporary(error)) throw error;
      report(error.message);
    }
    failures += 1;
    await pause(retryMs(failures, FIRST_RETRY_MS, LAST_RETRY_MS), options.signal);
  }
}

/** Fetches the JSON of a list, which is undefined if it is cut off, and the agent's warning about it. */
export async function fetchList(
  send: Fetch,
  path: string,
  parameters: URLSearchParams,
  options: MemberlistOptions,
): Promise<{ readonly list: unknown; readonly warning: string | undefined; readonly code: string | null }> {
  return within(options, async (signal) => {
    // After a 304, a browser would repeat the `Warning` of its cached response.
    const init = { signal, cache: 'no-store', headers: { accept: 'application/json' } } as const;
    const query = parameters.toString();
    const response = await send(query === '' ? path : `${path}?${query}`, init);
    return {
      warning: /^299 \S+ "([^"]*)"/.exec(response.headers.get('warning') ?? '')?.[1],
      code: response.headers.get('x-warning-code'),
      list: await response.json().catch(() => undefined),
    };
  });
}

/** Opens a watch. The data of each of its server-sent events is one line of JSON. */
export async function* eventBatches<Event>(
  send: Fetch,
  path: string,
  parameters: URLSearchParams,
  options: MemberlistOptions,
): AsyncGenerator<readonly Event[], void, undefined> {
  const { signal, timeout = TIMEOUT_MS } = options;
  const query = new URLSearchParams(parameters);
  query.set('watch', 'true');
  // With JSON among the types, an unavailable agent gives an error with the cause, and not merely an event.
  const headers = { accept: 'text/event-stream, application/json' };
  const response = await within(options, async (limit) =>
    send(`${path}?${query.toString()}`, { signal: limit, headers }),
  );
  try {
    for await (const lines of lineBatches(response, { signal, timeout })) {
      yield lines
        .filter((line) => line.startsWith('data:'))
        .map((line) => JSON.parse(line.slice('data:'.length)) as Event);
    }
  } catch (cause) {
    throw cause instanceof ClusterError ? cause : new ClusterError('The watch was cut off.', { status: 502, cause });
  }
}

/** Runs a request, and aborts it when the caller's signal is aborted or the timeout has passed. */
async function within<T>(
  { signal, timeout = TIMEOUT_MS }: MemberlistOptions,
  request: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  signal?.throwIfAborted();
  const limit = new AbortController();
  const abort = (): void => limit.abort(signal?.reason);
  const timer = setTimeout(
    () => limit.abort(new ClusterError(`No response after ${timeout} ms.`, { status: 408 })),
    timeout,
  );
  signal?.addEventListener('abort', abort);
  try {
    const result = await request(limit.signal);
    limit.signal.throwIfAborted();
    return result;
  } finally {
    clearTimeout(timer);
    signal?.removeEventListener('abort', abort);
  }
}

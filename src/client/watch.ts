import { ClusterError } from './error.ts';
import { pause } from './pause.ts';

/** Wait before a watch is opened again. It doubles from the first value to the last while nothing arrives. */
const FIRST_RETRY_MS = 1_000;
const LAST_RETRY_MS = 30_000;

const GONE = 410;
/** Statuses after which the same request can succeed. */
const TEMPORARY = new Set([408, GONE, 429, 500, 502, 503, 504]);

/** What {@link Client.watch} yields. */
export type WatchEvent<T> =
  /** All objects there are. Whatever was known before and is not among them is gone. */
  | { readonly type: 'LIST'; readonly items: readonly T[] }
  | { readonly type: 'ADDED' | 'MODIFIED' | 'DELETED'; readonly object: T };

/** How to reach the list that is watched. */
export interface WatchedList {
  readonly cluster: string | undefined;
  readonly signal: AbortSignal | null | undefined;
  /** Requests the list. */
  readonly list: () => Promise<unknown>;
  /** Requests all changes after a version of the list. */
  readonly changes: (resourceVersion: string) => Promise<Response>;
}

interface Versioned {
  readonly metadata: { readonly resourceVersion: string };
}

type Line<T> =
  | { readonly type: 'ADDED' | 'MODIFIED' | 'DELETED'; readonly object: T & Versioned }
  | { readonly type: 'BOOKMARK'; readonly object: Versioned }
  | { readonly type: 'ERROR'; readonly object: { readonly message: string; readonly reason: string } };

/** Follows a list, whatever happens to connections, until the signal is aborted or the server refuses the request. */
export async function* watchList<T>(watched: WatchedList): AsyncGenerator<WatchEvent<T>, never, undefined> {
  const { signal } = watched;
  /** Undefined if the API server does not know the changes since the last one. */
  let version: string | undefined;
  let wait = FIRST_RETRY_MS;
  for (;;) {
    try {
      if (version === undefined) {
        const { metadata, items } = (await watched.list()) as Versioned & { readonly items: readonly T[] };
        version = metadata.resourceVersion;
        yield { type: 'LIST', items };
      }
      for await (const event of linesOf<T>(await watched.changes(version), watched)) {
        if (event.type === 'ERROR') {
          // Whatever the error is, the watch can go on from a new list.
          const { message, reason } = event.object;
          throw new ClusterError(message, { status: GONE, cluster: watched.cluster, reason });
        }
        wait = FIRST_RETRY_MS;
        version = event.object.metadata.resourceVersion;
        if (event.type !== 'BOOKMARK') yield event;
      }
    } catch (error) {
      signal?.throwIfAborted();
      if (!(error instanceof ClusterError && TEMPORARY.has(error.status))) throw error;
      if (error.status === GONE) version = undefined;
    }
    // Not all clients at the same moment, if the server restarts.
    await pause(wait * (0.5 + Math.random() / 2), signal);
    wait = Math.min(wait * 2, LAST_RETRY_MS);
  }
}

async function* linesOf<T>(response: Response, { cluster }: WatchedList): AsyncGenerator<Line<T>, void, undefined> {
  try {
    yield* jsonLines(response) as AsyncGenerator<Line<T>, void, undefined>;
  } catch (cause) {
    throw new ClusterError('The watch was cut off.', { status: 502, cluster, cause });
  }
}

/** The API server accepts no object of this size. */
const MAX_LINE_CHARACTERS = 16 << 20;

/**
 * Parses a stream of JSON, one value a line. A last line without an end is left out: the connection broke, and the line may be cut off.
 *
 * @throws what the stream or the parser throws
 */
export async function* jsonLines({ body }: Response): AsyncGenerator<unknown, void, undefined> {
  if (body === null) return;
  const reader = body.getReader();
  const decoder = new TextDecoder();
  let line = '';
  try {
    for (;;) {
      const { done, value } = await reader.read();
      if (done) return;
      const [end = '', ...next] = decoder.decode(value, { stream: true }).split('\n');
      line += end;
      for (const begun of next) {
        yield JSON.parse(line);
        line = begun;
      }
      if (line.length > MAX_LINE_CHARACTERS) throw new RangeError('A line of the answer is too long.');
    }
  } finally {
    await reader.cancel();
  }
}

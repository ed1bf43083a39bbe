import { setMaxListeners } from 'node:events';
import { Duplex } from 'node:stream';
import type { Result } from '../../base/result.ts';

export interface Schedule {
  /** How long the first candidate is tried alone. */
  readonly headStartMs: number;
  /** The time between the starts of the other candidates. Default: `headStartMs`. */
  readonly stepMs?: number;
  /** The time limit for all candidates together. It is ignored if there is only one candidate. */
  readonly timeoutMs?: number;
  readonly signal?: AbortSignal | undefined;
}

export interface StaggeredOutcome<Candidate, Value, Failure> {
  /**
   * The first success. It is absent if all attempts have failed, or if the time limit or the signal has ended the
   * search.
   */
  readonly winner?: { readonly candidate: Candidate; readonly value: Value };
  /** The failures in the order in which they have happened. An attempt that was cancelled has no entry. */
  readonly failures: ReadonlyMap<Candidate, Failure>;
}

/**
 * Tries candidates in their order until one succeeds, as Happy Eyeballs does (RFC 8305). The next attempt begins when
 * the previous one has failed or has used up its head start, so a silent candidate delays the others only by that time.
 * An earlier attempt goes on and can still win.
 *
 * When the search ends, the signals of all attempts are aborted, including the winner's. A connection that succeeds
 * after that is closed.
 *
 * @throws the error of an attempt that rejects, which ends the search at once
 */
export async function staggered<Candidate, Value, Failure>(
  candidates: readonly Candidate[],
  attempt: (candidate: Candidate, signal: AbortSignal) => Promise<Result<Value, Failure>>,
  { headStartMs, stepMs = headStartMs, timeoutMs, signal }: Schedule,
): Promise<StaggeredOutcome<Candidate, Value, Failure>> {
  const failures = new Map<Candidate, Failure>();
  if (candidates.length === 0 || signal?.aborted === true) return { failures };
  const over = new AbortController();
  const end = (): void => over.abort(signal?.reason);
  setMaxListeners(0, over.signal, ...(signal === undefined ? [] : [signal]));
  signal?.addEventListener('abort', end);
  const limit = timeoutMs === undefined || candidates.length === 1 ? undefined : setTimeout(end, timeoutMs);
  const waiting = candidates.values();
  let unfinished = candidates.length;
  let nextStart: NodeJS.Timeout | undefined;
  return new Promise((resolve, reject) => {
    over.signal.addEventListener('abort', () => {
      signal?.removeEventListener('abort', end);
      clearTimeout(limit);
      clearTimeout(nextStart);
      resolve({ failures });
    });
    const run = async (candidate: Candidate, aloneMs: number): Promise<void> => {
      const ownTimer = setTimeout(startNext, aloneMs, stepMs);
      nextStart = ownTimer;
      const result = await attempt(candidate, over.signal);
      if (over.signal.aborted) {
        if (result.ok && result.value instanceof Duplex) result.value.destroy();
        return;
      }
      unfinished -= 1;
      if (result.ok) resolve({ winner: { candidate, value: result.value }, failures });
      else failures.set(candidate, result.error);
      if (result.ok || unfinished === 0) end();
      else if (nextStart === ownTimer) startNext(stepMs);
    };
    const startNext = (aloneMs: number): void => {
      clearTimeout(nextStart);
      const next = waiting.next();
      if (next.done === true) return;
      run(next.value, aloneMs).catch((error: Error) => {
        reject(error);
        end();
      });
    };
    startNext(headStartMs);
  });
}

import { setMaxListeners } from 'node:events';
import { setTimeout as delay } from 'node:timers/promises';

/** How long the first candidate is tried alone. */
const HEAD_START_MS = 2_000;
/** Between the others, most of which a machine may not reach. */
const STEP_MS = 100;
/** Just more than a request may take, so that the first candidate fails with its own reason. */
const LIMIT_MS = 10_500;

/**
 * Tries auth servers in their order, but does not wait for a silent one before it begins with the next.
 *
 * @param attempt returns undefined for a failure, never rejects, and ends when its signal is aborted
 * @returns the first success; undefined if there is none
 */
export async function firstServing<Candidate, Value>(
  candidates: readonly Candidate[],
  attempt: (candidate: Candidate, signal: AbortSignal) => Promise<Value | undefined>,
  ended: AbortSignal,
): Promise<Value | undefined> {
  const over = new AbortController();
  const signal = AbortSignal.any([ended, over.signal]);
  setMaxListeners(0, signal);
  const limit = candidates.length > 1 ? setTimeout(() => over.abort(), LIMIT_MS) : undefined;
  let served: Value | undefined;
  const run = async (candidate: Candidate): Promise<void> => {
    const value = await attempt(candidate, signal);
    served ??= value;
    if (served !== undefined) over.abort();
  };
  const attempts: Promise<void>[] = [];
  for (const candidate of candidates) {
    if (signal.aborted) break;
    const turn = delay(attempts.length === 0 ? HEAD_START_MS : STEP_MS, undefined, { signal }).catch(() => undefined);
    const attempted = run(candidate);
    attempts.push(attempted);
    await Promise.race([attempted, turn]);
  }
  await Promise.all(attempts);
  clearTimeout(limit);
  over.abort();
  return served;
}

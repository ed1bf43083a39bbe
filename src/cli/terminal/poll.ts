import type { Result } from '../../base/result.ts';
import { isPermanent, type RequestError } from '../../platform/net/json-client.ts';
import { nextSignal } from '../../platform/process/process.ts';
import { pause } from '../../platform/timers/pause.ts';
import { timeOfDay } from './time.ts';

const POLL_MS = 1_000;

/** Receives the responses and failures of {@link poll}. `wasAway` is true if the previous request has failed. */
export interface PollDisplay<Value> {
  /** Shows a response. If it returns a promise, the next request waits for that. */
  show(value: Value, wasAway: boolean): void | Promise<void>;
  away(error: RequestError, wasAway: boolean): void;
}

/** Returns a signal that is aborted by SIGTERM, by SIGINT, or when one of `others` is aborted. */
export function endSignal(...others: readonly AbortSignal[]): AbortSignal {
  const stop = new AbortController();
  void nextSignal().then(() => stop.abort());
  return AbortSignal.any([stop.signal, ...others]);
}

/**
 * Repeats a request every second until `ended` is aborted, and keeps trying while the node is unreachable.
 *
 * @returns the error, if polling has stopped because the node refuses the request
 */
export async function poll<Value>(
  ended: AbortSignal,
  request: () => Promise<Result<Value, RequestError>>,
  display: PollDisplay<Value>,
): Promise<RequestError | undefined> {
  let wasAway = false;
  while (!ended.aborted) {
    const fetched = await request();
    if (ended.aborted) break;
    if (fetched.ok) await display.show(fetched.value, wasAway);
    else if (isPermanent(fetched.error)) return fetched.error;
    else display.away(fetched.error, wasAway);
    wasAway = !fetched.ok;
    await pause(POLL_MS, ended);
  }
  return undefined;
}

/** Writes a line with the time of day to standard error. It must be safe to print. */
export function note(line: string): void {
  process.stderr.write(`${timeOfDay()} ${line}\n`);
}

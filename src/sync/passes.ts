import { backoff } from '../base/backoff.ts';
import { err, ok, type Result } from '../base/result.ts';
import { firstOf } from '../base/text.ts';
import { pause } from '../platform/timers/pause.ts';
import type { Pass } from './objects/pass.ts';

/** The time between two passes. It doubles with each consecutive failure, up to {@link MOST_MS}. */
const POLL_MS = 2_000;
const MOST_MS = 30_000;
/** The longest `Retry-After` that is honoured. */
const MOST_ASKED_MS = 300_000;
const NAMED = 5;
/** The most notices of one pass that are printed. */
const MAX_NOTICES = 20;

export interface Sync {
  pass(): Promise<Pass>;
}

interface SyncOptions {
  /** The name of the synced objects for messages, in the plural, such as `Secrets`. */
  readonly objects: string;
  readonly ended: AbortSignal;
  /** Gets a line for each kind of change, each notice and each new problem. */
  readonly report: (line: string) => void;
}

/**
 * Runs the passes of a sync until `ended` is aborted, and retries after failures. It gives up only if the mesh or the
 * API server refuses the requests before anything has worked, which points to a wrong setting.
 */
export async function keepSyncing(
  sync: Sync,
  { objects, ended, report }: SyncOptions,
): Promise<Result<undefined, string>> {
  let hasWorked = false;
  let failures = 0;
  let reported = '';
  while (!ended.aborted) {
    const pass = await sync.pass();
    if (ended.aborted) break;
    const { problem } = pass;
    if (pass.isRefused && !hasWorked) return err(problem);
    for (const line of [...changesOf(pass), ...noticesOf(pass)]) report(line);
    if (problem !== reported) report(problem || `all ${objects} are up to date again`);
    reported = problem;
    hasWorked ||= pass.hasWorked || problem === '';
    failures = problem === '' ? 0 : failures + 1;
    const backoffMs = backoff(failures + 1, POLL_MS, MOST_MS);
    await pause(Math.max(backoffMs, Math.min(MOST_ASKED_MS, pass.retryAfterMs)), ended);
  }
  return ok(undefined);
}

/** One line for each kind of change: `created a, b and 3 more`. */
function changesOf({ created, changed, deleted }: Pass): readonly string[] {
  return Object.entries({ created, changed, deleted })
    .filter(([, names]) => names.length > 0)
    .map(([what, names]) => `${what} ${firstOf(names, NAMED)}`);
}

function noticesOf({ notices }: Pass): readonly string[] {
  const omitted = notices.length - MAX_NOTICES;
  return omitted > 0 ? [...notices.slice(0, MAX_NOTICES), `and ${omitted} more lines about other clusters`] : notices;
}

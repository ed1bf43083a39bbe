import type { Result } from '../../base/result.ts';
import { type StaggeredOutcome, staggered } from '../../net/staggered.ts';

/** How long the first auth server is tried alone. */
const HEAD_START_MS = 2_000;
/** The other servers start in quick succession, because this machine may not reach most of them. */
const STEP_MS = 100;
/** The search takes just longer than a request may, so that the first server fails with its own reason. */
const SEARCH_MS = 10_500;

/** Tries auth servers in their order, with the schedule of a command that a person waits for. */
export async function firstServing<Candidate, Value, Failure>(
  candidates: readonly Candidate[],
  attempt: (candidate: Candidate, signal: AbortSignal) => Promise<Result<Value, Failure>>,
  signal: AbortSignal,
): Promise<StaggeredOutcome<Candidate, Value, Failure>> {
  const timeoutMs = candidates.length > 1 ? SEARCH_MS : undefined;
  return staggered(candidates, attempt, { headStartMs: HEAD_START_MS, stepMs: STEP_MS, timeoutMs, signal });
}

import type { Excuse } from '../excuses.ts';
import type { Fact, PodRecording } from '../recording.ts';
import type { Truth } from '../truth.ts';

/** A rule applies once its condition has held for this many seconds. */
export const SETTLE_SECONDS = 20;
/** While every public check fails, a rule applies only after this many seconds. */
export const SETTLE_IN_LAST_RESORT_SECONDS = 40;
/**
 * A reader may have to wait for two rounds of timeouts: over a lossy link, and if the witness of a silence is not in
 * the list, so that nothing is known of it yet.
 */
const SETTLE_WITH_TIMEOUTS_SECONDS = 30;
/** The seconds between two looks at a recording. */
const STEP_SECONDS = 0.5;

export interface Finding {
  /** What is wrong, without names and times, so that equal findings fall into one group. */
  readonly what: string;
  /** Why no agent could have known better, if that is so. */
  readonly excuse?: Excuse | undefined;
}

export interface TimedFinding extends Finding {
  readonly at: number;
}

/** Compares what one pod's reader got with the truth. */
export type Rule = (truth: Truth, pod: PodRecording) => readonly TimedFinding[];

/** The seconds that a reader has to notice a failure. */
export function noticeSeconds(truth: Truth, reader: string, at: number): number {
  const window = [at - SETTLE_SECONDS, at] as const;
  const anyWas = (...facts: readonly Fact[]): boolean => truth.sites.some((site) => truth.was(site, window, ...facts));
  const lacksWitness = anyWas('silent') && anyWas('checkFails', 'allDown', 'maintenance');
  return lacksWitness || truth.was(reader, window, 'lossy') ? SETTLE_WITH_TIMEOUTS_SECONDS : SETTLE_SECONDS;
}

/** Looks at each moment of a pod's life since the first event, and returns the start of each run of equal findings. */
export function throughout(pod: PodRecording, look: (at: number) => Finding | undefined): TimedFinding[] {
  const found: TimedFinding[] = [];
  let before: Finding | undefined;
  for (let at = Math.max(pod.from, 0); at < pod.to; at += STEP_SECONDS) {
    const finding = look(at);
    const isNew = finding?.what !== before?.what || finding?.excuse !== before?.excuse;
    if (finding !== undefined && isNew) found.push({ ...finding, at });
    before = finding;
  }
  return found;
}

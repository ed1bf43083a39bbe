import type { DetectionData, Episode, MistakeData, RunData } from '../measure/run-data.ts';
import { type Summary, summarize } from '../measure/summary.ts';
import { bytes, figures, time, whole } from './format.ts';

/** A measurement of a run: its median, and the 99th percentile and maximum if there are several values. */
export interface Line {
  readonly what: string;
  /** The measured values, or null if the run has none. */
  readonly numbers: { readonly median: number; readonly p99?: number; readonly max?: number } | null;
  readonly show: (number: number) => string;
  /** Whether the numbers are times, which can also be shown in cycles. */
  readonly timed: boolean;
  /** The node with the worst value, or other details. */
  readonly note: string;
}

/**
 * The measurements of a run. All runs have the same lines in the same order.
 *
 * @param hasCut whether any run of the table has suspicions or deaths across a cut
 */
export function linesOf(run: RunData, hasCut: boolean): readonly Line[] {
  const { convergence, updates, detections, falseSuspicions, falseDeaths, traffic } = run;
  const starts = convergence.start === null ? [] : [convergence.start];
  const complete = updates.filter(({ missed, heardMs }) => missed === 0 && heardMs.length > 0);
  return [
    timeLine('time to converge after the last start', summarize(tooks(starts)), unended(starts)),
    timeLine('time to converge after a heal', summarize(tooks(convergence.heals)), unended(convergence.heals)),
    numberLine('updates', some(updates), whole, ''),
    timeLine('time for an update to reach an agent', summarize(updates.flatMap(({ heardMs }) => heardMs)), lastOf(run)),
    timeLine(
      'time for an update to reach all',
      summarize(complete.map(({ heardMs }) => longest(heardMs))),
      missedUpdates(run),
    ),
    numberLine('crashes', some(detections), whole, ''),
    timeLine(
      'time from a crash to SUSPECTED_DEAD',
      summarize(detections.flatMap(({ suspected }) => suspected.afterMs)),
      missedCrashes(detections, 'suspected'),
    ),
    timeLine(
      'time from a crash to DEAD',
      summarize(detections.flatMap(({ dead }) => dead.afterMs)),
      missedCrashes(detections, 'dead'),
    ),
    numberLine('expected suspicions across a cut', hasCut ? falseSuspicions.cutOff : null, whole, ''),
    numberLine('expected deaths across a cut', hasCut ? falseDeaths.cutOff : null, whole, ''),
    countLine('false suspicions', falseSuspicions),
    rateLine('false suspicions per agent per hour', falseSuspicions),
    countLine('false deaths', falseDeaths),
    rateLine('false deaths per agent per hour', falseDeaths),
    numberLine('messages per agent per second', traffic.messagesPerNodeSecond, figures, ''),
    numberLine(
      'bytes per agent per second',
      traffic.bytesPerNodeSecond,
      bytes,
      traffic.worst === null ? '' : `${traffic.worst.name} sent most: ${bytes(traffic.worst.bytesPerSecond)}`,
    ),
    numberLine('largest message', traffic.largestMessage, bytes, ''),
  ];
}

function timeLine(what: string, times: Summary | null, note: string): Line {
  // The percentiles of a single value say nothing more.
  const numbers = times?.count === 1 ? { median: times.median } : times;
  return { what, numbers, show: time, timed: true, note };
}

function numberLine(what: string, number: number | null, show: Line['show'], note: string): Line {
  return { what, numbers: number === null ? null : { median: number }, show, timed: false, note };
}

function countLine(what: string, { count, cutOff, worstObserver, worstMember, afterHeal }: MistakeData): Line {
  if (afterHeal !== undefined) {
    const note = `${whole(afterHeal.count)} right after a heal, for at most ${time(afterHeal.longestMs)}`;
    return numberLine(what, count - cutOff, whole, note);
  }
  // The worst observer and member include the expected cases, so they would blame the wrong agent.
  if (cutOff > 0) return numberLine(what, count - cutOff, whole, '');
  const by = worstObserver === null ? [] : [`most by ${worstObserver.name} (${whole(worstObserver.count)})`];
  const of = worstMember === null ? [] : [`most about ${worstMember.name} (${whole(worstMember.count)})`];
  return numberLine(what, count, whole, [...by, ...of].join(', '));
}

function rateLine(what: string, { perNodeHour }: MistakeData): Line {
  return numberLine(what, perNodeHour, figures, '');
}

function tooks(episodes: readonly Episode[]): readonly number[] {
  return episodes.map(({ tookMs }) => tookMs).filter((took) => took !== null);
}

function unended(episodes: readonly Episode[]): string {
  const count = episodes.filter(({ tookMs }) => tookMs === null).length;
  return count === 0 ? '' : `${count} of ${episodes.length} never converged`;
}

function lastOf({ updates }: RunData): string {
  const [slowest] = updates.toSorted((a, b) => longest(b.heardMs) - longest(a.heardMs));
  return slowest === undefined || slowest.last === null ? '' : `${slowest.last} was last`;
}

function missedUpdates({ updates }: RunData): string {
  const missed = updates.filter((update) => update.missed > 0).length;
  return missed === 0 ? '' : `${whole(missed)} of ${whole(updates.length)} did not reach all`;
}

/** How many observers missed a crash, or which one detected it last. */
function missedCrashes(detections: readonly DetectionData[], state: 'suspected' | 'dead'): string {
  const missed = detections.reduce((sum, detection) => sum + detection[state].missed, 0);
  const observers = detections.reduce((sum, detection) => sum + detection.observers, 0);
  if (missed > 0) return `missed in ${whole(missed)} of ${whole(observers)} cases`;
  const [slowest] = detections
    .map((detection) => detection[state])
    .toSorted((a, b) => longest(b.afterMs) - longest(a.afterMs));
  return slowest === undefined || slowest.last === null ? '' : `${slowest.last} was last`;
}

/** The last of some ascending times. */
function longest(times: readonly number[]): number {
  return times.at(-1) ?? 0;
}

/** The number of items, or null for none. */
function some(things: readonly unknown[]): number | null {
  return things.length === 0 ? null : things.length;
}

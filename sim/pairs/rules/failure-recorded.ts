import type { Excuse } from '../excuses.ts';
import { type PodRecording, periodAt, valueAt } from '../recording.ts';
import type { Truth, Window } from '../truth.ts';
import { type Rule, SETTLE_SECONDS, throughout } from './rule.ts';
import { hearsNothing, hiddenLossOf } from './unknowable.ts';

/** The seconds that a replica waits for the answer to its question. */
const QUESTION_SECONDS = 10;

/** A site that has failed has an outage at the other sites. */
export const failureRecorded: Rule = (truth, pod) =>
  truth.othersOf(pod.site).flatMap((site) =>
    throughout(pod, (at) => {
      const window: Window = [at - SETTLE_SECONDS, at];
      if (window[0] < pod.from || truth.was(site, window, 'works', 'maintenance')) return undefined;
      const period = periodAt(pod, site, at);
      if (period?.kind === 'failure') return undefined;
      const others = truth.othersOf(site).map((other) => truth.describe(other, at));
      const recorded = period === undefined ? 'working' : `${period.kind} (${period.cause})`;
      const what = `a site that is ${truth.describe(site, at)}, beside ${others.toSorted().join(' and ')}, is ${recorded}`;
      return { what, excuse: excuseOf(truth, pod, site, window) };
    }),
  );

function excuseOf(truth: Truth, pod: PodRecording, site: string, window: Window): Excuse | undefined {
  const kind = periodAt(pod, site, window[1])?.kind;
  if (kind === 'unobserved' && truth.ever(window, (at) => hearsNothing(truth, pod.site, at))) return 'allSilent';
  const isUnheard = truth.ever(window, (at) => !truth.gossips(pod.site, site, at));
  if (isUnheard && kind === 'maintenance') return 'noNews';
  // The site has left the list without a test of its URL, because contact was lost while its question was open.
  if (isUnheard && kind === 'unobserved' && valueAt(pod.lists, window[1])?.includes(site) === false) return 'noNews';
  return (
    hiddenLossOf(truth, pod, site, window) ?? (isStaleReturn(truth, pod, site, window) ? 'staleReturn' : undefined)
  );
}

/** Whether a lost site has just got new pods, and its outage is interrupted for no more than one question. */
function isStaleReturn(truth: Truth, pod: PodRecording, site: string, window: Window): boolean {
  const [, at] = window;
  const failures = pod.periods.filter(({ id, kind }) => id === site && kind === 'failure');
  const endedAt = failures.findLast(({ start }) => start <= at)?.end ?? Number.NEGATIVE_INFINITY;
  const resumedAt = failures.find(({ start }) => start > at)?.start ?? Number.POSITIVE_INFINITY;
  return truth.was(site, window, 'lost') && !truth.is(site, at, 'lost') && resumedAt - endedAt <= QUESTION_SECONDS;
}

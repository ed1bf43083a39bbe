import type { Excuse } from '../excuses.ts';
import { type PodRecording, periodAt, valueAt } from '../recording.ts';
import type { Truth, Window } from '../truth.ts';
import { noticeSeconds, type Rule, throughout } from './rule.ts';
import { hearsNothing, hiddenFaultOf, responds } from './unknowable.ts';

/** An entry that returns is held back without an outage, until its failure is confirmed within so many seconds. */
const HELD_SECONDS = { status: 1, silence: 10 };

/** A site that has failed has an outage at the other sites. */
export const failureRecorded: Rule = (truth, pod) =>
  truth.othersOf(pod.site).flatMap((site) =>
    throughout(pod, (at) => {
      const window: Window = [at - noticeSeconds(truth, pod.site, at), at];
      if (window[0] < pod.from || truth.was(site, [window[0], at + HELD_SECONDS.status], 'works', 'maintenance'))
        return undefined;
      const period = periodAt(pod, site, at);
      if (period?.kind === 'failure') return undefined;
      if (period === undefined && isBeingConfirmed(truth, pod, site, at)) return undefined;
      const others = truth.othersOf(site).map((other) => truth.describe(other, at));
      const recorded = period === undefined ? 'working' : `${period.kind} (${period.cause})`;
      const what = `a site that is ${truth.describe(site, at)}, beside ${others.toSorted().join(' and ')}, is ${recorded}`;
      return { what, excuse: excuseOf(truth, pod, site, window) };
    }),
  );

/** Whether a silent site has only just returned to the list, and does not lead it. */
function isBeingConfirmed(truth: Truth, pod: PodRecording, site: string, at: number): boolean {
  const hasReturned = pod.lists.some(
    (list, index) =>
      list.at > at - HELD_SECONDS.silence && list.at <= at && pod.lists[index - 1]?.value?.includes(site) === false,
  );
  const isSilent = truth.ever([at - HELD_SECONDS.silence, at], (each) => !responds(truth, pod.site, site, each));
  return hasReturned && isSilent && valueAt(pod.lists, at)?.[0] !== site;
}

function excuseOf(truth: Truth, pod: PodRecording, site: string, window: Window): Excuse | undefined {
  const kind = periodAt(pod, site, window[1])?.kind;
  if (kind === 'unobserved' && truth.ever(window, (at) => hearsNothing(truth, pod.site, at))) return 'allSilent';
  const isUnheard = truth.ever(window, (at) => !truth.gossips(pod.site, site, at));
  if (isUnheard && kind === 'maintenance') return 'noNews';
  // The site has left the list without a test of its URL, because contact was lost while its question was open.
  if (isUnheard && kind === 'unobserved' && valueAt(pod.lists, window[1])?.includes(site) === false) return 'noNews';
  return hiddenFaultOf(truth, pod, site, window);
}

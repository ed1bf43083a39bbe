import type { Excuse } from '../excuses.ts';
import { type PodRecording, periodAt, valueAt } from '../recording.ts';
import type { Truth, Window } from '../truth.ts';
import { noticeSeconds, type Rule, throughout } from './rule.ts';
import { hearsNothing, hiddenFaultOf, responds } from './unknowable.ts';

/** An outage may end this many seconds before the site works, because the truth is recorded only twice a second. */
const EARLY_SECONDS = 1;
/** A silence counts only after a run of failed requests, which takes up to this many seconds. */
const SILENCE_SECONDS = 10;

/** A site that has failed has an outage at the other sites. */
export const failureRecorded: Rule = (truth, pod) =>
  truth.othersOf(pod.site).flatMap((site) =>
    throughout(pod, (at) => {
      const window: Window = [at - noticeSeconds(truth, pod.site, at), at];
      if (window[0] < pod.from || truth.was(site, [window[0], at + EARLY_SECONDS], 'works', 'maintenance'))
        return undefined;
      const period = periodAt(pod, site, at);
      if (period?.kind === 'failure') return undefined;
      if (period === undefined && worksBeforeConfirmed(truth, pod, site, at)) return undefined;
      const others = truth.othersOf(site).map((other) => truth.describe(other, at));
      const recorded = period === undefined ? 'working' : `${period.kind} (${period.cause})`;
      const what = `a site that is ${truth.describe(site, at)}, beside ${others.toSorted().join(' and ')}, is ${recorded}`;
      return { what, excuse: excuseOf(truth, pod, site, window) };
    }),
  );

/** Whether a silent site has just returned to the list, does not lead it, and works before its silence can count. */
function worksBeforeConfirmed(truth: Truth, pod: PodRecording, site: string, at: number): boolean {
  const returned = pod.lists.findLast(
    (list, index) => list.at <= at && pod.lists[index - 1]?.value?.includes(site) === false,
  );
  if (returned === undefined || responds(truth, pod.site, site, returned.at)) return false;
  return truth.was(site, [at, returned.at + SILENCE_SECONDS], 'works') && valueAt(pod.lists, at)?.[0] !== site;
}

function excuseOf(truth: Truth, pod: PodRecording, site: string, window: Window): Excuse | undefined {
  const kind = periodAt(pod, site, window[1])?.kind;
  if (kind === 'unobserved' && truth.ever(window, (at) => hearsNothing(truth, pod.site, at))) return 'allSilent';
  const isUnheard = truth.ever(window, (at) => !truth.gossips(pod.site, site, at));
  if (isUnheard && kind === 'maintenance') return 'noNews';
  // The site has left the list without a test of its URL, because contact was lost while its question was open.
  if (isUnheard && kind === 'unobserved' && valueAt(pod.lists, window[1])?.includes(site) === false)
    return 'openQuestion';
  return hiddenFaultOf(truth, pod, site, window);
}

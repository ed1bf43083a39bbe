import type { Excuse } from '../excuses.ts';
import { type PodRecording, valueAt } from '../recording.ts';
import type { Truth, Window } from '../truth.ts';
import { noticeSeconds, type Rule, SETTLE_IN_LAST_RESORT_SECONDS, SETTLE_SECONDS, throughout } from './rule.ts';
import { hiddenFaultOf, missingSiteOf, seemingFaultOf } from './unknowable.ts';

/** A site that does not work is not first, and the list is not empty, while another site works. */
export const firstPlace: Rule = (truth, pod) => {
  const isUsable = (site: string, at: number): boolean =>
    truth.serves(pod.site, site, at) && !truth.is(site, at, 'maintenance');
  let wrongSince = Math.max(pod.from, 0);
  let before: string | undefined;
  return throughout(pod, (at) => {
    const list = valueAt(pod.lists, at) ?? null;
    const first = list?.[0];
    if (first !== before || list === null || (first !== undefined && isUsable(first, at))) wrongSince = at;
    before = first;
    if (at - wrongSince < noticeSeconds(truth, pod.site, at)) return undefined;
    const better = truth.sites.find((site) => {
      const failsPublicCheck = truth.was(site, [at - SETTLE_SECONDS, at], 'checkFails');
      const from = at - (failsPublicCheck ? SETTLE_IN_LAST_RESORT_SECONDS : SETTLE_SECONDS);
      return wrongSince <= from && truth.always([from, at], (each) => isUsable(site, each));
    });
    if (better === undefined) return undefined;
    const wrong = first === undefined ? 'the list is empty' : `the first site is ${truth.describe(first, at)}`;
    const what = `${wrong}, beside one that is ${truth.describe(better, at)}, at a reader that is ${truth.describe(pod.site, at)}`;
    return { what, excuse: excuseOf(truth, pod, better, [at - SETTLE_SECONDS, at]) };
  });
};

function excuseOf(truth: Truth, pod: PodRecording, better: string, window: Window): Excuse | undefined {
  const [, at] = window;
  const list = valueAt(pod.lists, at) ?? [];
  const [first] = list;
  const missing = list.includes(better) ? undefined : missingSiteOf(truth, pod.site, better, window);
  if (missing !== undefined || first === undefined) return missing;
  // The reader has missed the start of the first site's maintenance.
  const isUnheard = truth.ever(window, (each) => !truth.gossips(pod.site, first, each));
  if (isUnheard && truth.is(first, at, 'maintenance') && truth.serves(pod.site, first, at)) return 'noNews';
  const seeming = seemingFaultOf(truth, pod.site, better, window);
  // A site that fails only its own check is a last resort, and stands ahead of a broken one.
  return hiddenFaultOf(truth, pod, first, window) ?? (seeming === 'failsOwnCheck' ? undefined : seeming);
}

import { valueAt } from '../recording.ts';
import type { Truth, Window } from '../truth.ts';
import { type Rule, SETTLE_SECONDS } from './rule.ts';

/**
 * A check that fails for less than the tolerance takes no site out of a list, not even for a moment, while its users
 * are served.
 */
export const tolerance: Rule = (truth, pod) =>
  truth.sites.flatMap((site) =>
    truth.startsOf(site, 'blip').flatMap((start) => {
      if (valueAt(pod.lists, start)?.includes(site) !== true) return [];
      const gap = pod.lists.find(
        ({ at, value }) => at >= start && at <= start + SETTLE_SECONDS && value?.includes(site) === false,
      );
      if (gap === undefined || !isOtherwiseSteady(truth, [start - SETTLE_SECONDS, gap.at])) return [];
      if (!truth.always([start, gap.at], (at) => truth.serves(pod.site, site, at))) return [];
      const isStartingReader = site === pod.site && pod.from > start - SETTLE_SECONDS;
      const what = `a site that is ${truth.describe(site, start)} has left the list`;
      return { at: gap.at, what, excuse: isStartingReader ? 'startingReader' : undefined };
    }),
  );

/** Whether nothing but blips has begun or ended in a window. Any other event may rightly take a site out. */
function isOtherwiseSteady(truth: Truth, window: Window): boolean {
  const othersAt = (at: number): string =>
    truth.sites
      .map((site) => truth.factsOf(site, at).filter((fact) => fact !== 'blip' && fact !== 'checkFails'))
      .join(';');
  const first = othersAt(window[0]);
  return truth.always(window, (at) => othersAt(at) === first);
}

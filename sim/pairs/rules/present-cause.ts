import { type Fact, valueAt } from '../recording.ts';
import type { Truth, Window } from '../truth.ts';
import { noticeSeconds, type Rule, throughout } from './rule.ts';
import { lacksWitness, responds } from './unknowable.ts';

/** With each of these, the root returns something else than 503 although the switch `ingress` is on. */
const BEFORE_INGRESS: readonly Fact[] = [
  'cdn',
  'cached',
  'cachedPath',
  'edgeRedirect',
  'gate',
  'loop',
  'tlsAlert',
  'defaultBackend',
];
/** After a firewall's 403, a silence counts only after a whole run of timeouts, which takes up to this long. */
const TIMEOUTS_SECONDS = 55;

/** While a URL stays broken in another way, the memberlist does not go on naming its earlier 502. */
export const presentCause: Rule = (truth, pod) =>
  truth.sites.flatMap((site) =>
    throughout(pod, (at) => {
      const causes = pod.causes[site] ?? [];
      const window: Window = [at - noticeSeconds(truth, pod.site, at), at];
      const names502 = (each: number): boolean => valueAt(causes, each)?.startsWith('its URL returned 502') === true;
      if (!window.every(names502) || !truth.always(window, (each) => isWatched(truth, pod.site, site, each)))
        return undefined;
      const returns503 = (each: number): boolean =>
        truth.is(site, each, 'ingress') &&
        !truth.is(site, each, ...BEFORE_INGRESS) &&
        responds(truth, pod.site, site, each);
      const isSilent = (each: number): boolean =>
        site !== pod.site &&
        truth.is(site, each, 'refused', 'silent', 'nameGone') &&
        !lacksWitness(truth, pod, site, each);
      if (!truth.always(window, returns503) && !truth.always(window, isSilent)) return undefined;
      const what = `a site that is ${truth.describe(site, at)} is said to return 502`;
      return { what, excuse: hasJustTimedOutAtGate(truth, site, at) ? 'silenceAfterRefusal' : undefined };
    }),
  );

/** Whether requests have lately begun to time out at a URL whose firewall gave the agents 403 until then. */
function hasJustTimedOutAtGate(truth: Truth, site: string, at: number): boolean {
  const isRecent = (start: number): boolean => start <= at && at - start < TIMEOUTS_SECONDS;
  return truth.startsOf(site, 'silent').some((start) => isRecent(start) && truth.is(site, start, 'gate'));
}

/** Whether the reader has a current record of the site, so that it requests its URL. */
function isWatched(truth: Truth, reader: string, site: string, at: number): boolean {
  return truth.gossips(reader, site, at) && !truth.is(site, at, 'allDown', 'checkFails', 'maintenance');
}

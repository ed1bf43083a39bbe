import type { Excuse } from '../excuses.ts';
import { type PodRecording, periodAt, type RecordedPeriod } from '../recording.ts';
import type { Truth, Window } from '../truth.ts';
import { type Finding, type Rule, SETTLE_SECONDS, throughout } from './rule.ts';
import { hearsNothing, seemingFaultOf, startingReaderOf } from './unknowable.ts';

/** The time in which a new pod has the first two replies of a URL. */
const FIRST_REPLIES_SECONDS = 2;
/** The time in which the requests of a site's pods get past a rate limit. */
const LIMITED_SECONDS = 10;

type Claim = Pick<RecordedPeriod, 'id' | 'start' | 'cause'>;

/** A site that works has no failure in a history or a message, also at a reader that has lost its uplink. */
export const noFalseFailure: Rule = (truth, pod) => {
  const inHistory = truth.sites.flatMap((site) =>
    throughout(pod, (at) => {
      const period = periodAt(pod, site, at);
      return period?.kind === 'failure' ? judge(truth, pod, period, at) : undefined;
    }),
  );
  const inMessages = pod.messages.flatMap(({ id, at, kind, cause, isEnd }) => {
    if (kind !== 'failure' || isEnd) return [];
    const finding = judge(truth, pod, { id, cause, start: periodAt(pod, id, at)?.start ?? at }, at);
    return finding === undefined ? [] : { ...finding, at };
  });
  return [...inHistory, ...inMessages];
};

function judge(truth: Truth, pod: PodRecording, claim: Claim, at: number): Finding | undefined {
  const reader = pod.site;
  const { id, cause } = claim;
  const window: Window = [at - SETTLE_SECONDS, at];
  // A site without an uplink does not work for the users elsewhere.
  if (!truth.always(window, (each) => truth.is(id, each, 'works') && !truth.is(id, each, 'uplink'))) return undefined;
  const others = truth.othersOf(id).map((site) => truth.describe(site, at));
  const whose = id === reader ? 'its own site' : 'another site';
  const what = `${whose} is ${truth.describe(id, at)}, beside ${others.toSorted().join(' and ')}: ${cause}`;
  const excuse =
    excuseOf(truth, reader, claim, window) ?? startingReaderOf(truth, pod, id, at) ?? aftermathOf(truth, pod, id, at);
  return { what, excuse };
}

/** Returns why a failure is recorded for a moment after a pod's start or a site's return, if there is a reason. */
function aftermathOf(truth: Truth, pod: PodRecording, site: string, at: number): Excuse | undefined {
  const isNewPod = pod.from > 0 && at - pod.from < FIRST_REPLIES_SECONDS;
  if (isNewPod && !truth.always([0, pod.from], (each) => truth.is(site, each, 'works'))) return 'storedFault';
  const hasJustReturned = truth.was(site, [at - LIMITED_SECONDS, at], 'maintenance');
  return hasJustReturned && truth.is(site, at, 'limit') ? 'limitedReturn' : undefined;
}

function excuseOf(truth: Truth, reader: string, { id, start }: Claim, window: Window): Excuse | undefined {
  const seeming = seemingFaultOf(truth, reader, id, window);
  if (seeming !== undefined) return seeming;
  if (id === reader) {
    if (truth.ever(window, (at) => hearsNothing(truth, reader, at))) return 'allSilent';
    const isLossyAlone = (at: number): boolean => truth.is(reader, at, 'lossy') && truth.is(reader, at, 'gossipCut');
    return truth.ever(window, isLossyAlone) ? 'lossyLink' : undefined;
  }
  const before: Window = [start - SETTLE_SECONDS, start];
  if (truth.was(reader, window, 'uplink')) {
    const witnesses = truth.othersOf(reader).filter((site) => site !== id);
    if (witnesses.every((site) => truth.was(site, before, 'noAgent', 'gossipCut', 'uplink'))) return 'onlyPeer';
  }
  const wasOut = truth.ever(before, (at) => !truth.is(id, at, 'works') || truth.is(id, at, 'checkFails', 'uplink'));
  if (wasOut && truth.ever(window, (at) => !truth.gossips(reader, id, at))) return 'noNews';
  return truth.sites.length > 2 && truth.was(id, window, 'gossipCut') ? 'agentFoundDead' : undefined;
}

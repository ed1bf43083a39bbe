/** Looks a member up in the table, and derives from its place all that readers get (docs/internals/services.md). */
import { accountAfter, type Sight } from '../outages/account.ts';
import { replyText } from '../outages/causes.ts';
import type { Condition } from '../outages/timeline.ts';
import { isListed, isWorking, type Listing } from '../verdict/listing.ts';
import { isKept } from './contact.ts';
import { type Course, holdAfter } from './hold.ts';
import { blameAfter, isUnjudged } from './losses.ts';
import { PLACES, placeOf, type Standing } from './place.ts';
import { mayBeOutdated } from './presence.ts';
import type { Blame, Evidence, Row } from './row.ts';
import type { Prober } from './urls/prober.ts';
import type { Viewpoint } from './viewpoint.ts';

/** Returns a row with its new place, and with the listed URL, account and marks that follow from it. */
export function judge(evidence: Evidence, viewpoint: Viewpoint, prober: Prober, now: number): Row {
  const { row, member, isOffered, known } = evidence;
  const { place, outage } = placeOf(standingOf(evidence, viewpoint, prober, now));
  const { listing } = PLACES[place];
  const blame = blameAfter(evidence, viewpoint);
  const account = accountAfter(row, outage, sightOf(evidence, blame, viewpoint));
  const isUntested = known?.health.isUntested === true;
  const works = isWorking(listing) && !isUntested;
  const hold = holdAfter(row.hold, works ? 'works' : courseOf(account.condition, evidence), now);
  const marks = {
    ...(listing !== 'out' && { listing }),
    ...urlMarksOf(listing, evidence, prober),
    ...(isUnjudged(evidence, blame) && { isUnjudged: true }),
    ...(account.condition?.kind === 'failure' && !isUntested && { cause: account.cause }),
  };
  return {
    ...row,
    ...account,
    blame,
    hold,
    place,
    listedUrl: place === 'out' ? undefined : member.decoded.serviceUrl,
    hidesReady: mayBeOutdated(member, row.presence) || (isOffered && !isListed(listing)),
    marks: Object.keys(marks).length > 0 ? marks : undefined,
  };
}

function standingOf(evidence: Evidence, { reachesNothing }: Viewpoint, prober: Prober, now: number): Standing {
  const { row, member, isOffered, isLastKnown } = evidence;
  // The fault of its URL also matters for a member that does not offer its server.
  const known = prober.knownOf(member.decoded.serviceUrl);
  return {
    member,
    isOffered,
    isLastKnown,
    isUntested: known?.health.isUntested === true,
    isHeld: holdAfter(row.hold, 'works', now).state === 'held',
    warning: row.warning,
    fault: known?.health.fault?.reply,
    failsOnlyAsSuccessor: known?.failsOnlyAsSuccessor,
    reachesNothing,
  };
}

function sightOf(evidence: Evidence, blame: Blame, { status, isCutOff }: Viewpoint): Sight {
  const { row, member, isOffered, isLastKnown, known } = evidence;
  const probed = blame === 'member' ? 'member' : 'uplink';
  return {
    member,
    isServing: status.isServing,
    isIsolated: status.isolated,
    isCutOff,
    isOutdated: status.stalled === true || status.outdatedIds?.includes(member.id) === true,
    isOffered,
    isOutOfTouch: (isLastKnown && isOffered) || isKept(row.contact),
    probed: known?.responds === undefined ? undefined : probed,
    isUntested: known?.health.isUntested === true,
  };
}

/** What all views say about the URL of a listed member. */
function urlMarksOf(listing: Listing, evidence: Evidence, prober: Prober): Row['marks'] {
  const { isLastKnown, known } = evidence;
  if (!isListed(listing)) return undefined;
  const responds = known?.responds;
  // Until another URL has worked, this agent's own requests may not get out.
  const miss = prober.hasAnyWorked ? known?.miss : undefined;
  const mistake = miss && { neverWorked: true, neverWorkedCause: replyText(miss) };
  // A member that is only last known may have been scaled down on purpose since, and its loss has its own alert.
  if (isLastKnown) return { lastKnown: true, responds, ...mistake };
  return {
    ...(responds === false && { responds }),
    ...(known?.failsAtGateway === true && { failsAtGateway: true }),
    ...mistake,
  };
}

/** Says why an entry is behind the working ones, or out. */
function courseOf(condition: Condition | undefined, { member, known, doubt }: Evidence): Course {
  if (member.decoded.serviceMaintenance !== undefined) return 'maintenance';
  if (known?.failsOnlyOutOfContact === true) return 'unproven';
  // The ingress of a server that starts for the first time may lag.
  const isFirstLag = known?.hasNeverWorked === true && known.responds === false && doubt === 'none';
  if (member.left || isFirstLag) return 'away';
  return condition?.kind === 'failure' || known?.responds === false ? 'fails' : 'away';
}

/** Decides each member's place in `/services`, and what the history records of it (docs/internals/services.md). */
import type { Condition } from '../outages/timeline.ts';
import { hasCheckedService, isListedAsWorking, lastResortUrl } from '../verdict/service.ts';
import type { SourceMember } from '../verdict/source-member.ts';
import { contactCause, lostCause, type Observations, serviceCause, UNCONFIRMED } from '../outages/causes.ts';
import { isKept } from './contact.ts';
import { type Course, holdAfter, released } from './hold.ts';
import { blameAfter, isUnjudged } from './losses.ts';
import type { Evidence, Place, Row } from './row.ts';
import type { Prober } from './urls/prober.ts';
import type { Viewpoint } from './viewpoint.ts';

/** Returns the place of a member, which has its marks, and why it is out. The first line that applies decides. */
export function placeOf(member: SourceMember, seen: Observations = {}): { place: Place; outage?: Condition } {
  const { state, left, unconfirmed, isLocal, lastKnown, decoded } = member;
  const maintenance = decoded.serviceMaintenance;
  if (isListedAsWorking(member)) return { place: 'preferred' };
  if (maintenance !== undefined) return { place: 'out', outage: { kind: 'maintenance', cause: maintenance } };
  if (!hasCheckedService(member) && state !== 'DEAD') return { place: 'out' };
  if (left) return { place: 'out', outage: { kind: 'stopped', cause: 'its agent was shut down' } };
  if (lastKnown !== undefined) return { place: 'lost', outage: isLocal ? serviceCause(member, seen) : lostCause(seen) };
  if (state === 'DEAD' || unconfirmed === true) return { place: 'out', outage: contactCause(member) };
  const outage = serviceCause(member, seen);
  if (member.failsUrlTest === true) return { place: 'failed', outage };
  if (lastResortUrl(member) !== undefined) return { place: seen.fault === undefined ? 'lastResort' : 'failed', outage };
  return { place: 'out', outage };
}

/** Returns what this agent can tell of an outage, or of a member without one. The first line that applies decides. */
function conditionOf(outage: Condition | undefined, evidence: Evidence, viewpoint: Viewpoint): Condition | undefined {
  const { row, member, isLastKnown, isListed, target } = evidence;
  const { isServing, isolated, stalled, outdatedIds } = viewpoint.status;
  const isCopy = member.isLocal && isLastKnown && isListed;
  const isProbed = target?.responds !== undefined;
  // An outage goes on while this agent cannot observe the member, because nothing suggests that it is back.
  // A maintenance is not observed but declared, so it lasts exactly while it is in force.
  const observed = row.condition?.kind === 'failure' || row.condition?.kind === 'stopped' ? row.condition : undefined;
  const ongoing = outage?.kind === 'maintenance' ? outage : observed;
  if (!isServing) return unobserved('this agent was not part of its mesh');
  if (member.isLocal && !isCopy) return outage ?? (viewpoint.isCutOff ? CUT_OFF : undefined);
  if (isProbed && row.blame === 'member') return outage;
  if (isCopy) return unobserved('this agent was a copy');
  if (isolated) return ongoing ?? unobserved('this agent had lost contact with the others');
  if (isProbed) return ongoing ?? unobserved("its URL failed, but this agent's uplink may have been at fault");
  if ((isLastKnown && isListed) || isKept(row.contact))
    return ongoing ?? unobserved('this agent had lost contact with it');
  return stalled === true || outdatedIds?.includes(member.id) ? unobserved('this agent could not sync') : outage;
}

const CUT_OFF: Condition = { kind: 'failure', cause: 'its agent was cut off from all other clusters' };

function unobserved(cause: string): Condition {
  return { kind: 'unobserved', cause };
}

/** Corrects a condition at the start and at the end of a failure. */
function atEdges(condition: Condition | undefined, { row, isListed, target }: Evidence): Condition | undefined {
  const { condition: before, hasStarted, record } = row;
  // A failure has not ended on the member's own word, because its ingress may lag.
  if (condition === undefined)
    return target?.health.isUntested === true && before?.kind === 'failure' ? before : undefined;
  if (condition.kind === 'failure' && hasStarted !== true && hasCheckedService(record))
    return unobserved('this agent had not seen its server work yet');
  // A stop lasts until the restarted agent has the first result of its check.
  return before?.kind === 'stopped' && (condition.vagueness ?? 0) > 0 && !isListed ? before : condition;
}

/** Returns a row with its new place, condition and marks. */
export function judge(evidence: Evidence, viewpoint: Viewpoint, prober: Prober, now: number): Row {
  const { row: before, member, isListed, isLastKnown, target } = evidence;
  const hasResult = member.decoded.service !== undefined || member.state === 'DEAD';
  const hasStarted = hasCheckedService(member) && (before.hasStarted === true || hasResult);
  const row = { ...before, hasStarted, blame: blameAfter(evidence, viewpoint) };
  const responds = target?.responds;
  const ofList = isListed && (isLastKnown ? { lastKnown: { responds } } : responds === false && { failsUrlTest: true });
  const url = prober.of(member.decoded.serviceUrl);
  const { reachesNothing } = viewpoint;
  const seen = {
    warning: row.warning,
    fault: url?.health.fault?.reply,
    mayBeOutOfReach: url?.mayBeOutOfReach,
    reachesNothing,
  };
  const { place: earned, outage } = placeOf({ ...member, ...ofList }, seen);
  const condition = atEdges(conditionOf(outage, { ...evidence, row }, viewpoint), { ...evidence, row });
  const cause = causeAfter(row.cause, condition);
  const isUntested = target?.health.isUntested === true;
  const works = earned === 'preferred' && !isUntested;
  const hold = holdAfter(row.hold, works ? 'works' : courseOf(condition, evidence), now);
  const heldBack = works && hold.state === 'held';
  const place = earned === 'preferred' && (isUntested || heldBack) ? 'heldBack' : earned;
  const marks = {
    ...ofList,
    // A member that is only last known may have been scaled down on purpose since, and its loss has its own alert.
    ...(!isLastKnown && target?.failsAtGateway === true && { failsAtGateway: true }),
    ...(heldBack && { heldBack }),
    ...(looksMistaken(evidence, prober) && { neverWorked: true }),
    ...(isUnjudged(evidence, row.blame) && { isUnjudged: true }),
    ...(condition?.kind === 'failure' && !isUntested && { cause }),
  };
  return { ...row, place, hold, condition, cause, marks: unlessEmpty(marks) };
}

/** Returns a row without its hold, for the time in which no other server works. */
export function withoutHold(row: Row): Row {
  const hold = released(row.hold);
  if (hold === row.hold) return row;
  const { heldBack, ...marks } = row.marks ?? {};
  return { ...row, hold, place: heldBack === true ? 'preferred' : row.place, marks: unlessEmpty(marks) };
}

function unlessEmpty(marks: NonNullable<Row['marks']>): Row['marks'] {
  return Object.keys(marks).length > 0 ? marks : undefined;
}

/** Says why an entry is behind the working ones, or out. */
function courseOf(condition: Condition | undefined, { member, target, doubt }: Evidence): Course {
  if (member.decoded.serviceMaintenance !== undefined) return 'maintenance';
  // The ingress of a server that starts for the first time may lag.
  const isFirstLag = target?.hasNeverWorked === true && target.responds === false && doubt === 'none';
  if (member.left || isFirstLag) return 'startsOrStops';
  return condition?.kind === 'failure' || target?.responds === false ? 'fails' : 'unclear';
}

/**
 * Whether a listed URL has never worked although this agent's requests do get out. A silence at the own URL is no sign
 * of that, because many networks have no way back to their ingress.
 */
function looksMistaken({ member, target }: Evidence, prober: Prober): boolean {
  return target?.keepsMissing === true && prober.hasAnyWorked && !(member.isLocal && target.reach.isSilent);
}

function causeAfter(before: string | undefined, condition: Condition | undefined): string | undefined {
  if (condition?.kind !== 'failure') return condition?.kind === 'unobserved' ? before : undefined;
  return condition.cause === UNCONFIRMED ? (before ?? UNCONFIRMED) : condition.cause;
}

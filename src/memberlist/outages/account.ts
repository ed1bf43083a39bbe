/** Decides what the history records of a member, from its outage and from what this agent can observe of it. */
import { hasCheckedService } from '../verdict/service.ts';
import type { SourceMember } from '../verdict/source-member.ts';
import { type Condition, UNCONFIRMED } from './timeline.ts';

export interface Account {
  /** Whether the service has ever worked or failed. A first start is no outage. */
  readonly hasStarted?: boolean | undefined;
  /** What the history records. It is undefined while the member works. */
  readonly condition?: Condition | undefined;
  /** The latest observed cause of a failure that is not known to have ended. */
  readonly cause?: string | undefined;
}

/** How well this agent can observe one member. */
export interface Sight {
  readonly member: SourceMember;
  /** Whether this agent gives readers a list. */
  readonly isServing: boolean;
  readonly isIsolated: boolean;
  /** Whether this agent has lost several members, and reaches none of their URLs either. */
  readonly isCutOff: boolean;
  /** Whether changes of the member may not reach this agent. */
  readonly isOutdated: boolean;
  /** Whether the member's record has a `READY` that counts. */
  readonly isOffered: boolean;
  /** Whether this agent has only the last record from before a loss of contact. For its own member, it is a copy. */
  readonly isOutOfTouch: boolean;
  /** What a probe has shown: something about the `member`, something that the `uplink` may explain, or nothing. */
  readonly probed: 'member' | 'uplink' | undefined;
  /** Whether the member has returned, and no probe has succeeded since. */
  readonly isUntested: boolean;
}

const CUT_OFF: Condition = { kind: 'failure', cause: 'its agent was cut off from all other clusters' };

/** @param outage why the member is not among the working servers, if that is an outage */
export function accountAfter(before: Account, outage: Condition | undefined, sight: Sight): Account {
  const { member } = sight;
  const hasResult = member.decoded.service !== undefined || member.state === 'DEAD';
  const hasStarted = hasCheckedService(member) && (before.hasStarted === true || hasResult);
  const condition = atEdges(conditionOf(outage, before.condition, sight), { ...before, hasStarted }, sight);
  return { hasStarted, condition, cause: causeAfter(before.cause, condition) };
}

/** Returns what this agent can tell of an outage, or of a member without one. The first line that applies decides. */
function conditionOf(
  outage: Condition | undefined,
  before: Condition | undefined,
  sight: Sight,
): Condition | undefined {
  const { member, isOutOfTouch, probed } = sight;
  const isCopy = member.isLocal && isOutOfTouch;
  // An outage goes on while this agent cannot observe the member, because nothing suggests that it is back.
  // A maintenance is not observed but declared, so it lasts exactly while it is in force.
  const observed = before?.kind === 'failure' || before?.kind === 'stopped' ? before : undefined;
  const ongoing = outage?.kind === 'maintenance' ? outage : observed;
  if (!sight.isServing) return unobserved('this agent was not part of its mesh');
  if (member.isLocal && !isCopy) return outage ?? (sight.isCutOff ? CUT_OFF : undefined);
  if (probed === 'member') return outage;
  if (isCopy) return unobserved('this agent was a copy');
  if (sight.isIsolated) return ongoing ?? unobserved('this agent had lost contact with the others');
  if (probed === 'uplink')
    return ongoing ?? unobserved("its URL failed, but this agent's uplink may have been at fault");
  if (isOutOfTouch) return ongoing ?? unobserved('this agent had lost contact with it');
  return sight.isOutdated ? unobserved('this agent could not sync') : outage;
}

function unobserved(cause: string): Condition {
  return { kind: 'unobserved', cause };
}

/** Corrects a condition at the start and at the end of a failure. */
function atEdges(condition: Condition | undefined, account: Account, sight: Sight): Condition | undefined {
  const { condition: before, hasStarted } = account;
  // A failure has not ended on the member's own word, because its ingress may lag.
  if (condition === undefined) return sight.isUntested && before?.kind === 'failure' ? before : undefined;
  if (condition.kind === 'failure' && hasStarted !== true && hasCheckedService(sight.member))
    return unobserved('this agent had not seen its server work yet');
  // A stop lasts until the restarted agent has the first result of its check.
  return before?.kind === 'stopped' && (condition.vagueness ?? 0) > 0 && !sight.isOffered ? before : condition;
}

function causeAfter(before: string | undefined, condition: Condition | undefined): string | undefined {
  if (condition?.kind !== 'failure') return condition?.kind === 'unobserved' ? before : undefined;
  return condition.cause === UNCONFIRMED ? (before ?? UNCONFIRMED) : condition.cause;
}

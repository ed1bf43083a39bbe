/** What this agent can observe, and so whether a silence is due to the other site or to its own network. */
import { hasCheckedService } from '../verdict/service.ts';
import type { AgentStatus, ReaderConfig } from './contract.ts';
import type { Evidence } from './row.ts';

/**
 * The number of cycles without a sign of life from any peer after which an agent may be cut off. The status `isolated`
 * can come too late for this, because refused connections make members dead before it is set.
 */
const SILENT_CYCLES = 2.5;
/** The number of cycles that members have to return once the agent reaches a peer again. */
const RECOVERY_CYCLES = 30;

export interface Viewpoint {
  readonly status: AgentStatus;
  /** When gossip last brought a message from another member. */
  readonly heardAt: number;
  /** When the uplink last worked, as gossip or a response from another site has shown. */
  readonly uplinkAt: number;
  /** Whether the agent is isolated, or has heard from nobody for a moment. */
  readonly isAlone: boolean;
  /** From this time on, a member that is still dead is really down. */
  readonly settledAt: number;
  /** The doubt that applies to all other members while no changes reach this agent. */
  readonly doubt: 'none' | 'stall' | 'silence';
  readonly hasLostSeveral: boolean;
  /** Whether a member is lost that should be running, and no lost member's URL gives even an error status. */
  readonly reachesNothing: boolean;
  /** Whether both hold in an isolated agent, and one of those members has worked until then. */
  readonly isCutOff: boolean;
}

export const FIRST_VIEWPOINT: Viewpoint = {
  status: { isInMesh: false, isServing: false, isolated: false, reliesOnCalls: false, lastContact: undefined },
  heardAt: Number.NEGATIVE_INFINITY,
  uplinkAt: Number.NEGATIVE_INFINITY,
  isAlone: true,
  settledAt: Number.POSITIVE_INFINITY,
  doubt: 'none',
  hasLostSeveral: false,
  reachesNothing: false,
  isCutOff: false,
};

export function viewpointAfter(before: Viewpoint, status: AgentStatus, config: ReaderConfig, now: number): Viewpoint {
  const heardAt = status.lastContact === before.status.lastContact ? before.heardAt : now;
  const silentCycles = (now - heardAt) / config.cycleMs;
  const isAlone = status.isolated || silentCycles > SILENT_CYCLES;
  // A silence raises a doubt after half the time that a suspicion takes. A low threshold does not shorten the wait,
  // because an idle mesh has pauses of two cycles.
  const isSilent = Number.isFinite(heardAt) && silentCycles > Math.max(SILENT_CYCLES, config.stalenessThreshold / 2);
  const silence = isSilent ? 'silence' : 'none';
  return {
    ...before,
    status,
    heardAt,
    uplinkAt: Math.max(before.uplinkAt, heardAt),
    isAlone,
    settledAt: isAlone || before.isAlone ? now + RECOVERY_CYCLES * config.cycleMs : before.settledAt,
    doubt: status.stalled === true ? 'stall' : silence,
  };
}

/** Sums up the parts of a viewpoint that concern every row, so that a change is easy to notice. */
export function summaryOf({ status, isAlone, doubt }: Viewpoint): string {
  return `${status.isServing} ${status.isolated} ${isAlone} ${doubt} ${status.outdatedIds?.join()}`;
}

/**
 * If the only peer vanishes together with its URL, that peer has failed as far as anybody here can tell. An agent that
 * has lost several may have lost its own uplink.
 */
export function withLosses(viewpoint: Viewpoint, all: readonly Evidence[]): Viewpoint {
  const lost = all.filter(({ isLost }) => isLost);
  const running = lost.filter(shouldRun);
  const hasLostSeveral = lost.length > 1;
  const reachesNothing =
    running.length > 0 && running.every(({ target }) => target?.responds !== true && !target?.hasReturnedError);
  const isCutOff = viewpoint.status.isolated && hasLostSeveral && reachesNothing && running.some(isUnexplained);
  return { ...viewpoint, hasLostSeveral, reachesNothing, isCutOff };
}

/**
 * Whether a member's failure may be that of this agent's uplink. A member is `unproven` if its URL has failed while
 * several were lost. That lasts until the failure ends or is proven, because the members return one after the other.
 */
export type Blame = 'member' | 'uplink' | 'unproven';

export function blameAfter(evidence: Evidence, { hasLostSeveral, reachesNothing }: Viewpoint): Blame {
  const isOneOfSeveral = hasLostSeveral && evidence.isLost && shouldRun(evidence);
  if ((evidence.row.blame === 'unproven' || isOneOfSeveral) && evidence.target?.failsWithoutProof === true)
    return 'unproven';
  return isOneOfSeveral && reachesNothing ? 'uplink' : 'member';
}

/** Whether the category of a member is `UNKNOWN`. */
export function isUnjudged(evidence: Evidence, blame: Blame): boolean {
  if (blame === 'unproven' || !evidence.isLost || !shouldRun(evidence)) return blame === 'unproven';
  const hasFault = evidence.target?.responds === false;
  if (evidence.doubt === 'silence') return hasFault && blame === 'uplink';
  return blame === 'uplink' || !(hasFault || wasOut(evidence));
}

/** A member in maintenance may have been scaled to zero, so its silence counts only beside that of another member. */
function shouldRun({ member }: Evidence): boolean {
  return member.decoded.serviceMaintenance === undefined;
}

function isUnexplained(evidence: Evidence): boolean {
  return evidence.target?.failsWithoutProof ?? !wasOut(evidence);
}

/** Whether a member's service was already out when contact was lost. Its URL then gets no probes. */
function wasOut({ member, isListed }: Evidence): boolean {
  return hasCheckedService(member) && !isListed;
}

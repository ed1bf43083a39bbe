/** What this agent can observe, and so whether a silence is due to the other site or to its own network. */
import type { AgentStatus, ReaderConfig } from './contract.ts';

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

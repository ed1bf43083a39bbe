import { hasCheckedService } from '../verdict/service.ts';
import type { Blame, Evidence } from './row.ts';
import type { Viewpoint } from './viewpoint.ts';

/**
 * If the only peer vanishes together with its URL, that peer has failed as far as anybody here can tell. An agent that
 * has lost several may have lost its own uplink.
 */
export function withLosses(viewpoint: Viewpoint, all: readonly Evidence[]): Viewpoint {
  const lost = all.filter(({ isLost }) => isLost);
  const running = lost.filter(shouldRun);
  const hasLostSeveral = lost.length > 1;
  const reachesNothing =
    running.length > 0 && running.every(({ known }) => known?.responds !== true && !known?.hasReturnedError);
  const isCutOff = viewpoint.status.isolated && hasLostSeveral && reachesNothing && running.some(isUnexplained);
  return { ...viewpoint, hasLostSeveral, reachesNothing, isCutOff };
}

export function blameAfter(evidence: Evidence, { hasLostSeveral, reachesNothing }: Viewpoint): Blame {
  const isOneOfSeveral = hasLostSeveral && evidence.isLost && shouldRun(evidence);
  if ((evidence.row.blame === 'unproven' || isOneOfSeveral) && evidence.known?.failsWithoutProof === true)
    return 'unproven';
  return isOneOfSeveral && reachesNothing ? 'uplink' : 'member';
}

/** Whether the category of a member is `UNKNOWN`. */
export function isUnjudged(evidence: Evidence, blame: Blame): boolean {
  if (blame === 'unproven' || !evidence.isLost || !shouldRun(evidence)) return blame === 'unproven';
  const hasFault = evidence.known?.responds === false;
  if (evidence.doubt === 'silence') return hasFault && blame === 'uplink';
  return blame === 'uplink' || !(hasFault || wasOut(evidence));
}

/** A member in maintenance may have been scaled to zero, so its silence counts only beside that of another member. */
function shouldRun({ member }: Evidence): boolean {
  return member.decoded.serviceMaintenance === undefined;
}

function isUnexplained(evidence: Evidence): boolean {
  return evidence.known?.failsWithoutProof ?? !wasOut(evidence);
}

/** Whether a member's service was already out when contact was lost. Its URL then gets no probes. */
function wasOut({ member, isOffered }: Evidence): boolean {
  return hasCheckedService(member) && !isOffered;
}

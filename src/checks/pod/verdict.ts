import { failedCheckOf } from '../../base/service-causes.ts';
import type { FailureKind, ServiceVerdict } from '../../wire/service-fields.ts';
import type { ServerFinding } from './contract.ts';
import type { ServerState } from './service-health.ts';

/** All that decides what a pod says about its member's service. */
export interface VerdictFacts {
  readonly state: ServerState;
  /** The failed check that explains the state. */
  readonly failure: ServerFinding | undefined;
  /** Whether the check in the pod has lately failed only by timeouts. */
  readonly onlyTimesOut: boolean;
  readonly passesPublicCheck: boolean;
  /** Whether a sibling's server passes the check in its pod, and fails the public one. */
  readonly siblingFailsOnlyInPublic: boolean;
}

export function verdictOf(facts: VerdictFacts): ServiceVerdict {
  const { state, failure, passesPublicCheck } = facts;
  if (state.name === 'ready') return { name: 'ready', health: state.health, passesPublicCheck };
  // If this pod's server has failed, but a sibling has lost only its ingress, then that is why the member fails. The
  // pods may never see each other's versions, so this one must not take the last resort out of the record.
  if (failure?.isPublic !== true && facts.siblingFailsOnlyInPublic) return { name: 'unknown', kind: 'public' };
  if (state.name === 'failing') return { name: 'failing', health: state.health, kind: kindOf(facts) };
  return { name: 'unknown', kind: failure && kindOf(facts) };
}

function kindOf({ failure, onlyTimesOut }: VerdictFacts): FailureKind {
  return onlyTimesOut ? 'timeout' : failedCheckOf(failure?.isPublic === true, failure?.publicStatus);
}

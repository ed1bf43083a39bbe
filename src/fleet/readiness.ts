import type { NodeStatus } from '../gossip/view.ts';
import type { MembershipPort } from './port.ts';

/** A node is ready if it listens for gossip, has tried a first round, and is not leaving. Fields without content are left out. */
export function readinessOf(port: MembershipPort) {
  const status = port.status();
  const reason = unreadyReason(port.listening(), status);
  const { isolated, waitingFor, duplicateIds } = status;
  const own = duplicateIds.find(({ id }) => id === port.nodeId);
  const warnings = port.warnings();
  return {
    ...(reason === undefined ? { status: 'ready' as const } : { status: 'not_ready' as const, reason }),
    ...(isolated ? { isolated: true } : {}),
    ...(waitingFor.length > 0 ? { waitingFor } : {}),
    ...(duplicateIds.length > 0 ? { duplicateIds } : {}),
    ...(own === undefined ? {} : { duplicateAddresses: own.addresses.slice(-1) }),
    ...(warnings.length > 0 ? { warnings } : {}),
    ...(port.isRevoked() ? { revoked: true } : {}),
  };
}

function unreadyReason(listening: boolean, status: NodeStatus): string | undefined {
  if (status.leaving) return 'leaving';
  if (!listening) return 'not_listening';
  return status.firstRoundTried ? undefined : 'first_round_pending';
}

/** Returns the {@link listProblem}, or else a warning that two agents with one id alternate in the memberlist. */
export function listWarning(port: MembershipPort): string | undefined {
  const isDuplicate = port.status().duplicateIds.length > 0;
  return (
    listProblem(port) ??
    (isDuplicate ? 'two live agents use one node id, so the memberlist lacks one of them: see /readyz' : undefined)
  );
}

/** Why the memberlist may be outdated or incomplete, as a part of a sentence; undefined if it is neither. */
export function listProblem(port: MembershipPort): string | undefined {
  const { leaving, isolated, firstRoundTried, waitingFor } = port.status();
  if (leaving) return 'this agent has left its mesh, so its memberlist no longer changes';
  if (isolated) return 'no other agent answers this one, so its memberlist may be outdated';
  const isSearching = !firstRoundTried || waitingFor.length > 0;
  return isSearching && port.members().length === 1
    ? 'this agent has not reached any other yet, so its memberlist may lack members'
    : undefined;
}

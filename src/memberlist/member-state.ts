import type { MemberView } from '../gossip/contract/view.ts';

export type PeerState = MemberView['state'];

/** All member states, in display order. */
export const STATES = Object.keys({
  HEALTHY: true,
  SUSPECTED_DEAD: true,
  DEAD: true,
} satisfies Record<PeerState, true>) as readonly PeerState[];

/** The displayed state of a member. After a graceful leave it is `LEFT` instead of `DEAD`. */
export type ShownState = PeerState | 'LEFT';

interface Liveness {
  readonly peerState: PeerState;
  readonly left?: boolean | undefined;
}

export function shownState(member: Liveness): ShownState {
  return member.left === true && member.peerState === 'DEAD' ? 'LEFT' : member.peerState;
}

/** What pages and commands show under the heading "Agent". */
export function agentText(member: Liveness): string {
  return shownState(member) === 'LEFT' ? 'DEAD (left)' : member.peerState;
}

interface Counted extends Pick<Liveness, 'left'> {
  readonly outbound?: boolean | undefined;
  readonly reachability?: string | undefined;
}

/** Counts the members in each state, and the live ones that only other agents reach. `/local/info` and the metrics show these numbers. */
export function countAgents<Member extends Counted>(
  members: readonly Member[],
  stateOf: (member: Member) => PeerState,
) {
  const counts = { HEALTHY: 0, SUSPECTED_DEAD: 0, DEAD: 0, LEFT: 0, indirect: 0 };
  for (const member of members) {
    counts[member.left === true ? 'LEFT' : stateOf(member)] += 1;
    if (stateOf(member) !== 'DEAD' && member.reachability === 'indirect' && member.outbound !== true)
      counts.indirect += 1;
  }
  return counts;
}

/** Whether a member has one of the states of `--state`. An empty list matches all members, and `DEAD` includes `LEFT`. */
export function isInState(member: Liveness, states: readonly ShownState[]): boolean {
  return states.length === 0 || states.includes(member.peerState) || states.includes(shownState(member));
}

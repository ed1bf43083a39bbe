import type { ListedMember } from '../remote/agent/agent-api.ts';
import type { Style } from './table.ts';
/** The displayed state of a member. After a graceful leave it is `LEFT` instead of `DEAD`. */
export type ShownState = ListedMember['peerState'] | 'LEFT';

const STATE_STYLES: Readonly<Record<ShownState, Style>> = {
  HEALTHY: 'good',
  SUSPECTED_DEAD: 'warning',
  DEAD: 'bad',
  LEFT: 'faint',
};

export function shownState(member: ListedMember): ShownState {
  return member.left === true && member.peerState === 'DEAD' ? 'LEFT' : member.peerState;
}

export function stateStyle(state: ShownState): Style {
  return STATE_STYLES[state];
}

/** Whether a member has one of the states of `--state`; without any, each has. `DEAD` includes `LEFT`. */
export function isInState(member: ListedMember, states: readonly ShownState[]): boolean {
  return states.length === 0 || states.includes(member.peerState) || states.includes(shownState(member));
}

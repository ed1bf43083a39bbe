import type { CaseRange } from '../../../../sim/fuzz/arbitraries.ts';
import { RelayedMembers } from '../../../../src/gossip/detection/relayed-members.ts';
import { Membership } from '../../../../src/gossip/members/membership.ts';
import { Routes } from '../../../../src/gossip/members/routes.ts';
import { replaced, type Sabotage } from './sabotage.ts';

const among: CaseRange = { least: 4, most: 8, outbound: 'always' };

/** Broken rules of outbound members and their relays. */
export const OUTBOUND: readonly Sabotage[] = [
  {
    name: 'placeholder-dialled',
    what: 'a node calls an outbound member without a link',
    expected: 'relaying',
    among,
    apply: () => replaced(Routes.prototype, 'isDirect', () => () => true),
  },
  {
    name: 'orphans-accused',
    what: 'the verdict on an orphan is gossiped',
    expected: 'relaying',
    among,
    apply: () =>
      replaced(
        Membership.prototype,
        'setLocalVerdict',
        (set) =>
          function (this: Membership, peer, state, how) {
            if (state !== undefined && how?.isOrphan === true) this.accuse(peer.id, state);
            else set.call(this, peer, state, how);
          },
      ),
  },
  {
    name: 'unlinked-unjudged',
    what: 'a relay does not judge the members that name it',
    expected: 'completeness',
    among,
    apply: () => replaced(RelayedMembers.prototype, 'turn', () => () => []),
  },
];

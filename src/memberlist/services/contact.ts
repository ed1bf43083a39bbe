/**
 * When an agent loses its network, all other members look dead to it, although their servers may work. Their services
 * stay listed as last known (docs/failover.md, "When an agent cannot be sure").
 */
import type { SourceMember } from '../verdict/source-member.ts';
import type { Viewpoint } from './viewpoint.ts';

export type Contact =
  /** Gossip's word on the member counts, whatever it is. */
  | 'inTouch'
  /** Gossip has failed to reach the member, while no peer could say whether it is down. */
  | 'unreachable'
  /** Its record is from before this agent's start, and still counts. */
  | 'remembered'
  /** It is unreachable, and only this agent shows it as down. Its last record still counts. */
  | 'lost'
  /** Its last record no longer counts, and a later isolation does not bring it back. */
  | 'dropped';

export const isUnreachable = (contact: Contact): boolean => contact === 'unreachable' || contact === 'lost';
export const isKept = (contact: Contact): boolean => contact === 'remembered' || contact === 'lost';

/** @param records those of all members */
export function contactAfter(
  before: Contact,
  member: SourceMember,
  records: IteratorObject<SourceMember>,
  { status, isAlone, settledAt }: Viewpoint,
  now: number,
): Contact {
  const { state, gossipedState = state, unconfirmed, isLocal, isCopy } = member;
  // While a peer responds, gossip settles a suspicion by itself.
  const isOutOfReach = isAlone || state === 'DEAD' || (isUnreachable(before) && !isLocal);
  if (gossipedState !== 'DEAD' && (state === 'DEAD' || unconfirmed === true)) {
    const isDown = (state === 'DEAD' && now >= settledAt) || (!isKept(before) && wasDown(member, records));
    if (isDown || before === 'dropped') return 'dropped';
    return isOutOfReach ? 'lost' : 'remembered';
  }
  // An agent that is overloaded, or has many peers, is isolated long before it suspects them all.
  const isUncertainPeer = state === 'SUSPECTED_DEAD' || (state === 'HEALTHY' && status.isolated);
  // A cluster that was restored from a backup publishes the URL of the live one, which its own check says nothing of.
  return isOutOfReach && (isLocal ? isCopy === true : isUncertainPeer) ? 'unreachable' : 'inTouch';
}

/**
 * Whether a member was down before this agent started, although its record does not say so. A joiner gets a recent
 * death as a suspicion. Nobody reports the death of an outbound member whose relays are dead, but a live one would have
 * moved to another relay.
 */
function wasDown(member: SourceMember, records: IteratorObject<SourceMember>): boolean {
  const { state, gossipedState, lastSeen, version, outbound, decoded } = member;
  if (state !== 'DEAD') return gossipedState !== 'HEALTHY';
  const isFromSnapshot = Number(lastSeen) === Number(version);
  if (!isFromSnapshot || outbound !== true) return false;
  const liveRelays = records.filter((each) => each.decoded.relaysGossip === true && each.gossipedState !== 'DEAD');
  const ids = new Set(liveRelays.map(({ id }) => id));
  return ids.size > 0 && ids.isDisjointFrom(new Set(decoded.relays));
}

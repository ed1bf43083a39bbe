import type { NodeId } from '../../base/brands.ts';
import { shortMessage } from '../../base/text.ts';
import type { MemberView, NodeStatus } from '../../gossip/contract/view.ts';
import { validMetadataOf } from '../../wire/metadata.ts';

export interface OutboundState {
  readonly members: readonly MemberView[];
  readonly status: Pick<NodeStatus, 'linkedRelays' | 'leaving'>;
  /** The values of `--relay`. */
  readonly allowed: readonly NodeId[];
  readonly lastFailure: { readonly relay: NodeId; readonly cause: string } | undefined;
}

/** The warnings of an outbound agent, each in a sentence. */
export function outboundWarnings(state: OutboundState): readonly string[] {
  const { members, status, allowed } = state;
  if (status.leaving) return [];
  const others = members.filter(({ isLocal }) => !isLocal);
  const hasLink = (status.linkedRelays?.length ?? 0) > 0;
  return [
    ...(hasLink ? [] : [`This outbound member has no link to a relay: ${whyNoLink(others, state)}.`]),
    ...(others.length === 0 ? [] : allowed.flatMap((id) => relayWarning(id, others))),
  ];
}

function whyNoLink(others: readonly MemberView[], { allowed, lastFailure }: OutboundState): string {
  if (others.length === 0) return 'it has not reached any member yet; JOIN_FAILED in its log has the cause';
  const relays = others.filter(
    ({ id, metadata }) =>
      validMetadataOf(metadata)?.relaysGossip === true && (allowed.length === 0 || allowed.includes(id)),
  );
  if (relays.length === 0) {
    return allowed.length > 0
      ? 'none of the members in --relay relays'
      : 'no member relays; one must be reachable, and run without --no-relay and --replicated';
  }
  if (lastFailure !== undefined)
    return `the last one, to "${lastFailure.relay}", failed: ${shortMessage(lastFailure.cause)}`;
  return relays.every(({ state }) => state === 'DEAD') ? 'all relays are down' : 'it is still opening one';
}

function relayWarning(id: NodeId, others: readonly MemberView[]): readonly string[] {
  const member = others.find((each) => each.id === id);
  if (member === undefined) return [`--relay names "${id}", which is not in the memberlist: check the id.`];
  if (validMetadataOf(member.metadata)?.relaysGossip === true) return [];
  return [`--relay names "${id}", which does not relay: it is outbound, replicated, or runs with --no-relay.`];
}

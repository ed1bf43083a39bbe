import type { NodeId } from '../../base/brands.ts';
import type { MemberView, NodeStatus } from '../../gossip/contract/view.ts';
import type { RelayFigures } from '../../metrics/relay-metrics.ts';
import { RELAY_RULES } from '../../wire/relay-metadata.ts';

/**
 * Collects the figures about relays and outbound members for the metrics.
 *
 * @param allowed the values of `--relay`
 */
export function relayFiguresOf(
  members: readonly MemberView[],
  { linkedRelays, linkedMembers }: Pick<NodeStatus, 'linkedRelays' | 'linkedMembers'>,
  allowed: readonly NodeId[],
): RelayFigures {
  const relays = members.filter((member) => member.outbound !== true && RELAY_RULES.relaysGossip(member.metadata));
  const living = new Set(relays.filter(({ state }) => state !== 'DEAD').map(({ id }) => id));
  const outbound = members
    .filter((member) => member.outbound === true && member.state !== 'DEAD')
    .map((member) => ({
      id: member.id,
      relays: RELAY_RULES.relaysOf(member.metadata).filter((id) => living.has(id)).length,
    }));
  const available = relays.filter(({ id }) => allowed.length === 0 || allowed.includes(id)).length;
  return { available, outbound, links: linkedRelays?.length, linkedMembers };
}

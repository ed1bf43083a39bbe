import { millis, type NodeId } from '../../base/brands.ts';
import { isOutboundAddress } from '../../store/outbound-address.ts';
import type { MemberRecord } from '../../store/record.ts';
import type { Context } from '../contract/context.ts';
import type { MemberTable } from '../members/member-table.ts';
import type { Joiner } from './joiner.ts';

/** After a death, a member is tried with full weight for this long. */
const RECENT_MS = millis(300_000);

/** A dead member, a tombstone or a bootstrap address that may be reachable again. */
export type Candidate =
  { readonly kind: 'member'; readonly id: NodeId } | { readonly kind: 'target'; readonly name: string };

/**
 * Chooses what to try again in this cycle: a dead member or tombstone that did not leave by itself, or a bootstrap
 * address that is due. This joins the two halves of a healed partition, whichever of them has the bootstrap nodes.
 * Outbound members return by themselves.
 *
 * Each candidate has the weight 1 while its death is recent, and `RECENT_MS / age` after that. A cycle tries at most
 * one candidate. If the weights add up to less than 1, only that share of cycles tries any, so members that died hours
 * ago are tried less and less often.
 */
export function chooseCandidate(context: Context, table: MemberTable, joiner: Joiner): Candidate | undefined {
  const weighed: { readonly candidate: Candidate; readonly weight: number }[] = [];
  let total = 0;
  const add = (candidate: Candidate, age: number): void => {
    const weight = Math.min(1, RECENT_MS / Math.max(1, age));
    weighed.push({ candidate, weight });
    total += weight;
  };
  const { monotonic } = context.now;
  for (const id of table.dead) {
    if (table.store.live.get(id)?.left === true || table.routes.outbound.has(id)) continue;
    add({ kind: 'member', id }, monotonic - table.deathOf(id));
  }
  for (const [id, { record, buriedAt }] of table.store.tombstones) {
    if (record.left || isOutboundAddress(record.address)) continue;
    add({ kind: 'member', id }, monotonic - buriedAt + context.config.deadRetention);
  }
  for (const { name, age } of joiner.due()) add({ kind: 'target', name }, age);
  let pick = context.random.fraction() * Math.max(1, total);
  for (const { candidate, weight } of weighed) {
    pick -= weight;
    if (pick < 0) return candidate;
  }
  return undefined;
}

/**
 * Addresses by which a node can rejoin its mesh after a restart. Dead members are not among them:
 * {@link chooseCandidate} tries these, the less often the longer they have been dead.
 */
export function rejoinAddresses(remembered: readonly MemberRecord[]): readonly string[] {
  return remembered
    .filter(({ state, address }) => state !== 'DEAD' && !isOutboundAddress(address))
    .map(({ address }) => address);
}

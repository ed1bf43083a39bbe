import { LRUCache } from 'lru-cache';
import type { NodeId, UnixMillis } from '../../base/brands.ts';
import { entriesUpTo } from '../../base/cache-limit.ts';
import type { MemberView } from '../../gossip/contract/view.ts';

/** The most nodes that are remembered, which is as many as a mesh can have members. */
const MAX_NODES = 10_000;
/**
 * How long the refusals of a node must go on before they count. A shorter series comes from connections that began just
 * before the node got a new certificate.
 */
const LASTING_MS = 3_000;
/**
 * How long after its latest refusal a member that is not healthy is still reported as refused. A pause of this length
 * also starts a new series of refusals, for any member.
 */
const MEMORY_MS = 60_000;
/**
 * How long a refusal counts for a healthy member. The time is short because the refused agent may have been stopped. If
 * it still runs, it retries within 4 s with the default interval.
 */
const HEALTHY_MEMORY_MS = 15_000;

interface Refusals {
  readonly reason: 'certificate_replaced' | 'certificate_revoked';
  readonly firstAt: UnixMillis;
  readonly lastAt: UnixMillis;
}

/**
 * Tracks the members that have an agent that keeps being refused for a replaced or revoked certificate. Such an agent
 * cannot publish its problem, so only the nodes that refuse it know. Other reasons are ignored, because most of them
 * leave the id in the certificate unproven.
 */
export class RefusedCertificates {
  readonly #refusals = new LRUCache<NodeId, Refusals>(entriesUpTo(MAX_NODES));

  /**
   * Records a refusal, if its reason is a replaced or revoked certificate.
   *
   * @param id the node whose certificate was refused, which is this node if the refusal came from a peer
   */
  note(id: NodeId, reason: string, now: UnixMillis): void {
    if (reason !== 'certificate_replaced' && reason !== 'certificate_revoked') return;
    const known = this.#refusals.get(id);
    const firstAt = known !== undefined && now - known.lastAt < MEMORY_MS ? known.firstAt : now;
    this.#refusals.set(id, { reason, firstAt, lastAt: now });
  }

  forget(id: NodeId): void {
    this.#refusals.delete(id);
  }

  /** Returns the reason of a node's latest refusal, however long ago it was and however briefly the refusals lasted. */
  latestOf(id: NodeId): Refusals['reason'] | undefined {
    return this.#refusals.peek(id)?.reason;
  }

  /** Returns the members whose refusals have lasted and are recent, each with the reason. See {@link of}. */
  all(memberOf: (id: NodeId) => MemberView | undefined, now: UnixMillis): readonly (readonly [NodeId, string])[] {
    const found: [NodeId, string][] = [];
    // The cache lists the latest refusal first, so the loop can stop at the first old one.
    for (const [id, { lastAt }] of this.#refusals.entries()) {
      if (now - lastAt >= MEMORY_MS) break;
      const member = memberOf(id);
      const reason = member && this.of(member, now);
      if (reason !== undefined) found.push([id, reason]);
    }
    return found;
  }

  /** The reason, if the refusals of a member have lasted and are recent. */
  of({ id, state }: Pick<MemberView, 'id' | 'state'>, now: UnixMillis): Refusals['reason'] | undefined {
    const known = this.#refusals.peek(id);
    if (known === undefined || known.lastAt - known.firstAt < LASTING_MS) return undefined;
    const age = now - known.lastAt;
    if (state !== 'HEALTHY') return age < MEMORY_MS ? known.reason : undefined;
    // For a healthy member, ignore refusals of a revoked certificate. The cluster has been readmitted, and a thief who
    // still tries the old key does not affect it.
    return known.reason === 'certificate_replaced' && age < HEALTHY_MEMORY_MS ? known.reason : undefined;
  }
}

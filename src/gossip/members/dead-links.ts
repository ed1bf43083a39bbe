import type { NodeId } from '../../base/brands.ts';
import type { Context } from '../contract/context.ts';

/**
 * The longest wait before a dead link is tried again, in cycles. A repaired link can show as `indirect` for this long.
 */
const MAX_WAIT_CYCLES = 900;

interface DeadLink {
  /** The address at which this node does not reach the member. */
  readonly address: string;
  /** The cycle of the first failure. */
  readonly since: number;
  readonly retryIn: number;
  /** The peer that has reached the member last. */
  readonly prober: NodeId;
}

/**
 * Tracks the live members that this node does not reach, as one spoke of a hub does not reach another
 * (docs/internals/failure-detection.md, "Dead links"). A link is tried again after half the time for which it has been
 * dead.
 */
export class DeadLinks {
  readonly #context: Context;
  readonly #links = new Map<NodeId, DeadLink>();
  #lastProber: NodeId | undefined;

  constructor(context: Context) {
    this.#context = context;
  }

  /** True while the member must not be dialled. */
  readonly isAvoided = (id: NodeId): boolean =>
    this.#links.size > 0 && (this.#links.get(id)?.retryIn ?? 0) > this.#context.cycle;

  /** The peer that is most likely to reach a member. */
  proberOf(id: NodeId): NodeId | undefined {
    return this.#links.get(id)?.prober ?? this.#lastProber;
  }

  /** Notes that a handshake with a member has failed, although `prober` has reached the member. */
  failed(id: NodeId, address: string, prober: NodeId): void {
    const { cycle } = this.#context;
    const since = this.#links.get(id)?.since ?? cycle;
    this.#links.set(id, { address, since, retryIn: cycle + Math.min(MAX_WAIT_CYCLES, (cycle - since) / 2), prober });
    this.#lastProber = prober;
  }

  /**
   * Forgets a dead link if the member has moved, because the link to its new address may work. `address` is undefined
   * if the member is not alive, which also ends the entry.
   */
  noteAddress(id: NodeId, address: string | undefined): void {
    if (this.#links.get(id)?.address !== address) this.#links.delete(id);
  }

  /** Notes that a handshake with the member has succeeded. */
  healed(id: NodeId): void {
    this.#links.delete(id);
  }
}

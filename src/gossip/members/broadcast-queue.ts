import type { Millis, NodeId } from '../../base/brands.ts';
import type { Context } from '../contract/context.ts';

/** A changed record that waits for the next broadcast. */
export interface Change {
  /** The peer that sent the record; undefined if this node made the change. */
  readonly source: NodeId | undefined;
  /** The record is an update of this node, or that of a newcomer that has joined through it. */
  mayGoDirect: boolean;
}

/**
 * The changes that wait for the next broadcast, and when that may go out: changes within `eagerWindow` together, at most one broadcast every
 * `eagerMinGap`.
 */
export class BroadcastQueue {
  /** By member. */
  readonly changed = new Map<NodeId, Change>();
  readonly #context: Context;
  #planned = false;
  #lastBroadcast: Millis | undefined;
  /** Messages that have neither been answered nor failed. */
  #unanswered = 0;

  constructor(context: Context) {
    this.#context = context;
  }

  /** True if this node has sent a broadcast within the last interval. */
  get isBusy(): boolean {
    const { now, config } = this.#context;
    return this.#lastBroadcast !== undefined && now.monotonic - this.#lastBroadcast < config.gossipInterval;
  }

  add(id: NodeId, source: NodeId | undefined): void {
    this.changed.set(id, { source, mayGoDirect: false });
    this.plan();
  }

  /** Plans the next broadcast. */
  plan(): void {
    if (this.#planned) return;
    this.#planned = true;
    const { eagerWindow, eagerMinGap } = this.#context.config;
    this.#context.plan(Math.max(eagerWindow, Math.min(this.#waitMs, eagerMinGap)), { kind: 'broadcast' });
  }

  /** The planned time has come. Returns false if too many messages are unanswered, and plans again. */
  begin(): boolean {
    this.#planned = false;
    if (this.#waitMs > 0) {
      this.plan();
      return false;
    }
    this.#lastBroadcast = this.#context.now.monotonic;
    return true;
  }

  /** A message was sent to a recipient. */
  sent(): void {
    this.#unanswered += 1;
  }

  /** A recipient has answered or failed. */
  ended(): void {
    this.#unanswered -= 1;
  }

  /**
   * Time until the next broadcast is allowed, ms. The gap doubles with every unanswered message (docs/internals/failure-detection.md,
   * "Overload").
   */
  get #waitMs(): number {
    if (this.#lastBroadcast === undefined) return 0;
    const { eagerMinGap, gossipFactor } = this.#context.config;
    const gap = eagerMinGap * 2 ** Math.min(this.#unanswered, gossipFactor);
    return this.#lastBroadcast + gap - this.#context.now.monotonic;
  }
}

import type { NodeId } from '../../../base/brands.ts';
import { jitterOf, REST } from './pace.ts';
import type { Target } from './target.ts';

/** The mean pause between two turns. It does not depend on the size of the mesh, and so neither does the load. */
const PAUSE_MS = 5_000;

/**
 * Has the URLs of the members requested in turn, so that a broken one shows although nobody reads a list. The turns go
 * by member, because one that keeps changing its URL must not get more of them. All times are monotonic.
 */
export class Round {
  /** The member that has had the last turn. Each agent begins after its own id, which spreads the agents' requests. */
  #lastId: string;
  #lastAt = Number.NEGATIVE_INFINITY;
  #nextAt = Number.NEGATIVE_INFINITY;

  constructor(ownId: string) {
    this.#lastId = ownId;
  }

  /**
   * Returns the URL whose turn is due, if any, and when to call again.
   *
   * @param members those whose URLs get no probes for another reason
   */
  advance(
    members: readonly (readonly [NodeId, Target])[],
    now: number,
  ): { readonly due?: Target; readonly nextAt: number } {
    if (now < this.#nextAt) return { nextAt: this.#nextAt };
    const rested = members
      .filter((member) => this.#restedAt(...member) <= now)
      .toSorted(([a], [b]) => (a < b ? -1 : 1));
    const next = rested.find(([id]) => id > this.#lastId) ?? rested[0];
    if (next === undefined) return { nextAt: Math.min(...members.map((member) => this.#restedAt(...member))) };
    const [id, due] = next;
    this.#lastId = id;
    this.#lastAt = now;
    this.#nextAt = now + PAUSE_MS * jitterOf(now);
    return { due, nextAt: this.#nextAt };
  }

  /** When a member may have its next turn. */
  #restedAt(id: NodeId, { schedule: { lastProbe } }: Target): number {
    const turnAt = id === this.#lastId ? this.#lastAt : Number.NEGATIVE_INFINITY;
    return Math.max(turnAt, lastProbe?.startedAt ?? turnAt) + REST.pauseMs;
  }
}

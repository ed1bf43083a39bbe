import type { NodeId } from '../../../base/brands.ts';
import { jitterOf, REST } from './pace.ts';
import type { Target } from './knowledge.ts';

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
   * Gives the next member its turn if that is due, and returns when to call again.
   *
   * @param members those whose URLs get no probes for another reason
   */
  advance(members: readonly (readonly [NodeId, Target])[], now: number): number {
    if (now < this.#nextAt) return this.#nextAt;
    const rested = members
      .filter((member) => this.#restedAt(...member) <= now)
      .toSorted(([a], [b]) => (a < b ? -1 : 1));
    const next = rested.find(([id]) => id > this.#lastId) ?? rested[0];
    if (next === undefined) return Math.min(...members.map((member) => this.#restedAt(...member)));
    const [id, target] = next;
    this.#lastId = id;
    this.#lastAt = now;
    this.#nextAt = now + PAUSE_MS * jitterOf(now);
    target.hasten('round');
    return this.#nextAt;
  }

  /** When a member may have its next turn. */
  #restedAt(id: NodeId, { lastProbe }: Target): number {
    const turnAt = id === this.#lastId ? this.#lastAt : Number.NEGATIVE_INFINITY;
    return Math.max(turnAt, lastProbe?.startedAt ?? turnAt) + REST.pauseMs;
  }
}

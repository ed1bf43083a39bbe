import { type Millis, millis } from '../../base/brands.ts';

/**
 * How long a replica waits before it answers a sibling's version with a new version. The wait limits traffic, because
 * every version makes all nodes broadcast.
 */
const PACE_MS = millis(15_000);
/**
 * The replicas no longer count as running side by side if the sibling has published nothing for this long. The time
 * allows one {@link PACE_MS} for each of the two replicas, and a third for delays.
 */
export const OVERLAP_GAP_MS = millis(3 * PACE_MS);
/** How long the old and the new agent may run side by side without a report. */
const TOLERATED_MS = millis(120_000);
const REPORT_EVERY_MS = millis(60_000);

/**
 * Measures how long the old and the new agent of a rolling update run side by side (docs/internals/replicas.md,
 * "Rolling updates"). Each agent answers the other's version by publishing a new version, so versions keep arriving
 * until one agent has stopped.
 */
export class Overlap {
  readonly #gap: number;
  #since = Number.NEGATIVE_INFINITY;
  #lastAt = Number.NEGATIVE_INFINITY;
  #reportedAt = Number.NEGATIVE_INFINITY;
  #answerAt = Number.POSITIVE_INFINITY;

  /**
   * @param gossipInterval the length of a gossip cycle. It is added twice to {@link OVERLAP_GAP_MS}, because each of
   *   the two agents answers only at the start of a cycle.
   */
  constructor(gossipInterval: Millis) {
    this.#gap = OVERLAP_GAP_MS + 2 * gossipInterval;
  }

  /** Notes that a sibling has published a version, and returns whether to report a duplicate now. */
  siblingPublished(now: Millis): boolean {
    if (now - this.#lastAt > this.#gap) this.#since = now;
    this.#lastAt = now;
    this.#answerAt = Math.min(this.#answerAt, now + PACE_MS);
    const isDue = this.isLasting(now) && now - this.#reportedAt >= REPORT_EVERY_MS;
    if (isDue) this.#reportedAt = now;
    return isDue;
  }

  /** Notes that this replica has published a version. */
  published(): void {
    this.#answerAt = Number.POSITIVE_INFINITY;
  }

  isAnswerDue(now: Millis): boolean {
    return now >= this.#answerAt;
  }

  isLasting(now: Millis): boolean {
    return now - this.#lastAt <= this.#gap && this.#lastAt - this.#since >= TOLERATED_MS;
  }
}

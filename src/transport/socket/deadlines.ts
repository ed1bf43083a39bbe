import { distanceAllowance } from '../../gossip/contract/config.ts';

/**
 * The deadlines of one connection, which grow with the round-trip time to the peer
 * (docs/internals/failure-detection.md, "Far members"). A deadline allows at least three round trips, up to a limit,
 * from its start or from the latest step in opening the connection. For a nearby peer the usual timeout is longer
 * anyway.
 */
export class Deadlines {
  #steppedAt = performance.now();
  #roundTrip = 0;

  /** The time that a response needs because of the distance, ms. */
  get allowance(): number {
    return distanceAllowance(this.#roundTrip);
  }

  /**
   * Notes the end of a step in opening the connection. The slowest step so far is taken as the round-trip time, because
   * a nearby proxy may respond to the first steps in place of the peer.
   */
  noteStep(): void {
    this.#roundTrip = Math.max(this.#roundTrip, this.#endStep());
  }

  /**
   * Notes that the connection is open. The last step was one round trip to the peer itself, so its duration replaces
   * the estimate.
   */
  noteOpen(): void {
    this.#roundTrip = this.#endStep();
  }

  /**
   * Lowers the estimated round-trip time to the fastest response, so that load and lost packets are not mistaken for
   * distance.
   */
  noteResponse(tookMs: number): void {
    this.#roundTrip = Math.min(this.#roundTrip, tookMs);
  }

  /**
   * Calls `expired` after `timeoutMs`, or later if the peer is far away.
   *
   * @returns a function that cancels the deadline
   */
  start(timeoutMs: number, expired: () => void): () => void {
    const startedAt = performance.now();
    const check = (waitedMs: number): void => {
      const dueMs = Math.max(this.#steppedAt - startedAt, 0) + this.allowance;
      if (dueMs > waitedMs) timer = setTimeout(check, dueMs - waitedMs, dueMs);
      else expired();
    };
    let timer = setTimeout(check, timeoutMs, timeoutMs);
    return () => clearTimeout(timer);
  }

  #endStep(): number {
    const beganAt = this.#steppedAt;
    this.#steppedAt = performance.now();
    return this.#steppedAt - beganAt;
  }
}

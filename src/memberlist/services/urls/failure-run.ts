import type { Reach } from './reach.ts';

/**
 * The failures in a row that make a fault at rest. Nothing else speaks against the member then, so they must outlast a
 * reload of its ingress, and be more than one bad pod of two or heavy packet loss would cause.
 */
export const FAILURES_AT_REST = 8;
const FAILURES_IN_DOUBT = 2;

export interface Failure {
  readonly startedAt: number;
  readonly countsInDoubt: boolean;
  readonly countsAtRest: boolean;
  /** Whether the request got no response, which counts at rest only beside a witness. */
  readonly isSilent: boolean;
}

/** The latest failed requests to one URL, without any other result in between. */
export class FailureRun {
  #failures: readonly Failure[] = [];

  get last(): Failure | undefined {
    return this.#failures.at(-1);
  }

  /** When the first of them started. */
  get startedAt(): number {
    return this.#failures[0]?.startedAt ?? Number.POSITIVE_INFINITY;
  }

  /** Whether the last one counts, at rest or during its doubt. */
  get isFailing(): boolean {
    return this.last?.countsAtRest === true || this.last?.countsInDoubt === true;
  }

  get isFaultInDoubt(): boolean {
    return this.#failures.slice(-FAILURES_IN_DOUBT).filter((each) => each.countsInDoubt).length === FAILURES_IN_DOUBT;
  }

  add(failure: Failure): void {
    this.#failures = [...this.#failures, failure].slice(-FAILURES_AT_REST);
  }

  clear(): void {
    this.#failures = [];
  }

  /** How many count at rest. A silence does only if a witness has responded during the run. */
  counted(witnesses: readonly Reach[]): number {
    return this.pending(witnesses.filter(({ reachedAt }) => reachedAt >= this.startedAt));
  }

  /**
   * How many will count at rest if the witnesses go on responding. A silence from the time in which they were silent
   * too never does, because this agent's own network may have been down.
   */
  pending(witnesses: readonly Reach[]): number {
    const from = Math.min(...witnesses.filter(({ isSilent }) => !isSilent).map(({ respondsSince }) => respondsSince));
    return this.#failures.filter((each) => each.countsAtRest && (!each.isSilent || each.startedAt >= from)).length;
  }
}

import type { Reach } from './reach.ts';

/**
 * The failures in a row that make a fault at rest, and the time between their starts. Nothing else speaks against the
 * member then, so they must outlast a reload of its ingress, and be more than one bad pod of two or heavy packet loss
 * would cause. Silences are fewer, because those requests are all open at once, at a server that may be overloaded.
 */
const RUN_AT_REST = { status: { failures: 16, gapMs: 125 }, silence: { failures: 8, gapMs: 250 } };
const FAILURES_IN_DOUBT = 2;
/** After a hint, a pod of the member has already seen a long run. Hundreds of agents must not repeat that together. */
const FAILURES_IN_SHORT_RUN = 3;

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
  #isShort = false;

  get last(): Failure | undefined {
    return this.#failures.at(-1);
  }

  /** When the first of those started that are like the last one: with a status, or silent. */
  get startedAt(): number {
    return (
      this.#failures.find(({ isSilent }) => isSilent === this.last?.isSilent)?.startedAt ?? Number.POSITIVE_INFINITY
    );
  }

  /** Whether the last one counts, at rest or during its doubt. */
  get isFailing(): boolean {
    return this.last?.countsAtRest === true || this.last?.countsInDoubt === true;
  }

  get isFaultInDoubt(): boolean {
    return this.#failures.slice(-FAILURES_IN_DOUBT).filter((each) => each.countsInDoubt).length === FAILURES_IN_DOUBT;
  }

  /** What it takes to make a fault at rest of this run. Before its first failure, an overdue request is a silence. */
  get atRest(): typeof RUN_AT_REST.status {
    const run = this.last?.isSilent === false ? RUN_AT_REST.status : RUN_AT_REST.silence;
    return this.#isShort ? { ...run, failures: FAILURES_IN_SHORT_RUN } : run;
  }

  /** Lets a few failures make a fault, until the next success. */
  shorten(): void {
    this.#isShort = true;
  }

  add(failure: Failure): void {
    this.#failures = [...this.#failures, failure].slice(-RUN_AT_REST.status.failures);
  }

  clear(): void {
    this.#failures = [];
    this.#isShort = false;
  }

  /** How many count at rest. Silences do only if a witness has responded since they began. */
  counted(witnesses: readonly Reach[]): number {
    const heard = witnesses.filter(({ reachedAt, isSilent }) => !isSilent && reachedAt >= this.startedAt);
    return this.last?.isSilent === true && heard.length === 0 ? 0 : this.pending(heard);
  }

  /**
   * How many will count at rest if the witnesses go on responding. A silence from the time in which they were silent
   * too never does, because this agent's own network may have been down.
   */
  pending(witnesses: readonly Reach[]): number {
    const heardSince = witnesses.filter(({ isSilent }) => !isSilent).map(({ respondsSince }) => respondsSince);
    // A URL that has just returned a status is its own witness.
    const from = this.last?.isSilent === true ? Math.min(...heardSince) : Number.NEGATIVE_INFINITY;
    return this.#failures.filter((each) => each.countsAtRest && (!each.isSilent || each.startedAt >= from)).length;
  }
}

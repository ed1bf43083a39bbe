import { backoff } from '../../base/backoff.ts';

const FIRST_PAUSE_MS = 1_000;
const MAX_PAUSE_MS = 30_000;
/** If the agent has run for at least this long, the pause before its restart goes back to the shortest. */
const STABLE_MS = 60_000;

/** The pauses between the runs of the agent. */
export class Backoff {
  #failures = 0;
  #pause = 0;
  #wake: (() => void) | undefined;

  /** Returns the pause after a run of the given length. Both are in milliseconds. */
  after(runMs: number): number {
    this.#failures = runMs >= STABLE_MS ? 1 : this.#failures + 1;
    this.#pause = backoff(this.#failures, FIRST_PAUSE_MS, MAX_PAUSE_MS);
    return this.#pause;
  }

  async wait(): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>();
    using _ = setTimeout(resolve, this.#pause);
    this.#wake = resolve;
    await promise;
  }

  /** Ends the current pause, and makes the next one short. */
  reset(): void {
    this.#failures = 0;
    this.#pause = 0;
    this.#wake?.();
  }
}

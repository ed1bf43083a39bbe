import { HttpError } from '../../http/middleware/errors.ts';

/** So many connections at once may be the cause of their own timeouts. */
const CROWD = 8;
/** The pause before another attempt is random up to this, so that fewer run at once. */
const MAX_PAUSE_MS = 5_000;

interface Attempts {
  /** Calls that have not ended. */
  calls: number;
  successes: number;
}

/** Repeats a connection that has failed only because a burst overloads the cluster or its relay. kubectl and Helm would not repeat it. */
export class OverloadRetries {
  /** By cluster. */
  readonly #attempts = new Map<string, Attempts>();

  /**
   * @param deadline the monotonic time after which no attempt begins
   * @throws the error of the last attempt
   */
  async run<Value>(cluster: string, deadline: number, closed: AbortSignal, open: () => Promise<Value>): Promise<Value> {
    const attempts = this.#attempts.get(cluster) ?? { calls: 0, successes: 0 };
    this.#attempts.set(cluster, attempts);
    attempts.calls += 1;
    try {
      for (;;) {
        const { successes } = attempts;
        try {
          const value = await open();
          attempts.successes += 1;
          return value;
        } catch (error) {
          const pauseMs = Math.random() * MAX_PAUSE_MS;
          if (!isOverload(error, attempts, successes) || performance.now() + pauseMs > deadline) throw error;
          await new Promise((resolve) => setTimeout(resolve, pauseMs).unref());
          if (closed.aborted) throw error;
        }
      }
    } finally {
      attempts.calls -= 1;
      if (attempts.calls === 0) this.#attempts.delete(cluster);
    }
  }
}

/** @param before the successes when the attempt began */
function isOverload(error: unknown, { calls, successes }: Attempts, before: number): boolean {
  if (!(error instanceof HttpError)) return false;
  if (error.code === 'CLUSTER_TIMEOUT') return successes > before || calls >= CROWD;
  // A member whose own time for a dial-back runs out reports only that it has failed.
  return error.code === 'CLUSTER_UNREACHABLE' && successes > before;
}

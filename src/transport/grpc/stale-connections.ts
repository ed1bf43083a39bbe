import { type Millis, millis } from '../../base/brands.ts';
import type { GrpcConnection, LinkState } from './connection.ts';

/** For this long after any late response, an unanswered ping does not count as proof that a connection is stale. */
const SLOW_FOR_MS = 10_000;

type Outcome = { readonly ok: boolean };

/**
 * Repeats a call over a new connection if an idle one turns out to be stale: a NAT gateway or a load balancer has
 * forgotten it, and resets it or drops its packets. A peer may get a request twice, which does no harm.
 */
export class StaleConnections {
  readonly #patience: Millis;
  #slowUntil = 0;

  /** @param timeout deadline of every call */
  constructor(timeout: Millis) {
    this.#patience = millis(timeout / 2);
  }

  /**
   * Notes a response that came after its deadline, and must be called for each. For a while, silent connections are
   * then not replaced, because new connections would add to the load of machines that are merely slow.
   */
  noteLateAnswer(): void {
    this.#slowUntil = performance.now() + SLOW_FOR_MS;
  }

  /**
   * Waits for a call over an idle connection, and repeats it if a ping shows that the connection is stale.
   *
   * @param first a call that has just started over the idle connection
   * @param repeat makes the call over a new connection
   * @param waits whether the peer may hold back its response, so that only a ping shows in time that the connection
   *   works
   * @returns the first success, or else the last failure
   */
  async guard<Result extends Outcome>(
    idle: Pick<GrpcConnection, 'ping' | 'deadlines'>,
    first: Promise<Result>,
    repeat: () => Promise<Result>,
    waits: boolean,
  ): Promise<Result> {
    const patience = millis(Math.max(this.#patience, idle.deadlines.allowance));
    const verdict = waits ? idle.ping(patience) : this.#pingUnlessAnswered(idle, first, patience);
    const early = await Promise.race([first, verdict.then(() => undefined)]);
    if (early?.ok === true) return early;
    const link = await verdict;
    if (link === 'alive' || (link === 'silent' && performance.now() < this.#slowUntil)) return first;
    const second = repeat();
    const slow = first.then(async (outcome) => {
      if (!outcome.ok) return second;
      this.noteLateAnswer();
      return outcome;
    });
    return Promise.race([slow, second.then(async (outcome) => (outcome.ok || !(await first).ok ? outcome : first))]);
  }

  /**
   * Checks the connection with a ping, but only if the call fails or has no response after half of `patience`. A prompt
   * response proves as much as a ping, and saves its packets.
   */
  async #pingUnlessAnswered(
    idle: Pick<GrpcConnection, 'ping'>,
    call: Promise<Outcome>,
    patience: Millis,
  ): Promise<LinkState> {
    const half = millis(patience / 2);
    return new Promise((resolve) => {
      let verdict: Promise<LinkState> | undefined;
      const ping = (): void => resolve((verdict ??= idle.ping(half)));
      const overdue = setTimeout(ping, half);
      void call.then(({ ok }) => {
        clearTimeout(overdue);
        return ok ? resolve('alive') : ping();
      });
    });
  }
}

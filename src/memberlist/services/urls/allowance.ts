import type { NodeId } from '../../../base/brands.ts';

/**
 * What a request takes of the allowance of a member's URL, and how much can be taken at once. An allowance is regained
 * in real time. The requests during a fault are cheap, or a short outage would leave none for the time after it.
 */
const PER_URL = { costMs: 1_500, costInFaultMs: 500, burstMs: 72_000 };
/** The same for all requests of the agent. Half of the burst is kept for the URLs that matter most. */
const PER_AGENT = { costMs: 250, burstMs: 40_000 };

/** Bounds the lasting rate of requests, whatever has caused them. All times are monotonic. */
export class Allowance {
  /** When each allowance is full again. That of a URL is kept by member, so that a new URL does not renew it. */
  readonly #urlFullAt = new Map<NodeId, number>();
  #agentFullAt = Number.NEGATIVE_INFINITY;

  /** The time from which the allowances are enough for a request. */
  affordableAt(id: NodeId, isFirstServed: boolean): number {
    const urlAt = (this.#urlFullAt.get(id) ?? Number.NEGATIVE_INFINITY) - PER_URL.burstMs;
    return Math.max(urlAt, this.#agentFullAt - PER_AGENT.burstMs / (isFirstServed ? 1 : 2));
  }

  spend(id: NodeId, hasFault: boolean, now: number): void {
    for (const [each, fullAt] of this.#urlFullAt) if (fullAt <= now) this.#urlFullAt.delete(each);
    this.#urlFullAt.set(id, (this.#urlFullAt.get(id) ?? now) + (hasFault ? PER_URL.costInFaultMs : PER_URL.costMs));
    this.#agentFullAt = Math.max(this.#agentFullAt, now) + PER_AGENT.costMs;
  }
}

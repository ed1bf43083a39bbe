import type { NodeId } from '../../../base/brands.ts';

/**
 * The credit that each member has for requests to its URL. Each request takes some, and the credit is regained in real
 * time. A new doubt or a new URL does not renew it.
 */
const BUDGET_MS = 120_000;
/** A request after a pause of this length begins a new burst. */
const CALM_MS = 10_000;
/** A member that has caused this many bursts is not calm, until it has caused no request for {@link FORGOTTEN_MS}. */
const MAX_BURSTS = 2;
const FORGOTTEN_MS = 30_000;

interface Account {
  /** The monotonic time at which the credit will be full again. */
  spentUntil: number;
  requestedAt: number;
  bursts: number;
  /** Whether some of the credit went into a real outage, and the member has asked no question since that ended. */
  hadOutage: boolean;
}

/** Limits the requests that each member can cause with doubts about its service. */
export class RequestBudget {
  readonly #accounts = new Map<NodeId, Account>();

  /** Forgets the members whose credit is full, and whose last request is long ago. */
  prune(now: number): void {
    for (const [id, { spentUntil, requestedAt }] of this.#accounts)
      if (spentUntil <= now && now - requestedAt >= FORGOTTEN_MS) this.#accounts.delete(id);
  }

  /** The monotonic time from which the member's credit is enough for a request. */
  affordableAt(id: NodeId, costMs: number): number {
    const spentUntil = this.#accounts.get(id)?.spentUntil;
    return costMs === 0 || spentUntil === undefined ? 0 : spentUntil + costMs - BUDGET_MS;
  }

  /**
   * Whether a question of the member is its first for a while, or since an outage. One bad pod keeps asking, without a
   * pause or in bursts, and is not calm.
   */
  isCalm(id: NodeId, now: number): boolean {
    const account = this.#accounts.get(id);
    if (account === undefined || account.hadOutage) return true;
    const hasPaused = now - account.requestedAt >= CALM_MS;
    return hasPaused && account.bursts < MAX_BURSTS && this.#spentMs(id, now) <= BUDGET_MS / 2;
  }

  /** @param isForDoubt whether a doubt has caused the request. Other requests say nothing about a bad pod */
  spend(id: NodeId, costMs: number, isForDoubt: boolean, now: number): void {
    const { requestedAt = Number.NEGATIVE_INFINITY, bursts = 0, hadOutage = false } = this.#accounts.get(id) ?? {};
    this.#accounts.set(id, {
      spentUntil: now + this.#spentMs(id, now) + costMs,
      requestedAt: isForDoubt ? now : requestedAt,
      bursts: isForDoubt && now - requestedAt >= CALM_MS ? bursts + 1 : bursts,
      hadOutage,
    });
  }

  /** Notes that the member's URL has failed, or that the member has asked its first question after that. */
  noteOutage(id: NodeId, hadOutage: boolean): void {
    const account = this.#accounts.get(id);
    if (account !== undefined) account.hadOutage = hadOutage;
  }

  #spentMs(id: NodeId, now: number): number {
    return Math.max(0, (this.#accounts.get(id)?.spentUntil ?? now) - now);
  }
}

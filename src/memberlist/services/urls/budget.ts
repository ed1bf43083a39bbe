import type { NodeId } from '../../../base/brands.ts';

/**
 * What any probe takes of a member's allowance, and how much can be taken at once. Probes during a fault are cheap, or
 * a short outage would leave nothing for the time after it.
 */
const PER_MEMBER = { costMs: 1_500, costInFaultMs: 500, burstMs: 72_000 };
/** The same for all probes of the agent. Half of the burst is kept for the URLs that matter most. */
const PER_AGENT = { costMs: 250, burstMs: 40_000 };
/** The credit for the probes that a member can cause at will, with a doubt or a new URL. */
const CREDIT_MS = 120_000;
/** A probe after a pause of this length begins a new burst. */
const CALM_MS = 10_000;
/** A member that has caused this many bursts is not calm, until it has caused no probe for {@link FORGOTTEN_MS}. */
const MAX_BURSTS = 2;
const FORGOTTEN_MS = 30_000;

interface Spent {
  /** When the allowance and the credit are full again. */
  readonly allowanceAt: number;
  readonly creditAt: number;
  readonly doubtedAt: number;
  readonly bursts: number;
  /** Whether some of the credit went into a real outage, and the member has asked no question since that ended. */
  readonly hadOutage: boolean;
}

const NEVER = Number.NEGATIVE_INFINITY;
const UNSPENT: Spent = { allowanceAt: NEVER, creditAt: NEVER, doubtedAt: NEVER, bursts: 0, hadOutage: false };

/** Bounds the rate of probes. What is spent is regained in real time, and a member's new URL does not renew it. */
export class Budget {
  readonly #members = new Map<NodeId, Spent>();
  #agentAt = NEVER;

  /** The time from which a probe is affordable that takes `creditMs` of the member's credit. */
  affordableAt(id: NodeId, creditMs: number, isFirstServed: boolean): number {
    const { allowanceAt, creditAt } = this.#members.get(id) ?? UNSPENT;
    const agentAt = this.#agentAt - PER_AGENT.burstMs / (isFirstServed ? 1 : 2);
    return Math.max(agentAt, allowanceAt - PER_MEMBER.burstMs, creditMs > 0 ? creditAt + creditMs - CREDIT_MS : 0);
  }

  /**
   * Whether a question of the member is its first for a while, or since an outage. One bad pod keeps asking, without a
   * pause or in bursts, and is not calm.
   */
  isCalm(id: NodeId, now: number): boolean {
    const { hadOutage, doubtedAt, bursts, creditAt } = this.#of(id, now);
    return hadOutage || (now - doubtedAt >= CALM_MS && bursts < MAX_BURSTS && creditAt - now <= CREDIT_MS / 2);
  }

  spend(
    id: NodeId,
    creditMs: number,
    { hasDoubt, hasFault }: Record<'hasDoubt' | 'hasFault', boolean>,
    now: number,
  ): void {
    const spent = this.#of(id, now);
    const isForDoubt = hasDoubt && creditMs > 0;
    this.#agentAt = Math.max(this.#agentAt, now) + PER_AGENT.costMs;
    this.#members.set(id, {
      ...spent,
      allowanceAt: Math.max(spent.allowanceAt, now) + (hasFault ? PER_MEMBER.costInFaultMs : PER_MEMBER.costMs),
      creditAt: Math.max(spent.creditAt, now) + creditMs,
      doubtedAt: isForDoubt ? now : spent.doubtedAt,
      bursts: spent.bursts + Number(isForDoubt && now - spent.doubtedAt >= CALM_MS),
    });
  }

  /** Notes that the member's URL has failed, or that the member has asked its first question after that. */
  noteOutage(id: NodeId, hadOutage: boolean, now: number): void {
    this.#members.set(id, { ...this.#of(id, now), hadOutage });
  }

  forget(id: NodeId): void {
    this.#members.delete(id);
  }

  #of(id: NodeId, now: number): Spent {
    const spent = this.#members.get(id) ?? UNSPENT;
    const isForgotten = spent.creditAt <= now && now - spent.doubtedAt >= FORGOTTEN_MS;
    return isForgotten ? { ...UNSPENT, allowanceAt: spent.allowanceAt } : spent;
  }
}

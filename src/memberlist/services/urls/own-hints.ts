import type { Now } from '../../../base/brands.ts';
import type { UrlHint } from '../../../base/metadata.ts';
import type { Target } from './target.ts';

/**
 * A pod may report this many faults at once, and regains one in `regainMs`. Each hint makes all agents send requests,
 * and only this pod's way to the URL may be flaky. The hint "works again" is free, because it only follows a fault.
 */
const ALLOWANCE = { faults: 3, regainMs: 300_000 };

/** Decides when this pod tells all agents that its member's URL has begun to fail, or works again. */
export class OwnHints {
  /** Whether this pod or a sibling has reported the present fault. */
  #isReported = false;
  /** When the allowance is full again, in monotonic time. */
  #fullAt = Number.NEGATIVE_INFINITY;

  /** Returns the hint to publish after a reply of the member's own URL, if one is due. */
  after({ known: own, schedule }: Target, now: Now): UrlHint | undefined {
    const { owner, health, baseline, run } = own;
    const hint = { id: Math.max(Math.floor(now.wall), (owner.hint?.id ?? 0) + 1), url: own.key };
    if (health.fault === undefined) {
      this.#isReported = false;
      // The fault in the record may be that of a pod that has ended, or that cannot reach the ingress.
      return own.isSaidToFail && own.hasJustWorked && schedule.alertedAt === undefined
        ? { ...hint, works: true }
        : undefined;
    }
    this.#isReported ||= own.isSaidToFail;
    // During a doubt, the others request the URL anyway.
    const isNews = !this.#isReported && owner.isOffered && owner.doubt === 'none' && run.last?.countsAtRest === true;
    if (!isNews || baseline.usual === undefined || !this.#spend(now.monotonic)) return undefined;
    this.#isReported = true;
    return { ...hint, works: false };
  }

  #spend(now: number): boolean {
    const fullAt = Math.max(this.#fullAt, now) + ALLOWANCE.regainMs;
    if (fullAt - now > ALLOWANCE.faults * ALLOWANCE.regainMs) return false;
    this.#fullAt = fullAt;
    return true;
  }
}

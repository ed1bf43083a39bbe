import type { UrlOutcome } from '../../../platform/net/url-probe.ts';
import { isSilence } from './findings.ts';

/** Whether this pod's requests get to one URL, whatever they find there. All times are monotonic. */
export class Reach {
  /** The start of the latest request that got a response. */
  reachedAt = Number.NEGATIVE_INFINITY;
  /** Since when the URL is known to respond without a break. */
  respondsSince = Number.NEGATIVE_INFINITY;
  /** Whether the last request got none. */
  isSilent = false;
  /** How long the last two responses took. */
  #tookMs: readonly number[] = [];

  get isReached(): boolean {
    return Number.isFinite(this.reachedAt);
  }

  /** How long a response usually takes. The slower of two may have outlasted a hang, and must not hide the next one. */
  get usualMs(): number | undefined {
    return this.isReached ? Math.min(...this.#tookMs) : undefined;
  }

  /** @param maxGapMs after this time without a response, nothing is known of the time in between */
  note(outcome: UrlOutcome, startedAt: number, now: number, maxGapMs: number): void {
    const wasSilent = this.isSilent;
    this.isSilent = isSilence(outcome) || outcome === 'unknown';
    if (this.isSilent) return;
    if (wasSilent || startedAt - this.reachedAt > maxGapMs) this.respondsSince = now;
    this.reachedAt = Math.max(this.reachedAt, startedAt);
    this.#tookMs = [...this.#tookMs.slice(-1), now - startedAt];
  }
}

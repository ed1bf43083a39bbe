import type { UrlReply } from '../../../platform/net/url-probe.ts';
import type { Probe } from '../contract.ts';
import type { Finding } from './findings.ts';

/** The probes of one URL, and the reasons for the next one. pace.ts works out its time. All times are monotonic. */
export class ProbeSchedule {
  readonly open = new Set<Probe>();
  lastProbe: Probe | undefined;
  /** When the last probe ended. */
  endedAt = Number.NEGATIVE_INFINITY;
  /** Why the next probe should start now. `news` is subject to the member's credit. */
  hurry: 'news' | 'witness' | 'round' | undefined;
  /** When a hint came, or the URL replaced another, if no probe has started since. */
  alertedAt: number | undefined;
  /** Whether the URL has been the first entry of a list that somebody reads. */
  hasLed = false;
  /** How many more failures would make a fault at rest. It is 0 while the last reply gives no reason to find out. */
  missingFailures = 0;
  /** Whether the next probe gets a unique query, because a cache has responded. */
  #avoidsCache = false;

  /** @param isRecovering whether the last probe was a success that has not ended the URL's fault yet */
  start(planned: Omit<Probe, 'isHasty' | 'avoidsCache'>, isRecovering: boolean): Probe {
    const isHasty = isRecovering && this.lastProbe?.isHasty === false;
    const probe = { ...planned, isHasty, avoidsCache: this.#avoidsCache };
    this.hurry = undefined;
    this.alertedAt = undefined;
    this.lastProbe = probe;
    this.open.add(probe);
    return probe;
  }

  /** Notes the end of a probe, and returns whether it was one of this URL's open ones. */
  end(probe: Probe, now: number): boolean {
    if (!this.open.delete(probe)) return false;
    this.endedAt = now;
    return true;
  }

  /** Notes what a reply that was judged means for the next probes. */
  follow(probe: Probe, { standIn }: UrlReply, finding: Finding, missingFailures: number): void {
    // A server may dislike the unique query, so a probe without it has to confirm a new 404 or 500.
    const mayDislikeQuery = probe.avoidsCache && (finding === 'notFound' || finding === 'serverError');
    this.#avoidsCache = standIn === 'cache' || (this.#avoidsCache && !mayDislikeQuery);
    this.missingFailures = missingFailures;
  }
}

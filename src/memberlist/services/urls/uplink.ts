import { type Finding, isErrorStatus, isSilence } from './findings.ts';

/**
 * How many failed requests in a row, after the first, must each come with a new sign of life. One is not enough,
 * because the uplink may have returned while that request was already lost.
 */
const WITNESSED_FAILURES = 2;

/** A run of failed requests to one URL. */
export interface FailedRequests {
  /** When the last one ended, in monotonic time. */
  readonly endedAt: number;
  /** How many of the latest ones have each come with a new sign of life. */
  readonly witnessed: number;
  /** Whether the URL has failed while this agent's uplink was known to work. */
  readonly isProven: boolean;
}

/**
 * Knows when this agent's uplink has last worked, from the *signs of life* of other sites: a message by gossip, or a
 * response from one of their URLs. A URL that fails says something about its site only if such signs keep coming.
 */
export class Uplink {
  #signAt = Number.NEGATIVE_INFINITY;

  /** Notes that the uplink has worked at this monotonic time, or later. */
  noteSign(at: number): void {
    this.#signAt = Math.max(this.#signAt, at);
  }

  /** Notes what a request to another site has found. */
  noteFinding(url: string, finding: Finding, startedAt: number): void {
    const isFromSite = isErrorStatus(finding) ? isErrorOfSite(url, finding) : !isSilence(finding);
    if (isFromSite && finding !== 'unknown') this.noteSign(startedAt);
  }

  /** Adds a request that has just failed to the run of failures before it. A single failure proves nothing. */
  withFailure(before: FailedRequests | undefined, url: string, finding: Finding, now: number): FailedRequests {
    if (before === undefined) return { endedAt: now, witnessed: 0, isProven: false };
    const witnessed = this.#signAt > before.endedAt ? before.witnessed + 1 : 0;
    const isProven = before.isProven || isErrorOfSite(url, finding) || witnessed >= WITNESSED_FAILURES;
    return { endedAt: now, witnessed, isProven };
  }
}

/**
 * Whether a finding is an error status, a new redirect or a defect that must have come from the other site.
 * Over plain HTTP, a proxy at this agent's own site sends the same errors when it reaches nothing.
 */
export function isErrorOfSite(url: string, finding: Finding): boolean {
  return (
    (isErrorStatus(finding) || finding === 'redirect' || finding === 'defect') && new URL(url).protocol === 'https:'
  );
}

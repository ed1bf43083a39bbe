/**
 * What one reply says about a URL (docs/internals/services.md, "Requests to service URLs"). These rules have no state.
 */
import type { UrlOutcome, UrlReply } from '../../../platform/net/url-probe.ts';

/**
 * Why a member's `READY` may be outdated. With a `question`, the member doubts it itself. The others describe this
 * agent: it cannot sync, has heard from nobody for a moment, or has failed to reach the member.
 */
export type Doubt = 'none' | 'question' | 'stall' | 'silence' | 'lostContact';

/** The doubts from the lightest to the gravest. */
export const DOUBTS: readonly Doubt[] = ['none', 'question', 'stall', 'silence', 'lostContact'];

/** The outcomes that a working server may have, the best first. Many servers have no page at their root. */
export const USUAL_OUTCOMES = ['response', 'notFound', 'serverError'] as const;
export type UsualOutcome = (typeof USUAL_OUTCOMES)[number];

/** How a URL responds to this cluster while its server works. A URL that has one is called *seen*. */
export interface Usual {
  readonly outcome: UsualOutcome;
  readonly redirectsTo?: string | undefined;
  readonly hasGoodCertificate?: boolean | undefined;
}

/**
 * A reply, compared with the usual one. What is usual or better is a `response`, so `notFound`, `serverError`,
 * `redirect` and `certificate` are always new.
 */
export type Finding = UrlOutcome | 'redirect' | 'certificate';

const SILENCES: readonly Finding[] = ['timeout', 'noConnection'];
const FAILS_AT_REST = new Set<Finding>(['gatewayError', 'notFound', 'serverError', 'certificate', ...SILENCES]);

/**
 * What counts as a failure during each doubt, even at a URL that is not seen. While gossip works, a timeout or a
 * refused connection may come from this agent's own firewall or MTU, and must not demote a working server.
 */
const FAILS_IN_DOUBT: Readonly<Record<Doubt, readonly Finding[]>> = {
  none: [],
  question: ['gatewayError', 'serverError'],
  stall: ['gatewayError'],
  silence: ['gatewayError', 'timeout'],
  lostContact: ['gatewayError', 'notFound', 'serverError', 'redirect', ...SILENCES],
};

export function findingOf({ outcome, redirectsTo, certificate = 'good' }: UrlReply, usual: Usual | undefined): Finding {
  if (usual?.hasGoodCertificate === true && certificate !== 'good') return 'certificate';
  if (usual !== undefined && redirectsTo !== undefined && redirectsTo !== usual.redirectsTo) return 'redirect';
  if (!isUsualOutcome(outcome)) return outcome;
  const isWorse = usual !== undefined && USUAL_OUTCOMES.indexOf(outcome) > USUAL_OUTCOMES.indexOf(usual.outcome);
  return isWorse ? outcome : 'response';
}

export function isUsualOutcome(outcome: UrlOutcome): outcome is UsualOutcome {
  return USUAL_OUTCOMES.some((each) => each === outcome);
}

/** Whether a request got no response. That counts at rest only beside a witness. */
export function isSilence(finding: Finding | undefined): boolean {
  return finding !== undefined && SILENCES.includes(finding);
}

export function isErrorStatus(finding: Finding | undefined): boolean {
  return finding === 'notFound' || finding === 'serverError' || finding === 'gatewayError';
}

/** Whether a finding is a failure of a seen URL, whatever the doubt. */
export function failsAtRest(finding: Finding): boolean {
  return FAILS_AT_REST.has(finding);
}

/** @param isReached whether the URL is known to get this agent's requests, so that no firewall explains a silence */
export function failsInDoubt(finding: Finding, doubt: Doubt, isReached: boolean): boolean {
  return doubt === 'question' && isSilence(finding) ? isReached : FAILS_IN_DOUBT[doubt].includes(finding);
}

/** Whether the agent hears nothing from the member, so that its site may be gone. */
export function isOutOfContact(doubt: Doubt): boolean {
  return doubt === 'silence' || doubt === 'lostContact';
}

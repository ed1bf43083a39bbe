/**
 * What one reply says about a URL (docs/internals/services.md, "Probes"). These rules have no state.
 */
import type { Chain } from '../../../platform/net/public-certificate.ts';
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

/** How a URL responds to this cluster while its server works. */
export interface Usual {
  readonly outcome: UsualOutcome;
  readonly redirectsTo?: string | undefined;
  readonly hasGoodCertificate?: boolean | undefined;
  /** The last chain that has verified. */
  readonly trusted?: Chain | undefined;
  /** Whether the last working reply outside of a fault was a refusal, or undefined if that is unknown. */
  readonly refuses?: boolean | undefined;
  /** Whether that reply redirected the URL to itself. */
  readonly loops?: true | undefined;
  /** Whether that reply looked like one of {@link isDefaultBackend}, so that the URL may never have worked at all. */
  readonly isDefaultBackend?: true | undefined;
}

/**
 * A reply, compared with the usual one. What is usual or better is a `response`, so `notFound`, `serverError`,
 * `redirect` and `defect` are always new. A `defect` is a bad certificate or chain, a broken handshake, or a loop.
 */
export type Finding = UrlOutcome | 'redirect' | 'defect';

/** A reply that says `nothing` neither begins nor ends a fault. One that says `broken` is weighed with others. */
type Meaning = 'works' | 'broken' | 'nothing';

export interface Situation {
  readonly usual: Usual | undefined;
  readonly hasFault: boolean;
  readonly doubt: Doubt;
}

const MEANINGS: Readonly<Record<Finding, Meaning | ((situation: Situation) => Meaning)>> = {
  response: 'works',
  // A firewall may begin to refuse this agent during a fault. At a login gate, a refusal is how the server responds.
  refusal: ({ hasFault, usual }) => (hasFault && usual?.refuses === false ? 'nothing' : 'works'),
  // A new redirect may lead to the status page of a lost site. So it ends a fault only when it has become usual.
  redirect: ({ hasFault, doubt }) => (hasFault || isOutOfContact(doubt) ? 'nothing' : 'works'),
  rateLimit: 'nothing',
  unknown: 'nothing',
  notFound: 'broken',
  serverError: 'broken',
  gatewayError: 'broken',
  defect: 'broken',
  timeout: 'broken',
  noConnection: 'broken',
};

/** haproxy and OpenShift's router return this status for a path without a route, such as the root of a working site. */
export const NO_ROUTE = 503;

const SILENCES: readonly Finding[] = ['timeout', 'noConnection'];

/**
 * What counts as a failure during each doubt, even at a URL without a baseline. While gossip works, a timeout or a
 * refused connection may come from this agent's own firewall or MTU, and must not demote a working server.
 */
const FAILS_IN_DOUBT: Readonly<Record<Doubt, readonly Finding[]>> = {
  none: [],
  question: ['gatewayError', 'serverError'],
  stall: ['gatewayError'],
  silence: ['gatewayError', 'timeout'],
  lostContact: ['gatewayError', 'notFound', 'serverError', 'redirect', ...SILENCES],
};

export function meaningOf(finding: Finding, situation: Situation): Meaning {
  const meaning = MEANINGS[finding];
  return typeof meaning === 'string' ? meaning : meaning(situation);
}

export function findingOf(reply: UrlReply, usual: Usual | undefined): Finding {
  const { outcome, redirectsTo, breaksHandshake } = reply;
  if (usual !== undefined && hasDefect(reply, usual)) return 'defect';
  if (breaksHandshake === true) return 'unknown';
  if (usual !== undefined && redirectsTo !== undefined && redirectsTo !== usual.redirectsTo) return 'redirect';
  if (!isUsualOutcome(outcome)) return outcome;
  const isWorse = usual !== undefined && USUAL_OUTCOMES.indexOf(outcome) > USUAL_OUTCOMES.indexOf(usual.outcome);
  return isWorse ? outcome : 'response';
}

function hasDefect({ certificate = 'good', chain, loops, breaksHandshake }: UrlReply, usual: Usual): boolean {
  const { hasGoodCertificate = false, trusted, refuses } = usual;
  // An earlier release has stored a broken handshake as a usual response too.
  if (breaksHandshake === true) return hasGoodCertificate || refuses === false;
  if (loops === true && usual.loops !== true) return true;
  if (certificate !== 'good') return hasGoodCertificate;
  if (chain === undefined || chain.authorities !== trusted?.authorities) return false;
  // With another issuer, the site may have moved to a private CA.
  return chain.state === 'selfSigned' || (chain.state === 'unverified' && chain.issuer === trusted.issuer);
}

/** Whether a reply is that of an ingress which has neither a route nor a certificate for the URL's name. */
export function isDefaultBackend({ outcome, certificate }: UrlReply): boolean {
  return outcome === 'notFound' && certificate === 'otherName';
}

/** Whether a reply is a failure only at a URL that has worked, or that has replaced one that has. */
export function needsPast(reply: UrlReply): boolean {
  const isUnrouted = reply.status === NO_ROUTE && reply.certificate !== 'expired';
  return isSilence(reply.outcome) || isUnrouted || isDefaultBackend(reply);
}

export function isUsualOutcome(outcome: UrlOutcome): outcome is UsualOutcome {
  return USUAL_OUTCOMES.some((each) => each === outcome);
}

/** Whether a request got no response. That counts at rest only beside a witness. */
export function isSilence(finding: Finding | undefined): boolean {
  return finding !== undefined && SILENCES.includes(finding);
}

function isErrorStatus(finding: Finding | undefined): boolean {
  return finding === 'notFound' || finding === 'serverError' || finding === 'gatewayError';
}

/** Whether a finding is a failure of a URL with a baseline, whatever the doubt. */
export function failsAtRest(finding: Finding): boolean {
  return MEANINGS[finding] === 'broken';
}

/** @param isReached whether the URL is known to get this agent's requests, so that no firewall explains a silence */
export function failsInDoubt(finding: Finding, doubt: Doubt, isReached: boolean): boolean {
  return doubt === 'question' && isSilence(finding) ? isReached : FAILS_IN_DOUBT[doubt].includes(finding);
}

/** Whether the agent hears nothing from the member, so that its site may be gone. */
export function isOutOfContact(doubt: Doubt): boolean {
  return doubt === 'silence' || doubt === 'lostContact';
}

/** Whether a finding must have come from the URL's site, and so through this agent's uplink. */
export function isFromSite(finding: Finding, isHttps: boolean): boolean {
  return isErrorStatus(finding) ? isHttps : !isSilence(finding) && finding !== 'unknown';
}

/** Whether the site has reported a failure. Over plain HTTP, a local proxy sends the same when it reaches nothing. */
export function isErrorOfSite(finding: Finding, isHttps: boolean): boolean {
  return isHttps && (isErrorStatus(finding) || finding === 'redirect' || finding === 'defect');
}

/**
 * Checks a service with one request to its public URL, for the agent and for `muster doctor` (docs/reference/health.md,
 * "The public check").
 */

import type { X509Certificate } from 'node:crypto';
import type { TLSSocket } from 'node:tls';
import { BAD_CERTIFICATES } from '../../base/service-causes.ts';
import { addressOf } from './address.ts';
import { isFromCache } from './cached-response.ts';
import { isChallenge } from './challenge.ts';
import { timeoutReason } from './dial-step.ts';
import { connectionFailure, NOT_HTTP, REASONS } from './failure-reason.ts';
import { sendRequest } from './http-client.ts';
import { Overdue } from './limits.ts';
import { ProxyError } from './proxy.ts';
import {
  type CertificateTimes,
  limitingTimes,
  stateOfCertificate,
  tlsWithoutAuthorities,
} from './public-certificate.ts';
import { outcomeOf, outcomeOfStatus } from './url-probe.ts';

const HEADERS = { accept: '*/*', 'cache-control': 'no-cache' };
/**
 * The options of the request. Its time limit equals that of the local check, so that a slow health endpoint is judged
 * the same by both.
 */
const REQUEST = { maxBytes: 0, isLenient: true, timeoutMs: 5_000, headers: HEADERS };

/**
 * The cause that is shown if the DNS lookup fails. It names two possibilities, because the system's resolver reports a
 * SERVFAIL and a silent name server with the same error.
 */
export const LOOKUP_FAILS = "cannot be checked, because this pod's name servers fail or the name's DNS zone is broken";

export const CERTIFICATE_EXPIRED = `has ${BAD_CERTIFICATES.expired}`;

export interface PublicResult {
  /** An `inconclusive` request says nothing about the server. */
  readonly verdict: 'passed' | 'failed' | 'inconclusive';
  /**
   * The result in words that follow "its public URL", such as "returned 503". It is published to all members, so it
   * contains no part of the URL and does not name the proxy.
   */
  readonly cause: string;
  readonly status?: number;
  /** Whether the response says that it came from a cache. That does not change the verdict. */
  readonly isCached?: boolean;
  /** When the server's certificate is valid, or that of its issuer (see {@link limitingTimes}). */
  readonly validity?: CertificateTimes | undefined;
}

class BadCertificate extends Error {}

/**
 * Requests a service's public URL and judges the response. The certificate's dates and name are checked, but not its
 * issuer, because clients may trust a CA that this pod lacks. An expired issuer shows only in `validity`, because
 * clients may have a renewed one. Never rejects.
 */
export async function requestPublicUrl(url: URL): Promise<PublicResult> {
  let validity: PublicResult['validity'];
  const inspect = (certificate: X509Certificate, socket: TLSSocket): void => {
    validity = limitingTimes(certificate, socket, Date.now());
    const state = stateOfCertificate(certificate, addressOf(url).host, Date.now());
    if (state !== 'good') throw new BadCertificate(`has ${BAD_CERTIFICATES[state]}`);
  };
  try {
    const tls = { ...tlsWithoutAuthorities(), inspect };
    const startedAt = performance.now();
    const { status, headers } = await sendRequest(url, REQUEST, { tls });
    const isCached = isFromCache(headers, performance.now() - startedAt);
    if (isChallenge(headers))
      return {
        verdict: 'inconclusive',
        cause: `returned ${status} with a firewall's challenge`,
        status,
        isCached,
        validity,
      };
    // Users may get through where this client is refused, and one new access rule must not fail all clusters at once.
    const failure = ['refusal', 'rateLimit'].includes(outcomeOfStatus(status)) ? 'inconclusive' : 'failed';
    const hint = status >= 300 && status < 400 ? ', and redirects are not followed' : '';
    return {
      verdict: status < 300 ? 'passed' : failure,
      cause: `returned ${status}${hint}`,
      status,
      isCached,
      validity,
    };
  } catch (error) {
    return { ...failureOf(error, url), validity };
  }
}

function failureOf(error: unknown, url: URL): PublicResult {
  if (error instanceof BadCertificate) return { verdict: 'failed', cause: error.message };
  if (outcomeOf(error, url) === 'unknown')
    return { verdict: 'inconclusive', cause: "cannot be checked, because this pod's proxy fails or refuses" };
  const { code, syscall }: Readonly<Record<string, unknown>> = Object(error);
  const step = error instanceof Overdue ? error.step : undefined;
  // A failed lookup is inconclusive, unless the name servers have replied that the name does not exist.
  if (step?.kind === 'resolving' || (syscall === 'getaddrinfo' && code !== 'ENOTFOUND'))
    return { verdict: 'inconclusive', cause: LOOKUP_FAILS };
  if (error instanceof Overdue) return { verdict: 'failed', cause: `failed: ${timeoutReason(step)}` };
  if (error instanceof ProxyError) return { verdict: 'failed', cause: "failed: this pod's proxy cannot reach it" };
  const reason = connectionFailure(error, false) === 'not_http' ? NOT_HTTP : REASONS.get(code);
  return { verdict: 'failed', cause: `failed: ${reason ?? (typeof code === 'string' ? code : 'unknown error')}` };
}

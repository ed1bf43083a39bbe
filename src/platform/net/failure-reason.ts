import { rawMessageOf, shortMessage } from '../../base/text.ts';
import { timeoutReason } from './dial-step.ts';
import { Overdue } from './limits.ts';
import { type HttpProxy, ProxyError, proxyName } from './proxy.ts';

const UNKNOWN_ISSUER =
  'its certificate is from an unknown authority; to trust that authority, set NODE_EXTRA_CA_CERTS=FILE with its certificate';
/**
 * What {@link failureReason} says if the client has its own certificate authority, and the server has a certificate of
 * another one.
 */
export const OTHER_AUTHORITY = 'its certificate is not from the given certificate authority';
/** The reason that is shown for the errors of the HTTP parser, whose codes begin with `HPE_`. */
export const NOT_HTTP = 'its response is not valid HTTP';
const CLOSED_AT_ONCE =
  'it accepted the connection and closed it without a response; a load balancer does so if the server behind it is down, or if it sends a PROXY protocol header';
const USE_HTTP = 'it does not speak TLS; if it serves plain HTTP, use http://';

/** The code of the error for the TLS alert `internal_error`, which an ingress sends if it lacks a certificate. */
export const INTERNAL_TLS_ERROR = 'ERR_SSL_TLSV1_ALERT_INTERNAL_ERROR';
/** The code of the error for a server that keeps sending interim responses, such as `102 Processing`. */
export const NO_FINAL_STATUS = 'ERR_NO_FINAL_STATUS';

/** The codes of errors that say that a certificate was signed by an unknown authority. */
export const UNKNOWN_AUTHORITY: ReadonlySet<unknown> = new Set([
  'DEPTH_ZERO_SELF_SIGNED_CERT',
  'SELF_SIGNED_CERT_IN_CHAIN',
  'UNABLE_TO_GET_ISSUER_CERT',
  'UNABLE_TO_GET_ISSUER_CERT_LOCALLY',
  'UNABLE_TO_VERIFY_LEAF_SIGNATURE',
]);

/** The reasons for a failure, by the error code of the operating system or of OpenSSL. */
export const REASONS: ReadonlyMap<unknown, string> = new Map([
  ['ABORT_ERR', 'timed out'],
  ['ETIMEDOUT', 'timed out'],
  // The DNS resolver uses this code when a query for SRV records times out.
  ['ETIMEOUT', timeoutReason({ kind: 'resolving' })],
  ['ECONNREFUSED', 'connection refused'],
  ['ECONNRESET', 'the connection was reset'],
  ['EHOSTUNREACH', 'no route to the host'],
  ['ENETUNREACH', 'no route to the network'],
  ['ENOTFOUND', 'no such host'],
  ['EAI_AGAIN', 'the name cannot be resolved now'],
  [
    'DEPTH_ZERO_SELF_SIGNED_CERT',
    'its certificate is self-signed; to trust it, set NODE_EXTRA_CA_CERTS=FILE with this certificate',
  ],
  ['CERT_HAS_EXPIRED', 'its certificate has expired'],
  ['CERT_NOT_YET_VALID', 'its certificate is not valid yet; compare the clocks'],
  ['ERR_TLS_CERT_ALTNAME_INVALID', 'its certificate is for another host name'],
  [INTERNAL_TLS_ERROR, 'it broke off the TLS handshake with an internal error'],
  [NO_FINAL_STATUS, 'it sent 64 KiB without a final status'],
  ['ERR_SSL_WRONG_VERSION_NUMBER', USE_HTTP],
  ['ERR_SSL_PACKET_LENGTH_TOO_LONG', USE_HTTP],
]);

/**
 * Marks an error as having occurred in a TLS handshake, and records the proxy of that connection, for
 * {@link failureReason}.
 */
export function inTlsHandshake(error: Error, proxy: HttpProxy | undefined): Error {
  return Object.assign(error, { isInHandshake: true, through: proxy && proxyName(proxy) });
}

/** Marks the error of a TLS handshake in which the server has presented no certificate, for {@link rejectsHello}. */
export function beforeCertificate(error: Error): void {
  Object.assign(error, { isBeforeCertificate: true });
}

/**
 * Whether the server has sent the TLS alert `handshake_failure` in place of a certificate. It then has none, or accepts
 * nothing that the client offers. With TLS 1.2, the same alert after the certificate asks for a client certificate.
 */
export function rejectsHello(error: unknown): boolean {
  const { code, isBeforeCertificate }: Readonly<Record<string, unknown>> = Object(error);
  // The middle of the code differs between the versions of OpenSSL.
  return isBeforeCertificate === true && /^ERR_SSL_.*_ALERT_HANDSHAKE_FAILURE$/.test(String(code));
}

/**
 * The connection failures that callers act on. `other_authority` means that the server's certificate is not from the
 * authority that the client was given. `not_http` and `not_tls` mean that the server responded in another protocol.
 */
export type ConnectionFailure = 'other_authority' | 'not_http' | 'not_tls';

/** Classifies an error as a {@link ConnectionFailure}, or returns undefined if it is none of them. */
export function connectionFailure(error: unknown, hasCa: boolean): ConnectionFailure | undefined {
  const { code, through }: Readonly<Record<string, unknown>> = Object(underlyingError(error));
  if (String(code).startsWith('HPE_')) return 'not_http';
  if (REASONS.get(code) === USE_HTTP) return 'not_tls';
  // A self-signed certificate counts as `other_authority` only behind a proxy, which may have made it. Otherwise it has
  // its own entry in `REASONS`.
  const isOther = UNKNOWN_AUTHORITY.has(code) && (typeof through === 'string' || !REASONS.has(code));
  return hasCa && isOther ? 'other_authority' : undefined;
}

/** Whether a request has failed because this process does not trust the issuer of the server's certificate. */
export function isUntrusted(error: unknown): boolean {
  return UNKNOWN_AUTHORITY.has(Object(underlyingError(error)).code);
}

function underlyingError(error: unknown): unknown {
  return error instanceof Error && error.cause !== undefined ? error.cause : error;
}

/**
 * Why a connection or a request has failed, from its error or the error's `cause`. Safe to print.
 *
 * @param place the URL of the request
 * @param hasCa whether the client has its own certificate authority, in place of the system's
 */
export function failureReason(error: unknown, place: string, hasCa = false): string {
  const cause = underlyingError(error);
  if (cause instanceof ProxyError || cause instanceof Overdue) return cause.message;
  const { code, syscall, bytesRead, isInHandshake, through }: Readonly<Record<string, unknown>> = Object(cause);
  if (code === 'ETIMEDOUT' && syscall === 'connect') return timeoutReason({ kind: 'connecting' });
  if (typeof through === 'string' && UNKNOWN_AUTHORITY.has(code)) {
    const suspect = `the proxy ${through} may inspect TLS`;
    return hasCa
      ? `${OTHER_AUTHORITY}; or ${suspect} (if so, have this server exempted from that)`
      : `${UNKNOWN_ISSUER} (${suspect})`;
  }
  if (code === 'ECONNRESET' && isInHandshake === true) return CLOSED_AT_ONCE;
  // The server closed the connection without sending a byte, which TLS servers do after a plain HTTP request.
  if (place.startsWith('http:') && code === 'ECONNRESET' && bytesRead === 0) {
    return 'it closed the connection without a response; behind a load balancer, the server may be down; if this is the gossip port, use the HTTP port; if it serves HTTPS, use https://';
  }
  if (String(code).startsWith('HPE_')) return NOT_HTTP;
  const reason = REASONS.get(code);
  if (reason === undefined && UNKNOWN_AUTHORITY.has(code)) {
    return hasCa ? OTHER_AUTHORITY : UNKNOWN_ISSUER;
  }
  return reason ?? shortMessage(rawMessageOf(cause));
}

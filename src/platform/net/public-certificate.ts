import type { X509Certificate } from 'node:crypto';
import { checkServerIdentity, createSecureContext, type SecureContext, type TLSSocket } from 'node:tls';
import { DAY_MS } from '../../base/duration.ts';
import { certificateFromDer, derChainOf } from './peer-certificate.ts';

/**
 * The longest time before its expiry at which a public certificate causes a warning. The alert
 * `ClusterServiceCertificateExpires` uses the same limit.
 */
const WARNING_MS = 14 * DAY_MS;
/** The results with which OpenSSL finds no fault in a chain, except that it does not know the root. */
const ONLY_UNTRUSTED: ReadonlySet<unknown> = new Set([
  'UNABLE_TO_GET_ISSUER_CERT_LOCALLY',
  'SELF_SIGNED_CERT_IN_CHAIN',
]);

/** When a certificate becomes valid and when it expires, in milliseconds since 1970. */
export interface CertificateTimes {
  readonly from: number;
  readonly to: number;
}

/**
 * Whether the certificate of a public URL has expired or expires soon. "Soon" means within 14 days, but at most a third
 * of its lifetime, because tools such as cert-manager renew a short-lived certificate only at that point.
 */
export function expiresSoon({ from, to }: CertificateTimes, now: number): boolean {
  return to - now < Math.min(WARNING_MS, (to - from) / 3);
}

/** What can be wrong with the certificate of a URL, whoever has issued it. The words follow "its URL has". */
export const BAD_CERTIFICATES = {
  expired: 'an expired certificate',
  early: 'a certificate that is not valid yet',
  otherName: 'a certificate for another host name',
} as const;
export const CERTIFICATE_STATES = ['good', 'expired', 'early', 'otherName'] as const;
export type CertificateState = (typeof CERTIFICATE_STATES)[number];

export function stateOfCertificate(certificate: X509Certificate, host: string, now: number): CertificateState {
  const { from, to } = timesOf(certificate);
  if (to < now) return 'expired';
  if (from > now) return 'early';
  return checkServerIdentity(host, certificate.toLegacyObject()) === undefined ? 'good' : 'otherName';
}

/** The TLS context that all requests share, because creating one would double the cost of each request. */
let secureContext: SecureContext | undefined;

/** The TLS options for a URL whose clients may trust a CA that this pod lacks. */
export function tlsWithoutAuthorities(): { readonly rejectUnauthorized: false; readonly secureContext: SecureContext } {
  // Without `allowPartialTrustChain`, OpenSSL would not check the dates of the last issuer that the server sends.
  secureContext ??= createSecureContext({ ca: [], allowPartialTrustChain: true });
  return { rejectUnauthorized: false, secureContext };
}

function timesOf({ validFrom, validTo }: X509Certificate): CertificateTimes {
  return { from: Date.parse(validFrom), to: Date.parse(validTo) };
}

/**
 * Returns the times to warn by: those of a server's certificate, or those of its direct issuer if that expires first,
 * or alone expires soon. The rest of the chain does not count, because servers often send an expired cross-signature of
 * a root that clients trust by itself.
 */
export function limitingTimes(certificate: X509Certificate, socket: TLSSocket, now: number): CertificateTimes {
  const own = timesOf(certificate);
  const issuer = issuerTimes(certificate, socket);
  if (issuer === undefined) return own;
  // A server may send a renewed issuer after the expired one. Node.js shows only the first, but OpenSSL verifies the
  // chain with the one that is valid, as clients do.
  if (issuer.to < now && ONLY_UNTRUSTED.has(socket.authorizationError)) return own;
  return issuer.to <= own.to || (expiresSoon(issuer, now) && !expiresSoon(own, now)) ? issuer : own;
}

/** Returns the times of the first issuer that a server has sent, if that has signed the server's certificate. */
function issuerTimes(certificate: X509Certificate, socket: TLSSocket): CertificateTimes | undefined {
  const [, der] = derChainOf(socket.getPeerCertificate(true));
  const issuer = der && certificateFromDer(der);
  return issuer && certificate.verify(issuer.publicKey) ? timesOf(issuer) : undefined;
}

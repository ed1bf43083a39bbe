import { hash, type X509Certificate } from 'node:crypto';
import { checkServerIdentity, createSecureContext, type SecureContext, type TLSSocket } from 'node:tls';
import { DAY_MS } from '../../base/duration.ts';
import { certificateFromDer, derChainOf } from './peer-certificate.ts';
import { trustedAuthorities } from './system-authorities.ts';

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

export const CERTIFICATE_STATES = ['good', 'expired', 'early', 'otherName'] as const;
export type CertificateState = (typeof CERTIFICATE_STATES)[number];

export function stateOfCertificate(certificate: X509Certificate, host: string, now: number): CertificateState {
  const { from, to } = timesOf(certificate);
  if (to < now) return 'expired';
  if (from > now) return 'early';
  return checkServerIdentity(host, certificate.toLegacyObject()) === undefined ? 'good' : 'otherName';
}

export const CHAIN_STATES = ['verified', 'selfSigned', 'unverified'] as const;

/** What this pod's authorities say of a URL's chain. The two names are digests, which are good only for comparing. */
export interface Chain {
  readonly state: (typeof CHAIN_STATES)[number];
  readonly issuer: string;
  /** Pods with other authorities may rightly judge the same chain otherwise. */
  readonly authorities: string;
}

export interface LenientTls {
  readonly rejectUnauthorized: false;
  readonly secureContext: SecureContext;
}

/**
 * These requests carry no secret, so they save the CPU time of a post-quantum key share. They do not even offer that
 * group, because a server that prefers it would ask for its share, which costs a round trip.
 */
const CLASSICAL_GROUPS = 'X25519:P-256:P-384:P-521';
/** The default groups of OpenSSL with their post-quantum key share, and the two other hybrids of ML-KEM. */
const ALL_GROUPS = 'DEFAULT:?SecP256r1MLKEM768:?SecP384r1MLKEM1024';

/** The TLS options that all requests share, because creating a context would double the cost of each request. */
let withoutAuthorities: LenientTls | undefined;
let withAuthorities: LenientTls | undefined;
let withAllGroups: LenientTls | undefined;
let authoritiesDigest: string | undefined;

/** The TLS options for a URL whose clients may trust a CA that this pod lacks. */
export function tlsWithoutAuthorities(): LenientTls {
  withoutAuthorities ??= lenientTls([]);
  return withoutAuthorities;
}

/** Like {@link tlsWithoutAuthorities}, for a connection that {@link chainOf} is to describe. */
export function tlsWithAuthorities(): LenientTls {
  withAuthorities ??= lenientTls(trustedAuthorities());
  return withAuthorities;
}

/** Like {@link tlsWithAuthorities}, for a server that may accept only a post-quantum key share. */
export function tlsWithAllGroups(): LenientTls {
  withAllGroups ??= lenientTls(trustedAuthorities(), ALL_GROUPS);
  return withAllGroups;
}

function lenientTls(ca: string[], ecdhCurve = CLASSICAL_GROUPS): LenientTls {
  // Without `allowPartialTrustChain`, OpenSSL would not check the dates of the last issuer that the server sends.
  const secureContext = createSecureContext({ ca, allowPartialTrustChain: true, ecdhCurve });
  return { rejectUnauthorized: false, secureContext };
}

export function chainOf({ issuer = '' }: Partial<X509Certificate>, socket: TLSSocket): Chain {
  authoritiesDigest ??= digestOf(trustedAuthorities().join());
  const failure = String(socket.authorizationError) === 'DEPTH_ZERO_SELF_SIGNED_CERT' ? 'selfSigned' : 'unverified';
  return { state: socket.authorized ? 'verified' : failure, issuer: digestOf(issuer), authorities: authoritiesDigest };
}

function digestOf(text: string): string {
  return hash('sha256', text, 'base64url').slice(0, 8);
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

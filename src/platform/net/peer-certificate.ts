/**
 * Reads the certificates that the other side of a TLS connection has presented. A lint rule forbids
 * `getPeerX509Certificate`, because Node.js never frees the chain that it returns.
 */
import { X509Certificate } from 'node:crypto';
import type { DetailedPeerCertificate, PeerCertificate, TLSSocket } from 'node:tls';

/** The most certificates to read of a chain. A root is its own issuer, so following the issuers would never end. */
const MAX_CHAIN = 8;

/** Returns the peer's own certificate, or undefined if it has presented none or the socket is destroyed. */
export function peerCertificateOf(socket: TLSSocket): X509Certificate | undefined {
  const presented: Partial<PeerCertificate> | null = socket.getPeerCertificate();
  return presented?.raw === undefined ? undefined : certificateFromDer(presented.raw);
}

/** Whether the peer has presented a certificate. It parses nothing, so it is safe in a listener. */
export function hasPeerCertificate(socket: TLSSocket): boolean {
  const presented: Partial<PeerCertificate> | null = socket.getPeerCertificate();
  return presented?.raw !== undefined;
}

/** Returns a certificate and its issuers in DER. Node.js links them by name, and verifies no signature for that. */
export function derChainOf(leaf: Partial<DetailedPeerCertificate>): readonly Buffer[] {
  const chain: Buffer[] = [];
  let next: typeof leaf | undefined = leaf;
  for (; next?.raw !== undefined && chain.length < MAX_CHAIN; next = next.issuerCertificate) chain.push(next.raw);
  return chain;
}

/**
 * Parses a certificate of a TLS handshake. `X509Certificate` searches its input for PEM first, so with the bare bytes
 * it would return any certificate that the peer has quoted inside its own, and whose key the peer need not have.
 */
export function certificateFromDer(der: Buffer): X509Certificate {
  return new X509Certificate(`-----BEGIN CERTIFICATE-----\n${der.toString('base64')}\n-----END CERTIFICATE-----\n`);
}

/**
 * The protocol by which nodes exchange renewed certificates on the gossip port (docs/internals/trust.md). Only this
 * exchange accepts an expired certificate. It has an ALPN protocol of its own, so such a certificate never reaches
 * gRPC. A message is one certificate in DER, or a refusal.
 */
import type { X509Certificate } from 'node:crypto';
import type { Socket } from 'node:net';
import { MAX_RENEWED_CERTIFICATE_BYTES, parseRenewedCertificate } from '../../directives/renewed-certificate.ts';
import { type FirstBytesVerdict, judgeFirstBytes } from '../../platform/net/first-bytes.ts';
import { refusalFrames, refusalIn } from '../socket/turn-away.ts';
import type { MeshTls } from '../tls/mesh-tls.ts';

/** The ALPN name of the exchange. It and the reason below say "extension", as earlier releases expect. */
export const EXCHANGE_PROTOCOL = 'muster-extension/1';

/** The reason with which a server responds if it has no valid renewed certificate for the client. */
export const NO_RENEWED_CERTIFICATE = 'no_extension';

/** How long an exchange may take. */
export const EXCHANGE_TIMEOUT_MS = 5_000;

/**
 * The first byte of a certificate in DER: the tag of a sequence. The byte 0x82 follows, and then two bytes with the
 * length of the rest (X.690, section 8.1.3.5).
 */
const SEQUENCE = 0x30;
const HEAD_BYTES = 4;

/**
 * Reads the single message of a peer. `done` gets the certificate in it, the reason if it is a refusal, or undefined if
 * it is neither.
 */
export function readMessage(socket: Socket, done: (message: X509Certificate | string | undefined) => void): void {
  judgeFirstBytes(socket, verdictOf, (_, bytes) => done(refusalIn(bytes) ?? parseRenewedCertificate(bytes)));
}

/**
 * Decides whether the message is complete. It then returns `refused` even for a valid message, because `accepted` would
 * put the bytes back into the socket.
 */
function verdictOf(bytes: Buffer): FirstBytesVerdict {
  const isCertificate =
    bytes[0] === SEQUENCE && bytes.length >= HEAD_BYTES && bytes.length >= HEAD_BYTES + bytes.readUInt16BE(2);
  return isCertificate || refusalIn(bytes) !== undefined || bytes.length > MAX_RENEWED_CERTIFICATE_BYTES
    ? 'refused'
    : 'unknown';
}

/**
 * Runs the server's side of the exchange of renewed certificates, after the TLS handshake.
 *
 * @param renewed the client's renewed certificate
 * @param listens whether the certificate of this node has expired, so that the client may send its renewed certificate
 */
export function serveExchange(
  socket: Socket,
  tls: MeshTls,
  renewed: X509Certificate | undefined,
  listens: boolean,
): void {
  socket.write(renewed?.raw ?? refusalFrames(NO_RENEWED_CERTIFICATE));
  if (!listens) {
    socket.destroySoon();
    return;
  }
  const timer = setTimeout(() => socket.destroy(), EXCHANGE_TIMEOUT_MS).unref();
  socket.once('close', () => clearTimeout(timer));
  readMessage(socket, (message) => {
    socket.destroySoon();
    if (typeof message === 'object') tls.adoptRenewed([message]);
  });
}

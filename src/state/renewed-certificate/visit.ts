import type { Socket } from 'node:net';
import type { HttpProxy } from '../../platform/net/dial.ts';
import {
  EXCHANGE_PROTOCOL,
  EXCHANGE_TIMEOUT_MS,
  NO_RENEWED_CERTIFICATE,
  readMessage,
} from '../../transport/alpn/certificate-exchange.ts';
import { parsePeerAddress } from '../../transport/socket/peer-address.ts';
import { PeerSocket } from '../../transport/socket/peer-socket.ts';
import type { MeshTls } from '../../transport/tls/mesh-tls.ts';
import { refusedCertificate } from '../../transport/tls/refusals.ts';

export interface VisitOptions {
  readonly tls: MeshTls;
  readonly proxy: HttpProxy | undefined;
  readonly signal: AbortSignal;
}

/**
 * Runs the client's side of the exchange of renewed certificates. It takes the renewed certificate that the peer holds
 * for this node. If the peer's certificate has expired, it also sends the peer's renewed certificate. It never rejects.
 *
 * @returns why this node has got no renewed certificate, safe to print; undefined if it has
 */
export async function visit(address: string, { tls, proxy, signal }: VisitOptions): Promise<string | undefined> {
  const parsed = parsePeerAddress(address);
  if (parsed === undefined || signal.aborted) return 'it cannot be dialled';
  return new Promise((resolve) => {
    const abort = (): void => end('this agent has stopped');
    const end = (cause: string | undefined): void => {
      signal.removeEventListener('abort', abort);
      cancelDeadline();
      connection.destroy();
      resolve(cause);
    };
    const ready = (socket: Socket): void => {
      const { peer } = connection;
      if (peer === undefined || !('alpnProtocol' in socket) || socket.alpnProtocol !== EXCHANGE_PROTOCOL) {
        end('it does not pass on renewals');
        return;
      }
      const gift = tls.now() > peer.validity.to ? tls.checks.renewedCertificateFor(peer) : undefined;
      const sent = new Promise((done) => (gift === undefined ? done(undefined) : socket.write(gift.raw, done)));
      readMessage(socket, (message) => {
        // Apply the certificate before waiting for the write, because the peer may close the connection at once.
        const isTaken = typeof message === 'object' && tls.adoptRenewed([message]);
        const cause = isTaken ? undefined : causeOfNoRenewal(typeof message === 'string' ? message : undefined, tls);
        if (gift === undefined) end(cause);
        else void sent.then(() => end(cause));
      });
    };
    // Offering `h2` lets a server that is no agent, such as a load balancer that terminates TLS, show its certificate,
    // so that the cause of the failure is known.
    const options = { tls, proxy, ip: parsed.ip, protocols: [EXCHANGE_PROTOCOL, 'h2'], acceptsExpired: true };
    const connection = new PeerSocket(parsed.place, options, { ready, failed: end });
    const cancelDeadline = connection.deadlines.start(EXCHANGE_TIMEOUT_MS, () => end(connection.timeoutCause));
    signal.addEventListener('abort', abort);
  });
}

function causeOfNoRenewal(refusal: string | undefined, tls: MeshTls): string {
  if (refusal === undefined) return 'it sent no renewal for this certificate';
  return refusal === NO_RENEWED_CERTIFICATE ? 'it has no renewal' : refusedCertificate(refusal, tls.id);
}

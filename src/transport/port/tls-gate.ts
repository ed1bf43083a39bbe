import { EventEmitter } from 'node:events';
import type { Socket } from 'node:net';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { createServer, type Server, type TLSSocket } from 'node:tls';
import { type NodeId, nodeId } from '../../base/brands.ts';
import { remoteOf } from '../../platform/net/connections.ts';
import {
  type FirstBytesVerdict,
  isProxyHeader,
  judgeFirstBytes,
  PROXY_HEADER_SENT,
} from '../../platform/net/first-bytes.ts';
import { peerCertificateOf } from '../../platform/net/peer-certificate.ts';
import type { CertificateRefusal } from '../../platform/security/certificate.ts';
import { everySecond } from '../../platform/timers/every-second.ts';
import { EXCHANGE_PROTOCOL, serveExchange } from '../alpn/certificate-exchange.ts';
import { LINK_PROTOCOLS, LINK_REFUSALS, type LinkRefusal, linkKindOf } from '../alpn/link.ts';
import { SIBLING_PROTOCOL, type SiblingAcceptor } from '../alpn/sibling.ts';
import type { AcceptedSocket, ProvenPeer } from '../socket/peer-socket.ts';
import { PROXY_PROTOCOL, refusalFrames, turnAway } from '../socket/turn-away.ts';
import { HandshakeStream, MAX_HANDSHAKE_BYTES, RECORD_HEAD_BYTES } from '../tls/handshake-stream.ts';
import type { MeshTls } from '../tls/mesh-tls.ts';
import { FairHandshakes } from './fair-handshakes.ts';

/** Errors need no handling: a broken connection also emits `close`. */
const ignore = (): void => undefined;

const HANDSHAKE_TIMEOUT_MS = 5_000;
/** The type of a TLS record with a handshake message (RFC 8446, section 5.1). */
const HANDSHAKE_RECORD = 0x16;
const CHECKS_AT_ONCE = 32;

/** The first bytes that an agent without certificates sends. */
const PLAINTEXT_HTTP2 = 'PRI * HTTP/2';

/** The explanation that is logged when a client speaks another protocol. */
export const NOT_GOSSIP =
  'the client is not an agent: if it is a load balancer, it must forward TCP, and its health check must only connect';

/**
 * The id that stands for the peer of a closed connection. It is not a valid id, so no message can name it as its
 * sender.
 */
export const NOBODY = nodeId('');

/**
 * Why a connection was refused before or after its TLS handshake.
 *
 * - `not_tls`: the peer does not use TLS: it runs without certificates, or is no agent.
 * - `proxy_protocol`: a load balancer has sent a PROXY protocol header.
 * - `tls_failed`: the handshake failed or took longer than 5 s.
 * - `no_certificate`: the peer did not show a certificate.
 */
export type TlsRefusal =
  CertificateRefusal | 'not_tls' | typeof PROXY_PROTOCOL | 'tls_failed' | 'no_certificate' | LinkRefusal;

export interface TlsGateOptions {
  readonly tls: MeshTls;
  /** Called with a connection of a node of this mesh. */
  readonly accept: (socket: TLSSocket) => void;
  /** Takes a link, or returns why it is refused. Only a relay has this function. */
  readonly acceptLink?: ((link: AcceptedSocket) => LinkRefusal | undefined) | undefined;
  /** Only a replica that takes calls from its siblings has this acceptor. */
  readonly siblings?: SiblingAcceptor | undefined;
  readonly refused: (reason: TlsRefusal, remote: string, detail: string) => void;
}

interface Guest extends ProvenPeer {
  readonly socket: TLSSocket;
}

/**
 * Makes the TLS handshakes of the gossip port, and accepts only nodes that have a valid certificate. Its TLS server
 * never listens: it gets the connections from `GossipListener`, so that the listener's limits also apply during the
 * handshake.
 */
export class TlsGate {
  readonly #options: TlsGateOptions;
  readonly #server: Server;
  readonly #handshakes: FairHandshakes;
  readonly #guests = new Map<string, Guest>();
  readonly #stopChecks = everySecond(() => this.#closeExpired());

  constructor(options: TlsGateOptions) {
    const { tls } = options;
    this.#options = options;
    this.#server = createServer({
      ...tls.current.credentials.tls,
      ALPNProtocols: [
        EXCHANGE_PROTOCOL,
        ...(options.siblings === undefined ? [] : [SIBLING_PROTOCOL]),
        ...(options.acceptLink === undefined ? [] : LINK_PROTOCOLS),
        'h2',
      ],
      requestCert: true,
      // `#admit` checks the certificate. Node.js would accept certificates that the mesh must refuse, and would close a
      // refused connection without giving a reason.
      rejectUnauthorized: false,
      handshakeTimeout: HANDSHAKE_TIMEOUT_MS,
    });
    this.#handshakes = new FairHandshakes((socket, charge) => this.#begin(socket, charge));
    tls.onChange(() => {
      this.#server.setSecureContext(tls.current.credentials.tls);
      void this.#checkAll();
    });
  }

  /** Stops the periodic check of certificates. It must be called when the server has stopped. */
  close(): void {
    this.#stopChecks();
  }

  /** Takes a new TCP connection. It is queued for its TLS handshake, or refused if it does not begin with one. */
  take(socket: Socket): void {
    judgeFirstBytes(socket, tlsVerdict, (isAccepted, head) => {
      if (isAccepted) {
        // Ignore errors while the connection waits for its handshake.
        socket.on('error', ignore);
        this.#handshakes.add(socket);
        return;
      }
      // Queue the refusal in `Turns`, because thousands of such connections may arrive at once.
      this.#options.tls.turns.take({ untakenBytes: 0, waiting: new Set() }, () => this.#refusePlaintext(socket, head));
    });
  }

  /** The node whose certificate a connection uses. */
  ownerOf(remote: string): NodeId {
    return this.#guests.get(remote)?.id ?? NOBODY;
  }

  #refusePlaintext(socket: Socket, head: Buffer): void {
    if (isProxyHeader(head)) {
      this.#options.refused(PROXY_PROTOCOL, remoteOf(socket), PROXY_HEADER_SENT);
      turnAway(socket, PROXY_PROTOCOL);
    } else {
      const isAgent = head.toString('latin1', 0, PLAINTEXT_HTTP2.length) === PLAINTEXT_HTTP2;
      this.#refuse(
        socket,
        'not_tls',
        isAgent ? 'the other agent does not use TLS: give it a certificate too' : NOT_GOSSIP,
      );
    }
  }

  #begin(raw: Socket, charge: (ms: number) => void): void {
    const { tls, refused } = this.#options;
    const stream = new HandshakeStream(raw, tls.turns, charge);
    tls.turns.take(stream, () => {
      if (stream.destroyed) return;
      const server = withOwnListeners(this.#server);
      server.on('keylog', (line) => stream.noteSecret(line, 'CLIENT'));
      server.on('secureConnection', (socket) => this.#admit(socket, stream, raw));
      server.on('tlsClientError', (error, socket) => {
        // Do not report a refusal if the peer itself has reset the connection.
        if (!('code' in error) || error.code !== 'ECONNRESET') refused('tls_failed', remoteOf(raw), error.message);
        socket.destroy();
      });
      server.emit('connection', stream);
    });
  }

  #admit(socket: TLSSocket, stream: HandshakeStream, { remoteAddress, remotePort }: Socket): void {
    // Copy the remote address and port to the TLS socket. Node.js does that only if TLS runs directly on a TCP socket.
    Object.defineProperties(socket, { remoteAddress: { value: remoteAddress }, remotePort: { value: remotePort } });
    socket.on('error', ignore);
    const { siblings } = this.#options;
    if (siblings !== undefined && (siblings.isOnlyUse || socket.alpnProtocol === SIBLING_PROTOCOL)) {
      this.#admitSibling(socket, stream, siblings);
      return;
    }
    const isExchange = socket.alpnProtocol === EXCHANGE_PROTOCOL;
    const guest = this.#check(socket, isExchange);
    if (guest !== undefined && isExchange) {
      this.#exchange(guest, stream);
      return;
    }
    stream.secured(guest?.id);
    if (guest === undefined) return;
    const remote = remoteOf(socket);
    this.#guests.set(remote, guest);
    socket.once('close', () => this.#forget(remote, guest));
    if (linkKindOf(socket) === undefined) {
      this.#options.accept(socket);
      return;
    }
    const refusal = this.#options.acceptLink?.({ socket, peer: guest });
    if (refusal !== undefined) this.#refuse(socket, refusal, `"${guest.id}": ${LINK_REFUSALS.get(refusal)}`);
  }

  /**
   * Accepts the call of another replica of this member, and closes any other connection. The TLS handshake of another
   * member is charged to its client network like a failed one.
   */
  #admitSibling(socket: TLSSocket, stream: HandshakeStream, siblings: SiblingAcceptor): void {
    const guest = this.#check(socket, false);
    const isCall = guest?.id === this.#options.tls.id && socket.alpnProtocol === SIBLING_PROTOCOL;
    stream.secured(isCall ? guest.id : undefined);
    if (isCall) siblings.accept(socket);
    else if (guest !== undefined) socket.destroy();
  }

  /**
   * Serves an exchange of renewed certificates. Unless this node's own certificate has expired, it reads nothing from
   * the client, and the TLS handshake is charged to the client's network like a failed one.
   */
  #exchange(guest: Guest, stream: HandshakeStream): void {
    const { tls } = this.#options;
    const { hasExpired } = tls;
    stream.secured(hasExpired ? guest.id : undefined);
    serveExchange(guest.socket, tls, tls.checks.renewedCertificateFor(guest), hasExpired);
  }

  /** Checks the certificate of a connection. Returns the peer if it is valid, and otherwise refuses the connection. */
  #check(socket: TLSSocket, acceptsExpired: boolean): Guest | undefined {
    const certificate = peerCertificateOf(socket);
    if (certificate === undefined) {
      this.#refuse(socket, 'no_certificate', `no certificate was presented, so ${NOT_GOSSIP}`);
      return undefined;
    }
    const checked = this.#options.tls.checks.check(certificate, acceptsExpired);
    if (checked.ok) return { socket, certificate, ...checked.value };
    this.#options.refused(checked.error.code, remoteOf(socket), checked.error.detail);
    // Close with a delay, because the peer has finished its handshake and is sending already. An immediate close would
    // reset the connection, and the peer would not get the reason.
    turnAway(socket, checked.error.code);
    return undefined;
  }

  /** Closes a connection and tells the peer why, so that its log has the reason too. */
  #refuse(socket: Socket, reason: TlsRefusal, detail: string): void {
    this.#options.refused(reason, remoteOf(socket), detail);
    socket.write(refusalFrames(reason));
    socket.destroySoon();
  }

  #forget(remote: string, guest: Guest): void {
    if (this.#guests.get(remote) === guest) this.#guests.delete(remote);
  }

  #closeExpired(): void {
    const { tls } = this.#options;
    for (const guest of this.#guests.values()) if (tls.checks.isOver(guest)) guest.socket.destroy();
  }

  /** Closes the connections whose certificate the new CAs have not issued. */
  async #checkAll(): Promise<void> {
    let checks = 0;
    for (const guest of this.#guests.values()) {
      const checked = this.#options.tls.checks.checkAgain(guest);
      // Keep a connection whose certificate was only replaced. The peer may be renewing too, and has a minute to open a
      // new connection.
      if (!checked.ok && checked.error.code !== 'certificate_replaced') guest.socket.destroy();
      checks += 1;
      if (checks % CHECKS_AT_ONCE === 0) await nextTurn();
    }
  }
}

/**
 * Returns a TLS server for a single connection, which shares the secure context but has its own event listeners. The
 * events of a shared server give only the TLS socket, from which the underlying stream cannot be found. A `TLSSocket`
 * that is constructed directly is no alternative, because it hides all errors after the handshake.
 */
function withOwnListeners(shared: Server): Server {
  const server = Object.create(shared) as Server;
  Reflect.apply(EventEmitter, server, []);
  for (const begin of shared.listeners('connection')) server.on('connection', begin as () => void);
  return server;
}

/** Whether a connection begins with a TLS handshake. */
export function isHandshake(head: Buffer): boolean {
  return head[0] === HANDSHAKE_RECORD;
}

/**
 * Accepts a connection once its first TLS record is complete, so that no handshake costs CPU time before that. A
 * correct client waits for the response to that record, so a connection that has sent more than
 * {@link MAX_HANDSHAKE_BYTES} is refused.
 */
function tlsVerdict(head: Buffer): FirstBytesVerdict {
  if (!isHandshake(head) || head.length > MAX_HANDSHAKE_BYTES) return 'refused';
  if (head.length < RECORD_HEAD_BYTES) return 'unknown';
  const length = RECORD_HEAD_BYTES + head.readUInt16BE(3);
  return head.length < Math.min(length, MAX_HANDSHAKE_BYTES) ? 'unknown' : 'accepted';
}

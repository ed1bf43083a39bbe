import type { X509Certificate } from 'node:crypto';
import type { Socket } from 'node:net';
import type { ExchangeFailure } from '../../gossip/contract/input.ts';
import type { HostPort } from '../../platform/net/address.ts';
import { dial, type HttpProxy, startTls } from '../../platform/net/dial.ts';
import { type DialStep, timeoutReason } from '../../platform/net/dial-step.ts';
import { failureReason } from '../../platform/net/failure-reason.ts';
import { GOSSIP_KEEP_ALIVE_MS } from '../../platform/net/keep-alive.ts';
import { peerCertificateOf } from '../../platform/net/peer-certificate.ts';
import { ProxyError } from '../../platform/net/proxy.ts';
import { TargetRefused } from '../../platform/net/proxy-handshake.ts';
import type { CertificateRefusal, CertifiedNode } from '../../platform/security/certificate.ts';
import { HandshakeStream } from '../tls/handshake-stream.ts';
import type { MeshTls } from '../tls/mesh-tls.ts';
import { CAUSES, firstBytesCause, handshakeCause } from './causes.ts';
import { Deadlines } from './deadlines.ts';
import { formatPeerAddress } from './peer-address.ts';
import { lookUp } from './resolver.ts';

/**
 * Why the connection to a peer was closed.
 *
 * - `refused_by_peer`: the peer has refused the certificate of this node.
 * - `tls_terminated`: the certificate belongs to a web server, such as an ingress.
 */
export type PeerRefusal = CertificateRefusal | 'refused_by_peer' | 'tls_terminated';

/** The failures of a connection that suggest that no agent runs at the address. */
export type Rejection = Extract<ExchangeFailure, 'connection_refused' | 'closed'>;

/** A node that has proven its id in a TLS handshake. */
export interface ProvenPeer extends CertifiedNode {
  readonly certificate: X509Certificate;
}

/** A connection that the peer has opened, after the TLS handshake. */
export interface AcceptedSocket {
  readonly socket: Socket;
  readonly peer: ProvenPeer;
}

export interface PeerSocketOptions {
  readonly proxy?: HttpProxy | undefined;
  /**
   * The IP address to connect to, if the host is a name that was resolved already. TLS and `:authority` still get the
   * name.
   */
  readonly ip?: string | undefined;
  /** The certificates of the mesh; absent: plaintext. */
  readonly tls?: MeshTls | undefined;
  /** What to offer by ALPN. Default: `h2`. */
  readonly protocols?: readonly string[];
  /** Whether to accept a peer's certificate that has expired. Only the exchange of renewed certificates does. */
  readonly acceptsExpired?: boolean;
  /**
   * Called if the peer's certificate is not valid, or if the peer refuses this node's certificate. The connection then
   * ends.
   */
  readonly distrusted?: (reason: PeerRefusal, detail: string) => void;
  /** Called if the proxy fails to open a tunnel. */
  readonly proxyFailed?: (error: ProxyError) => void;
}

/**
 * The callbacks of a {@link PeerSocket}. None is called before its constructor has returned, or after
 * {@link PeerSocket.destroy}.
 */
export interface PeerSocketEvents {
  /** Called when the socket is connected and, with TLS, the peer has proven to be a node of the mesh. */
  readonly ready: (socket: Socket) => void;
  /** Called when the connection has failed or closed. The owner must then call {@link PeerSocket.destroy}. */
  readonly failed: (cause: string) => void;
}

/**
 * The socket to a peer: it dials, makes the TLS handshake, checks the certificate, and explains failures. Its owner
 * sets the deadlines.
 */
export class PeerSocket {
  readonly deadlines = new Deadlines();
  readonly #options: PeerSocketOptions;
  readonly #events: PeerSocketEvents;
  #dialing: AbortController | undefined;
  #socket: Socket | undefined;
  #peer: ProvenPeer | undefined;
  #step: DialStep = { kind: 'response' };
  #isUp = false;
  #isDestroyed = false;
  #rejection: Rejection | undefined;
  /** Whether the other side has sent a byte; undefined until it has accepted the connection. */
  #hasResponded: (() => boolean) | undefined;
  /** The certificate with which this node has dialled. */
  #presented: X509Certificate | undefined;

  constructor(target: HostPort | AcceptedSocket, options: PeerSocketOptions, events: PeerSocketEvents) {
    this.#options = options;
    this.#events = events;
    if ('socket' in target) {
      this.#hasResponded = () => true;
      this.#peer = target.peer;
      this.#use(target.socket);
      queueMicrotask(() => this.#ready(target.socket));
      return;
    }
    const { proxy, ip = target.host } = options;
    this.#dialing = new AbortController();
    const route = {
      proxy,
      lookup: lookUp,
      keepAliveMs: GOSSIP_KEEP_ALIVE_MS,
      onStep: (step: DialStep) => this.#begin(step),
    };
    dial({ host: ip, port: target.port }, { ...route, signal: this.#dialing.signal })
      .then((socket) => this.#secure(socket, target))
      .catch((error: Error) => this.fail(error));
  }

  /** The node that the peer's certificate belongs to; undefined without TLS and before the handshake. */
  get peer(): ProvenPeer | undefined {
    return this.#peer;
  }

  /** Whether the peer has spoken HTTP/2. */
  get isUp(): boolean {
    return this.#isUp;
  }

  get bytesRead(): number {
    return this.#socket?.bytesRead ?? 0;
  }

  /** How the connection has failed, if the failure suggests that no agent runs at the address. */
  get rejection(): Rejection | undefined {
    return this.#rejection;
  }

  /** What the connection waits for. */
  get step(): DialStep {
    return this.#step;
  }

  /** Why the peer has not responded so far. */
  get timeoutCause(): string {
    const { kind, hop } = this.#step;
    return kind === 'tls' && hop === 'proxy' ? CAUSES.noTlsToProxy : timeoutReason(this.#step);
  }

  markUp(): void {
    this.#isUp = true;
    this.deadlines.noteOpen();
  }

  /**
   * Reports the failure of the connection to the owner, with its likely cause.
   *
   * @param error absent if the connection has closed without one
   */
  fail(error?: NodeJS.ErrnoException): void {
    if (this.#isDestroyed) return;
    if (error instanceof ProxyError) this.#options.proxyFailed?.(error);
    const cause = this.#causeOfFailure(error);
    if (error?.code === 'ECONNREFUSED' && this.#options.proxy === undefined) this.#rejection = 'connection_refused';
    // If a proxy reports a refused connection, its firewall may be the cause. So this counts only as `closed`, like a
    // close by a load balancer.
    else if (cause === CAUSES.closed || error instanceof TargetRefused) this.#rejection = 'closed';
    this.#events.failed(cause);
  }

  distrust(reason: PeerRefusal, detail: string): void {
    if (this.#isDestroyed) return;
    // Do not report the refusal of a certificate that this node has replaced meanwhile, because it says nothing about
    // the new one.
    const present = this.#presented && this.#options.tls?.current.credentials.certificate;
    const isOutdated = reason === 'refused_by_peer' && present?.fingerprint256 !== this.#presented?.fingerprint256;
    if (!isOutdated) this.#options.distrusted?.(reason, detail);
    this.#events.failed(detail);
  }

  destroy(): void {
    this.#isDestroyed = true;
    if (this.#socket === undefined) this.#dialing?.abort();
    else this.#socket.destroy();
  }

  #begin(step: DialStep): void {
    this.#step = step;
    this.deadlines.noteStep();
  }

  /**
   * Makes a socket the current one, and reports its errors and its close as failures.
   *
   * @param hasUnread whether received bytes still wait for TLS. The close is then left to the TLS socket, because those
   *   bytes may hold the reason of a refusal.
   */
  #use(socket: Socket, hasUnread = (): boolean => false): void {
    this.#socket = socket;
    socket.on('error', (error) => this.fail(error));
    socket.on('close', () => {
      if (!hasUnread()) this.fail();
    });
  }

  #ready(socket: Socket): void {
    if (this.#isDestroyed) return;
    this.#begin({ kind: 'response' });
    this.#events.ready(socket);
  }

  #causeOfFailure(error: NodeJS.ErrnoException | undefined): string {
    const { tls, proxy } = this.#options;
    if (this.#hasResponded === undefined) {
      // A reset means that the connection was accepted and closed, even if it arrives before this process has seen the
      // connection open.
      return error?.code === 'ECONNRESET' && proxy === undefined ? CAUSES.closed : failureReason(error, '');
    }
    if (this.#isUp || this.#peer !== undefined) {
      return error === undefined || error.code === 'EPIPE' ? 'the connection was closed' : failureReason(error, '');
    }
    if (!this.#hasResponded()) return CAUSES.closed;
    return tls === undefined ? CAUSES.notHttp2 : handshakeCause(error);
  }

  /** Makes the TLS handshake, if the mesh has certificates, and checks that a node of the mesh has answered. */
  #secure(connection: Socket, place: HostPort): void {
    const { tls, ip, protocols = ['h2'] } = this.#options;
    if (this.#isDestroyed) {
      connection.destroy();
      return;
    }
    // Do not count the bytes that a proxy has already sent as a response of the peer.
    const before = connection.bytesRead - connection.readableLength;
    this.#hasResponded = () => connection.bytesRead > before;
    if (tls === undefined) {
      this.#use(connection);
      this.#ready(connection);
      return;
    }
    this.#use(connection, () => stream.waiting.size > 0);
    this.#begin({ kind: 'tls' });
    connection.once('data', (head: Buffer) => {
      const cause = firstBytesCause(head);
      if (cause !== undefined && !this.#isDestroyed) this.#events.failed(cause);
    });
    const stream = new HandshakeStream(connection, tls.turns);
    this.#presented = tls.current.credentials.certificate;
    const socket = startTls(stream, place.host, {
      secureContext: tls.current.context,
      ALPNProtocols: [...protocols],
      // The certificate is checked below instead, because it names a node and not an address.
      rejectUnauthorized: false,
    });
    this.#use(socket);
    socket.on('keylog', (line: Buffer) => stream.noteSecret(line, 'SERVER'));
    socket.once('secureConnect', () => {
      const certificate = peerCertificateOf(socket);
      // A server without a certificate has failed the handshake.
      if (certificate === undefined) return;
      const checked = tls.checks.check(certificate, this.#options.acceptsExpired);
      stream.secured(checked.ok ? checked.value.id : undefined);
      if (!checked.ok) {
        const { code, detail } = checked.error;
        if (code === 'certificate_expired') {
          tls.expiredPeers.notify({ address: formatPeerAddress({ place, ip }), certificate });
        }
        // A certificate without a URI belongs to a web server, because every node's certificate has one, whichever CA
        // has issued it.
        const isForeign =
          code === 'certificate_unknown_issuer' && certificate.subjectAltName?.includes('URI:') !== true;
        if (isForeign) this.distrust('tls_terminated', CAUSES.terminatesTls);
        else this.distrust(code, detail);
        return;
      }
      this.#peer = { ...checked.value, certificate };
      this.#ready(socket);
    });
  }
}

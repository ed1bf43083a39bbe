// oxlint-disable-next-line no-restricted-imports -- Each session is given a connection of the dialer.
import { type ClientHttp2Session, connect as connectHttp2, constants } from 'node:http2';
import type { Socket } from 'node:net';
import { status } from '@grpc/grpc-js';
import type { Millis, NodeId } from '../../base/brands.ts';
import { formatHostPort, type HostPort } from '../../platform/net/address.ts';
import { joinBuffered } from '../../platform/net/buffered.ts';
import type { DialStep } from '../../platform/net/dial-step.ts';
import { CAUSES } from '../socket/causes.ts';
import type { Deadlines } from '../socket/deadlines.ts';
import { type AcceptedSocket, PeerSocket, type PeerSocketOptions, type Rejection } from '../socket/peer-socket.ts';
import { PROXY_PROTOCOL } from '../socket/turn-away.ts';
import { refusedCertificate } from '../tls/refusals.ts';
import { GrpcCall, type GrpcCallEvents } from './call.ts';
import { WINDOW_BYTES } from './options.ts';

/**
 * How many unexpected frames (pings, settings, unmatched responses) a peer may send between two expected responses. A
 * correct peer sends only a few.
 */
const MAX_UNASKED = 1_000;
/** Bytes that a peer may send in a second. The largest answer has 1 MiB, and two or three may arrive together. */
const MAX_BYTES_A_SECOND = 8 << 20;
/** Memory limit of an HTTP/2 session, unsent requests included. */
const SESSION_MEMORY_MB = 64;

/**
 * A placeholder for the URL that `node:http2` requires. The real address is not used, because some valid host names
 * make `node:http2` throw. Each call sends its own `:authority`.
 */
const ANY_URL = 'http://peer';

/**
 * The time without a response after which a connection counts as idle. The connection to the node's successor in the
 * ring gets a response every 2 s, and so is not idle.
 */
const IDLE_MS = 3_000;

/** The result of a ping. */
export type LinkState = 'alive' | 'silent' | 'closed';

/** A successful response. `sender` is the node that the peer's certificate belongs to, or undefined without TLS. */
export type Answer = { readonly ok: true; readonly bytes: Buffer; readonly sender: NodeId | undefined };

/** The result of a call: a response or a gRPC status. */
export type Reply = Answer | { readonly ok: false; readonly code: status; readonly detail: string };

/** The headers that a call has in addition to gRPC's own. */
export type CallHeaders = Readonly<Record<string, string>>;

export interface GrpcConnectionOptions extends PeerSocketOptions {
  /** How long the peer may take to answer as an HTTP/2 server. */
  readonly connectTimeout: Millis;
  /** Called when the peer has responded as an HTTP/2 server. */
  readonly up?: () => void;
  /** Called when the peer has violated the protocol. `ended` is called next. */
  readonly misbehaved?: () => void;
  /** Called when the connection has closed, whichever side closed it. */
  readonly ended?: (cause: string) => void;
}

/**
 * A gRPC client with one connection, which {@link destroy} closes at once. The clients of grpc-js are not used because
 * they do not expose their sockets: a socket that waits for a silent peer outlives its client and keeps the process
 * from exiting.
 *
 * Until the peer has responded, this client sends only a TLS handshake and the first frames of HTTP/2, because an
 * announced address may belong to any host.
 *
 * A node also needs its own sockets to tell a refusal from silence, to limit what the other side sends, and to drop a
 * connection whose certificate expires. This client has no compression, retries or load balancing.
 */
export class GrpcConnection {
  readonly #authority: string;
  readonly #options: GrpcConnectionOptions;
  readonly #socket: PeerSocket;
  readonly #cancelConnectDeadline: () => void;
  readonly #calls = new Set<GrpcCall>();
  #session: ClientHttp2Session | undefined;
  #isClosing = false;
  #isOver = false;
  #stalledIn: DialStep | undefined;
  #unasked = 0;
  #bytesRead = 0;
  #answeredAt = performance.now();
  #ping: { readonly result: Promise<LinkState>; readonly settle: (state: LinkState) => void } | undefined;

  /** @param target the address to dial, or the link of an outbound member */
  constructor(target: HostPort | AcceptedSocket, options: GrpcConnectionOptions) {
    this.#authority = 'socket' in target ? 'link' : formatHostPort(target);
    this.#options = options;
    this.#socket = new PeerSocket(target, options, {
      ready: (socket) => this.#greet(socket),
      failed: (cause) => this.abort(cause),
    });
    this.#cancelConnectDeadline = this.deadlines.start(options.connectTimeout, () => {
      this.#stalledIn = this.#socket.step;
      this.abort(this.timeoutCause);
    });
  }

  get deadlines(): Deadlines {
    return this.#socket.deadlines;
  }

  /** The step in which the opening of the connection, or the latest unary call, has missed its deadline. */
  get stalledIn(): DialStep | undefined {
    return this.#stalledIn;
  }

  /** Whether the connection accepts new calls. */
  get isOpen(): boolean {
    return !this.#isClosing;
  }

  /** Whether the peer has answered as an HTTP/2 server. */
  get isUp(): boolean {
    return this.#socket.isUp;
  }

  /** Whether the connection has been unused for so long that the network may have forgotten it. */
  get isIdle(): boolean {
    return this.#socket.isUp && performance.now() - this.#answeredAt > IDLE_MS;
  }

  /**
   * The cause to report for a call that misses its deadline now. It names the step that the connection is waiting for.
   */
  get timeoutCause(): string {
    return this.#socket.timeoutCause;
  }

  get rejection(): Rejection | undefined {
    return this.#socket.rejection;
  }

  /** The node that the peer's certificate belongs to; undefined without TLS and before the handshake. */
  get peer(): NodeId | undefined {
    return this.#socket.peer?.id;
  }

  get bytesRead(): number {
    return this.#socket.bytesRead;
  }

  /** Bytes of requests that wait because the peer does not read. */
  get unsentBytes(): number {
    let bytes = 0;
    for (const call of this.#calls) bytes += call.unsentBytes;
    return bytes;
  }

  /** Starts a call. */
  open(path: string, events: GrpcCallEvents, headers: CallHeaders = {}): GrpcCall {
    const all = {
      ...headers,
      ':method': 'POST',
      ':path': path,
      ':authority': this.#authority,
      'content-type': 'application/grpc',
      te: 'trailers',
    };
    const call = new GrpcCall(all, events, {
      over: () => this.#callOver(call),
      unasked: () => this.countUnexpected(),
      misbehaved: (detail) => this.closeForViolation(detail),
    });
    this.#calls.add(call);
    if (this.#isClosing) failSoon(call);
    else if (this.#socket.isUp) this.#begin(call);
    return call;
  }

  /** Makes a unary call. Never rejects. */
  async ask(path: string, message: Buffer, timeout: Millis, headers?: CallHeaders): Promise<Reply> {
    return new Promise((resolve) => {
      let answer: Buffer | undefined;
      const sentAt = performance.now();
      const settle = (reply: Reply): void => {
        cancelDeadline();
        resolve(reply);
      };
      const events: GrpcCallEvents = {
        message: (bytes) => {
          if (answer === undefined) this.noteAnswer(sentAt);
          else this.countUnexpected();
          answer ??= bytes;
        },
        ended: (code, detail) => {
          if (code === status.OK && answer !== undefined) settle({ ok: true, bytes: answer, sender: this.peer });
          else settle({ ok: false, code: code === status.OK ? status.INTERNAL : code, detail });
        },
      };
      const cancelDeadline = this.deadlines.start(timeout, () => {
        this.#stalledIn = this.#socket.step;
        call.fail(status.DEADLINE_EXCEEDED, this.timeoutCause);
      });
      const call = this.open(path, events, headers);
      call.write(message);
      call.finish();
    });
  }

  /** Sends an HTTP/2 ping, unless one is on its way. Never rejects. */
  async ping(timeout: Millis): Promise<LinkState> {
    if (this.#session === undefined || this.#session.destroyed) return 'closed';
    if (this.#ping !== undefined) return this.#ping.result;
    const { promise: result, resolve } = Promise.withResolvers<LinkState>();
    const settle = (state: LinkState): void => {
      clearTimeout(deadline);
      if (this.#ping?.result === result) this.#ping = undefined;
      resolve(state);
    };
    // Let pending I/O run before the ping counts as unanswered. After a pause of this process, timers fire before the
    // acknowledgement is read.
    const deadline = setTimeout(() => setImmediate(settle, 'silent'), timeout);
    this.#ping = { result, settle };
    this.#session.ping((error) => settle(error === null ? 'alive' : 'closed'));
    return result;
  }

  /**
   * Notes an expected response, which resets the count of unexpected frames and gives a sample of the round-trip time.
   *
   * @param sentAt the monotonic time at which the request was sent
   */
  noteAnswer(sentAt: number): void {
    this.#unasked = 0;
    this.#answeredAt = performance.now();
    this.deadlines.noteResponse(this.#answeredAt - sentAt);
  }

  /** Counts an unexpected frame or answer. Too many of them between two expected answers close the connection. */
  countUnexpected(): void {
    this.#unasked += 1;
    if (this.#unasked > MAX_UNASKED) this.closeForViolation('too many unexpected frames or responses');
  }

  /**
   * Closes the connection if the peer sends too many bytes, or if its certificate has expired or was replaced or
   * revoked. It must be called once a second. Bytes are counted because most frames of a flood are visible only to the
   * HTTP/2 library, where they still cost time.
   */
  checkPeer(): void {
    const { peer, bytesRead } = this.#socket;
    if (peer !== undefined && this.#options.tls?.checks.isOver(peer) === true) {
      this.abort('the certificate of the other agent has expired, or was replaced or revoked');
    }
    if (bytesRead - this.#bytesRead > MAX_BYTES_A_SECOND) this.closeForViolation('too many bytes');
    this.#bytesRead = bytesRead;
    // Forgive one unexpected frame each second. Otherwise the server's keepalive pings would add up on an unused
    // connection.
    if (this.#unasked > 0) this.#unasked -= 1;
  }

  /** Closes the connection after a protocol violation by the peer. */
  closeForViolation(detail: string): void {
    if (this.#isOver) return;
    this.#options.misbehaved?.();
    this.#end(status.INTERNAL, detail);
  }

  /** Accepts no more calls, and closes after the running ones. */
  close(): void {
    this.#isClosing = true;
    if (this.#calls.size === 0) this.destroy();
  }

  /** Closes the connection at once. Running calls fail. */
  destroy(): void {
    this.#end(status.CANCELLED, 'the connection was closed');
  }

  /** Closes a broken connection at once. Running calls fail with `UNAVAILABLE` and this cause. */
  abort(cause: string): void {
    this.#end(status.UNAVAILABLE, cause);
  }

  #greet(socket: Socket): void {
    const session = connectHttp2(ANY_URL, {
      createConnection: () => socket,
      settings: { enablePush: false, initialWindowSize: WINDOW_BYTES },
      maxSessionMemory: SESSION_MEMORY_MB,
    });
    joinBuffered(socket);
    this.#session = session;
    session.on('connect', () => session.setLocalWindowSize(WINDOW_BYTES));
    session.on('error', (error) => this.#socket.fail(error));
    session.on('close', () => this.#socket.fail());
    session.on('goaway', (code, _last, reason) => {
      if (code === constants.NGHTTP2_INADEQUATE_SECURITY) {
        const { tls } = this.#options;
        const detail =
          tls === undefined
            ? 'the other agent uses certificates, and this agent has none: see --gossip-tls-cert'
            : refusedCertificate(String(reason), tls.id);
        tls?.noteRefusal(this.peer, String(reason));
        this.#socket.distrust('refused_by_peer', detail);
      } else if (String(reason) === PROXY_PROTOCOL) {
        this.abort(CAUSES.proxyProtocol);
      } else {
        this.close();
      }
    });
    session.on('ping', () => this.countUnexpected());
    session.on('altsvc', () => this.countUnexpected());
    // Treat an ORIGIN frame as a violation. gRPC needs none, and Node.js would keep every announced origin in memory.
    session.on('origin', () => this.closeForViolation('the other agent announced different origins'));
    session.on('remoteSettings', () => {
      if (this.#socket.isUp) this.countUnexpected();
      else this.#beginAll();
    });
  }

  #beginAll(): void {
    this.#socket.markUp();
    this.#options.tls?.revocationNotices.noteAcceptance(this.peer);
    this.#cancelConnectDeadline();
    this.#options.up?.();
    for (const call of this.#calls) this.#begin(call);
  }

  #begin(call: GrpcCall): void {
    // The session may be closed before it emits `close`.
    if (this.#session === undefined || this.#session.closed || this.#session.destroyed) {
      this.#isClosing = true;
      failSoon(call);
    } else {
      call.begin(this.#session);
    }
  }

  #callOver(call: GrpcCall): void {
    this.#calls.delete(call);
    if (this.#isClosing && this.#calls.size === 0) this.destroy();
  }

  #end(code: status, detail: string): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#isClosing = true;
    this.#cancelConnectDeadline();
    this.#ping?.settle('closed');
    for (const call of this.#calls) call.fail(code, detail);
    // Destroy the session, because `close` would wait until the peer has read all unsent data, which a frozen peer
    // never does.
    this.#session?.destroy();
    this.#socket.destroy();
    this.#options.ended?.(detail);
  }
}

/** Fails a call after {@link GrpcConnection.open} has returned it, because its caller cannot handle an earlier end. */
function failSoon(call: GrpcCall): void {
  setImmediate(() => call.fail(status.UNAVAILABLE, 'the connection was closed'));
}

import { status } from '@grpc/grpc-js';
import { type Millis, millis } from '../../base/brands.ts';
import { MAX_DISTANCE_ALLOWANCE_MS } from '../../gossip/contract/config.ts';
import type { Connection } from '../../gossip/contract/effect.ts';
import type { Envelope } from '../../gossip/contract/messages.ts';
import type { DialStep } from '../../platform/net/dial-step.ts';
import { CallStream } from './call-stream.ts';
import type { Answer, CallHeaders, Reply } from './connection.ts';
import { LastErrors } from './last-errors.ts';
import { type CallOutcome, decodedAnswer, failureOf } from './outcome.ts';
import { type Peer, PooledPeers, type PooledPeersOptions } from './pooled-peers.ts';
import type { GossipMethod, Incoming } from './service.ts';
import { StaleConnections } from './stale-connections.ts';

/** Consecutive missed deadlines, without even a late answer, after which the next call opens a new connection. */
export const MISSED_DEADLINES = 3;
/**
 * Extra time for {@link ClientPool.examine}, because the peer may make a call of its own before it responds, perhaps
 * over a new connection.
 */
const CALL_BACK_MS = 5_000;
/**
 * A header that makes a test request larger than an Ethernet packet, as real gossip messages are. HPACK does not
 * compress the character `~`.
 */
const PADDING: CallHeaders = { 'muster-padding': '~'.repeat(3_000) };
const HELD_BACK = {
  ok: false,
  reason: 'unreachable',
  detail: 'too many connections there have failed',
  wasHeldBack: true,
} as const;

export interface ClientPoolOptions extends PooledPeersOptions {
  /** Whether heartbeats and diffs go over one open stream per peer. Default: true. */
  readonly streams?: boolean;
}

export interface CallOptions<Response> {
  /**
   * Called with a response that arrives after the deadline. It is never called for a unary call over a pooled
   * connection, which is cancelled at its deadline.
   */
  readonly late?: (answer: Incoming<Response>) => void;
  /** Extra headers for a unary call. They are ignored if the request goes over a stream. */
  readonly headers?: CallHeaders | undefined;
}

interface Sent {
  readonly bytes: Buffer;
  readonly headers: CallHeaders | undefined;
  readonly late: (answer: Answer) => void;
}

/**
 * Makes calls to peers over the connections of {@link PooledPeers}. It closes a failed connection at once and opens a
 * new one for the next call, so no transport backoff delays the contact with a peer that returns. One or two missed
 * deadlines do not close a connection: on a link that loses packets an old connection recovers sooner than a new one is
 * set up, and an overloaded peer has to answer the earlier requests in any case.
 */
export class ClientPool {
  readonly lastErrors = new LastErrors();
  readonly #peers: PooledPeers;
  readonly #stale: StaleConnections;
  readonly #timeout: Millis;
  /** How long a connection may take to open, and how long a call over a new connection waits for a late response. */
  readonly #patience: Millis;
  readonly #options: ClientPoolOptions;

  /** @param timeout deadline of every call */
  constructor(timeout: Millis, options: ClientPoolOptions = {}) {
    this.#timeout = timeout;
    this.#patience = millis(Math.max(MISSED_DEADLINES * timeout, MAX_DISTANCE_ALLOWANCE_MS));
    this.#options = options;
    this.#stale = new StaleConnections(timeout);
    this.#peers = new PooledPeers(this.#patience, options);
  }

  /** Calls a peer. Never rejects: a failure is an outcome. */
  async call<Request, Response extends Envelope>(
    method: GossipMethod<Request, Response>,
    address: string,
    connection: Connection,
    request: Request,
    options: CallOptions<Response> = {},
  ): Promise<CallOutcome<Response>> {
    const attempt = async (peer: Peer | undefined): Promise<CallOutcome<Response>> =>
      this.#callOver(peer, method, address, connection, request, options);
    const peer = connection === 'fresh' ? this.#peers.connect(address) : this.#peers.take(address);
    const repeat = async (): Promise<CallOutcome<Response>> => {
      if (this.#peers.holds(address, peer)) this.#peers.drop(address);
      return attempt(this.#peers.take(address));
    };
    const mayBeStale = peer?.missed === 0 && peer.connection.isIdle;
    const first = attempt(peer);
    const outcome = await (mayBeStale
      ? this.#stale.guard(peer.connection, first, repeat, method.waits === true)
      : first);
    if (outcome.ok || method.waits !== true) this.lastErrors.noteCall(address, outcome);
    return outcome;
  }

  /**
   * Tests a peer for `muster doctor` with one large call over a separate connection. The connection has the same limits
   * as a node's, and a late response counts as a success, so the test fails only where a node would not get through
   * either. It never rejects.
   */
  async examine<Request, Response extends Envelope>(
    method: GossipMethod<Request, Response>,
    address: string,
    request: Request,
  ): Promise<CallOutcome<Response> & { readonly stalledIn?: DialStep | undefined; readonly lacksMethod?: boolean }> {
    const connection = this.#peers.connect(address)?.connection;
    if (connection === undefined) return HELD_BACK;
    const timeout = millis(this.#patience + CALL_BACK_MS);
    const reply = await connection.ask(method.path, method.requestSerialize(request), timeout, PADDING);
    connection.close();
    if (reply.ok) return { ok: true, answer: decodedAnswer(method, reply) };
    return { ...failureOf(reply), stalledIn: connection.stalledIn, lacksMethod: reply.code === status.UNIMPLEMENTED };
  }

  /** Whether the peer has answered over the connection that the next call would use. */
  isConnected(address: string): boolean {
    return this.#peers.isConnected(address);
  }

  /** Aborts the running calls and closes all connections. Later calls fail at once. */
  close(): void {
    this.#peers.close();
  }

  async #callOver<Request, Response extends Envelope>(
    peer: Peer | undefined,
    method: GossipMethod<Request, Response>,
    address: string,
    connection: Connection,
    request: Request,
    { late, headers }: CallOptions<Response>,
  ): Promise<CallOutcome<Response>> {
    if (this.#peers.isClosed) return { ok: false, reason: 'unreachable', detail: 'this agent has stopped' };
    if (peer === undefined) return HELD_BACK;
    const sent: Sent = {
      bytes: method.requestSerialize(request),
      headers,
      late: (answer) => {
        this.#stale.noteLateAnswer();
        late?.(decodedAnswer(method, answer));
      },
    };
    const reply =
      connection === 'fresh'
        ? await this.#callFresh(method.path, address, peer, sent)
        : await this.#callPooled(method, address, peer, sent);
    if (reply.ok) return { ok: true, answer: decodedAnswer(method, reply) };
    const failure = failureOf(reply);
    return { ...failure, reason: peer.connection.rejection ?? failure.reason };
  }

  /**
   * Calls over a new connection, which replaces the pooled one only once the peer has responded, because other calls
   * may still use the old one. At the deadline the caller gets a timeout, but the call keeps running for a while,
   * because on an overloaded machine a further attempt would be just as slow.
   */
  async #callFresh(path: string, address: string, fresh: Peer, { bytes, headers, late }: Sent): Promise<Reply> {
    return new Promise((resolve) => {
      let isOver = false;
      const cancelDeadline = fresh.connection.deadlines.start(this.#timeout, () => {
        isOver = true;
        resolve({ ok: false, code: status.DEADLINE_EXCEEDED, detail: fresh.connection.timeoutCause });
      });
      const ask = async (): Promise<void> => {
        const reply = await fresh.connection.ask(path, bytes, this.#patience, headers);
        cancelDeadline();
        // After a missed deadline, keep this connection only if no other attempt has connected meanwhile.
        const isNeeded = !isOver || !this.isConnected(address);
        if (reply.ok && isNeeded && fresh.connection.isOpen) {
          this.#peers.drop(address);
          this.#peers.keep(address, fresh);
        } else {
          fresh.connection.close();
        }
        if (!isOver) resolve(reply);
        else if (reply.ok) late(reply);
      };
      void ask();
    });
  }

  async #callPooled(
    { path, step, waits }: Pick<GossipMethod<never, never>, 'path' | 'step' | 'waits'>,
    address: string,
    peer: Peer,
    sent: Sent,
  ): Promise<Reply> {
    const { bytes, headers, late } = sent;
    if (step === undefined || this.#options.streams === false || peer.lacksStream === true) {
      const reply = await peer.connection.ask(path, bytes, this.#timeout, headers);
      const saysNothing = waits === true && !reply.ok && reply.code === status.DEADLINE_EXCEEDED;
      return saysNothing ? reply : this.#note(address, peer, reply);
    }
    peer.stream ??= this.#open(address, peer);
    const hearLate = (answer: Answer): void => {
      peer.missed = 0;
      late(answer);
    };
    const reply = await peer.stream.send({ step, message: bytes, timeout: this.#timeout, late: hearLate });
    if (reply.ok || reply.code !== status.UNIMPLEMENTED) return this.#note(address, peer, reply);
    return (await this.#repeatUnary(path, address, sent)) ?? reply;
  }

  /**
   * Repeats a request as a unary call, after the peer has refused the stream as unknown. Returns undefined if no
   * connection is available.
   */
  async #repeatUnary(path: string, address: string, { bytes, headers }: Sent): Promise<Reply | undefined> {
    // The connection that carried the stream may have been replaced or closed meanwhile.
    const peer = this.#peers.take(address);
    if (peer === undefined) return undefined;
    const reply = await peer.connection.ask(path, bytes, this.#timeout, headers);
    // A proxy that has no route for a while refuses both calls with 404, which must not turn the stream off.
    if (reply.ok) peer.lacksStream = true;
    return this.#note(address, peer, reply);
  }

  #open(address: string, peer: Peer): CallStream {
    return new CallStream(peer.connection, (code) => {
      peer.stream = undefined;
      if (code !== status.UNAVAILABLE || !this.#peers.holds(address, peer)) return;
      // The next call opens a new connection.
      this.#peers.drop(address);
      if (!this.#peers.isClosed && peer.connection.isUp) this.#options.disconnected?.(address);
    });
  }

  /**
   * Counts missed deadlines, and closes the connection if the reply shows that it is broken. A reply in which the peer
   * refuses the request leaves it open.
   */
  #note(address: string, peer: Peer, reply: Reply): Reply {
    const code = reply.ok ? status.OK : reply.code;
    peer.missed = code === status.DEADLINE_EXCEEDED ? peer.missed + 1 : 0;
    const broken = code === status.UNAVAILABLE || peer.missed >= MISSED_DEADLINES;
    if (broken && this.#peers.holds(address, peer)) this.#peers.drop(address);
    return reply;
  }
}

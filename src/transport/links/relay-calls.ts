import { status } from '@grpc/grpc-js';
import type { Millis } from '../../base/brands.ts';
import type { Envelope } from '../../gossip/contract/messages.ts';
import { PING } from '../alpn/link.ts';
import { CallStream } from '../grpc/call-stream.ts';
import { MISSED_DEADLINES } from '../grpc/client-pool.ts';
import type { Answer, LinkState } from '../grpc/connection.ts';
import { type CallOutcome, decodedAnswer, failureOf } from '../grpc/outcome.ts';
import type { GossipMethod, Incoming } from '../grpc/service.ts';
import { StaleConnections } from '../grpc/stale-connections.ts';
import type { PeerSocket } from '../socket/peer-socket.ts';
import { ReverseStream } from './reverse-stream.ts';

/**
 * Makes the calls of an outbound member to a relay over their link. If the link turns out to be silent, the call is
 * repeated over an ordinary connection. A link that the network has dropped is closed only after at least 10 s, and by
 * then the relay would have reported the member as failed.
 */
export class RelayCalls {
  readonly stream: ReverseStream;
  readonly #socket: PeerSocket;
  readonly #requests: CallStream;
  readonly #stale: StaleConnections;
  readonly #timeout: Millis;
  #ping: Promise<LinkState> | undefined;
  /** Consecutive missed deadlines, without even a late response. */
  #missed = 0;
  #isClosed = false;

  /** @param timeout deadline of every call */
  constructor(socket: PeerSocket, timeout: Millis) {
    this.stream = new ReverseStream(socket);
    this.#socket = socket;
    this.#requests = new CallStream(this.stream, () => (this.#isClosed = true));
    this.#stale = new StaleConnections(timeout);
    this.#timeout = timeout;
  }

  /**
   * Whether calls may use the link. It is false after the stream has ended, and after the link was found silent, until
   * a response arrives again.
   */
  get isUsable(): boolean {
    return !this.#isClosed && this.#missed < MISSED_DEADLINES;
  }

  /**
   * Makes a call over the link, which must be {@link isUsable}. It never rejects: a failure is an outcome.
   *
   * @param fallback makes the call over an ordinary connection
   */
  async call<Request, Response extends Envelope>(
    method: GossipMethod<Request, Response>,
    request: Request,
    fallback: () => Promise<CallOutcome<Response>>,
    late?: (answer: Incoming<Response>) => void,
  ): Promise<CallOutcome<Response>> {
    const ping = async (timeout: Millis): Promise<LinkState> =>
      (this.#ping ??= this.#sendPing(timeout).finally(() => (this.#ping = undefined)));
    const repeat = async (): Promise<CallOutcome<Response>> => {
      this.#missed = MISSED_DEADLINES;
      return fallback();
    };
    const first = this.#send(method, request, late);
    return this.#stale.guard({ ping, deadlines: this.#socket.deadlines }, first, repeat, method.waits === true);
  }

  async #send<Request, Response extends Envelope>(
    method: GossipMethod<Request, Response>,
    request: Request,
    late: ((answer: Incoming<Response>) => void) | undefined,
  ): Promise<CallOutcome<Response>> {
    const { step = 'probe', waits = false } = method;
    const takeLate = (answer: Answer): void => {
      this.#missed = 0;
      if (waits) return;
      this.#stale.noteLateAnswer();
      late?.(decodedAnswer(method, answer));
    };
    const message = method.requestSerialize(request);
    const reply = await this.#requests.send({ step, message, timeout: this.#timeout, late: takeLate });
    if (reply.ok || reply.code !== status.DEADLINE_EXCEEDED) this.#missed = 0;
    else if (!waits) this.#missed += 1;
    return reply.ok ? { ok: true, answer: decodedAnswer(method, reply) } : failureOf(reply);
  }

  /**
   * Checks the link with a ping message on the reverse stream, because grpc-js does not expose the session for an
   * HTTP/2 ping. Any received byte counts as a sign of life, since the response may wait behind a large message.
   */
  async #sendPing(timeout: Millis): Promise<LinkState> {
    if (this.#isClosed) return 'closed';
    const before = this.#socket.bytesRead;
    const reply = await this.#requests.send({ ...PING, timeout, late: () => (this.#missed = 0) });
    if (reply.ok) return 'alive';
    if (reply.code !== status.DEADLINE_EXCEEDED) return 'closed';
    // Let pending I/O run first. After a pause of this process, timers fire before the response is read.
    await new Promise((resolve) => setImmediate(resolve));
    return this.#socket.bytesRead > before ? 'alive' : 'silent';
  }
}

import { status } from '@grpc/grpc-js';
import { type Millis, millis } from '../../base/brands.ts';
import { remoteOf } from '../../platform/net/connections.ts';
import { linkKindOf, OPEN_TIMEOUT_MS, PING_AFTER_SECONDS, Silence } from '../alpn/link.ts';
import { CallStream } from '../grpc/call-stream.ts';
import { type Answer, GrpcConnection, type Reply } from '../grpc/connection.ts';
import type { GossipServer } from '../grpc/gossip-server.ts';
import type { GossipMethod } from '../grpc/service.ts';
import type { AcceptedSocket, ProvenPeer } from '../socket/peer-socket.ts';
import type { MeshTls } from '../tls/mesh-tls.ts';
import { MemberRequests } from './member-requests.ts';

/** While more bytes than this wait for a member, further calls fail unsent (backpressure). */
const MAX_UNSENT_BYTES = 128 << 10;
/** A link is closed if the member leaves bytes unread for this multiple of the time that it may stay silent. */
const STALL_FACTOR = 3;

export interface MemberLinkOptions {
  readonly tls: MeshTls;
  /** Deadline of every call. */
  readonly timeout: Millis;
  /** Handles a request of the member. */
  readonly serve: GossipServer['serveStep'];
  /** Called when the member has responded as an HTTP/2 server. */
  readonly up: () => void;
  readonly ended: (cause: string) => void;
}

/**
 * A relay's end of the link that an outbound member has opened to it. Missed deadlines do not close the link, because
 * the relay cannot dial the member to open another one.
 */
export class MemberLink {
  readonly peer: ProvenPeer;
  readonly #connection: GrpcConnection;
  readonly #timeout: Millis;
  readonly #silence = new Silence();
  readonly #requests: MemberRequests | undefined;
  #stream: CallStream | undefined;
  #stalledSeconds = 0;

  constructor(accepted: AcceptedSocket, { timeout, serve, ...options }: MemberLinkOptions) {
    this.peer = accepted.peer;
    this.#timeout = timeout;
    this.#connection = new GrpcConnection(accepted, { ...options, connectTimeout: millis(OPEN_TIMEOUT_MS) });
    if (linkKindOf(accepted.socket)?.isTwoWay !== true) return;
    const remote = remoteOf(accepted.socket);
    this.#requests = new MemberRequests(this.#connection, options.tls.turns, (request, send) =>
      serve(request, remote, send),
    );
  }

  /** Makes a call over the link. It never rejects: a failure is returned as a reply. */
  async call(
    { path, step }: Pick<GossipMethod<never, never>, 'path' | 'step'>,
    message: Buffer,
    late: (answer: Answer) => void,
  ): Promise<Reply> {
    if (this.#connection.unsentBytes > MAX_UNSENT_BYTES) {
      return { ok: false, code: status.DEADLINE_EXCEEDED, detail: 'the member does not read from its link' };
    }
    if (step === undefined) return this.#connection.ask(path, message, this.#timeout);
    this.#stream ??= new CallStream(this.#connection, () => (this.#stream = undefined));
    return this.#stream.send({ step, message, timeout: this.#timeout, late });
  }

  /**
   * Closes the link if the member has been silent or has not read for too long, and pings it after a shorter silence.
   * It must be called once a second.
   */
  check(silenceLimit: number): void {
    const connection = this.#connection;
    connection.checkPeer();
    const silence = this.#silence.check(connection.bytesRead);
    this.#stalledSeconds = connection.unsentBytes > 0 ? this.#stalledSeconds + 1 : 0;
    if (silence >= silenceLimit) {
      this.destroy(`the member has sent nothing for ${silence} s`);
    } else if (this.#stalledSeconds >= STALL_FACTOR * silenceLimit) {
      this.destroy(`the member has not read from its link for ${this.#stalledSeconds} s`);
    } else if (silence >= PING_AFTER_SECONDS) {
      void connection.ping(millis(silenceLimit * 1_000));
    }
  }

  /** Closes the link after its running calls. */
  close(): void {
    this.#stream?.close();
    this.#requests?.close();
    this.#connection.close();
  }

  /** Closes the link at once. Running calls fail. */
  destroy(cause: string): void {
    this.#connection.abort(cause);
  }
}

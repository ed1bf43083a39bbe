import type { Socket } from 'node:net';
import { ServerInterceptingCall, type ServerInterceptingCallInterface, type ServerInterceptor } from '@grpc/grpc-js';
import type { NodeId } from '../../base/brands.ts';
import { remoteOf } from '../../platform/net/connections.ts';
import { CALL_BYTES } from '../port/port-limits.ts';
import { type Sender, Turns } from '../turns.ts';
import { REVERSE_STEPS } from './service.ts';
import { refuseCompressed } from './workarounds.ts';

/** How long a peer may take to send a unary request, and to read a response. Correct callers give up much sooner. */
const PEER_TIMEOUT_MS = 30_000;
/**
 * How many calls a connection may start in one iteration of the event loop. Only about 8 can be open at once, so a peer
 * that exceeds this limit is just starting and cancelling calls.
 */
const MAX_CALLS_IN_TURN = 32;

/** The memory that this node holds for one connection. */
class Peer implements Sender {
  readonly socket: Socket;
  readonly node: NodeId | undefined;
  readonly waiting = new Set<() => void>();
  untakenBytes = 0;
  /** Bytes of complete messages that wait to be handled. */
  unhandledBytes = 0;
  calls = 0;
  /** The number of calls whose message may still be arriving. */
  receiving = 0;
  #callsInTurn = 0;
  /** The socket's `bytesRead` at the last moment when no message was incomplete. */
  #readWhole = 0;

  constructor(socket: Socket, node: NodeId | undefined) {
    this.socket = socket;
    this.node = node;
  }

  get heldBytes(): number {
    const unfinished = this.receiving === 0 ? 0 : this.socket.bytesRead - this.#readWhole;
    return unfinished + this.unhandledBytes + this.untakenBytes + this.calls * CALL_BYTES;
  }

  /**
   * Notes that a call begins to receive. If no other call is receiving, the count of incomplete bytes starts anew,
   * because the bytes of earlier messages that were refused halfway are no longer in memory.
   */
  startReceiving(): void {
    if (this.receiving === 0) this.#readWhole = this.socket.bytesRead;
    this.receiving += 1;
  }

  /** Counts a new call, and returns whether there are too many. */
  isFlooding(): boolean {
    if (this.#callsInTurn === 0) setImmediate(() => (this.#callsInTurn = 0));
    this.#callsInTurn += 1;
    return this.#callsInTurn > MAX_CALLS_IN_TURN;
  }

  /**
   * Notes that a message is complete, and restarts the count of incomplete bytes. The count stays while other calls are
   * receiving, since their messages may be incomplete.
   */
  received(): void {
    if (this.receiving <= 1) this.#readWhole = this.socket.bytesRead;
  }
}

/**
 * Why a call ended before a handler ran, or without the peer taking its answer.
 *
 * - `unread`: it ended before its message was read: too large for the transport, compressed, or cancelled by the
 *   caller.
 * - `stalled`: its message did not arrive in time, or its answer was not taken. The connection is closed.
 * - `too_many_calls`: the connection started too many calls at once. It is closed.
 */
export type CallRefusal = 'unread' | 'stalled' | 'too_many_calls';

export interface MeteredCallsOptions {
  /** Called when a complete message has arrived over a connection. */
  readonly used: (remote: string) => void;
  readonly refused: (reason: CallRefusal, remote: string) => void;
}

/** Measures the memory that the calls of each connection take, and handles their messages in {@link Turns}. */
export class MeteredCalls {
  readonly #peers = new Map<string, Peer>();
  readonly #turns: Turns;
  readonly #options: MeteredCallsOptions;

  constructor(options: MeteredCallsOptions, turns = new Turns()) {
    this.#options = options;
    this.#turns = turns;
  }

  /**
   * Registers a connection. Must be called before its first call.
   *
   * @param node the node that the peer's certificate belongs to; undefined without TLS
   * @returns a function that measures the memory held for the connection, in bytes
   */
  add(socket: Socket, node?: NodeId): () => number {
    const remote = remoteOf(socket);
    const peer = new Peer(socket, node);
    this.#peers.set(remote, peer);
    socket.once('close', () => {
      if (this.#peers.get(remote) === peer) this.#peers.delete(remote);
    });
    return () => peer.heldBytes;
  }

  /**
   * Counts a new call, and closes a connection that starts too many. It runs before anything else is done for the call,
   * even if the method is unknown.
   *
   * @returns false if the call must be dropped
   */
  admit(remote: string): boolean {
    const peer = this.#peers.get(remote);
    if (peer === undefined || !peer.isFlooding()) return true;
    if (!peer.socket.destroyed) {
      peer.socket.destroy();
      this.#options.refused('too_many_calls', remote);
    }
    return false;
  }

  readonly interceptor: ServerInterceptor = ({ path, requestStream }, call) => {
    const remote = call.getPeer();
    const peer = this.#peers.get(remote);
    // The connection closed before the call was handled.
    if (peer === undefined) return new ServerInterceptingCall(call);
    refuseCompressed(call);
    const isReverse = path === REVERSE_STEPS.path;
    return new MeteredCall(call, { peer, remote, requestStream, isReverse, turns: this.#turns, ...this.#options });
  };
}

interface Surroundings extends MeteredCallsOptions {
  readonly peer: Peer;
  readonly remote: string;
  readonly requestStream: boolean;
  /**
   * Whether the call is the reverse stream of a link. That stream does not count as receiving, and may end without a
   * message. Otherwise the link would have two streams that are always receiving, and every byte that it has ever
   * carried would count as held in memory.
   */
  readonly isReverse: boolean;
  readonly turns: Turns;
}

/** Tracks the memory and the deadlines of one call until either side ends it. */
class CallMeter {
  readonly #surroundings: Surroundings;
  #isReceiving: boolean;
  #wasRead = false;
  #unhandledBytes = 0;
  #untakenBytes = 0;
  #deadline: NodeJS.Timeout | undefined;
  #takeBack: (() => void) | undefined;
  #hasEnded = false;

  constructor(surroundings: Surroundings) {
    this.#surroundings = surroundings;
    this.#isReceiving = !surroundings.isReverse;
  }

  begin(): void {
    const { peer, requestStream } = this.#surroundings;
    peer.calls += 1;
    if (this.#isReceiving) peer.startReceiving();
    // Only a unary request has a deadline, because a stream may stay idle without limit.
    if (!requestStream) this.#waitForPeer();
  }

  /** Called when a message is complete. A unary request is handled only after the client has half-closed the call. */
  receive(message: unknown, pass: () => void): void {
    const { peer, remote, requestStream, used } = this.#surroundings;
    this.#wasRead = true;
    peer.received();
    this.#changeUnhandled(sizeOf(message));
    used(remote);
    if (requestStream) this.#takeTurn(pass);
    else pass();
  }

  finishReceiving(pass: () => void): void {
    this.#stopReceiving();
    if (this.#surroundings.requestStream) pass();
    else this.#takeTurn(pass);
  }

  /**
   * Counts an outgoing message as held in memory.
   *
   * @returns a function to call when the peer has taken the message
   */
  send(message: unknown): () => void {
    // grpc-js does not send the late answer to a call that the peer has cancelled.
    if (this.#hasEnded) return () => undefined;
    const bytes = sizeOf(message);
    this.#changeUntaken(bytes);
    this.#waitForPeer();
    return () => {
      clearTimeout(this.#deadline);
      this.#changeUntaken(-bytes);
    };
  }

  end(): void {
    const { peer, remote, refused, isReverse } = this.#surroundings;
    this.#hasEnded = true;
    clearTimeout(this.#deadline);
    this.#takeBack?.();
    this.#stopReceiving();
    peer.calls -= 1;
    this.#changeUnhandled(-this.#unhandledBytes);
    this.#changeUntaken(-this.#untakenBytes);
    if (!this.#wasRead && !isReverse) refused('unread', remote);
  }

  #takeTurn(handle: () => void): void {
    const { peer, turns } = this.#surroundings;
    this.#takeBack = turns.take(peer, () => {
      this.#changeUnhandled(-this.#unhandledBytes);
      handle();
    });
  }

  #stopReceiving(): void {
    if (!this.#isReceiving) return;
    this.#isReceiving = false;
    this.#surroundings.peer.receiving -= 1;
  }

  #changeUnhandled(bytes: number): void {
    this.#unhandledBytes += bytes;
    this.#surroundings.peer.unhandledBytes += bytes;
  }

  #changeUntaken(bytes: number): void {
    const { peer, turns } = this.#surroundings;
    this.#untakenBytes += bytes;
    peer.untakenBytes += bytes;
    if (bytes < 0) turns.resume(peer);
  }

  /**
   * Closes the connection if the peer does not send its message or read its response in time. The whole connection
   * closes because a single call cannot be ended by force.
   */
  #waitForPeer(): void {
    const { peer, remote, refused } = this.#surroundings;
    clearTimeout(this.#deadline);
    this.#deadline = setTimeout(() => {
      // The timer can outlive the connection, because the calls of a closed connection do not always end.
      if (peer.socket.destroyed) return;
      peer.socket.destroy();
      refused('stalled', remote);
    }, PEER_TIMEOUT_MS).unref();
  }
}

class MeteredCall extends ServerInterceptingCall {
  readonly #meter: CallMeter;

  constructor(call: ServerInterceptingCallInterface, surroundings: Surroundings) {
    const meter = new CallMeter(surroundings);
    super(call, {
      start: (next) =>
        next({
          onReceiveMetadata: (metadata, pass) => {
            meter.begin();
            pass(metadata);
          },
          onReceiveMessage: (message, pass) => meter.receive(message, () => pass(message)),
          onReceiveHalfClose: (pass) => meter.finishReceiving(pass),
          onCancel: () => meter.end(),
        }),
    });
    this.#meter = meter;
  }

  override sendMessage(message: unknown, callback: () => void): void {
    const taken = this.#meter.send(message);
    super.sendMessage(message, () => {
      taken();
      callback();
    });
  }
}

/** The size of a raw message. Messages that a library has decoded are small and count as 0. */
function sizeOf(message: unknown): number {
  return message instanceof Uint8Array ? message.length : 0;
}

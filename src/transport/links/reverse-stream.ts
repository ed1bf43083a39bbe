import { status } from '@grpc/grpc-js';
import type { NodeId } from '../../base/brands.ts';
import type { GrpcCallEvents } from '../grpc/call.ts';
import type { StepCall, StepConnection } from '../grpc/call-stream.ts';
import type { StepStream } from '../grpc/gossip-server.ts';
import type { Deadlines } from '../socket/deadlines.ts';
import type { PeerSocket } from '../socket/peer-socket.ts';

/**
 * The member's end of the reverse stream, on which it sends requests to its relay. The class adapts the stream to the
 * interface that `CallStream` needs. Requests are buffered until the relay has opened the stream.
 */
export class ReverseStream implements StepConnection {
  readonly #socket: PeerSocket;
  #stream: StepStream | undefined;
  #events: GrpcCallEvents | undefined;
  #early: Buffer[] = [];
  #isOver = false;

  constructor(socket: PeerSocket) {
    this.#socket = socket;
  }

  get peer(): NodeId | undefined {
    return this.#socket.peer?.id;
  }

  get deadlines(): Deadlines {
    return this.#socket.deadlines;
  }

  get timeoutCause(): string {
    return this.#socket.timeoutCause;
  }

  open(_path: string, events: GrpcCallEvents): StepCall {
    this.#events = events;
    return { write: (message) => this.#write(message), cancel: () => this.end() };
  }

  /** Takes the stream that the relay has opened. A link has only one. */
  attach(stream: StepStream): void {
    if (this.#isOver || this.#stream !== undefined) {
      stream.end();
      return;
    }
    this.#stream = stream;
    stream.on('data', (bytes: Buffer) => this.#events?.message(bytes));
    for (const event of ['end', 'close']) stream.once(event, () => this.end());
    for (const message of this.#early.splice(0)) stream.write(message);
  }

  noteAnswer(sentAt: number): void {
    this.deadlines.noteResponse(performance.now() - sentAt);
  }

  countUnexpected(): void {
    this.end('the relay has sent a response without a request');
  }

  closeForViolation(detail: string): void {
    this.end(detail);
  }

  end(cause = 'the connection was closed'): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#early = [];
    if (this.#stream?.writable === true) this.#stream.end();
    this.#events?.ended(status.UNAVAILABLE, cause);
  }

  #write(message: Buffer): void {
    if (this.#stream === undefined) this.#early.push(message);
    else if (this.#stream.writable) this.#stream.write(message);
  }
}

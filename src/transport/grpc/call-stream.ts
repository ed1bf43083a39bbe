import { status } from '@grpc/grpc-js';
import { decodeStepResponse } from '../../wire/decode.ts';
import { encodeStep } from '../../wire/encode.ts';
import type { Step, StepMessage, StepRefusal } from '../../wire/step.ts';
import { type GrpcCall, type GrpcCallEvents, statusOf } from './call.ts';
import type { Answer, GrpcConnection, Reply } from './connection.ts';
import { STREAM_STEPS } from './service.ts';

/**
 * The highest request number, and so the most requests that can be unanswered at once, including those past their
 * deadline. Numbers up to 127 take one byte on the wire.
 */
const NUMBERS = 127;

export interface Request {
  readonly step: Step;
  /** The encoded request, without the `GossipStepRequest` around it. */
  readonly message: Buffer;
  /** Deadline for the answer, in ms. */
  readonly timeout: number;
  /** Called with an answer that arrives after the deadline. */
  readonly late: (answer: Answer) => void;
}

export type StepCall = Pick<GrpcCall, 'write' | 'cancel'>;

/** What a {@link CallStream} needs of its connection. */
export interface StepConnection
  extends Pick<
    GrpcConnection,
    'peer' | 'deadlines' | 'timeoutCause' | 'noteAnswer' | 'countUnexpected' | 'closeForViolation'
  > {
  open(path: string, events: GrpcCallEvents): StepCall;
}

interface Waiting {
  readonly step: Step;
  readonly settle: (reply: Reply) => void;
  readonly late: (answer: Answer) => void;
  readonly sentAt: number;
  readonly cancelDeadline: () => void;
  /**
   * Whether the caller has its result, as after a missed deadline. The request's number stays taken until the response
   * arrives, so that a late response is recognised.
   */
  isOver: boolean;
}

/**
 * Sends requests to one peer over one open gRPC stream. Each request has a number, which comes back with its answer, so
 * a late, refused or lost answer does not affect the others. A separate call for each request costs four times as much:
 * headers in both directions, an HTTP/2 stream and the setup of gRPC.
 *
 * A request that misses its deadline has failed, but the stream stays open: an overloaded peer answers late, and a new
 * stream would only add to its load. `ClientPool` closes the stream after several missed deadlines.
 *
 * A refused message gets a gRPC status of its own, and the stream continues unless the bytes were not a
 * `GossipStepRequest` at all. Agents use unary calls for indirect probes, when tracing needs headers, and when the
 * other side lacks the stream.
 */
export class CallStream {
  readonly #connection: StepConnection;
  readonly #call: StepCall;
  readonly #closing: (code: status) => void;
  /** The calls that wait for a response, by request number. */
  readonly #waiting = new Map<number, Waiting>();
  /** The last number assigned. */
  #number = 0;
  /** Whether the stream has stopped accepting requests. */
  #isClosing = false;
  /** Whether the gRPC call has ended or was cancelled. */
  #isOver = false;

  /**
   * @param closing is called once, when the stream accepts no more requests. The status is `OK` if only the numbers are
   *   used up
   */
  constructor(connection: StepConnection, closing: (code: status) => void) {
    this.#connection = connection;
    this.#closing = closing;
    this.#call = connection.open(STREAM_STEPS.path, {
      message: (bytes) => this.#answered(bytes),
      ended: (code, detail) => {
        // A peer that shuts down ends its streams or cancels them.
        const isGone = code === status.OK || code === status.CANCELLED;
        this.#end(isGone ? status.UNAVAILABLE : code, detail);
      },
    });
  }

  /** Sends a request and waits for its answer. Never rejects. */
  async send({ step, message, timeout, late }: Request): Promise<Reply> {
    return new Promise((settle) => {
      const cancelDeadline = this.#connection.deadlines.start(timeout, () => this.#missed(waiting));
      const waiting: Waiting = { step, settle, late, sentAt: performance.now(), cancelDeadline, isOver: false };
      const number = this.#nextNumber();
      this.#waiting.set(number, waiting);
      this.#call.write(encodeStep({ number, step, message }));
      if (this.#waiting.size === NUMBERS) this.#stopTaking(status.OK);
    });
  }

  /** Closes the stream once no request waits for an answer. Nothing may be sent after this. */
  close(): void {
    this.#stopTaking(status.CANCELLED);
    this.#cancelIfDone();
  }

  /**
   * Returns the next free request number. Numbers are used in rotation, so that a duplicate response is hardly ever
   * matched to another request. A number is always free, because the stream stops accepting requests when the last one
   * is taken.
   */
  #nextNumber(): number {
    do {
      this.#number = (this.#number % NUMBERS) + 1;
    } while (this.#waiting.has(this.#number));
    return this.#number;
  }

  #answered(bytes: Buffer): void {
    const decoded = decodeStepResponse(bytes);
    if (!decoded.ok) {
      // Close the connection, because an unreadable response has no number and cannot be matched to a request.
      this.#connection.closeForViolation(decoded.error.detail);
      return;
    }
    const { number } = decoded.value;
    const waiting = this.#waiting.get(number);
    if (waiting === undefined) {
      this.#connection.countUnexpected();
      return;
    }
    this.#connection.noteAnswer(waiting.sentAt);
    this.#waiting.delete(number);
    const reply = this.#replyOf(decoded.value, waiting.step);
    if (!waiting.isOver) settle(waiting, reply);
    else if (reply.ok) waiting.late(reply);
    this.#cancelIfDone();
  }

  /**
   * Converts a message from the stream to the reply for its request.
   *
   * @param step the type of the request, which the response must have too
   */
  #replyOf(answer: StepMessage | StepRefusal, step: Step): Reply {
    if (answer.step === 'refused') {
      return { ok: false, code: statusOf(answer.code), detail: answer.detail };
    }
    if (answer.step === step) return { ok: true, bytes: answer.message, sender: this.#connection.peer };
    return { ok: false, code: status.INTERNAL, detail: 'the type of the response does not match the request' };
  }

  #missed(waiting: Waiting): void {
    settle(waiting, { ok: false, code: status.DEADLINE_EXCEEDED, detail: this.#connection.timeoutCause });
    this.#cancelIfDone();
  }

  #stopTaking(code: status): void {
    if (this.#isClosing) return;
    this.#isClosing = true;
    this.#closing(code);
  }

  /** Cancels the call if the stream is closing and no request still waits within its deadline. */
  #cancelIfDone(): void {
    if (!this.#isClosing || this.#isOver || this.#isAwaited()) return;
    this.#isOver = true;
    this.#call.cancel();
  }

  #isAwaited(): boolean {
    for (const { isOver } of this.#waiting.values()) if (!isOver) return true;
    return false;
  }

  #end(code: status, detail: string): void {
    for (const waiting of this.#waiting.values()) {
      if (!waiting.isOver) settle(waiting, { ok: false, code, detail });
    }
    this.#waiting.clear();
    this.#stopTaking(code);
    this.#cancelIfDone();
  }
}

function settle(waiting: Waiting, reply: Reply): void {
  waiting.isOver = true;
  waiting.cancelDeadline();
  waiting.settle(reply);
}

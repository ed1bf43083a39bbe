import type { NodeId } from '../../base/brands.ts';
import { ownMemory } from '../../base/own-memory.ts';
import { decodeStepRequest } from '../../wire/decode.ts';
import { encodeStep } from '../../wire/encode.ts';
import type { StepMessage } from '../../wire/step.ts';
import { PING } from '../alpn/link.ts';
import type { GrpcCall } from '../grpc/call.ts';
import type { GrpcConnection } from '../grpc/connection.ts';
import { TRANSPORT_MESSAGE_BYTES } from '../grpc/options.ts';
import { REVERSE_STEPS } from '../grpc/service.ts';
import type { Sender, Turns } from '../turns.ts';

/**
 * The most requests of a member that may be open, which means that their responses have not been sent yet. A correct
 * member has at most 127.
 */
const MAX_OPEN_REQUESTS = 128;
/** The most bytes that the open requests of a member may have together. */
const MAX_OPEN_BYTES = 2 * TRANSPORT_MESSAGE_BYTES;

/** Handles a request, and calls `send` with the encoded `GossipStepResponse`. */
export type StepHandler = (request: StepMessage, send: (response: Buffer) => void) => void;

/**
 * The relay's end of the reverse stream, on which an outbound member sends its requests. If the member exceeds a limit,
 * the stream ends but the link stays open. The member then calls over an ordinary connection, to which the limits of
 * the gossip port apply.
 */
export class MemberRequests implements Sender {
  readonly node: NodeId | undefined;
  readonly waiting = new Set<() => void>();
  untakenBytes = 0;
  readonly #connection: GrpcConnection;
  readonly #call: GrpcCall;
  readonly #turns: Turns;
  readonly #handle: StepHandler;
  #openRequests = 0;
  #openBytes = 0;

  constructor(connection: GrpcConnection, turns: Turns, handle: StepHandler) {
    this.node = connection.peer;
    this.#connection = connection;
    this.#turns = turns;
    this.#handle = handle;
    this.#call = connection.open(REVERSE_STEPS.path, {
      message: (bytes) => this.#receive(Buffer.from(ownMemory(bytes))),
      ended: () => this.close(),
    });
  }

  /** Ends the stream. The member repeats the requests that have no response yet. */
  close(): void {
    this.waiting.clear();
    this.#call.cancel();
  }

  #receive(bytes: Buffer): void {
    const decoded = decodeStepRequest(bytes);
    if (!decoded.ok) {
      this.#connection.closeForViolation(decoded.error.detail);
      return;
    }
    const request = decoded.value;
    const send = (response: Buffer): void => this.#send(response, bytes.length);
    this.#openRequests += 1;
    this.#openBytes += bytes.length;
    if (this.#openRequests > MAX_OPEN_REQUESTS || this.#openBytes > MAX_OPEN_BYTES) this.close();
    // Respond to a ping at once, without queueing it. Otherwise the member would take a busy relay for a broken link.
    else if (request.step === 'ping') send(encodeStep({ ...PING, number: request.number }));
    else this.#turns.take(this, () => this.#handle(request, send));
  }

  #send(response: Buffer, requestBytes: number): void {
    const { length } = response;
    if (this.untakenBytes > MAX_OPEN_BYTES) this.close();
    this.untakenBytes += length;
    this.#call.write(response, () => {
      this.untakenBytes -= length;
      this.#openRequests -= 1;
      this.#openBytes -= requestBytes;
      this.#turns.resume(this);
    });
  }
}

import type { Socket } from 'node:net';
import { setImmediate } from 'node:timers/promises';
import {
  type handleBidiStreamingCall,
  type handleUnaryCall,
  logVerbosity,
  Server,
  ServerCredentials,
  type ServerDuplexStream,
  setLogVerbosity,
  status,
} from '@grpc/grpc-js';
import type { NodeId } from '../../base/brands.ts';
import { err, ok, type Result } from '../../base/result.ts';
import type { Effect } from '../../gossip/contract/effect.ts';
import type { CallId, Input } from '../../gossip/contract/input.ts';
import type { Diff, Envelope, Heartbeat, MessageRefusal, Probe } from '../../gossip/contract/messages.ts';
import type { HostPort } from '../../platform/net/address.ts';
import { joinBuffered } from '../../platform/net/buffered.ts';
import { remoteOf } from '../../platform/net/connections.ts';
import type { Tracing } from '../../platform/observability/tracing.ts';
import type { Delta } from '../../store/delta.ts';
import { decodeStepRequest } from '../../wire/decode.ts';
import { encodeStep, encodeStepRefusal } from '../../wire/encode.ts';
import { type DroppedRecord, WIRE_STATUS, type WireError } from '../../wire/refusal.ts';
import type { StepMessage } from '../../wire/step.ts';
import type { SiblingAcceptor } from '../alpn/sibling.ts';
import { type ConnectionRefusal, GossipListener, type LinkAcceptor } from '../port/gossip-listener.ts';
import { NOBODY } from '../port/tls-gate.ts';
import type { MeshTls } from '../tls/mesh-tls.ts';
import { traceCalls } from './handshake-tracing.ts';
import { Health } from './health.ts';
import { type CallRefusal, MeteredCalls } from './metered-calls.ts';
import { MAX_STREAMS, SERVER_OPTIONS } from './options.ts';
import { sentBy } from './outcome.ts';
import {
  asIs,
  GOSSIP_SERVICE,
  type GossipMethod,
  gossipService,
  type Incoming,
  REVERSE_STEPS,
  STREAM_STEPS,
  type Traffic,
} from './service.ts';
import { skipClosedStreams } from './workarounds.ts';

/** How long a stopping server waits for running calls. */
const DRAIN_MS = 500;

/**
 * After a response that is larger than this, the server reads the next message of the stream only when the peer has
 * taken the response.
 */
const LARGE_ANSWER_BYTES = 1 << 16;

/**
 * A codec that leaves messages as bytes. They are decoded only when they are handled, so that `Turns` counts the time
 * that decoding takes.
 */
const AS_BYTES = { requestDeserialize: asIs, responseSerialize: asIs };

/** The gRPC status for each refusal by the core. */
const REFUSAL_STATUS: Readonly<Record<MessageRefusal, status>> = { wrong_mesh: status.FAILED_PRECONDITION };

export type ServerRefusal = WireError['code'] | ConnectionRefusal | CallRefusal | 'handler_failed';

export interface GossipServerOptions {
  /** The certificates of the mesh; absent: plaintext. */
  readonly tls?: MeshTls | undefined;
  readonly traffic: Traffic;
  /** Adds the certificate and signature to this node's own record in outgoing messages. */
  readonly sign?: ((delta: Delta) => Delta) | undefined;
  /**
   * Passes a message to the core, either at once or by the time the returned promise resolves. The core's response
   * comes back through {@link GossipServer.answer}.
   */
  readonly input: (input: Input) => Promise<void> | undefined;
  readonly refusedMessage: (reason: ServerRefusal, remote: string, detail: string) => void;
  readonly droppedRecords: (dropped: readonly DroppedRecord[], remote: string) => void;
  readonly tracing?: Tracing | undefined;
  /** Whether to offer gRPC server reflection. Default: false. */
  readonly reflection?: boolean;
  /**
   * Whether this node is an outbound member. Only such a node serves the reverse stream, on which it sends requests to
   * its relay.
   */
  readonly isOutbound?: boolean;
  /** Takes the links that outbound members open. If this is absent, the node accepts no links. */
  readonly relay?: LinkAcceptor | undefined;
  readonly siblings?: SiblingAcceptor | undefined;
}

export type StepStream = ServerDuplexStream<Buffer, Buffer>;

/** The gRPC status of a refused message. */
interface Failure {
  readonly code: status;
  readonly details: string;
}

/** Sends the answer to a message, or its refusal. */
type Respond<Reply> = (outcome: Result<Reply, Failure>) => void;

type Answer = Extract<Effect, { kind: 'answerHeartbeat' | 'answerDiff' | 'answerProbe' | 'refuse' }>;

/** The gRPC server of a node. It turns calls into inputs of the core, and effects of the core into answers. */
export class GossipServer {
  readonly #server: Server;
  readonly #listener: GossipListener;
  readonly #options: GossipServerOptions;
  readonly #health = new Health(GOSSIP_SERVICE);
  readonly #open = new Map<CallId, (answer: Answer) => void>();
  readonly #streams = new Set<StepStream>();
  readonly #service: ReturnType<typeof gossipService>;
  /**
   * For each link that this node has opened, the function that takes the link's reverse stream. The key is from
   * {@link remoteOf}.
   */
  readonly #reverse = new Map<string, (stream: StepStream) => void>();
  #lastCall: CallId = 0;

  constructor(options: GossipServerOptions) {
    this.#options = options;
    const calls = new MeteredCalls(
      {
        used: (remote) => this.#listener.connections.used(remote),
        refused: (reason, remote) => options.refusedMessage(reason, remote, 'the call was not finished'),
      },
      options.tls?.turns,
    );
    const traced = options.tracing === undefined ? [] : [traceCalls(options.tracing, GOSSIP_SERVICE)];
    // An outbound member allows one more stream, so that its permanent reverse stream leaves the same room for probes.
    const streams = options.isOutbound === true ? { 'grpc.max_concurrent_streams': MAX_STREAMS + 1 } : {};
    this.#server = new Server({ ...SERVER_OPTIONS, ...streams, interceptors: [calls.interceptor, ...traced] });
    skipClosedStreams(
      this.#server,
      (remote) => calls.admit(remote),
      () => this.#listener.connections.received(),
    );
    // Turn off the log of grpc-js, which writes headers of unauthenticated clients to standard error.
    setLogVerbosity(logVerbosity.NONE);
    const service = gossipService(options.traffic, options.sign);
    this.#service = service;
    const streamSteps: handleBidiStreamingCall<Buffer, Buffer> = (stream) => this.#serve(stream);
    this.#server.addService(
      {
        SendHeartbeat: { ...service.sendHeartbeat, ...AS_BYTES },
        SendDiff: { ...service.sendDiff, ...AS_BYTES },
        StreamSteps: STREAM_STEPS,
        Probe: { ...service.probe, ...AS_BYTES },
      },
      {
        SendHeartbeat: this.#unary(service.sendHeartbeat, heartbeatInput),
        SendDiff: this.#unary(service.sendDiff, diffInput),
        StreamSteps: streamSteps,
        Probe: this.#unary(service.probe, probeInput),
      },
    );
    if (options.isOutbound === true) {
      this.#server.addService(
        { ReverseSteps: REVERSE_STEPS },
        { ReverseSteps: (stream: StepStream) => this.#takeReverse(stream) },
      );
    }
    this.#health.addToServer(this.#server);
    const injector = this.#server.createConnectionInjector(ServerCredentials.createInsecure());
    this.#listener = new GossipListener({
      tls: options.tls,
      relay: options.relay,
      siblings: options.siblings,
      accept: (socket) => {
        injector.injectConnection(socket);
        joinBuffered(socket);
      },
      measure: (socket) => calls.add(socket, this.#listener.ownerOf(remoteOf(socket))),
      refused: options.refusedMessage,
    });
  }

  /**
   * @returns the bound port
   * @throws {Error} when the address cannot be bound
   */
  async listen(bind: HostPort): Promise<number> {
    if (this.#options.reflection === true) {
      const { addReflection } = await import('./reflection.ts');
      addReflection(this.#server);
    }
    const port = await this.#listener.listen(bind);
    this.#health.serve();
    return port;
  }

  /** Serves the calls of a relay over a link that this node has opened. Needs no {@link listen}. */
  serveLink(socket: Socket, relay: NodeId, takeReverse?: (stream: StepStream) => void): void {
    this.#listener.adopt(socket, relay);
    if (takeReverse === undefined) return;
    const remote = remoteOf(socket);
    this.#reverse.set(remote, takeReverse);
    socket.once('close', () => this.#reverse.delete(remote));
  }

  /**
   * Handles a request that has come on a stream of the connection `remote`, and calls `send` with the encoded
   * `GossipStepResponse`.
   */
  serveStep(request: StepMessage, remote: string, send: (answer: Buffer) => void): void {
    const serve = <Message extends Envelope, Reply>(
      method: GossipMethod<Message, Reply>,
      toInput: (call: CallId, message: Message) => Input,
    ): void =>
      this.#receive(method.requestDeserialize(request.message), remote, asStep(send, request, method), toInput);
    if (request.step === 'heartbeat') serve(this.#service.sendHeartbeat, heartbeatInput);
    else if (request.step === 'diff') serve(this.#service.sendDiff, diffInput);
    else serve(this.#service.probe, probeInput);
  }

  /** Sends an answer of the core to its call. */
  answer(effect: Answer): void {
    this.#open.get(effect.call)?.(effect);
    this.#open.delete(effect.call);
  }

  /** Reports NOT_SERVING to health watchers, gives running calls half a second to finish, and closes. */
  async stop(): Promise<void> {
    this.#health.stop();
    // End the streams first, because `tryShutdown` would wait for them.
    for (const stream of this.#streams) stream.end();
    // Health watchers get the new status before their streams close.
    await setImmediate();
    this.#listener.stop();
    await new Promise<void>((resolve) => {
      const force = setTimeout(() => {
        this.#server.forceShutdown();
        // Destroy the sockets. A closing session waits for the peer to close its end too, which a frozen or
        // disconnected peer never does.
        this.#listener.destroy();
        // Do not wait for the callback of `tryShutdown`. grpc-js waits for ever for a session that was destroyed and
        // has not emitted `close` yet.
        resolve();
      }, DRAIN_MS);
      this.#server.tryShutdown(() => {
        clearTimeout(force);
        resolve();
      });
    });
    // Close the connections that have not sent an HTTP/2 preface, which the gRPC server does not know of.
    this.#listener.destroy();
  }

  #unary<Message extends Envelope, Reply>(
    { requestDeserialize, responseSerialize }: GossipMethod<Message, Reply>,
    toInput: (call: CallId, message: Message) => Input,
  ): handleUnaryCall<Buffer, Buffer> {
    return (call, callback) => {
      const respond: Respond<Reply> = (outcome) =>
        outcome.ok ? callback(null, responseSerialize(outcome.value)) : callback(outcome.error);
      this.#receive(requestDeserialize(call.request), call.getPeer(), respond, toInput);
    };
  }

  #takeReverse(stream: StepStream): void {
    const take = this.#reverse.get(stream.getPeer());
    if (take === undefined) stream.end();
    else take(stream);
  }

  /** Handles the heartbeats and diffs of a stream. */
  #serve(stream: StepStream): void {
    this.#streams.add(stream);
    for (const end of ['finish', 'close']) stream.once(end, () => this.#streams.delete(stream));
    stream.on('end', () => stream.end());
    const remote = stream.getPeer();
    stream.on('data', (bytes: Buffer) => {
      const decoded = decodeStepRequest(bytes);
      if (!decoded.ok) {
        // End the whole stream with an error, because an undecodable message has no request number to refuse it by.
        stream.emit('error', this.#refusal(decoded.error, remote));
        return;
      }
      const { step } = decoded.value;
      if (step === 'heartbeat' || step === 'diff')
        this.serveStep(decoded.value, remote, (answer) => sendOn(stream, answer));
      else stream.emit('error', this.#refusal({ code: 'malformed', detail: 'no step of a handshake' }, remote));
    });
  }

  #receive<Message extends Envelope, Reply>(
    decoded: Incoming<Message>,
    remote: string,
    respond: Respond<Reply>,
    toInput: (call: CallId, message: Message) => Input,
  ): void {
    const owner = this.#listener.ownerOf(remote);
    if (owner === NOBODY) {
      respond(err({ code: status.CANCELLED, details: 'the connection has closed' }));
      return;
    }
    const incoming = sentBy(owner, decoded);
    if (!incoming.ok) {
      respond(err(this.#refusal(incoming.error, remote)));
      return;
    }
    const { message, refusals } = incoming.value;
    if (refusals.length > 0) this.#options.droppedRecords(refusals, remote);
    this.#lastCall += 1;
    const call = this.#lastCall;
    this.#open.set(call, (answer) => {
      if (answer.kind === 'refuse') respond(err({ code: REFUSAL_STATUS[answer.reason], details: answer.detail }));
      else respond(ok(answer.message as Reply));
    });
    // An exception in the handler is a bug of this node. Report it and fail only this call, because no message from a
    // peer may stop the process.
    const fail = (error: unknown): void => {
      this.#open.delete(call);
      this.#options.refusedMessage('handler_failed', remote, String(error));
      respond(err({ code: status.UNKNOWN, details: 'the message could not be handled' }));
    };
    try {
      this.#options.input(toInput(call, message))?.catch(fail);
    } catch (error) {
      fail(error);
    }
  }

  /** Reports an invalid message and returns its gRPC status. */
  #refusal({ code, detail }: WireError, remote: string): Failure {
    this.#options.refusedMessage(code, remote, detail);
    return { code: status[WIRE_STATUS[code]], details: detail };
  }
}

function heartbeatInput(call: CallId, message: Heartbeat): Input {
  return { kind: 'heartbeatReceived', call, message };
}

function diffInput(call: CallId, message: Diff): Input {
  return { kind: 'diffReceived', call, message };
}

function probeInput(call: CallId, message: Probe): Input {
  return { kind: 'probeReceived', call, message };
}

/** Returns a function that sends a response or a refusal on a stream, with the number of the request. */
function asStep<Reply>(
  send: (answer: Buffer) => void,
  { number, step }: Pick<StepMessage, 'number' | 'step'>,
  { responseSerialize }: Pick<GossipMethod<unknown, Reply>, 'responseSerialize'>,
): Respond<Reply> {
  return (outcome) =>
    send(
      outcome.ok
        ? encodeStep({ number, step, message: responseSerialize(outcome.value) })
        : encodeStepRefusal({ number, step: 'refused', code: outcome.error.code, detail: outcome.error.details }),
    );
}

/**
 * Writes a response to a stream. While the peer does not read its responses, the server stops reading the stream, so
 * that neither many responses nor a few large ones pile up (backpressure).
 */
function sendOn(stream: StepStream, answer: Buffer): void {
  if (!stream.writable) return;
  const hasRoom = stream.write(answer, () => stream.resume());
  if (!hasRoom || answer.length > LARGE_ANSWER_BYTES) stream.pause();
}

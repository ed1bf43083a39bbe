import { invariant } from '../../base/invariant.ts';
import type { Result } from '../../base/result.ts';
import type { DeltaAnswer, Diff, Heartbeat, Probe, ProbeAnswer } from '../../gossip/contract/messages.ts';
import type { Delta } from '../../store/delta.ts';
import {
  type Decoding,
  decodeDeltaResponse,
  decodeDiff,
  decodeHeartbeatRequest,
  decodeProbeRequest,
  decodeProbeResponse,
} from '../../wire/decode.ts';
import {
  encodeDeltaResponse,
  encodeDiff,
  encodeHeartbeatRequest,
  encodeProbeRequest,
  encodeProbeResponse,
} from '../../wire/encode.ts';
import type { Decoded, WireError } from '../../wire/refusal.ts';
import type { Step } from '../../wire/step.ts';
import { GOSSIP_METHODS, type MethodShape } from './contract.ts';

export { GOSSIP_SERVICE } from './contract.ts';

function shapeOf(name: string): MethodShape {
  const shape = GOSSIP_METHODS[name];
  invariant(shape !== undefined, `gossip.proto has no method ${name}`);
  return shape;
}

/** A codec that does nothing, for messages that are encoded elsewhere. */
export const asIs = (bytes: Buffer): Buffer => bytes;

/**
 * The method that carries heartbeats and diffs on one stream. Both ends decode the messages themselves, since the
 * wrapper of each message says which type it has.
 */
export const STREAM_STEPS = {
  ...shapeOf('StreamSteps'),
  requestSerialize: asIs,
  requestDeserialize: asIs,
  responseSerialize: asIs,
  responseDeserialize: asIs,
} as const;

/**
 * The method of the reverse stream. A relay opens this stream over a link, and the outbound member sends its requests
 * on it.
 */
export const REVERSE_STEPS = { ...STREAM_STEPS, ...shapeOf('ReverseSteps') } as const;

/** A decoded and checked message, or the reason why it is invalid. A decoder never throws. */
export type Incoming<Message> = Result<Decoded<Message>, WireError>;

export type Direction = 'sent' | 'received';

/** Counts the gossip traffic of a node. */
export interface Traffic {
  /** Counts one message. */
  bytes(direction: Direction, bytes: number): void;
  /** Counts one delta. `records` is at least 1. */
  delta(direction: Direction, records: number): void;
}

/** A gRPC method with the codec of this project, in the form that both client and server take. */
export interface GossipMethod<Request, Response> extends MethodShape {
  /**
   * The type that marks this method's messages on a stream. It is undefined for a probe, which is a unary call except
   * on a reverse stream.
   */
  readonly step?: Step;
  /**
   * Set if the server waits for another node before it responds, so that a missed deadline does not mean that the
   * connection is broken.
   */
  readonly waits?: true;
  readonly requestSerialize: (message: Request) => Buffer;
  readonly requestDeserialize: (bytes: Buffer) => Incoming<Request>;
  readonly responseSerialize: (message: Response) => Buffer;
  readonly responseDeserialize: (bytes: Buffer) => Incoming<Response>;
}

interface Codec<Message> {
  readonly encode: (message: Message) => Buffer;
  readonly decode: (bytes: Uint8Array) => Decoding<Message>;
}

/**
 * The methods of `proto/gossip.proto` with the codec of `src/wire`. The loader's own codec would build objects before
 * any limit is checked.
 *
 * @param sign adds the proof to the record of this node, in a mesh with certificates
 */
export function gossipService(
  traffic: Traffic,
  sign?: (delta: Delta) => Delta,
): {
  readonly sendHeartbeat: GossipMethod<Heartbeat, Diff>;
  readonly sendDiff: GossipMethod<Diff, DeltaAnswer>;
  readonly probe: GossipMethod<Probe, ProbeAnswer>;
} {
  function method<Request, Response>(
    name: string,
    request: Codec<Request>,
    response: Codec<Response>,
  ): GossipMethod<Request, Response> {
    return {
      ...shapeOf(name),
      requestSerialize: (message) => counted('sent', request.encode(message)),
      requestDeserialize: (bytes) => request.decode(counted('received', bytes)),
      responseSerialize: (message) => counted('sent', response.encode(message)),
      responseDeserialize: (bytes) => response.decode(counted('received', bytes)),
    };
  }

  function counted(direction: Direction, bytes: Buffer): Buffer {
    traffic.bytes(direction, bytes.length);
    return bytes;
  }

  /** Wraps a codec so that it counts the deltas. */
  function withDelta<Message extends { readonly delta: Delta }>({ encode, decode }: Codec<Message>): Codec<Message> {
    const note = (direction: Direction, { delta }: Message): void => {
      if (delta.length > 0) traffic.delta(direction, delta.length);
    };
    return {
      encode: (message) => {
        note('sent', message);
        return encode(sign === undefined ? message : { ...message, delta: sign(message.delta) });
      },
      decode: (bytes) => {
        const decoding = decode(bytes);
        if (decoding.ok) note('received', decoding.value.message);
        return decoding;
      },
    };
  }

  const diff = withDelta({ encode: encodeDiff, decode: decodeDiff });
  const deltaResponse = withDelta({ encode: encodeDeltaResponse, decode: decodeDeltaResponse });
  return {
    sendHeartbeat: {
      ...method('SendHeartbeat', { encode: encodeHeartbeatRequest, decode: decodeHeartbeatRequest }, diff),
      step: 'heartbeat',
    },
    sendDiff: { ...method('SendDiff', diff, deltaResponse), step: 'diff' },
    probe: {
      ...method(
        'Probe',
        { encode: encodeProbeRequest, decode: decodeProbeRequest },
        { encode: encodeProbeResponse, decode: decodeProbeResponse },
      ),
      waits: true,
    },
  };
}

import type { ChannelOptions } from '@grpc/grpc-js';
import { DEFAULT_WIRE_LIMITS } from '../../wire/limits.ts';

/**
 * The largest message that gRPC lets through. It is larger than the codec's limit, so that a slightly oversized message
 * reaches the codec, which refuses it with a reason and counts it.
 */
export const TRANSPORT_MESSAGE_BYTES = DEFAULT_WIRE_LIMITS.maxMessageBytes + (256 << 10);

/**
 * HTTP/2 flow control window. With the default of 64 KiB, a digest of more than about 1,350 members would wait for a
 * round trip.
 */
export const WINDOW_BYTES = 1 << 20;

/**
 * The most concurrent calls on one connection. A correct peer has one or two open, and each may hold a whole message in
 * memory.
 */
export const MAX_STREAMS = 8;

export const SERVER_OPTIONS: ChannelOptions = {
  'grpc.enable_channelz': 0,
  'grpc.max_receive_message_length': TRANSPORT_MESSAGE_BYTES,
  'grpc.max_send_message_length': TRANSPORT_MESSAGE_BYTES,
  'grpc-node.flow_control_window': WINDOW_BYTES,
  'grpc.max_concurrent_streams': MAX_STREAMS,
  // HTTP/2 pings are rare, because each wakes two processes, and in a mesh of 100 each node has 100 mostly idle
  // connections. TCP keepalive finds a vanished peer much sooner, unless a proxy in between answers its probes.
  'grpc.keepalive_time_ms': 900_000,
  'grpc.keepalive_timeout_ms': 10_000,
};

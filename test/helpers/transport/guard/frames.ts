/** The connection preface of an HTTP/2 client (RFC 9113, section 3.4). */
export const PREFACE = Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n', 'latin1');

/** Frame types (RFC 9113, section 6). */
export const FRAME = {
  data: 0,
  headers: 1,
  priority: 2,
  reset: 3,
  settings: 4,
  ping: 6,
  goaway: 7,
  window: 8,
  continuation: 9,
} as const;
export const END_STREAM = 1;
export const END_HEADERS = 4;
export const INITIAL_WINDOW_SIZE = 4;
const MAX_PAYLOAD = 16_384;

const GOSSIP = '/muster.gossip.v1alpha1.GossipService';

/** The gRPC methods of the gossip port, and an unknown one. */
export const METHODS = [
  `${GOSSIP}/SendHeartbeat`,
  `${GOSSIP}/SendDiff`,
  `${GOSSIP}/StreamSteps`,
  `${GOSSIP}/Probe`,
  '/grpc.health.v1.Health/Check',
  '/grpc.health.v1.Health/Watch',
  '/no.such.Service/Method',
] as const;

export function frame(type: number, flags: number, stream: number, payload: Uint8Array = Buffer.alloc(0)): Buffer {
  const head = Buffer.alloc(9);
  head.writeUIntBE(payload.length, 0, 3);
  head.writeUInt8(type, 3);
  head.writeUInt8(flags, 4);
  head.writeUInt32BE(stream, 5);
  return Buffer.concat([head, payload]);
}

export function settings(values: Readonly<Record<number, number>> = {}): Buffer {
  const entries = Object.entries(values).map(([id, value]) => {
    const entry = Buffer.alloc(6);
    entry.writeUInt16BE(Number(id));
    entry.writeUInt32BE(value, 2);
    return entry;
  });
  return frame(FRAME.settings, 0, 0, Buffer.concat(entries));
}

/** A header field without compression (RFC 7541, section 6.2.2). */
export function headerField(name: string, value: string): Buffer {
  return Buffer.concat([Buffer.from([0]), hpackText(name), hpackText(value)]);
}

/** The HEADERS frame that starts a gRPC call. */
export function callHeaders(
  stream: number,
  method: string,
  flags = END_HEADERS,
  more: Buffer = Buffer.alloc(0),
): Buffer {
  const fields = {
    ':method': 'POST',
    ':scheme': 'http',
    ':path': method,
    ':authority': 'x',
    'content-type': 'application/grpc',
    te: 'trailers',
  };
  const block = Object.entries(fields).map(([name, value]) => headerField(name, value));
  return frame(FRAME.headers, flags, stream, Buffer.concat([...block, more]));
}

/** A gRPC message with its prefix: the compression flag and the announced length. */
export function grpcMessage(bytes: Buffer, isCompressed = false, length = bytes.length): Buffer {
  const head = Buffer.alloc(5);
  head.writeUInt8(isCompressed ? 1 : 0);
  head.writeUInt32BE(length, 1);
  return Buffer.concat([head, bytes]);
}

/** DATA frames with these bytes. */
export function dataFrames(stream: number, bytes: Buffer, endsStream: boolean): Buffer {
  const frames: Buffer[] = [];
  for (let at = 0; at < bytes.length || at === 0; at += MAX_PAYLOAD) {
    const isLast = at + MAX_PAYLOAD >= bytes.length;
    const flags = isLast && endsStream ? END_STREAM : 0;
    frames.push(frame(FRAME.data, flags, stream, bytes.subarray(at, at + MAX_PAYLOAD)));
  }
  return Buffer.concat(frames);
}

/** The types of all complete frames. */
export function frameTypes(bytes: Buffer): readonly number[] {
  const types: number[] = [];
  for (let at = 0; at + 9 <= bytes.length; at += 9 + bytes.readUIntBE(at, 3)) types.push(bytes.readUInt8(at + 3));
  return types;
}

function hpackText(text: string): Buffer {
  const bytes = Buffer.from(text, 'latin1');
  return Buffer.concat([hpackLength(bytes.length), bytes]);
}

/** An integer with a prefix of seven bits (RFC 7541, section 5.1). */
function hpackLength(length: number): Buffer {
  if (length < 127) return Buffer.from([length]);
  const bytes = [127];
  let rest = length - 127;
  for (; rest >= 128; rest = Math.floor(rest / 128)) bytes.push((rest % 128) + 128);
  return Buffer.from([...bytes, rest]);
}

import type { ClientHttp2Stream } from 'node:http2';
import { setTimeout as delay } from 'node:timers/promises';
import { gzipSync } from 'node:zlib';
import * as fc from 'fast-check';
import protobuf from 'protobufjs';
import { nodeId } from '../../../../../src/base/brands.ts';
import { TRANSPORT_MESSAGE_BYTES } from '../../../../../src/transport/grpc/options.ts';
import { encodeDiff } from '../../../../../src/wire/encode.ts';
import { grpcMessage, METHODS } from '../frames.ts';
import { kind } from '../kind.ts';
import type { WatchedMesh } from '../watched-mesh.ts';

const MIB = 2 ** 20;
const CANCEL = 8;
/** Maximum number of bytes per input over all connections. */
const MAX_BYTES = 250 * MIB;
/** How long the client waits after the server has last read from any of its connections, ms. */
const PATIENCE_MS = 2_000;
const WINDOW = 65_535;

/** A record and a digest entry whose ids are 60 control characters: the fields 1 and 2 of a `GossipDiffMessage`. */
const invalidEntries = Buffer.concat(
  [1, 2].map((field) => Buffer.concat([Buffer.of((field << 3) | 2, 62, (1 << 3) | 2, 60), Buffer.alloc(60, 1)])),
);

const mebibyteOfZeros = gzipSync(Buffer.alloc(MIB));

/** The contents of a message, by its size and a unique number. */
const BODIES = {
  heartbeat: (_size: number, _number: number, mesh: WatchedMesh) => mesh.heartbeat(),
  zeros: (size: number) => Buffer.alloc(size),
  /** A `HealthCheckRequest` with the name of a service (grpc.health.v1). */
  'service name': (size: number, number: number) => {
    const writer = protobuf.Writer.create();
    writer.uint32((1 << 3) | 2);
    writer.string(`${number}-`.padEnd(size, 'a'));
    return Buffer.from(writer.finish());
  },
  /** A `GossipDiffRequest` whose records and digest entries all have an invalid id. */
  'invalid ids': (size: number, _number: number, mesh: WatchedMesh) => {
    const message = { source: nodeId('newcomer'), mesh: mesh.name, delta: [], digest: new Map(), pushOnly: false };
    const writer = protobuf.Writer.create();
    writer.uint32((2 << 3) | 2);
    writer.bytes(Buffer.concat(Array<Buffer>(Math.floor(size / invalidEntries.length)).fill(invalidEntries)));
    return Buffer.concat([encodeDiff(message), writer.finish()]);
  },
  /** Decompresses to sixteen times `size`, in steps of a mebibyte. */
  gzip: (size: number) => Buffer.concat(Array<Buffer>(1 + 16 * Math.floor(size / MIB)).fill(mebibyteOfZeros)),
} as const;

const inputs = fc.record({
  method: fc.constantFrom(...METHODS),
  body: fc.constantFrom(...(Object.keys(BODIES) as (keyof typeof BODIES)[])),
  size: fc.constantFrom(0, 100, 10_000, MIB / 2, TRANSPORT_MESSAGE_BYTES - 100),
  /** `unfinished`: the last byte of the message is never sent. */
  ending: fc.constantFrom('finished' as const, 'reset' as const, 'unfinished' as const),
  connections: fc.integer({ min: 1, max: 12 }),
  calls: fc.integer({ min: 1, max: 8 }),
  /** Whether the client's flow-control window allows the server to answer. */
  takesAnswers: fc.boolean(),
});

const base = { method: METHODS[0], connections: 4, calls: 8, size: TRANSPORT_MESSAGE_BYTES - 100, takesAnswers: true };

/** gRPC calls with large, compressed or incomplete messages, and with answers that the client does not read. */
export const calls = kind({
  name: 'gRPC calls of any size and ending',
  inputs: () => inputs,
  recorded: [
    { ...base, body: 'zeros', ending: 'unfinished', connections: 24 },
    { ...base, body: 'gzip', ending: 'finished' },
    { ...base, body: 'heartbeat', ending: 'finished', connections: 12, takesAnswers: false },
    {
      ...base,
      body: 'service name',
      ending: 'reset',
      method: '/grpc.health.v1.Health/Watch',
      size: MIB,
      connections: 8,
    },
    { ...base, body: 'invalid ids', ending: 'finished', method: METHODS[1], size: MIB - 1_000 },
  ],
  play: async (mesh, { method, body, size, ending, connections, calls, takesAnswers }) => {
    let budget = MAX_BYTES;
    const writes: Promise<void>[] = [];
    const connection = async (number: number): Promise<void> => {
      const session = await mesh.stranger.session(takesAnswers ? WINDOW : 0);
      for (let index = 0; index < calls && budget > 0; index += 1) {
        const bytes = BODIES[body](size, number * calls + index, mesh);
        budget -= bytes.length;
        const message = grpcMessage(bytes, body === 'gzip', bytes.length + (ending === 'unfinished' ? 1 : 0));
        const stream = session.request({
          ':method': 'POST',
          ':path': method,
          'content-type': 'application/grpc',
          te: 'trailers',
          ...(body === 'gzip' ? { 'grpc-encoding': 'gzip' } : {}),
        });
        stream.on('error', () => undefined);
        writes.push(written(stream, message, ending));
      }
    };
    await Promise.all(Array.from({ length: connections }, async (_, number) => connection(number)));
    const all = Promise.all(writes);
    for (let sent = -1; sent < mesh.stranger.bytesSent;) {
      sent = mesh.stranger.bytesSent;
      await Promise.race([all, delay(PATIENCE_MS)]);
    }
  },
});

/** Writes a message and ends the call in the given way. */
async function written(
  stream: ClientHttp2Stream,
  message: Buffer,
  ending: 'finished' | 'reset' | 'unfinished',
): Promise<void> {
  return new Promise((resolve) => {
    stream.once('close', resolve);
    stream.write(message, () => {
      if (ending === 'finished') stream.end();
      if (ending === 'reset') stream.close(CANCEL);
      resolve();
    });
  });
}

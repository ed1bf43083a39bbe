import { createServer as createHttp2Server, type ServerHttp2Stream } from 'node:http2';
import type { Socket } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import { gzipSync } from 'node:zlib';
import * as fc from 'fast-check';
import { nodeId } from '../../../../../src/base/brands.ts';
import { encodeDiff, encodeStep } from '../../../../../src/wire/encode.ts';
import { FRAME, frame, grpcMessage, settings } from '../frames.ts';
import { kind } from '../kind.ts';

const MIB = 2 ** 20;
/** How long the answers continue, ms. */
const LASTS_MS = 400;

const bomb = Buffer.concat(Array<Buffer>(100).fill(gzipSync(Buffer.alloc(MIB))));

/** What a server sends at the start of a connection, before any request. */
const GREETINGS = {
  nothing: Buffer.alloc(0),
  settings: settings(),
  noise: Buffer.alloc(1_000, 0xff),
  'another protocol': Buffer.from('HTTP/1.1 400 Bad Request\r\nContent-Length: 0\r\n\r\n'),
  pings: Buffer.concat([settings(), ...Array<Buffer>(20_000).fill(frame(FRAME.ping, 0, 0, Buffer.alloc(8)))]),
} as const;

/** Messages that answer a call. */
const MESSAGES = {
  garbage: () => grpcMessage(Buffer.alloc(100_000, 0xff)),
  'small answers to nothing': smallAnswers,
  large: () => grpcMessage(Buffer.alloc(5 * MIB)),
  bomb: () => grpcMessage(bomb, true),
  'a length that is a lie': () => grpcMessage(Buffer.alloc(1_000), false, 0xff_ff_ff_ff),
  unfinished: () => grpcMessage(Buffer.alloc(1_000), false, 4 * MIB),
} as const;

const inputs = fc.oneof(
  fc.record({
    greeting: fc.constantFrom(...(Object.keys(GREETINGS) as (keyof typeof GREETINGS)[])),
    hangsUp: fc.boolean(),
  }),
  fc.record({
    message: fc.constantFrom(...(Object.keys(MESSAGES) as (keyof typeof MESSAGES)[])),
    isEndless: fc.boolean(),
  }),
  fc.record({ status: fc.constantFrom('99999', '-1', '8'), text: fc.constantFrom('', '%0A%1B[2J', 'x'.repeat(5_000)) }),
);

/** A member that the agents contact, and its hostile answers. */
export const answers = kind({
  name: 'answers to the calls of a node',
  inputs: () => inputs,
  recorded: [
    { message: 'small answers to nothing', isEndless: true },
    { message: 'bomb', isEndless: false },
    { greeting: 'pings', hangsUp: false },
  ],
  play: async (mesh, answer) => {
    const called = await mesh.stranger.serve('greeting' in answer ? greetWith(answer) : answerWith(answer, mesh.name));
    await mesh.invite(called.address);
    // The change triggers a broadcast, which also goes to the guest.
    await mesh.change(1);
    await Promise.race([called.first, delay(2 * LASTS_MS)]);
    await delay(LASTS_MS);
  },
});

function greetWith({ greeting, hangsUp }: { greeting: keyof typeof GREETINGS; hangsUp: boolean }) {
  return (socket: Socket): void => {
    socket.write(GREETINGS[greeting], () => {
      if (hangsUp) socket.destroy();
      else socket.resume();
    });
  };
}

type Answer = { message: keyof typeof MESSAGES; isEndless: boolean } | { status: string; text: string };

function answerWith(answer: Answer, mesh: string) {
  const server = createHttp2Server();
  server.on('sessionError', () => undefined);
  server.on('stream', (stream: ServerHttp2Stream) => {
    stream.on('error', () => undefined);
    const head = { ':status': 200, 'content-type': 'application/grpc' };
    if ('status' in answer) {
      stream.respond({ ...head, 'grpc-status': answer.status, 'grpc-message': answer.text }, { endStream: true });
      return;
    }
    stream.respond({ ...head, ...(answer.message === 'bomb' ? { 'grpc-encoding': 'gzip' } : {}) });
    const bytes = MESSAGES[answer.message](mesh);
    const write = (): void => {
      if (stream.destroyed) return;
      stream.write(bytes, () => {
        if (answer.isEndless) setImmediate(write);
      });
    };
    stream.once('data', write);
  });
  return (socket: Socket): void => {
    server.emit('connection', socket);
  };
}

/** Valid steps that answer no request. */
function smallAnswers(mesh: string): Buffer {
  const diff = { source: nodeId('guest'), mesh, delta: [], digest: new Map(), pushOnly: false };
  const step = encodeStep({ number: 99, step: 'diff', message: encodeDiff(diff) });
  return Buffer.concat(Array<Buffer>(2_000).fill(grpcMessage(step)));
}

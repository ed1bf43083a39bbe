import * as fc from 'fast-check';
import pLimit from 'p-limit';
import { callHeaders, dataFrames, FRAME, frameTypes, grpcMessage, METHODS, PREFACE, settings } from '../frames.ts';
import { kind } from '../kind.ts';
import type { Port, Stranger } from '../stranger.ts';
import { ANSWER_MS, type WatchedMesh } from '../watched-mesh.ts';

/** Number of concurrent connections. */
const AT_ONCE = 16;

const LIVEZ = Buffer.from('GET /livez HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n');
const isLive = (answer: Buffer): boolean => answer.includes('HTTP/1.1 200 ');

/** A valid request, and how to recognise its answer. */
interface Conversation {
  readonly port: Port;
  readonly request: (mesh: WatchedMesh) => Buffer;
  readonly isAnswered: (answer: Buffer) => boolean;
}

const CONVERSATIONS = {
  'a gRPC call': {
    port: 'gossip',
    request: (mesh) => {
      const message = dataFrames(1, grpcMessage(mesh.heartbeat()), true);
      return Buffer.concat([PREFACE, settings(), callHeaders(1, METHODS[0]), message]);
    },
    isAnswered: (answer) => frameTypes(answer).includes(FRAME.data),
  },
  'a request': {
    port: 'http',
    request: () => LIVEZ,
    isAnswered: isLive,
  },
  'a body': {
    port: 'http',
    request: () =>
      Buffer.from(
        'POST /api/v1alpha1/local/join HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Type: application/json\r\nContent-Length: 14\r\n\r\n{"targets":[]}',
      ),
    isAnswered: (answer) => answer.includes('HTTP/1.1 4'),
  },
  'a WebSocket': {
    port: 'http',
    request: () =>
      Buffer.concat([
        Buffer.from(
          'GET /ws HTTP/1.1\r\nHost: 127.0.0.1\r\nConnection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\nSec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n\r\n',
        ),
        // A masked text frame with `{}` (RFC 6455, section 5.2).
        Buffer.from([0x81, 0x82, 0, 0, 0, 0, 0x7b, 0x7d]),
      ]),
    isAnswered: (answer) => answer.includes('"error"'),
  },
} as const satisfies Readonly<Record<string, Conversation>>;

const WHATS = Object.keys(CONVERSATIONS) as (keyof typeof CONVERSATIONS)[];

const inputs = fc.record({
  what: fc.constantFrom(...WHATS),
  /** Size of the middle piece, in bytes. */
  piece: fc.integer({ min: 1, max: 40 }),
  /** Distance between the tested positions of the first cut, in bytes. Each position has a separate connection. */
  step: fc.integer({ min: 1, max: 3 }),
});

/** Valid requests must be answered even if a slow network delivers them in pieces. */
export const splits = kind({
  name: 'bytes that arrive in pieces',
  inputs: () => inputs,
  recorded: WHATS.map((what) => ({ what, piece: 40, step: 1 })),
  play: async (mesh, { what, piece, step }) => {
    const { port, isAnswered, ...conversation }: Conversation = CONVERSATIONS[what];
    const request = conversation.request(mesh);
    const limit = pLimit(AT_ONCE);
    const isServed = async (cut: number): Promise<boolean> => {
      const line = await mesh.stranger.connect(port);
      for (const part of [
        request.subarray(0, cut),
        request.subarray(cut, cut + piece),
        request.subarray(cut + piece),
      ]) {
        await line.write(part);
        if (!(await hasRead(mesh.stranger))) return false;
      }
      const hasAnswer = await line.answered(isAnswered, ANSWER_MS);
      line.socket.destroy();
      return hasAnswer;
    };
    const refused: number[] = [];
    const cuts = Array.from({ length: Math.floor(request.length / step) }, (_, index) => 1 + index * step);
    const tryCut = async (cut: number): Promise<void> => {
      if (refused.length === 0 && !(await isServed(cut))) refused.push(cut);
    };
    await Promise.all(cuts.map(async (cut) => limit(async () => tryCut(cut))));
    if (refused.length > 0) throw new Error(`not served when cut after byte ${refused.join(', ')}`);
  },
});

/**
 * Waits until the agent has read what was sent before: it answers a later connection after that. With a pause instead,
 * a busy agent could receive all pieces as one.
 */
async function hasRead(stranger: Stranger): Promise<boolean> {
  const line = await stranger.connect('http');
  await line.write(LIVEZ);
  const hasAnswer = await line.answered(isLive, ANSWER_MS);
  line.socket.destroy();
  return hasAnswer;
}

import * as fc from 'fast-check';
import {
  callHeaders,
  dataFrames,
  END_HEADERS,
  END_STREAM,
  FRAME,
  frame,
  headerField,
  INITIAL_WINDOW_SIZE,
  METHODS,
  PREFACE,
  settings,
} from '../frames.ts';
import { kind } from '../kind.ts';

const MAX_BYTES = 2 ** 20;
const CANCEL = Buffer.from([0, 0, 0, 8]);
/** A reference to the latest entry of the dynamic header table (RFC 7541, section 6.1). */
const NEWEST_HEADER = 0xbe;

/** Floods of valid frames: the frames of one repetition, by an unused stream id. */
const FLOODS = {
  ping: () => frame(FRAME.ping, 0, 0, Buffer.alloc(8)),
  settings: () => settings({ [INITIAL_WINDOW_SIZE]: 65_535 }),
  'empty settings': () => settings(),
  window: () => frame(FRAME.window, 0, 0, Buffer.from([0, 0, 0, 1])),
  priority: (stream: number) => frame(FRAME.priority, 0, stream, Buffer.from([0, 0, 0, 0, 1])),
  unknown: () => frame(0x77, 0, 0, Buffer.alloc(8)),
  'open and reset': (stream: number) =>
    Buffer.concat([callHeaders(stream, METHODS[0], END_HEADERS + END_STREAM), frame(FRAME.reset, 0, stream, CANCEL)]),
  'open unknown method and reset': (stream: number) =>
    Buffer.concat([callHeaders(stream, '/no/such', END_HEADERS + END_STREAM), frame(FRAME.reset, 0, stream, CANCEL)]),
  open: (stream: number) => callHeaders(stream, METHODS[0]),
  'unknown method': (stream: number) => callHeaders(stream, `/no/such${stream}`, END_HEADERS + END_STREAM),
  'empty data': (stream: number) =>
    Buffer.concat([
      callHeaders(stream, METHODS[2]),
      ...Array<Buffer>(50).fill(dataFrames(stream, Buffer.alloc(0), false)),
    ]),
  continuation: (stream: number) =>
    Buffer.concat([
      callHeaders(stream, METHODS[0], 0),
      ...Array<Buffer>(50).fill(frame(FRAME.continuation, 0, stream, headerField('x', 'y'.repeat(50)))),
    ]),
  'long headers': (stream: number) =>
    callHeaders(
      stream,
      METHODS[0],
      END_HEADERS + END_STREAM,
      Buffer.concat(Array<Buffer>(200).fill(headerField('x', 'y'.repeat(60)))),
    ),
  'header bomb': (stream: number) => {
    const entry = Buffer.concat([Buffer.from([0x40]), headerField('x', 'y'.repeat(3_900)).subarray(1)]);
    return callHeaders(
      stream,
      METHODS[0],
      END_HEADERS + END_STREAM,
      Buffer.concat([entry, Buffer.alloc(12_000, NEWEST_HEADER)]),
    );
  },
};

const FLOOD_NAMES = Object.keys(FLOODS) as (keyof typeof FLOODS)[];

const flood = fc.record({ flood: fc.constantFrom(...FLOOD_NAMES), times: fc.constantFrom<number>(1, 20, 500, 10_000) });
const anyFrame = fc.record({
  type: fc.nat({ max: 12 }),
  flags: fc.nat({ max: 255 }),
  stream: fc.nat({ max: 5 }),
  payload: fc.uint8Array({ maxLength: 40 }),
  times: fc.constantFrom<number>(1, 100),
});
const conversation = fc.record({
  /** Whether the client reads, and its flow-control window allows the server to answer. */
  reads: fc.boolean(),
  sends: fc.array(fc.oneof({ weight: 3, arbitrary: flood }, anyFrame), { minLength: 1, maxLength: 6 }),
});

/** Misuse of HTTP/2: floods of each type of frame, valid or not, one after the other. */
export const frames = kind({
  name: 'HTTP/2 frames of any kind',
  inputs: () => fc.array(conversation, { minLength: 1, maxLength: 4 }),
  recorded: FLOOD_NAMES.map((flood) => [{ reads: true, sends: [{ flood, times: 10_000 }] }]),
  play: async ({ stranger }, conversations) => {
    const talk = async ({ reads, sends }: (typeof conversations)[number]): Promise<void> => {
      const line = await stranger.connect('gossip', { reads });
      // Sent together with the first frames, so that one packet may contain them all.
      const opening = Buffer.concat([PREFACE, settings(reads ? {} : { [INITIAL_WINDOW_SIZE]: 0 })]);
      let stream = 1;
      for (const part of sends) {
        const sent: Buffer[] = part === sends[0] ? [opening] : [];
        for (let count = 0, bytes = 0; count < part.times && bytes < MAX_BYTES; count += 1, stream += 2) {
          const next =
            'flood' in part ? FLOODS[part.flood](stream) : frame(part.type, part.flags, part.stream, part.payload);
          sent.push(next);
          bytes += next.length;
        }
        await line.write(Buffer.concat(sent));
      }
    };
    await Promise.all(conversations.map(talk));
  },
});

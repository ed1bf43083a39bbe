import * as fc from 'fast-check';
import { kind } from '../kind.ts';
import type { WatchedMesh } from '../watched-mesh.ts';

/** Just below the maximum size of a request body. */
const MAX_BODY = 65_000;
/** Just below the maximum size of a WebSocket message. */
const MAX_MESSAGE = 8_000;

/** Wrappers for nested JSON: `[[[…]]]`. */
const WRAPS = { array: ['[', ']'], object: ['{"a":', '}'], 'odd keys': ['{"__proto__":', '}'] } as const;
const LEAVES = ['0', '""', 'null', '"\\u0000"', '1e999', `"${'x'.repeat(500)}"`, '-', '{"a":'] as const;

interface Json {
  readonly leaf: string;
  readonly wrap: keyof typeof WRAPS;
  /**
   * The share of the size limit that is filled by nesting. `width` is the share filled by the members of the innermost
   * value.
   */
  readonly depth: number;
  readonly width: number;
  readonly keys: boolean;
}

const json: fc.Arbitrary<Json> = fc.record({
  leaf: fc.constantFrom(...LEAVES),
  wrap: fc.constantFrom('array' as const, 'object' as const, 'odd keys' as const),
  depth: fc.constantFrom(0, 0.001, 0.01, 0.1, 0.5, 0.95),
  width: fc.constantFrom(0, 0.01, 0.5, 0.95),
  keys: fc.boolean(),
});

/** Text of at most `maxBytes` bytes. It is valid JSON unless its leaf is not. */
function textOf({ leaf, wrap, depth, width, keys }: Json, maxBytes: number): string {
  const [open, close] = WRAPS[wrap];
  const levels = Math.floor((depth * maxBytes) / (open.length + close.length));
  const room = Math.min(width, 1 - depth) * maxBytes;
  const count = Math.max(1, Math.floor(room / (leaf.length + (keys ? 12 : 1))));
  const members = Array.from({ length: count }, (_, index) => (keys ? `"k${index}!":${leaf}` : leaf)).join(',');
  return `${open.repeat(levels)}${keys ? `{${members}}` : `[${members}]`}${close.repeat(levels)}`;
}

const FIELDS = ['', 'labels', 'targets', 'apiEndpoint', 'token'] as const;
const MESSAGES = ['ping', 'subscribe', 'unsubscribe', 'nonsense'] as const;
const MEMBERS = ['payload', 'channel', 'type', 'sessionID'] as const;

const inputs = ({ routes }: WatchedMesh) =>
  fc.oneof(
    fc.record({ route: fc.constantFrom(...routes), field: fc.constantFrom(...FIELDS), json }),
    fc.record({ message: fc.constantFrom(...MESSAGES), member: fc.constantFrom(...MEMBERS), json }),
  );

const nested = { leaf: '0', wrap: 'array', width: 0, keys: false } as const;

/** JSON of any depth and width, in fields that the agent knows and in others. */
export const jsonOfAnyShape = kind({
  name: 'JSON of any depth and width',
  inputs,
  recorded: [
    { message: 'ping', member: 'payload', json: { ...nested, depth: 0.5 } },
    { message: 'subscribe', member: 'payload', json: { ...nested, depth: 0.95 } },
    {
      route: 'PATCH /api/v1alpha1/local/metadata',
      field: 'labels',
      json: { ...nested, depth: 0, width: 0.95, keys: true },
    },
    { route: 'POST /api/v1alpha1/local/join', field: 'targets', json: { ...nested, depth: 0.95 } },
  ],
  play: async ({ stranger }, input) => {
    if ('route' in input) {
      const value = textOf(input.json, MAX_BODY);
      const type = input.route.startsWith('PATCH') ? 'application/merge-patch+json' : 'application/json';
      const body = input.field === '' ? value : `{"${input.field}":${value}}`;
      await stranger.request(input.route, { 'content-type': type }, body);
    } else {
      const socket = await stranger.webSocket();
      socket.send(
        `{"type":"${input.message}","channel":"watch:a","${input.member}":${textOf(input.json, MAX_MESSAGE)}}`,
      );
    }
  },
});

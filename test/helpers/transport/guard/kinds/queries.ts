import * as fc from 'fast-check';
import pLimit from 'p-limit';
import { kind } from '../kind.ts';
import type { WatchedMesh } from '../watched-mesh.ts';

/** Just below the maximum length of a URL. */
const MAX_QUERY = 8_000;
const AT_ONCE = 8;
const PARAMETERS = ['labelSelector', 'q', 'peerState', 'sort', 'group', 'watch', 'x'] as const;
/** The last one took a second to parse. */
const TYPES = ['text/html', 'application/json', '*/*', `a/b;x="${'"",'.repeat(5_000)}`] as const;

/** The repeated part of a value. `#` stands for a unique number. */
const PARTS = [
  '!x,',
  '!k#,',
  'env=prod,',
  'env in (a,b,prod),',
  'a!=b,',
  'm+',
  'e+',
  'm#+',
  '(',
  '%00',
  'HEALTHY&peerState=',
  '%F0%9F%98%80',
] as const;

const inputs = ({ routes }: WatchedMesh) =>
  fc.record({
    route: fc.oneof(
      { weight: 3, arbitrary: fc.constant('GET /api/v1alpha1/memberlist') },
      fc.constantFrom(...routes.filter((route) => route.startsWith('GET'))),
    ),
    accept: fc.constantFrom(...TYPES),
    parameter: fc.constantFrom(...PARAMETERS),
    part: fc.constantFrom(...PARTS),
    length: fc.constantFrom<number>(10, 300, 2_000, MAX_QUERY),
    /** Number of requests, each with a different query. */
    times: fc.constantFrom<number>(1, 1, 5, 30),
  });

const page = { route: 'GET /api/v1alpha1/memberlist', accept: 'text/html', length: MAX_QUERY, times: 1 } as const;

/** Long queries, and floods of different ones, for HTML and JSON. */
export const queries = kind({
  name: 'long and distinct queries',
  inputs,
  recorded: [
    { ...page, parameter: 'labelSelector', part: '!x,' },
    { ...page, parameter: 'q', part: 'm+' },
    { ...page, parameter: 'x', part: '!x,', length: 10, times: 100 },
    { ...page, parameter: 'x', part: '!x,', length: 10, accept: TYPES[3] },
  ],
  play: async ({ stranger }, { route, accept, parameter, part, length, times }) => {
    const limit = pLimit(AT_ONCE);
    const parts = Array.from({ length: Math.floor(length / part.length) }, (_, index) =>
      part.replace('#', String(index)),
    );
    const value = encodeURI(parts.join(''))
      .slice(0, length)
      .replace(/%.?$|,$|\+$/, '');
    const ask = async (_: unknown, time: number): Promise<number> =>
      limit(async () => stranger.request(`${route}?${parameter}=${value}&n=${time}`, { accept }));
    await Promise.all(Array.from({ length: times }, ask));
  },
});

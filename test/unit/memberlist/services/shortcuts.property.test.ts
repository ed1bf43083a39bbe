import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { nodeId, unixMillis } from '../../../../src/base/brands.ts';
import { PLACES } from '../../../../src/memberlist/services/place.ts';
import { keyOf } from '../../../../src/memberlist/services/urls/watch-memory.ts';
import { member, NOON } from '../../http/members.ts';
import { RUNS } from '../random-events.ts';
import { type Behaviour, NOT_READY, READY, STATES } from '../rig.ts';
import { TwinReaders } from './twin-readers.ts';

const PEERS = ['a', 'b', 'c'];
const urlOf = (name: string): string => `https://${name}.example`;

/** What a member can publish, beside the URL with its name. */
const METADATA = {
  ready: { service: READY },
  readyAgain: { service: { ...READY, since: unixMillis(NOON + 1) } },
  warning: { service: { ...READY, message: 'it failed once' } },
  withdrawn: {},
  failed: NOT_READY,
  timedOut: { failsOnlyByTimeout: true },
  maintenance: { service: READY, serviceMaintenance: 'planned' },
  newUrl: { service: READY, serviceUrl: urlOf('new') },
  hint: { service: READY, urlHint: { id: 1, url: keyOf(urlOf('a')), works: false } },
  sharedUrl: { service: READY, serviceUrl: urlOf('a') },
} as const;

const keysOf = <Key extends string>(table: Record<Key, unknown>) => fc.constantFrom(...(Object.keys(table) as Key[]));
const peer = fc.constantFrom<string>(...PEERS);
const metadata = fc.oneof({ weight: 2, arbitrary: fc.constant('ready' as const) }, keysOf(METADATA));
const reply = fc.constantFrom<Behaviour>(200, 200, 200, 502, 502, 503, 404, 429, 'timeout', 'noConnection');
const rarely = fc.constantFrom(false, false, true);

const event = fc.oneof(
  { weight: 6, arbitrary: fc.record({ id: peer, state: keysOf(STATES), metadata }) },
  { weight: 2, arbitrary: fc.record({ id: peer, state: fc.constantFrom('healthy', 'asking'), metadata }) },
  fc.record({ id: fc.constant('own'), state: fc.constantFrom('healthy', 'asking'), metadata }),
  fc.record({ removed: peer }),
  fc.record({ signed: fc.subarray(PEERS, { maxLength: 1 }) }),
  { weight: 4, arbitrary: fc.record({ urls: fc.subarray([...PEERS, 'own', 'new'], { minLength: 1 }), reply }) },
  fc.record({ list: fc.shuffledSubarray(PEERS) }),
  fc.record({ isSilent: rarely }),
  { weight: 2, arbitrary: fc.record({ status: fc.record({ isolated: rarely, stalled: rarely }) }) },
  fc.record({ status: fc.record({ isServing: rarely.map((is) => !is), reliesOnCalls: fc.boolean() }) }),
  fc.record({ status: fc.record({ outdatedIds: fc.subarray(PEERS.map(nodeId), { maxLength: 1 }) }) }),
);
type Event = typeof event extends fc.Arbitrary<infer Value> ? Value : never;
/** Each event is followed by a pause, ms. The longest outlasts a hold, and the time in which members settle. */
const pause = fc.constantFrom(0, 0, 0, 100, 100, 1_000, 1_000, 4_000, 4_000, 12_000, 61_000);
type Story = readonly (readonly [Event, pauseMs: number])[];

/** A cluster that was down returns with a new pod, whose question gets an answer at once. */
function returnOf(id: string): Story {
  return (['dead', 'asking', 'healthy'] as const).map((state) => [{ id, state, metadata: 'ready' }, 100]);
}

/** A URL fails twice, and is then held back. */
function flapOf(id: string): Story {
  return [502, 200, 502, 200].map((status) => [{ urls: [id], reply: status }, status === 200 ? 12_000 : 20_000]);
}

/** Single events, and the sequences that chance would rarely put together. */
const story = fc.oneof(
  { weight: 30, arbitrary: fc.tuple(event, pause).map((each): Story => [each]) },
  { weight: 2, arbitrary: fc.constantFrom(...PEERS, 'own').map(returnOf) },
  peer.map(flapOf),
);

function apply(readers: TwinReaders, next: Event): void {
  if ('id' in next) {
    const decoded = { serviceUrl: urlOf(next.id), ...METADATA[next.metadata] };
    const record = member(next.id, { isLocal: next.id === 'own', decoded, ...STATES[next.state] });
    readers.update(new Map([[record.id, record]]));
  } else if ('removed' in next) readers.update(new Map([[nodeId(next.removed), undefined]]));
  else if ('urls' in next) for (const name of next.urls) readers.urls.set(urlOf(name), next.reply);
  else if ('list' in next) readers.take({ kind: 'read', lists: [next.list.map(urlOf)] });
  else {
    if ('isSilent' in next) readers.isSilent = next.isSilent;
    else if ('signed' in next) readers.maintenances = new Map(next.signed.map((id) => [nodeId(id), 'signed']));
    else readers.status = { ...readers.status, ...next.status } as TwinReaders['status'];
    readers.update();
  }
}

describe("the reader's shortcuts", () => {
  it('change nothing: judging all rows after every step gives the same rows and probes', async () => {
    const seen = new Set<string>();
    const property = fc.property(fc.array(story, { maxLength: 30, size: 'max' }), (stories) => {
      const readers = new TwinReaders();
      for (const id of [...PEERS, 'own']) apply(readers, { id, state: 'healthy', metadata: 'ready' });
      for (const [next, ms] of stories.flat()) {
        apply(readers, next);
        readers.wait(ms);
      }
      for (const state of readers.seen) seen.add(state);
    });
    await fc.assert(property, { ...RUNS, numRuns: 60 });
    const states = [
      ...Object.keys(PLACES),
      'unreachable',
      'remembered',
      'dropped',
      'back',
      'answered',
      'uplink',
      'unproven',
    ];
    expect(states.filter((state) => !seen.has(state))).toEqual([]);
  });
});

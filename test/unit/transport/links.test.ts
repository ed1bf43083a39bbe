import { pino } from 'pino';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { millis, nodeId } from '../../../src/base/brands.ts';
import type { NodeMetadata } from '../../../src/base/metadata.ts';
import type { MemberView } from '../../../src/gossip/contract/view.ts';
import { punctually, silenceLimit } from '../../../src/transport/alpn/link.ts';
import { relayFiguresOf } from '../../../src/transport/links/figures.ts';
import { createLinkLog } from '../../../src/transport/links/link-log.ts';
import { linkCapacity } from '../../../src/transport/links/relay-links.ts';
import { type OutboundState, outboundWarnings } from '../../../src/transport/links/warnings.ts';
import { portLimits } from '../../../src/transport/port/port-limits.ts';
import { encodeMetadata } from '../../../src/wire/metadata.ts';

afterEach(() => void vi.useRealTimers());

function member(id: string, keys: Partial<NodeMetadata>, view: Partial<MemberView> = {}): MemberView {
  const metadata = encodeMetadata({ apiEndpoint: '', apiPort: 443, labels: {}, ...keys });
  return { id: nodeId(id), state: 'HEALTHY', isLocal: false, metadata, ...view } as MemberView;
}

function collectedLog() {
  const lines: Record<string, unknown>[] = [];
  return { lines, logger: pino({ base: null }, { write: (line) => lines.push(JSON.parse(line)) }) };
}

const SELF = member('edge', {}, { outbound: true, isLocal: true });
const HUB = member('hub', { relaysGossip: true });
const DIRECT = member('direct', { relaysGossip: false });

function warnings(others: readonly MemberView[], state: Partial<OutboundState> = {}): readonly string[] {
  const status = { leaving: false, linkedRelays: [] };
  return outboundWarnings({ members: [SELF, ...others], status, allowed: [], lastFailure: undefined, ...state });
}

describe('warnings of an outbound agent', () => {
  const linked = { status: { leaving: false, linkedRelays: [HUB.id] } };

  it.each<[string, readonly MemberView[], Partial<OutboundState>]>([
    ['has not reached any member', [], {}],
    ['no member relays', [DIRECT], {}],
    ['none of the members in --relay', [HUB, DIRECT], { allowed: [DIRECT.id] }],
    ['all relays are down', [{ ...HUB, state: 'DEAD' }], {}],
    ['still opening', [HUB], {}],
    ['"hub", failed: connection refused', [HUB], { lastFailure: { relay: HUB.id, cause: 'connection refused' } }],
  ])('no link: %s', (cause, others, state) => {
    expect(warnings(others, state)[0]).toContain(cause);
  });

  it('there are none with a link, or after a graceful leave', () => {
    expect(warnings([HUB, DIRECT, member('edge2', {}, { outbound: true })], linked)).toEqual([]);
    expect(warnings([], { status: { leaving: true } })).toEqual([]);
  });
});

it('metrics of relays: a dead relay is available, but does not count for its members', () => {
  const dead = member('hub2', { relaysGossip: true }, { state: 'DEAD' });
  const outbound = (id: string, relays: readonly MemberView[], state: MemberView['state'] = 'HEALTHY') =>
    member(id, { relays: relays.map((relay) => relay.id) }, { outbound: true, state });
  const members = [
    HUB,
    dead,
    DIRECT,
    outbound('a', [HUB, dead]),
    outbound('b', [DIRECT]),
    outbound('c', [HUB], 'DEAD'),
  ];
  expect(relayFiguresOf(members, { linkedMembers: 1 }, [])).toEqual({
    available: 2,
    outbound: [
      { id: 'a', relays: 1 },
      { id: 'b', relays: 0 },
    ],
    linkedMembers: 1,
  });
  expect(relayFiguresOf(members, { linkedRelays: [] }, [HUB.id, DIRECT.id])).toMatchObject({ available: 1, links: 0 });
});

it('log of links: one line a minute for each peer', () => {
  const { lines, logger } = collectedLog();
  let now = 0;
  const log = createLinkLog(logger, () => millis(now), 'warn');
  for (now = 0; now <= 60_000; now += 20_000) log.failed(HUB.id, 'hub.test:7946', 'connection refused');
  expect(lines).toMatchObject([{ code: 'LINK_FAILED', peer: 'hub', cause: 'connection refused' }, { suppressed: 2 }]);
});

describe('liveness of a link', () => {
  it('the limit is ten gossip intervals, and at least 10 s', () => {
    expect([200, 1_000, 5_000].map((interval) => silenceLimit(millis(interval)))).toEqual([10, 10, 50]);
  });

  it('a process that was paused or starved skips its late checks', () => {
    let now = 0;
    const checkedAt: number[] = [];
    const check = punctually(
      () => checkedAt.push(now),
      () => now,
    );
    for (now of [1_000, 2_100, 60_000, 63_000, 64_000]) check();
    expect(checkedAt).toEqual([1_000, 2_100, 64_000]);
  });
});

describe('limits of a relay', () => {
  it.each([384, 1_920, 32_640, 524_160])(
    'with %i descriptors, each link leaves room for an ordinary connection',
    (descriptors) => {
      const links = linkCapacity(descriptors);
      const limits = portLimits({ linked: () => links, expected: () => links }, descriptors);
      expect(limits.connections).toBeGreaterThan(1.2 * links);
      expect(limits.connections + links).toBeLessThanOrEqual(descriptors);
      expect(limits.unproven).toBeGreaterThan(2 * links);
    },
  );

  it('one carries all members of a mesh if it has the descriptors', () => {
    expect([linkCapacity(384), linkCapacity(25_000), linkCapacity(500_000)]).toEqual([153, 10_000, 10_000]);
  });

  it('without outbound members they are those of any agent', () => {
    expect({ ...portLimits(undefined, 500_000) }).toMatchObject({
      connections: 2_048,
      unproven: 256,
      heldBytes: 32 << 20,
    });
  });
});

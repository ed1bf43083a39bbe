import { pino } from 'pino';
import { describe, expect, it } from 'vitest';
import { millis, nodeId } from '../../../../src/base/brands.ts';
import type { GossipEvent } from '../../../../src/gossip/contract/event.ts';
import { createEventLog, GOSSIP_LOG_CODES } from '../../../../src/node/events/log-events.ts';
import { EVENTS } from '../../memberlist/events/fixture.ts';

/** An event log, its lines, and its clock, which the test sets. */
function setUp() {
  const lines: Record<string, unknown>[] = [];
  const clock = { now: 1_000_000 };
  const logger = pino(
    { level: 'trace', base: null, formatters: { level: (level) => ({ level }) } },
    { write: (line) => lines.push(JSON.parse(line)) },
  );
  return { lines, clock, log: createEventLog(logger, () => millis(clock.now)) };
}

function lineOf(event: GossipEvent): Record<string, unknown> {
  const { lines, log } = setUp();
  log(event);
  expect(lines).toHaveLength(1);
  return lines[0] ?? {};
}

describe('gossip events in the log', () => {
  it.each<[GossipEvent, object]>([
    [
      EVENTS.memberChanged,
      { level: 'info', member: 'prod-us', address: '10.0.0.2:7946', from: 'HEALTHY', to: 'SUSPECTED_DEAD', version: 7 },
    ],
    [EVENTS.handshakeFinished, { level: 'trace', side: 'client', tookMs: 20 }],
    [EVENTS.handshakeFailed, { level: 'debug', peer: 'prod-us', address: '10.0.0.2:7946', reason: 'timeout' }],
    [EVENTS.accused, { level: 'warn', member: 'prod-us', state: 'SUSPECTED_DEAD', failures: 5 }],
    [EVENTS.refuted, { level: 'info', version: 7, of: 'SUSPECTED_DEAD' }],
    [EVENTS.isolated, { level: 'warn', cycles: 5 }],
    [EVENTS.reconnected, { level: 'info', afterCycles: 9 }],
    [EVENTS.lateCycle, { level: 'warn', lateMs: 2_500 }],
    [EVENTS.duplicateId, { level: 'error', member: 'prod-eu', addresses: ['a:1', 'b:2'] }],
    [EVENTS.replicasDisagree, { level: 'warn', settings: ['labels'] }],
    [EVENTS.wrongPeer, { level: 'warn', member: 'prod-us', address: '10.0.0.2:7946', answeredBy: 'prod-eu' }],
    [EVENTS.clockAhead, { level: 'warn', of: 'prod-us' }],
    [EVENTS.messageRefused, { level: 'warn', source: 'prod-us', reason: 'wrong_mesh', detail: 'mesh "other"' }],
    [EVENTS.recordRefused, { level: 'warn', source: 'prod-us', reason: 'version_ahead', member: 'liar' }],
    [EVENTS.joined, { level: 'info', target: 'seed:7946', peer: 'prod-us' }],
    [EVENTS.joinFailed, { level: 'warn', target: 'seed:7946', attempts: 3 }],
    [EVENTS.forgotten, { level: 'info', member: 'prod-us' }],
    [EVENTS.relaysChanged, { level: 'info', relays: ['prod-us'] }],
    [EVENTS.leaving, { level: 'info' }],
  ])('$kind', (event, fields) => {
    expect(lineOf(event)).toMatchObject({ code: GOSSIP_LOG_CODES[event.kind], msg: expect.any(String), ...fields });
  });

  it('have unique codes', () => {
    const codes = Object.values(GOSSIP_LOG_CODES);
    expect(new Set(codes).size).toBe(codes.length);
    for (const code of codes) expect(code).toMatch(/^[A-Z]+(_[A-Z]+)*$/);
  });

  it('have a message for each kind of member change', () => {
    const { from: _from, ...appeared } = { ...EVENTS.memberChanged, to: 'HEALTHY' as const };
    const { to: _to, ...removed } = EVENTS.memberChanged;
    expect(lineOf(appeared)['msg']).toBe('member appeared');
    expect(lineOf(removed)['msg']).toBe('member removed');
    expect(lineOf({ ...EVENTS.memberChanged, to: 'DEAD', left: true })['msg']).toBe('member left');
    expect(lineOf(EVENTS.memberChanged)['msg']).toBe('member changed');
  });

  it('say that the relays of an orphan are down', () => {
    expect(lineOf({ ...EVENTS.memberChanged, isOrphan: true })).toMatchObject({
      reason: 'relays_down',
      msg: 'member changed: no relay leads to it',
    });
    expect(lineOf(EVENTS.memberChanged)).not.toHaveProperty('reason');
  });

  it('have text from peers in fields, shortened, and never in the message', () => {
    const hostile = `\n{"level":"fatal"}\u001b[2J${'x'.repeat(10_000)}`;
    const line = lineOf({ ...EVENTS.messageRefused, source: nodeId(hostile), detail: hostile });
    expect(line['msg']).toBe('refused a message');
    expect(line['detail']).toBe(`${hostile.slice(0, 253)}…`);
    expect(line['source']).toBe(`${hostile.slice(0, 253)}…`);
  });
});

describe('log lines that a peer can cause', () => {
  it.each([EVENTS.clockAhead, EVENTS.messageRefused, EVENTS.recordRefused, EVENTS.joinFailed])(
    'are limited to one per minute: $kind',
    (event) => {
      const { lines, clock, log } = setUp();
      for (let count = 0; count < 4; count += 1) log(event);
      expect(lines).toHaveLength(1);
      expect(lines[0]).not.toHaveProperty('suppressed');
      clock.now += 59_999;
      log(event);
      expect(lines).toHaveLength(1);
      clock.now += 1;
      log(event);
      expect(lines).toHaveLength(2);
      expect(lines[1]).toMatchObject({ suppressed: 4 });
      clock.now += 60_000;
      log(event);
      expect(lines[2]).not.toHaveProperty('suppressed');
    },
  );

  it('are limited separately for each peer and reason', () => {
    const { lines, log } = setUp();
    log(EVENTS.recordRefused);
    log({ ...EVENTS.recordRefused, id: nodeId('another') });
    log({ ...EVENTS.recordRefused, source: nodeId('prod-ap') });
    log({ ...EVENTS.recordRefused, reason: 'too_many_members' });
    log(EVENTS.messageRefused);
    expect(lines.map(({ source, reason }) => [source, reason])).toEqual([
      ['prod-us', 'version_ahead'],
      ['prod-ap', 'version_ahead'],
      ['prod-us', 'too_many_members'],
      ['prod-us', 'wrong_mesh'],
    ]);
  });
});

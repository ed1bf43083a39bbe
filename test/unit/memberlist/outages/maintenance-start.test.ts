import { assert, expect, test } from 'vitest';
import { nodeId } from '../../../../src/base/brands.ts';
import { maintenanceStart } from '../../../../src/memberlist/outages/maintenance-start.ts';
import { decodeHistory, encodeHistory } from '../../../../src/state/history/stored-history.ts';
import { NOON } from '../../http/members.ts';
import { Rig } from '../rig.ts';

const at = (seconds: number): number => NOON + seconds * 1_000;

function sign(rig: Rig, reason: string | undefined, seconds = 10): Rig {
  rig.maintenances = new Map(reason === undefined ? [] : [[nodeId('eu'), reason]]);
  rig.list.update();
  rig.wait(seconds);
  return rig;
}

/** Returns a pod that has seen `eu` work for 30 seconds, and then in maintenance with each of these reasons. */
function observer(...reasons: readonly (string | undefined)[]): Rig {
  const rig = new Rig();
  rig.wait(30);
  for (const reason of reasons) sign(rig, reason);
  return rig;
}

async function restarted(before: Rig, startsAt: number, reason: string): Promise<Rig> {
  const stored = await decodeHistory(await encodeHistory(before.history.toStore(), 'acme', 65_536), 'acme');
  assert(stored.kind === 'found');
  const rig = sign(new Rig(undefined, { startsAt }), reason);
  rig.history.adopt(stored.history);
  return rig;
}

const timelineOf = (rig: Rig) => rig.history.read().members.get('eu') ?? expect.unreachable();
const startOf = (rig: Rig, signedAt?: number) => maintenanceStart(timelineOf(rig), signedAt);

test('a maintenance began with its first reason, whatever the clock of its signer says', () => {
  expect(startOf(observer('a', 'b'), at(-9_000))).toBe(at(30));
  expect(startOf(observer('a', undefined, 'a'))).toBe(at(50));
  expect(startOf(observer('a', undefined))).toBeUndefined();
});

test.each([
  ['a short restart', 60, 'b', 30],
  ['a short restart with a new reason', 60, 'c', 30],
  ['a long absence', 9_000, 'b', 30],
  ['a long absence with a new reason', 9_000, 'c', 9_000],
])('after %s, the start is the earliest that is known', async (_, startsAt, reason, start) => {
  expect(startOf(await restarted(observer('a', 'b'), startsAt, reason))).toBe(at(start));
});

test('the signature dates a maintenance whose start this agent has missed, unless it lies ahead', async () => {
  const rig = await restarted(observer(), 9_000, 'a');
  expect(startOf(rig, at(500))).toBe(at(500));
  expect(startOf(rig, at(99_000))).toBe(at(9_000));
  expect(startOf(sign(new Rig(), 'a'), at(-500))).toBe(at(-500));
});

test('the latest reasons outlast a restart', async () => {
  const rig = await restarted(observer('a', 'b', 'c', 'd', 'e'), 100, 'f');
  expect(timelineOf(rig).periods).toMatchObject([{ cause: 'f', earlierCauses: ['b', 'c', 'd', 'e'] }]);
});

test('a cluster without a service has its maintenance in the history too', () => {
  const rig = observer();
  rig.publish('eu', { serviceUrl: undefined, service: undefined });
  expect(startOf(sign(rig, 'a'))).toBe(at(30));
  expect(sign(rig, undefined).reports).toMatchObject([{ kind: 'outageBegan' }, { kind: 'outageEnded', seconds: 10 }]);
});

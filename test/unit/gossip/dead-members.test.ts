import { describe, expect, it } from 'vitest';
import { millis, nodeId } from '../../../src/base/brands.ts';
import { DEFAULT_GOSSIP_CONFIG } from '../../../src/gossip/contract/config.ts';
import type { MemberRecord } from '../../../src/store/record.ts';
import { effectsDuring, ofKind, receivedBroadcast } from '../../helpers/gossip/inputs.ts';
import { EPOCH, formedMesh, VirtualMesh } from '../../helpers/gossip/virtual-mesh.ts';
import { recordOf } from '../../helpers/store/records.ts';

const { deadRetention, leftRetention, tombstoneTtl } = DEFAULT_GOSSIP_CONFIG;
/** The defaults, as in production. */
const LONG = { deadRetention, leftRetention, tombstoneTtl };
const MINUTE = 60_000;
const HOUR = 60 * MINUTE;

const sinceOf = (mesh: VirtualMesh, observer: string, id: string): number =>
  (mesh.shown(observer, id)?.since ?? Number.NaN) - EPOCH;

const forgotten = (id: string, version = EPOCH - HOUR): MemberRecord =>
  recordOf({ id, version, state: 'DEAD' }).forgottenByAll();

/** Messages and digest entries that a mesh of 20 sends in a minute. */
function traffic(remembered: readonly MemberRecord[]): readonly [calls: number, entries: number] {
  const mesh = new VirtualMesh(1);
  for (let index = 0; index < 20; index += 1) {
    mesh.start(`n${index}`, { remembered, join: ['n0:1'], config: LONG });
  }
  mesh.run(2 * MINUTE);
  const sent = effectsDuring(mesh, MINUTE);
  const entries = ofKind('sendHeartbeat', sent).reduce((sum, { effect }) => sum + effect.message.digest.size, 0);
  expect(mesh.members('n7')).toHaveLength(20 + remembered.length);
  return [sent.filter(({ effect }) => effect.kind.startsWith('send')).length, entries];
}

describe('a dead member', () => {
  it('is listed by a node that joins later, with its time of death', () => {
    const mesh = formedMesh(4, 1, LONG);
    mesh.kill('n3');
    mesh.run(15_000);
    const died = sinceOf(mesh, 'n0', 'n3');
    mesh.run(30 * MINUTE);
    mesh.start('late', { join: ['n0:1'], config: LONG });
    mesh.run(3_000);
    expect(mesh.state('late', 'n3')).toBe('DEAD');
    expect(Math.abs(sinceOf(mesh, 'late', 'n3') - died)).toBeLessThan(10_000);
    expect(mesh.changes.filter(({ observer, id, to }) => observer === 'late' && id === 'n3' && to !== 'DEAD')).toEqual(
      [],
    );
  });

  it('leaves the memberlist of all nodes when its retention has passed since its death', () => {
    const mesh = formedMesh(3, 1, { deadRetention: millis(HOUR) });
    mesh.kill('n2');
    mesh.run(HOUR / 2);
    mesh.start('late', { join: ['n0:1'], config: { deadRetention: millis(HOUR) } });
    mesh.run(HOUR / 2 - MINUTE);
    for (const name of mesh.ids()) expect(mesh.state(name, 'n2')).toBe('DEAD');
    mesh.run(2 * MINUTE);
    for (const name of mesh.ids()) expect(mesh.state(name, 'n2')).toBeUndefined();
  });

  it('costs nearly no traffic: 30 of them, dead for six days, in a mesh of 20', () => {
    const died = Array.from({ length: 30 }, (_, index) =>
      recordOf({ id: `dead-${index}`, version: EPOCH - 6 * 24 * HOUR, state: 'DEAD' }),
    );
    const [calls, entries] = traffic([]);
    const [callsWithDead, entriesWithDead] = traffic(died);
    expect(callsWithDead / calls).toBeLessThan(1.1);
    expect([entries, entriesWithDead]).toEqual([0, 0]);
  });

  it('is removed to make room for a live one when the memberlist is full, the longest dead first', () => {
    const mesh = formedMesh(4, 1, { ...LONG, maxMembers: 4 });
    mesh.kill('n2');
    mesh.run(MINUTE);
    mesh.kill('n3');
    mesh.run(MINUTE);
    mesh.start('late', { join: ['n0:1'], config: LONG });
    mesh.run(3_000);
    expect(mesh.members('n0').map(({ id }) => id)).toEqual(['late', 'n0', 'n1', 'n3']);
  });
});

describe('a member that leaves', () => {
  it('stays in the memberlist as left, or is removed at once if it leaves for good', () => {
    const mesh = formedMesh(5, 1, LONG);
    mesh.leave('n3');
    mesh.poke('n4', { kind: 'leave', forGood: true });
    mesh.run(2_000);
    expect(mesh.shown('n0', 'n3')).toMatchObject({ state: 'DEAD', left: true });
    expect(mesh.shown('n0', 'n4')).toBeUndefined();
    mesh.start('late', { join: ['n0:1'], config: LONG });
    mesh.run(2_000);
    expect(mesh.shown('late', 'n3')).toMatchObject({ state: 'DEAD', left: true });
    expect(mesh.shown('late', 'n4')).toBeUndefined();
  });
});

describe('a mesh that restarts as a whole', () => {
  it('shows a member that does not return as SUSPECTED_DEAD, then DEAD, and never as HEALTHY', () => {
    const before = formedMesh(3, 1, LONG);
    before.kill('n1');
    before.run(MINUTE);
    const mesh = new VirtualMesh(2);
    for (const name of ['n0', 'n3']) {
      const remembered = [...before.core('n0').otherRecords(), recordOf({ id: 'n3', version: EPOCH, address: 'n3:1' })];
      mesh.start(name, { remembered: remembered.filter(({ id }) => id !== name), join: ['n0:1'], config: LONG });
    }
    mesh.run(2_000);
    expect(mesh.members('n0').map(({ id, state }) => [id, state])).toEqual([
      ['n0', 'HEALTHY'],
      ['n1', 'DEAD'],
      ['n3', 'HEALTHY'],
    ]);
    mesh.run(30_000);
    const states = mesh.changes.filter(({ observer, id }) => observer === 'n0' && id === 'n2').map(({ to }) => to);
    expect([...new Set(states)]).toEqual(['SUSPECTED_DEAD', 'DEAD']);
    expect(mesh.state('n3', 'n2')).toBe('DEAD');
  });
});

describe('a node that restarts', () => {
  it('keeps the time of death of the only other member, which no peer confirms', () => {
    const before = formedMesh(2, 1, LONG);
    before.kill('n1');
    before.run(MINUTE);
    const died = before.shown('n0', 'n1')?.since;
    const [remembered, localDeaths] = [before.core('n0').otherRecords(), before.core('n0').localDeaths()];
    const mesh = new VirtualMesh(2);
    mesh.run(HOUR);
    mesh.start('n0', { remembered, localDeaths, config: LONG });
    mesh.run(30_000);
    expect(mesh.shown('n0', 'n1')).toMatchObject({ state: 'DEAD', since: died });
    mesh.run(deadRetention - HOUR);
    expect(mesh.shown('n0', 'n1')).toBeUndefined();
  });

  it('does not list a member again that was forgotten', () => {
    const before = formedMesh(3, 1, LONG);
    before.kill('n2');
    before.run(15_000);
    const old = before.core('n1').otherRecords();
    before.poke('n0', { kind: 'forget', id: nodeId('n2') });
    const mesh = new VirtualMesh(2);
    mesh.start('n0', { remembered: before.core('n0').otherRecords(), config: LONG });
    mesh.start('n1', { remembered: old, join: ['n0:1'], config: LONG });
    mesh.run(30_000);
    for (const name of ['n0', 'n1']) expect(mesh.members(name).map(({ id }) => id)).toEqual(['n0', 'n1']);
  });
});

describe('the handover of tombstones', () => {
  const many = Array.from({ length: 300 }, (_, index) => forgotten(`ci-${index}`));

  it.each(['n0', 'n1'])(
    'gives all of them to a new process, in batches and then never again, if %s dials',
    (dialling) => {
      const mesh = new VirtualMesh(1);
      mesh.start('n0', { remembered: many, join: dialling === 'n0' ? ['n1:1'] : [], config: LONG });
      mesh.start('n1', { join: dialling === 'n1' ? ['n0:1'] : [], config: LONG });
      const deltasDuring = (ms: number) =>
        effectsDuring(mesh, ms).flatMap(({ effect }) =>
          'message' in effect && 'delta' in effect.message ? [effect.message.delta.length] : [],
        );
      expect(Math.max(...deltasDuring(15_000))).toBeLessThanOrEqual(65);
      expect(mesh.core('n1').tombstoneCount).toBe(many.length);
      expect(mesh.members('n1').map(({ id }) => id)).toEqual(['n0', 'n1']);
      expect(new Set(deltasDuring(15_000))).toEqual(new Set([0]));
    },
  );

  it('neither sends nor takes one that is outdated, and replaces no other', () => {
    const outdated = forgotten('old', EPOCH - tombstoneTtl - 1);
    const mesh = new VirtualMesh(1);
    mesh.start('n0', { remembered: [forgotten('recent'), outdated], config: LONG });
    mesh.start('n1', { join: ['n0:1'], config: { ...LONG, maxTombstones: 2 } });
    expect(JSON.stringify(effectsDuring(mesh, 3_000).map(({ effect }) => effect))).not.toContain('"old"');
    mesh.poke('n1', receivedBroadcast([outdated, ...many], 'n0'));
    const held = mesh.core('n1').otherRecords();
    expect(held.map(({ id }) => id)).toEqual(['n0', 'recent', 'ci-0']);
  });

  it('hides no live member from a new node, if a peer hands over a tombstone of it', () => {
    const mesh = formedMesh(3, 1, LONG);
    mesh.run(10_000);
    const record = mesh.core('n0').record(nodeId('n2'));
    const remembered = record ? [record.died(record.diedAt).forgottenByAll()] : [];
    mesh.start('liar', { remembered, config: LONG });
    mesh.start('late', { join: ['liar:1'], config: LONG });
    mesh.run(1_000);
    expect(mesh.core('late').tombstoneCount).toBe(1);
    mesh.poke('late', { kind: 'join', targets: [{ target: 'n0:1', origin: 'configured' }] });
    mesh.run(5_000);
    for (const name of mesh.ids()) expect(mesh.state(name, 'n2')).toBe('HEALTHY');
    expect(mesh.changes.filter(({ id, to }) => id === 'n2' && (to === 'DEAD' || to === undefined))).toEqual([]);
  });
});

describe('the version of a live member', () => {
  it('is renewed every 6 h', () => {
    const mesh = formedMesh(2, 1, LONG);
    const { version = 0 } = mesh.shown('n0', 'n1') ?? {};
    mesh.run(6 * HOUR + 5_000);
    const renewed = mesh.shown('n0', 'n1')?.version ?? 0;
    expect(renewed - version).toBeGreaterThanOrEqual(6 * HOUR);
    expect(renewed - version).toBeLessThan(6 * HOUR + 5_000);
    const changes = mesh.events('n0').filter((event) => event.kind === 'memberChanged' && event.version === renewed);
    expect(changes).toMatchObject([{ id: 'n1', isRoutine: true }]);
  });

  it('adds no member if it is older than every tombstone, unless the member itself has sent it', () => {
    const mesh = formedMesh(2, 1, LONG);
    const old = recordOf({ id: 'ghost', version: EPOCH - tombstoneTtl - 1 });
    mesh.poke('n0', receivedBroadcast([old], 'n1'));
    expect(mesh.shown('n0', 'ghost')).toBeUndefined();
    expect(mesh.events('n0')).toContainEqual(
      expect.objectContaining({ kind: 'recordRefused', reason: 'version_outdated', id: 'ghost' }),
    );
    mesh.poke('n0', receivedBroadcast([old], 'ghost'));
    expect(mesh.state('n0', 'ghost')).toBe('HEALTHY');
  });
});

import { describe, expect, it } from 'vitest';
import { millis, nodeId } from '../../../src/base/brands.ts';
import type { RecordStore } from '../../../src/store/record-store.ts';
import { contentsOf, recordOf, storeOf, textOf } from '../../helpers/store/records.ts';

const M = nodeId('m');

/** A store with a tombstone of `m`, version 5, made at 1,000 ms. */
function withTombstone(): RecordStore {
  const store = storeOf([recordOf({ version: 5, state: 'DEAD' })]);
  store.addTombstone(M, millis(1_000));
  return store;
}

function withTombstones(count: number, maxTombstones: number): RecordStore {
  const ids = Array.from({ length: count }, (_, index) => `m${index}`);
  const store = storeOf(
    ids.map((id) => recordOf({ id, state: 'DEAD' })),
    maxTombstones,
  );
  for (const [index, id] of ids.entries()) store.addTombstone(nodeId(id), millis(index * 100));
  return store;
}

describe('a store', () => {
  it('keeps the greater record and returns whether it replaced the old one', () => {
    const store = storeOf([]);
    expect(store.merge(recordOf({ version: 2 }))).toBe(true);
    expect(store.merge(recordOf({ version: 2 }))).toBe(false);
    expect(store.merge(recordOf({ version: 1, state: 'DEAD' }))).toBe(false);
    expect(store.get(M)?.version).toBe(2);
    expect(store.merge(recordOf({ version: 2, state: 'SUSPECTED_DEAD' }))).toBe(true);
    expect(store.get(M)?.state).toBe('SUSPECTED_DEAD');
  });

  it('has a new revision after a change of a live record, and after nothing else', () => {
    const store = storeOf([]);
    const before = store.revision;
    store.merge(recordOf({ version: 2 }));
    expect(store.revision).toBe(before + 1);
    store.merge(recordOf({ version: 1 }));
    store.addTombstone(M, millis(0));
    store.forget(nodeId('stranger'));
    expect(store.revision).toBe(before + 1);
    store.forget(M);
    expect(store.revision).toBe(before + 2);
    expect(store.get(M)).toBeUndefined();
  });

  it.each(['HEALTHY', 'SUSPECTED_DEAD'] as const)('makes no tombstone of a member that is %s', (state) => {
    const store = storeOf([recordOf({ state })]);
    store.addTombstone(M, millis(0));
    expect([store.live.size, store.tombstones.size]).toEqual([1, 0]);
  });
});

describe('a tombstone', () => {
  it('replaces the live record', () => {
    const store = withTombstone();
    expect([store.live.has(M), store.tombstones.has(M)]).toEqual([false, true]);
    expect(store.get(M)?.state).toBe('DEAD');
  });

  it.each([
    ['an older version', { version: 4 }],
    ['the same version', { version: 5 }],
    ['a suspicion at the same version', { version: 5, state: 'SUSPECTED_DEAD' }],
    ['the same DEAD record', { version: 5, state: 'DEAD' }],
  ] as const)('is not replaced by %s', (_what, options) => {
    const store = withTombstone();
    const before = contentsOf(store);
    expect(store.merge(recordOf(options))).toBe(false);
    expect(contentsOf(store)).toEqual(before);
  });

  it.each(['HEALTHY', 'SUSPECTED_DEAD'] as const)('is replaced by a newer version that is %s', (state) => {
    const store = withTombstone();
    expect(store.merge(recordOf({ version: 6, state }))).toBe(true);
    expect([store.live.get(M)?.state, store.tombstones.size]).toEqual([state, 0]);
  });

  it('keeps its age when it receives a greater record of the same death', () => {
    const store = withTombstone();
    const version = store.get(M)?.version ?? 0;
    expect(store.merge(recordOf({ version, state: 'DEAD', left: true }))).toBe(true);
    expect([store.live.size, store.tombstones.get(M)?.buriedAt]).toEqual([0, 1_000]);
    expect(store.get(M)?.left).toBe(true);
  });

  it('is replaced by the death of a newer version', () => {
    const store = withTombstone();
    expect(store.merge(recordOf({ version: 6, state: 'DEAD' }))).toBe(true);
    expect([store.live.size, store.tombstones.size]).toEqual([1, 0]);
  });

  it('is dropped above maxTombstones, the oldest first', () => {
    expect([...withTombstones(5, 3).tombstones.keys()]).toEqual(['m2', 'm3', 'm4']);
  });

  it('is not kept if maxTombstones is 0', () => {
    expect(withTombstones(2, 0).tombstones.size).toBe(0);
  });

  it('expires after its time, not before', () => {
    const store = withTombstones(5, 100);
    store.expireTombstones(millis(-1));
    expect(store.tombstones.size).toBe(5);
    store.expireTombstones(millis(200));
    expect([...store.tombstones.keys()]).toEqual(['m3', 'm4']);
  });

  it('of a member that died twice expires by its second death', () => {
    const store = withTombstones(2, 100);
    store.merge(recordOf({ id: 'm0', version: 9 }));
    store.merge(recordOf({ id: 'm0', version: 9, state: 'DEAD' }));
    store.addTombstone(nodeId('m0'), millis(5_000));
    store.expireTombstones(millis(4_999));
    expect([...store.tombstones.values()].map(({ record }) => textOf(record))).toEqual([
      textOf(recordOf({ id: 'm0', version: 9, state: 'DEAD' })),
    ]);
  });
});

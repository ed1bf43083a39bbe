import { describe, expect, it } from 'vitest';
import { millis, nodeId } from '../../../src/base/brands.ts';
import { type Delta, DeltaBuilder, firstThatFit, lackingRecords, recordBytes } from '../../../src/store/delta.ts';
import type { RecordStore } from '../../../src/store/record-store.ts';
import { digestOf, type RecordOptions, recordOf, storeOf } from '../../helpers/store/records.ts';

const noneWithheld = (): boolean => false;

function idsOf(delta: Delta): readonly string[] {
  return delta.map(({ id }) => id);
}

function storeWithTombstone(options: RecordOptions): RecordStore {
  const record = recordOf({ ...options, state: 'DEAD' });
  const store = storeOf([record]);
  store.addTombstone(record.id, millis(0));
  return store;
}

describe('a delta', () => {
  it('has the records that are newer than in the digest or missing there, and no others', () => {
    const ours = ['newer', 'same', 'older', 'unknown'].map((id) => recordOf({ id, version: 5 }));
    const theirs = digestOf([
      recordOf({ id: 'newer', version: 4 }),
      recordOf({ id: 'same', version: 5 }),
      recordOf({ id: 'older', version: 6 }),
    ]);
    expect(idsOf(lackingRecords(storeOf(ours), theirs, noneWithheld)).toSorted()).toEqual(['newer', 'unknown']);
  });

  it('has a suspicion at a version that the digest lists as HEALTHY', () => {
    const store = storeOf([recordOf({ state: 'SUSPECTED_DEAD' })]);
    expect(idsOf(lackingRecords(store, digestOf([recordOf()]), noneWithheld))).toEqual(['m']);
  });

  it('has dead members that the digest does not list, but no tombstones', () => {
    const dead = [recordOf({ id: 'a', state: 'DEAD' }), recordOf({ id: 'b', state: 'DEAD', left: true })];
    expect(idsOf(lackingRecords(storeOf(dead), digestOf([]), noneWithheld))).toEqual(['a', 'b']);
    expect(lackingRecords(storeWithTombstone({}), digestOf([]), noneWithheld)).toEqual([]);
  });

  it('has the tombstone of a member that the digest lists as HEALTHY', () => {
    const delta = lackingRecords(
      storeWithTombstone({ version: 5 }),
      digestOf([recordOf({ version: 5 })]),
      noneWithheld,
    );
    expect(delta.map(({ id, state }) => [id, state])).toEqual([['m', 'DEAD']]);
  });

  it('has no tombstone that is older than the version in the digest', () => {
    expect(
      lackingRecords(storeWithTombstone({ version: 5 }), digestOf([recordOf({ version: 6 })]), noneWithheld),
    ).toEqual([]);
  });

  it('leaves out withheld members', () => {
    const store = storeOf([recordOf({ id: 'a' }), recordOf({ id: 'b' })]);
    expect(idsOf(lackingRecords(store, digestOf([]), (id) => id === nodeId('a')))).toEqual(['b']);
  });

  it('stays within its size limit, with the most outdated records first', () => {
    const ours = ['a', 'b', 'c'].map((id) => recordOf({ id, version: 100, metadata: 'x'.repeat(50) }));
    const theirs = digestOf([
      recordOf({ id: 'a', version: 90 }),
      recordOf({ id: 'b', version: 10 }),
      recordOf({ id: 'c', version: 50 }),
    ]);
    const each = recordBytes(recordOf({ id: 'a', metadata: 'x'.repeat(50) }));
    expect(idsOf(firstThatFit(lackingRecords(storeOf(ours), theirs, noneWithheld), 2 * each))).toEqual(['b', 'c']);
    expect(idsOf(firstThatFit(lackingRecords(storeOf(ours), theirs, noneWithheld), 2 * each - 1))).toEqual(['b']);
  });
});

describe('DeltaBuilder', () => {
  it('always accepts the first record, whatever its size', () => {
    const builder = new DeltaBuilder(1);
    expect(builder.add(recordOf({ id: 'a', metadata: 'x'.repeat(1_000) }))).toBe(true);
    expect(builder.add(recordOf({ id: 'b' }))).toBe(false);
    expect(idsOf(builder.build())).toEqual(['a']);
  });

  it('accepts at most 1,024 records', () => {
    const builder = new DeltaBuilder(Number.POSITIVE_INFINITY);
    const taken = Array.from({ length: 1_025 }, (_, index) => builder.add(recordOf({ id: `m${index}` })));
    expect(taken.lastIndexOf(true)).toBe(1_023);
  });

  it('counts at least the UTF-8 bytes of an id', () => {
    const wide = recordOf({ id: '漢'.repeat(10), address: 'a:1', metadata: '' });
    expect(recordBytes(wide)).toBeGreaterThanOrEqual(Buffer.byteLength(wide.id) + 3 + 54);
  });
});

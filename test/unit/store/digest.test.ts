import { describe, expect, it } from 'vitest';
import { millis, nodeId } from '../../../src/base/brands.ts';
import { digestFor } from '../../../src/store/digest.ts';
import { hashMetadata } from '../../../src/store/record.ts';
import { recordOf, storeOf } from '../../helpers/store/records.ts';

const noneWithheld = (): boolean => false;

function mixedStore() {
  const store = storeOf([
    recordOf({ id: 'alive', version: 3, address: 'there:7' }),
    recordOf({ id: 'dead', state: 'DEAD' }),
    recordOf({ id: 'buried', state: 'DEAD' }),
    recordOf({ id: 'peer', state: 'DEAD' }),
  ]);
  store.addTombstone(nodeId('buried'), millis(0));
  store.addTombstone(nodeId('peer'), millis(0));
  return store;
}

describe('a digest', () => {
  it('lists all members except tombstones, each with its claim and metadata hash', () => {
    const digest = digestFor(mixedStore(), undefined, noneWithheld);
    expect([...digest.keys()].toSorted()).toEqual(['alive', 'dead']);
    expect(digest.get(nodeId('alive'))).toEqual(
      expect.objectContaining({
        version: 3,
        state: 'HEALTHY',
        left: false,
        address: 'there:7',
        metadataHash: hashMetadata(new TextEncoder().encode('alive')),
      }),
    );
  });

  it('lists no tombstone except that of its receiver', () => {
    const digest = digestFor(mixedStore(), nodeId('peer'), noneWithheld);
    expect([...digest.keys()].toSorted()).toEqual(['alive', 'dead', 'peer']);
    expect(digest.get(nodeId('peer'))?.state).toBe('DEAD');
  });

  it('leaves out withheld members, but always lists its receiver', () => {
    const digest = digestFor(mixedStore(), nodeId('alive'), () => true);
    expect([...digest.keys()].toSorted()).toEqual(['alive']);
  });
});

import { describe, expect, it } from 'vitest';
import { unixMillis } from '../../../src/base/brands.ts';
import { compareClaims, compareRecords, severity } from '../../../src/store/record.ts';
import { recordOf, textOf } from '../../helpers/store/records.ts';

describe('the order of records', () => {
  it.each([
    ['a newer version, whatever the state of the older one', { version: 1, state: 'DEAD', left: true }, { version: 2 }],
    ['a suspicion over a HEALTHY record of the same version', {}, { state: 'SUSPECTED_DEAD' }],
    ['a death over a suspicion', { state: 'SUSPECTED_DEAD' }, { state: 'DEAD' }],
    ['a graceful leave over a death', { state: 'DEAD' }, { state: 'DEAD', left: true }],
    ['the greater address at equal severity', { address: 'a:1' }, { address: 'a:2' }],
    ['the greater metadata hash, all else being equal', { metadata: 'x' }, { metadata: 'y' }],
    ['the greater metadata hash, whatever the length of the metadata', { metadata: 'x' }, { metadata: 'xy' }],
  ] as const)('prefers %s', (_what, lesser, greater) => {
    const [low, high] = [recordOf(lesser), recordOf(greater)];
    expect(compareRecords(high, low)).toBeGreaterThan(0);
    expect(compareRecords(low, high)).toBeLessThan(0);
  });

  it('compares metadata hashes as unsigned numbers', () => {
    const low = recordOf({ metadata: '\u007f' });
    const high = recordOf({ metadata: '\u0080' });
    expect(compareRecords(high, low)).toBeGreaterThan(0);
  });

  it('is the same for digest entries', () => {
    const [one, other] = [recordOf({ metadata: 'x' }), recordOf({ metadata: 'y' })];
    expect(compareRecords(one, other)).not.toBe(0);
    expect(compareClaims(one.digestEntry, other.digestEntry)).toBe(compareRecords(one, other));
    expect(compareClaims(one.digestEntry, one)).toBe(0);
  });
});

describe('the proof of a record', () => {
  const record = recordOf({ metadata: 'mine' });
  const proof = { certificate: new Uint8Array(1), signature: new Uint8Array(2) };
  const proven = record.provenBy(proof);

  it('has no influence on its order and its fingerprint', () => {
    expect(compareRecords(proven, record)).toBe(0);
    expect(proven.fingerprint).toEqual(record.fingerprint);
  });

  it('stays when peers mark the member as SUSPECTED_DEAD, DEAD or forgotten', () => {
    expect(proven.suspected().proof).toBe(proof);
    expect(proven.died(unixMillis(0)).forgottenByAll().proof).toBe(proof);
  });
});

describe('a record marked as SUSPECTED_DEAD or DEAD', () => {
  it('differs from the original in its state only', () => {
    const record = recordOf({ version: 7, metadata: 'mine', address: 'here:1' });
    const accused = record.died(unixMillis(0));
    expect(textOf(accused)).toBe(textOf(recordOf({ version: 7, metadata: 'mine', address: 'here:1', state: 'DEAD' })));
    expect(severity(accused)).toBeGreaterThan(severity(record));
    expect(record.state).toBe('HEALTHY');
  });

  it('never has the mark left', () => {
    expect(recordOf({ state: 'DEAD', left: true }).died(unixMillis(0)).left).toBe(false);
  });
});

import { expect, it } from 'vitest';
import { EssentialChanges } from '../../../../src/state/snapshot/essential-changes.ts';
import { MemberRecord } from '../../../../src/store/record.ts';
import { type RecordOptions, recordOf } from '../../../helpers/store/records.ts';

function signed(options: RecordOptions = {}, certificate = 1): MemberRecord {
  const record = recordOf(options);
  const proof = { certificate: Uint8Array.of(certificate), signature: Uint8Array.of(record.version) };
  return new MemberRecord(record.id, record, record.metadata, proof);
}

it.each([
  ['a new version', false, signed({ version: 2 }), 'HEALTHY'],
  ['new metadata', false, signed({ version: 2, metadata: 'other' }), 'HEALTHY'],
  ['a suspicion', false, signed({ state: 'SUSPECTED_DEAD' }), 'SUSPECTED_DEAD'],
  ['a new address', true, signed({ version: 2, address: 'other:1' }), 'HEALTHY'],
  ['a new certificate', true, signed({ version: 2 }, 2), 'HEALTHY'],
  ['a death', true, signed({ state: 'DEAD' }), 'DEAD'],
  ['a death that only this node has found', true, signed(), 'DEAD'],
  ['a removal', true, undefined, undefined],
] as const)('%s, and the way back, are essential: %s', (_, isEssential, record, shown) => {
  const [changes, first] = [new EssentialChanges(), signed()];
  expect(changes.note(first.id, first, 'HEALTHY')).toBe(true);
  expect(changes.note(first.id, record, shown)).toBe(isEssential);
  expect(changes.note(first.id, first, 'HEALTHY')).toBe(isEssential);
});

it('the news that a dead member has left on purpose is essential', () => {
  const [changes, dead] = [new EssentialChanges(), signed({ state: 'DEAD' })];
  changes.note(dead.id, dead, 'DEAD');
  expect(changes.note(dead.id, signed({ version: 2, state: 'DEAD', left: true }), 'DEAD')).toBe(true);
});

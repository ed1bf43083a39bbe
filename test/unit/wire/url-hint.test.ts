import { encode } from '@msgpack/msgpack';
import { describe, expect, it } from 'vitest';
import type { UrlHint } from '../../../src/base/metadata.ts';
import { encodeMetadata, validMetadataOf } from '../../../src/wire/metadata.ts';
import { METADATA_RULES } from '../../../src/wire/replica-metadata.ts';

const CLUSTER = { apiEndpoint: '', apiPort: 443, labels: {} };
const FAILS = { id: 5, url: 'key', works: false };
const WORKS = { id: 6, url: 'key', works: true };
const { precedence } = METADATA_RULES;

const recordWith = (urlHint?: UrlHint): Uint8Array => encodeMetadata({ ...CLUSTER, ...(urlHint && { urlHint }) });

describe('a hint at the URL', () => {
  it.each([
    [undefined, FAILS, FAILS],
    [FAILS, undefined, FAILS],
    [FAILS, WORKS, WORKS],
    [WORKS, FAILS, WORKS],
  ])('is the later one of a pod (%j) and the record (%j)', (own, held, published) => {
    const next = precedence.withNotes(recordWith(own), recordWith(held), []);
    expect(validMetadataOf(next)?.urlHint).toEqual(published);
  });

  it.each([
    [undefined, { urlHint: FAILS }, true],
    [FAILS, { urlHint: WORKS }, true],
    [FAILS, { urlHint: FAILS }, false],
    [FAILS, {}, false],
    [FAILS, { urlHint: WORKS, labels: { env: 'prod' } }, false],
    [FAILS, { urlHint: WORKS, serviceCertificateExpiresAt: '2027-01-01T00:00:00.000Z' }, false],
  ])('after %j is all that is new in %j: %s', (before, after, isOnlyHint) => {
    expect(precedence.isOnlyHint(recordWith(before), encodeMetadata({ ...CLUSTER, ...after }))).toBe(isOnlyHint);
  });

  it('is contradicted by no pod', () => {
    expect(METADATA_RULES.contradicts(recordWith(), recordWith(FAILS))).toBe(false);
    expect(METADATA_RULES.contradicts(recordWith(FAILS), recordWith())).toBe(false);
  });

  it('may vanish in the question of a pod that does not know the field', () => {
    const asks = [{ topic: 'settings', id: 1, fields: ['musterVersion'] }] as const;
    const question = precedence.withNotes(recordWith(), recordWith(), asks);
    expect(precedence.isQuestionOrAnswer(question, recordWith(FAILS))).toBe(true);
  });

  it.each(['fails', { ...FAILS, id: -1 }, { ...FAILS, url: 'a b' }, { id: 1, url: 'key' }])(
    'is left out of a record that stays valid if it is %j',
    (urlHint) => {
      expect(validMetadataOf(encode({ ...CLUSTER, urlHint }))).toEqual(CLUSTER);
    },
  );
});

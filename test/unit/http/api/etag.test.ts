import { describe, expect, it } from 'vitest';
import { unixMillis } from '../../../../src/base/brands.ts';
import { entityTag, namesTag, type ResponseKey } from '../../../../src/http/api/shared-responses.ts';

const KEY: ResponseKey = { nonce: 'life1', revision: 5, now: unixMillis(60_000), representation: 'json', variant: '' };

describe('the entity tag', () => {
  it('is a weak tag of characters that are valid in a header', () => {
    expect(entityTag({ ...KEY, variant: 'DEAD|env in (a,b)' })).toMatch(/^W\/"[\w-]+"$/);
  });

  it('stays the same within a second', () => {
    expect(entityTag({ ...KEY, now: unixMillis(60_999) })).toBe(entityTag(KEY));
  });

  it.each<[string, Partial<ResponseKey>]>([
    ['process', { nonce: 'life2' }],
    ['revision', { revision: 6 }],
    ['second', { now: unixMillis(61_000) }],
    ['representation', { representation: 'html' }],
    ['variant', { variant: 'DEAD|' }],
  ])('changes with the %s', (_what, change) => {
    expect(entityTag({ ...KEY, ...change })).not.toBe(entityTag(KEY));
  });
});

describe('If-None-Match', () => {
  it.each<[string | undefined, boolean]>([
    [undefined, false],
    ['', false],
    ['*', true],
    [' * ', true],
    ['W/"a"', true],
    ['"a"', true],
    ['"b"', false],
    ['W/"b", W/"a"', true],
    ['"b","a"', true],
    ['"b" , "c"', false],
    ['a', false],
    ['"a', false],
    ['"b,a"', false],
    ['"*"', false],
  ])('%j matches W/"a": %s', (header, named) => {
    expect(namesTag(header, 'W/"a"')).toBe(named);
  });
});

import { describe, expect, it } from 'vitest';
import {
  ExplainedError,
  errorMessage,
  invisibleCharacterIn,
  nearest,
  printable,
  quote,
  short,
} from '../../../src/base/text.ts';

describe('untrusted text in messages', () => {
  it('has no control characters', () => {
    expect(quote('a\u001b[31mb\nc\u202ed\u2028e')).toBe('"a\\u{1b}[31mb\\nc\\u{202e}d\\u{2028}e"');
  });

  it.each([
    ['\n', '\\n', 'U+000A'],
    ['\r', '\\r', 'U+000D'],
    ['\t', '\\t', 'U+0009'],
    ['\u200b', '\\u{200b}', 'U+200B'],
    ['\ufeff', '\\u{feff}', 'U+FEFF'],
    ['\u00ad', '\\u{ad}', 'U+00AD'],
    ['\u00a0', '\\u{a0}', 'U+00A0'],
    ['\u3164', '\\u{3164}', 'U+3164'],
    ['\u{e0041}', '\\u{e0041}', 'U+E0041'],
  ])('shows the invisible character %j as %s, and names it %s', (character, shown, name) => {
    expect(quote(`acme${character}`)).toBe(`"acme${shown}"`);
    expect(short(`acme${character}`)).toBe(`acme${shown}`);
    expect(invisibleCharacterIn(`ac me${character}`)).toBe(name);
  });

  it('keeps spaces and the letters of all scripts', () => {
    expect(quote('Zoë 山田')).toBe('"Zoë 山田"');
    expect(invisibleCharacterIn('Zoë 山田')).toBeUndefined();
  });

  it('shows the carriage return that a script from Windows leaves in a path', () => {
    expect(printable('policy.yaml\r')).toBe('policy.yaml\\r');
  });

  it('tells a line break from a backslash and an n', () => {
    expect(quote('a\\n')).toBe('"a\\\\n"');
  });

  it('shows the line break after a secret, and not the secret', () => {
    expect(quote('9f86d081884c7d659a2feaa0c55ad015\n')).toBe('"(not shown)\\n"');
  });

  it('is not taken for a secret because of an escape', () => {
    expect(errorMessage(new ExplainedError(quote('\u200bplatformengineers')))).toBe('"\\u{200b}platformengineers"');
  });

  it('is shortened by whole characters', () => {
    const shown = quote('🙂'.repeat(500));
    expect(Array.from(shown).length).toBeLessThan(100);
    expect(shown).toMatch(/^"(🙂)+…"$/u);
  });

  it('has escaped quotes', () => {
    expect(quote('a" b')).toBe(String.raw`"a\" b"`);
  });
});

describe('the suggestion for an unknown name', () => {
  it('is the name with the fewest changes, or none when all differ too much', () => {
    expect(nearest('gossip.fcator', ['gossip.factor', 'gossip.interval'])).toBe('gossip.factor');
    expect(nearest('mush', ['mesh', 'muster'])).toBe('mesh');
    expect(nearest('prod-pa', ['prod-eu', 'prod-ap'])).toBe('prod-ap');
    expect(nearest('flavour', ['mesh', 'gossip.factor'])).toBeUndefined();
    expect(nearest('', ['mesh'])).toBeUndefined();
  });

  it.each([
    ['dave@example.com', 'olga@example.com', false],
    ['dave@exmaple.com', 'olga@example.com', false],
    ['https://login.example.com#dave', 'https://login.example.com#olga', false],
    ['eu.example.com', 'us.example.com', false],
    ['example.com/team', 'example.com/zone', false],
    ['daev@example.com', 'dave@example.com', true],
    ['dav@example.com', 'dave@example.com', true],
    ['dave@exmaple.com', 'dave@example.com', true],
    ['exmaple.com/team', 'example.com/team', true],
    ['auht.oidc.issuer', 'auth.oidc.issuer', true],
  ])('counts no shared domain: %s is similar to %s: %s', (written, candidate, isSimilar) => {
    expect(nearest(written, [candidate])).toBe(isSimilar ? candidate : undefined);
  });
});

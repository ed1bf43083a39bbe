import stringWidth from 'string-width';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { escapedJson } from '../../../../src/base/text.ts';
import { truncated } from '../../../../src/cli/terminal/table.ts';
import { visible } from '../../../../src/cli/terminal/text.ts';
import { stringifyYaml } from '../../../../src/platform/config/yaml-writer.ts';
import { FORBIDDEN, HOSTILE } from '../fixture.ts';

describe('untrusted text on a terminal', () => {
  it.each([
    ['C0', '\u001B'],
    ['a line break', '\n'],
    ['DEL', '\u007F'],
    ['C1', '\u009B'],
    ['a direction override', '\u202E'],
    ['a direction isolate', '\u2066'],
    ['a right-to-left mark', '\u200F'],
    ['a zero-width space', '\u200B'],
    ['a zero-width joiner', '\u200D'],
    ['a byte order mark', '\uFEFF'],
    ['a soft hyphen', '\u00AD'],
    ['a Hangul filler', '\u3164'],
    ['a tag character', '\u{E0041}'],
    ['a line separator', '\u2028'],
    ['a lone surrogate', '\uD800'],
  ])('has a replacement character for %s', (_what, character) => {
    expect(visible(`x${character}y`)).toBe('x\uFFFDy');
  });

  it('keeps letters, combining characters and emoji', () => {
    const text = 'prod-eu_1 Übersee 東京 café e\u0301 🚀 a=b/c';
    expect(visible(text)).toBe(text);
  });
});

describe('the width of a text', () => {
  it.each([
    ['', 0],
    ['prod-eu', 7],
    ['Übersee', 7],
    ['e\u0301', 1],
    ['東京', 4],
    ['ﾊﾝ', 2],
    ['한국', 4],
    ['🚀', 2],
    ['x…', 2],
  ])('of %j is %d', (text, columns) => {
    expect(stringWidth(text)).toBe(columns);
  });

  it.each([
    ['prod-eu', 7, 'prod-eu'],
    ['prod-eu', 6, 'prod-…'],
    ['prod-eu', 1, '…'],
    ['prod-eu', 0, ''],
    ['東京都', 6, '東京都'],
    ['東京都', 5, '東京…'],
    ['東京都', 4, '東…'],
    ['🇩🇪🇫🇷🇮🇹', 4, '🇩🇪…'],
    ['👍🏽👍🏽', 4, '👍🏽👍🏽'],
    ['ae\u0301bc', 3, 'ae\u0301…'],
  ])('%j in %d columns is %j', (text, columns, expected) => {
    expect(truncated(text, columns)).toBe(expected);
  });
});

describe('JSON and YAML output on a terminal', () => {
  const data = [{ id: HOSTILE, state: { labels: { [HOSTILE]: 'plain', other: '\u009B' } }, version: 1 }];

  it('is escaped JSON with the same value', () => {
    const text = escapedJson(JSON.stringify(data, null, 2));
    expect(JSON.parse(text)).toEqual(data);
    expect(text.replaceAll('\n', '')).not.toMatch(FORBIDDEN);
    expect(text.split('\n')).toHaveLength(12);
  });

  it('is escaped YAML with the same value', () => {
    const text = stringifyYaml(data);
    expect(parse(text)).toEqual(data);
    expect(text.replaceAll('\n', '')).not.toMatch(FORBIDDEN);
  });

  it('is plain YAML when there is nothing to escape', () => {
    expect(stringifyYaml([{ id: 'prod-eu', labels: { env: 'prod' } }])).toBe(
      '- id: prod-eu\n  labels:\n    env: prod\n',
    );
  });
});

describe('invisible characters in ordinary text', () => {
  it.each([
    '👩🏽\u200D💻 ❤\uFE0F\u200D🔥 ⚠\uFE0F 1\uFE0F\u20E3',
    '🏴\u{E0067}\u{E0062}\u{E0073}\u{E0063}\u{E0074}\u{E007F}',
    'زیرساخت\u200Cها pod\u200Cها',
    'ශ්\u200Dරී 葛\u{E0100}',
  ])('stay where they are part of the spelling: %s', (text) => {
    expect(visible(text)).toBe(text);
  });

  it.each(['ad\u200Cmin', 'eu1\uFE0F', '🚀\u200Da', 'ت\u202Eه', '🏴\u{E0061}\u{E007F}', '⚠\uFE0F\uFE0F'])(
    'are marked elsewhere: %j',
    (text) => {
      expect(visible(text)).toContain('\uFFFD');
    },
  );
});

import * as fc from 'fast-check';

/** Valid values of labels that some YAML parser takes for a boolean, a number, a date or null. */
export const AWKWARD_LABELS = (
  'no on y N Off yes null True 1_000 1__0 0o17 0O17 017 089 0b11 0b-1 0x1F 0X1f 0x_1 1e3 1E-3 1_0e3 1.5 1.10 1_0.5 ' +
  '2026-01-01 2026-1-1 9007199254740993'
).split(' ');

/** The same for any text, with the characters that parsers refuse or take for the end of a line. */
export const AWKWARD_TEXTS = [
  ...AWKWARD_LABELS,
  ...'= << ~ 12:30 1:2:3 190:20:30.15 +1 -.5 .5e3 ._1 +_1 .inf -.INF .NaN --- ... - ? ?a :a a: #a *a !a %a'.split(' '),
  '',
  ' a',
  'a\tb',
  'a\nb\n',
  'a: b # c',
  '2026-01-01T12:00:00.000Z',
  '2026-01-01 12:00:00',
  String.raw`\ud800 "\\`,
  ...Array.from(
    '\0\u007F\u0085\u009B\u00A0\u2028\u2029\uFEFF\uFFFE\u{1F600}\u{E0041}\u{10FFFF}ü',
    (each) => `a${each}b`,
  ),
];

/** Short texts from the characters of numbers, times and YAML's syntax. */
export const awkwardText = fc.string({
  unit: fc.constantFrom(...'001789__..::-+eExXoObn <=~#'.split('')),
  maxLength: 6,
});

import { describe, expect, it } from 'vitest';
import { err, ok } from '../../../../src/base/result.ts';
import { type ContentOptions, contentOf, parseYaml, type YamlOptions } from '../../../../src/platform/config/yaml.ts';

function read(text: string, options: YamlOptions & ContentOptions = {}): unknown {
  const parsed = parseYaml(text, options);
  return parsed.ok ? contentOf(parsed.value, options) : parsed;
}

describe('the YAML reader', () => {
  it.each(['---\n', '---', '...\n', '---\n# end\n---\n'])('ignores a final %j', (end) => {
    expect(read(`---\na: 1\n${end}`)).toEqual(ok({ a: 1 }));
  });

  it('keeps numbers and booleans as they were typed, if asked', () => {
    const typed = ['1001', '1.10', '0123', '12e4567', '0x1F', 'True', '.inf'];
    expect(read(`0123: [${typed.join(', ')}, ~]`, { asText: true })).toEqual(ok({ '0123': [...typed, null] }));
  });

  it('resolves merge keys, and 2,000 aliases of one anchor', () => {
    expect(read('a: &a {x: 1, y: 1}\nb: {y: 2, <<: [*a, {x: 3, z: 3}]}')).toMatchObject(
      ok({ b: { x: 1, y: 2, z: 3 } }),
    );
    expect(read(`- &a {x: 1}\n${'- *a\n'.repeat(2_000)}`)).toEqual(ok(Array.from({ length: 2_001 }, () => ({ x: 1 }))));
  });

  const doubling = Array.from({ length: 40 }, (_, at) => `- &l${at + 1} [*l${at}, *l${at}]`).join('\n');
  it.each([
    ['a second document', 'a: 1\n---\nb: 2', 'the file must be one document at line 2, column 1'],
    ['a repeated key', 'a:\n  b: 1\n  c: 2\n  "b": 3', /that of line 2 is repeated at line 4, column 3$/],
    ['tabs', 'a:\n\tb: 1', /^Tabs are not allowed as indentation at line 2/],
    ['nesting with a line for each level', '[\n'.repeat(1_000), /deeper than 100 at line 101/],
    ['the fence of a code block', '```yaml\na: 1\n```\n', /^A Markdown code fence .* at line 1/],
    ['deep nesting', '- '.repeat(100_000), /deeper than 100 at line 1/],
    ['an alias without an anchor', 'a: 1\nb: *secret', /^Unresolved alias.* in quotes \(line 2\)$/],
    ['an alias in its own anchor', 'a: &a [*a]', /^Unresolved alias/],
    ['aliases that double 40 times', `- &l0 [x]\n${doubling}`, /expands too often/],
  ])('refuses %s', (_, text, problem) => {
    expect(read(text)).toEqual(err(expect.stringMatching(problem)));
  });

  it('gives no object another prototype', () => {
    expect(JSON.stringify(read('__proto__: {a: 1}'))).toBe('{"ok":true,"value":{"__proto__":{"a":1}}}');
  });
});

describe('YAML that was copied from a page', () => {
  const own = { isOwnFormat: true };

  it('may have non-breaking spaces as layout, and keeps them in quotes', () => {
    const text = '---\n# Source\n---\na:_\n__-_b:_c_\n____d:_[e,_"f_g"]\n'.replaceAll('_', '\u00A0');
    expect(read(text, own)).toEqual(ok({ a: [{ b: 'c', d: ['e', 'f\u00A0g'] }] }));
  });

  it.each([
    ['“ops”', 'Typographic quotes'],
    ['[a, ‘ops’]', 'Typographic quotes'],
    ['Domain\u00A0Users', 'non-breaking space'],
    ['ops\u200B', 'invisible character'],
  ])('is refused if it has %j, but not in a file of another program', (value, cause) => {
    const text = `a: 1\nb: ${value}`;
    expect(read(text, own)).toEqual(err(expect.stringMatching(`${cause}.* at line 2`)));
    expect(read(text)).toMatchObject({ ok: true });
  });
});

import { describe, expect, it } from 'vitest';
import { overridesWarnings, readOverrides, withOverrides } from '../../../../src/platform/config/overrides.ts';
import { formatProblem } from '../../../../src/platform/config/problem.ts';
import { renderEffectiveConfig } from '../../../../src/platform/config/render.ts';
import { AS_TYPED, asPairs, numbered } from '../../../helpers/memberlist/annotations.ts';
import { configOf, inputOf, linesOf } from './inputs.ts';

function overridden(text: string) {
  const config = configOf({ flags: { overridesFile: 'o.yaml' } });
  const { overrides, problems } = readOverrides(config, inputOf({ readFile: () => text }));
  const lines = [...problems, ...overridesWarnings(config, overrides)].map(formatProblem).join('\n');
  return { ...withOverrides(config, overrides).cluster, lines };
}

describe('annotations', () => {
  it('stay as typed in flags, in the variable and in the printed configuration', () => {
    const config = configOf({ flags: { annotation: asPairs(AS_TYPED) } });
    expect(config.cluster.annotations).toEqual(AS_TYPED);
    expect(configOf({ env: { MUSTER_ANNOTATIONS: JSON.stringify(AS_TYPED) } }).cluster.annotations).toEqual(AS_TYPED);
    expect(configOf({ file: renderEffectiveConfig(config) }).cluster.annotations).toEqual(AS_TYPED);
  });

  it('need no quotes to be text', () => {
    expect(overridden('cluster: { annotations: { a: 1.10, b: no, c: True } }').annotations).toEqual({
      a: '1.10',
      b: 'no',
      c: 'True',
    });
  });

  it.each([
    ['\n Call Ana\r\n\r\n\tor Bo\u2028first\n', 'Call Ana or Bo first'],
    ['\u202A+351 21 000\u202C\u200E', '+351 21 000'],
    ['a \u2066 b\u202Ec', 'a bc'],
  ])('become one line without direction marks, from every source: %j', (note, line) => {
    const typed = { note, other: ' a  b ' };
    const file = `cluster: ${JSON.stringify({ annotations: typed, serviceMaintenance: note })}`;
    const inputs = [
      { file },
      { flags: { annotation: asPairs(typed) } },
      { env: { MUSTER_ANNOTATIONS: JSON.stringify(typed) } },
    ];
    for (const { annotations } of [overridden(file), ...inputs.map((input) => configOf(input).cluster)])
      expect(annotations).toEqual({ ...typed, note: line });
    expect(overridden(file).serviceMaintenance).toBe(line);
  });

  it.each([
    ['|\n      a\n      b\n', 'a b'],
    ['|\n      a  b\n', 'a  b'],
    ['"\\ta  b"', 'a  b'],
  ])('are folded only if 0.7.0 refused them: %j', (yaml, note) => {
    expect(overridden(`cluster:\n  annotations:\n    note: ${yaml}`)).toMatchObject({
      annotations: { note },
      lines: '',
    });
  });

  it.each(['', '\n    z: a', '\r\n  serviceMaintenance: now'])('get a hint to quote a leading #, before %j', (rest) => {
    expect(overridden(`cluster:\n  annotations:\n    slack: #oncall${rest}`).lines).toMatch(
      /^o.yaml:3 .*"slack".*# in quotes$/,
    );
  });

  it('may reach both limits', () => {
    expect(linesOf({ flags: { annotation: asPairs(numbered(16, 'x'.repeat(125))) } })).toEqual([]);
  });

  it.each<readonly [object, string]>([
    [numbered(17), 'at most 16 annotations, got 17'],
    [{ a: 'é'.repeat(1_024) }, 'at most 2048 bytes in all keys and values, got 2049'],
    [{ ['__proto__']: 'a' }, 'the key of an annotation must be'],
    ...['a\nb\u001B[2J', 'a\u009B2J', 'a\u0000', 'a\uD800'].map(
      (a) => [{ a }, 'annotation "a" must be one line without control characters, but has "\\'] as const,
    ),
  ])('are refused with place and cause: %#', (annotations, cause) => {
    const json = JSON.stringify(annotations);
    expect(linesOf({ env: { MUSTER_ANNOTATIONS: json } })).toEqual([expect.stringContaining(cause)]);
    expect(overridden(`cluster:\n  annotations: ${json}`).lines).toMatch(/^o\.yaml:2[\x20-\x7e]+$/);
  });

  it.each(['a=b', '["a"]', 'null', '{"a":1.10}', '{"a":null}'])('are no %s in the variable', (text) => {
    expect(linesOf({ env: { MUSTER_ANNOTATIONS: text } })).toEqual([
      expect.stringMatching(/^MUSTER_ANNOTATIONS: must be a JSON object/),
    ]);
  });

  it('warn of a setting that is indented like them', () => {
    expect(overridden('cluster:\n  annotations:\n    serviceMaintenance: now').lines).toContain(
      'does not set cluster.serviceMaintenance',
    );
  });

  it.each([
    ['annotations', '\n', '  '],
    ['annotations', '\r\n', '   '],
    ['anotations', '\n\n# note\n \n', '  '],
  ])('of an invalid file become neither the check nor a maintenance: %j %j', (key, end, indent) => {
    const notes = ['    healthcheck: https://status.example.com', '    service-maintenance: Sundays', '    a: b: c'];
    const cluster = overridden(
      ['cluster:', `  ${key}:`, ...notes, `${indent}serviceCheckUrl: tcp://127.0.0.1:1`].join(end),
    );
    expect([cluster.serviceCheckUrl, cluster.serviceMaintenance]).toEqual(['tcp://127.0.0.1:1', undefined]);
  });
});

import { beforeAll, describe, expect, it } from 'vitest';
import { replay } from '../../../../sim/replay/replay.ts';
import { recordedRun } from '../../../helpers/sim/recorded-run.ts';

type Json = { [field: string]: unknown };
type Line = { n: number; now: { monotonic: number }; input: { kind: string }; effects: Json[] };

/** The run with this seed has every kind of input. */
const SEED = 8;

let lines: readonly string[] = [];

beforeAll(() => {
  lines = recordedRun(SEED);
});

/** The recording with one changed line, the first for which `change` returns true, and its number, from 1. */
function tampered(change: (line: Line) => boolean): { readonly at: number; readonly lines: readonly string[] } {
  for (const [index, text] of lines.entries()) {
    if (index === 0) continue;
    const line = JSON.parse(text) as Line;
    if (change(line)) return { at: index + 1, lines: lines.with(index, `${JSON.stringify(line)}\n`) };
  }
  throw new Error('no line is fit for that');
}

describe('a replay', () => {
  it('of an unchanged recording has the same effects', () => {
    const { kind, inputs, text } = replay(lines);
    expect([kind, inputs]).toEqual(['same', lines.length - 1]);
    expect(text).toMatch(/^replayed [\d,]+ inputs over 4\d\.\d s: all effects the same$/);
  });

  it('covers every kind of input, and all effects except refusals and the end of a leave', () => {
    const steps = lines.slice(1).map((text) => JSON.parse(text) as Line);
    expect(new Set(steps.map(({ input }) => input.kind))).toEqual(
      new Set([
        'start',
        'wake',
        'resolved',
        'metadataChanged',
        'leave',
        'disconnected',
        'exchangeFailed',
        'probeReceived',
        'probeAnswered',
        'heartbeatReceived',
        'diffReceived',
        'heartbeatAnswered',
        'diffAnswered',
      ]),
    );
    expect(new Set(steps.flatMap(({ effects }) => effects.map(({ kind }) => kind)))).toEqual(
      new Set([
        'resolve',
        'sendHeartbeat',
        'sendDiff',
        'sendProbe',
        'answerHeartbeat',
        'answerDiff',
        'answerProbe',
        'event',
      ]),
    );
  });

  it('reports the first input with another result, and the field that differs', () => {
    const forged = tampered(({ effects }) => {
      const effect = effects.find(({ kind }) => kind === 'answerProbe');
      if (effect === undefined) return false;
      Object.assign(effect['message'] as Json, { reached: 'perhaps' });
      return true;
    });
    const { kind, text } = replay(forged.lines);
    expect(kind).toBe('different');
    expect(text).toContain(`line ${forged.at}: input ${forged.at - 1} (`);
    expect(text).toMatch(/^\+ +reached: (?:true|false),?$/m);
    expect(text).toMatch(/^- +reached: 'perhaps',?$/m);
    expect(text).toContain(`seed ${SEED}`);
  });

  it.each<[string, (line: Line) => boolean]>([
    ['an effect that was not recorded', ({ effects }) => effects.pop()?.['kind'] === 'event'],
    ['an effect that is missing', ({ effects }) => effects.push({ kind: 'resolve', target: 'x' }) > 1],
    ['an exception that does not occur again', (line) => Object.assign(line, { threw: 'impossible' }).n === 3],
    ['the results of another time', ({ n, now }) => (now.monotonic += 2_500) > 0 && n === 50],
  ])('notices %s', (_, change) => {
    expect(replay(tampered(change).lines).kind).toBe('different');
  });

  it('notices another seed', () => {
    const head = (lines[0] ?? '').replace(`"seed":${SEED}`, `"seed":${SEED + 1}`);
    expect(replay(lines.with(0, head)).kind).toBe('different');
  });

  it('ignores the order of fields', () => {
    const turned = tampered(({ effects }) => {
      const [first] = effects;
      if (first === undefined) return false;
      effects[0] = Object.fromEntries(Object.entries(first).toReversed());
      return true;
    });
    expect(turned.lines).not.toEqual(lines);
    expect(replay(turned.lines).kind).toBe('same');
  });

  it('reproduces the error that ended a node', () => {
    const impossible = { n: 1, now: { monotonic: 0, wall: 1e300 }, input: { kind: 'leave' } };
    const step = { ...impossible, threw: 'version 1e+300 is out of range' };
    expect(replay([lines[0] ?? '', JSON.stringify(step)])).toMatchObject({ kind: 'same', inputs: 1 });
  });

  it.each([
    ['is empty', () => [], 'no complete line'],
    ['has a line that is no JSON', () => lines.with(6, 'x\n'), 'line 7 cannot be replayed: '],
    ['lacks a line', () => lines.toSpliced(6, 1), 'line 7 cannot be replayed: it has input 7, and input 6 is missing'],
    ['makes no core', () => [(lines[0] ?? '').replace(/"wall":\d+/, '"wall":1e300')], 'line 1 cannot be replayed: '],
  ])('reports where a recording is damaged that %s', (_, recording, problem) => {
    expect(replay(recording())).toMatchObject({ kind: 'damaged', text: expect.stringContaining(problem) });
  });
});

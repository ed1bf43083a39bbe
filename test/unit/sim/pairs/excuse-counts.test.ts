import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { allCases, sampledCases } from '../../../../sim/pairs/cases.ts';
import { COUNTS_FILE, compareCounts, countsOf, holdsCountedSample } from '../../../../sim/pairs/excuse-counts.ts';
import { EXCUSES, type Excuse } from '../../../../sim/pairs/excuses.ts';

const ALL = allCases(1);
const SAMPLE = sampledCases(1, 10);

const broken = (rule: string, excuse?: Excuse) => ({ rule, excuse, pod: 'eu1', at: 0, what: 'something' });

describe('the counts of the excuses', () => {
  it('count each case of the sample once per excuse and rule, and no other case', () => {
    const violations = [broken('calm', 'noNews'), broken('calm', 'noNews'), broken('causes', 'noNews'), broken('calm')];
    const outside = new Set(ALL).difference(new Set(SAMPLE)).values().take(1);
    const judged = [...SAMPLE.slice(0, 2), ...outside].map((name) => ({ name, violations }));
    expect(judged).toHaveLength(3);
    expect(countsOf(judged)).toEqual({ 'noNews: calm': 2, 'noNews: causes': 2 });
  });

  it.each([
    ['equal counts', { a: 2, b: 1 }, [], false],
    ['a rise', { a: 3, b: 1 }, ['RISEN a (from 2 to 3)'], true],
    ['a new count', { a: 2, b: 1, c: 1 }, ['RISEN c (from 0 to 1)'], true],
    ['a fall', { a: 1 }, ['fallen a (from 2 to 1)', 'fallen b (from 1 to 0)'], false],
    ['a rise beside a fall', { a: 1, b: 2 }, ['fallen a (from 2 to 1)', 'RISEN b (from 1 to 2)'], true],
  ])('are compared one by one: %s', (_, counts, lines, hasRisen) => {
    expect(compareCounts({ a: 2, b: 1 }, counts)).toEqual({ lines, hasRisen });
  });

  it.each([
    ['the sample', {}, true],
    ['all cases', { names: ALL }, true],
    ['a part of the sample', { names: SAMPLE.slice(1) }, false],
    ['another seed', { seed: 2 }, false],
    ['another gossip interval', { intervalMs: 3_000 }, false],
  ])('are checked only in a run that contains the sample: %s', (_, run, isCounted) => {
    expect(holdsCountedSample({ names: SAMPLE, seed: 1, intervalMs: undefined, ...run })).toBe(isCounted);
  });

  it('are of a sample with all single events and about a tenth of the pairs', () => {
    const [all = [], sample = []] = [ALL, SAMPLE].map((names) => names.filter((name) => name.includes('/')));
    expect(SAMPLE.length - sample.length).toBe(ALL.length - all.length);
    expect(sample.length / all.length).toBeCloseTo(0.1, 1);
  });

  it('name only excuses that exist', () => {
    const committed = Object.keys(JSON.parse(readFileSync(COUNTS_FILE, 'utf8')));
    expect(committed.filter((key) => !Object.hasOwn(EXCUSES, key.replace(/:.*/, '')))).toEqual([]);
  });
});

// @module-tag long
import { describe, expect, it } from 'vitest';
import { quantile, summarize } from '../../../../sim/measure/summary.ts';

describe('a summary', () => {
  it('has quantiles by nearest rank', () => {
    const hundred = Array.from({ length: 100 }, (_, at) => 100 - at);
    expect(summarize(hundred)).toEqual({ count: 100, median: 50, p99: 99, max: 100 });
    expect(summarize([7])).toEqual({ count: 1, median: 7, p99: 7, max: 7 });
    expect(quantile([1, 2, 3], 0.5)).toBe(2);
  });

  it('is null without values', () => {
    expect(summarize([])).toBeNull();
  });
});

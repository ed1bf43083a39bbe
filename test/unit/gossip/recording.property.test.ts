// @module-tag long
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { readInput, stepLine } from '../../../src/wire/recording.ts';
import { inputs, instants } from '../../helpers/store/arbitraries.ts';

describe('a recorded input', () => {
  test('is one line, and the same after encoding and decoding, in the same order', async () => {
    await fc.assert(
      fc.property(fc.integer({ min: 1, max: 1e9 }), instants, inputs, (n, now, input) => {
        const line = stepLine({ n, now, input }, { effects: [] });
        expect(line.indexOf('\n')).toBe(line.length - 1);
        const read = readInput(line);
        expect(read).toEqual({ n, now, input });
        expect(stepLine(read, { effects: [] })).toBe(line);
      }),
      { numRuns: 500 },
    );
  });
});

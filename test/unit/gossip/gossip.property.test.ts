// @module-tag long
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { schedules, violationsOf } from '../../helpers/gossip/schedule.ts';

describe('a mesh under random faults', () => {
  it('keeps its invariants: monotony, authorship, no ghosts, and agreement after the faults', async () => {
    await fc.assert(
      fc.property(schedules, (schedule) => {
        expect(violationsOf(schedule)).toEqual([]);
      }),
      { numRuns: 100 },
    );
  });
});

// @module-tag long
import { describe, expect, it } from 'vitest';
import type { Expectation } from '../../../../sim/scenario/expectation.ts';
import { play } from '../../../helpers/sim/sim-scenario.ts';

/** An expectation about the host app1, steps with which it holds, and steps with which it fails. */
const CASES: Readonly<Record<Expectation['kind'], readonly [string, string, string]>> = {
  dead: ['dead app1 within 16s', 'at 9s crash app1', 'set deadThreshold 60; at 9s crash app1 with machine'],
  known: ['known app1 within 3s', 'at 9s relabel app1', 'at 8s isolate app1 both; at 9s relabel app1'],
  spread: ['spread within 5s', 'at 9s publish n0 policy', 'at 8s isolate app1 both; at 9s publish n0 policy'],
  formed: ['formed within 5s', '', 'at 0s isolate app1 both'],
  agreed: ['agreed within 3s after relabel', 'at 9s relabel n1', 'at 8s isolate app1 both; at 9s relabel n1'],
  never: ['never dead app1', 'at 9s crash n2', 'at 9s crash app1'],
  false: ['false deaths 0', 'at 9s crash app1', 'at 9s isolate app1 both'],
  shown: ['shown healthy app1 at 25s', '', 'at 9s crash app1'],
  stable: ['stable app1 from 8s', '', 'at 9s pause app1; at 20s resume app1'],
  relabelled: ['relabelled app1 at most 1', 'at 9s relabel app1', 'at 9s relabel app1; at 15s relabel app1'],
  failed: ['failed calls 0 from 8s to 20s', '', 'at 9s crash app1 with machine'],
  unchanged: ['unchanged except app1', 'at 9s crash app1', 'at 9s crash n2'],
};

describe.each([
  ['a single agent', 'join app1'],
  ['a replica', 'replica app1'],
  ['an outbound replica', 'replica app1 as outbound'],
])('every kind of expectation can hold and can fail for %s', (_, start) => {
  it.each(Object.entries(CASES))('%s', (kind, [expectation, holds, fails]) => {
    // The other nodes must have met before the first step, or their lists change.
    const mesh = `nodes 3; run 26s; at ${kind === 'unchanged' ? 3 : 0}s ${start}; expect ${expectation}`;
    expect(play(`${mesh}; ${holds}`).expectations).toMatchObject([{ met: true }]);
    expect(play(`${mesh}; ${fails}`).expectations).toMatchObject([{ met: false }]);
  });
});

it('known fails for a replica whose labels yield to those of a sibling', () => {
  const steps = 'at 1s replica app1 app2; at 5s relabel app2; at 8s relabel app2; at 11s relabel app1';
  expect(play(`nodes 3; run 20s; ${steps}; expect known app1 within 3s`).expectations).toMatchObject([{ met: false }]);
});

// @module-tag long
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { runScenario } from '../../../sim/run/run.ts';
import { parseScenario } from '../../../sim/scenario/parse.ts';

it('the scenario that explains the statements runs, and meets its expectations', () => {
  const parsed = parseScenario(readFileSync('docs/internals/scenario.txt', 'utf8'), 'tour');
  if (!parsed.ok) throw new Error(parsed.error.join('\n'));
  const { violations, expectations, failed } = runScenario(parsed.value, { seed: 1, wire: false });
  expect(violations).toEqual([]);
  expect(expectations).not.toEqual([]);
  expect(failed).toEqual([]);
});

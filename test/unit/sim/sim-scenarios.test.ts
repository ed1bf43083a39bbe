// @module-tag long
import { describe, expect, it } from 'vitest';
import { type RunOptions, runScenario } from '../../../sim/run/run.ts';
import { loadScenario, shippedScenarios } from '../../../sim/scenario/files.ts';

async function expectToPass(name: string, options: RunOptions): Promise<void> {
  const loaded = await loadScenario(name);
  if (!loaded.ok) throw new Error(loaded.error.join('\n'));
  const { violations, failed, expectations } = runScenario(loaded.value, options);
  expect(violations).toEqual([]);
  expect(failed).toEqual([]);
  expect(expectations.length).toBeGreaterThan(0);
}

describe('a shipped scenario meets its expectations', async () => {
  it.each(await shippedScenarios())('%s', async (name) => expectToPass(name, { seed: 1 }));

  it('partition with 100 nodes, where one message reports dozens of deaths', async () => {
    await expectToPass('partition', { seed: 1, nodes: 100, wire: false });
  });
});

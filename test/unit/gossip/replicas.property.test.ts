// @module-tag long
import { describe, expect, it } from 'vitest';
import { runScenario } from '../../../sim/run/run.ts';
import { parseScenario } from '../../../sim/scenario/parse.ts';
import { seededRandom } from '../../../src/base/random.ts';

const SEEDS = Array.from({ length: 12 }, (_, index) => index + 1);
const STEPS = 20;

/** Random steps for the replicas of `app`. The first replica is only relabelled, so the member lives throughout. */
function scenarioOf(seed: number): string {
  const random = seededRandom(seed);
  const lines = [`nodes ${1 + random.below(6)}`, 'run 30s', 'at 5s replica app0 app1 app2', 'expect false deaths 0'];
  let replicas = 3;
  let at = 10_000;
  for (let step = 0; step < STEPS; step += 1) {
    const one = `app${1 + random.below(replicas - 1)}`;
    const choices = [
      `replica app${replicas}`,
      `relabel app${random.below(replicas)}`,
      `leave ${one}`,
      `crash ${one}`,
      `crash ${one} with machine`,
      `restart ${one}`,
      `restart ${one} without disk clock ${random.below(2) === 0 ? '-' : '+'}20s`,
    ];
    const choice = random.below(choices.length);
    if (choice === 0) replicas += 1;
    at += random.below(random.below(2) === 0 ? 50 : 20_000);
    lines.push(`at ${at}ms ${choices[choice]}`);
  }
  return lines.join('\n');
}

describe('replicas that start, stop, crash and change at random', () => {
  it.each(SEEDS)('are never shown DEAD, and end with one record that has the newest labels: seed %i', (seed) => {
    const scenario = parseScenario(scenarioOf(seed), 'random');
    if (!scenario.ok) throw new Error(scenario.error.join('\n'));
    const { violations, expectations } = runScenario(scenario.value, { seed });
    expect(violations).toEqual([]);
    expect(expectations).toMatchObject([{ met: true }]);
  });
});

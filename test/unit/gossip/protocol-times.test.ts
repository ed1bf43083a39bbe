// @module-tag long
import { describe, expect, it } from 'vitest';
import { changesOf } from '../../../sim/checkers/changes.ts';
import { runScenario } from '../../../sim/run/run.ts';
import { parseScenario } from '../../../sim/scenario/parse.ts';
import { formedMesh, type VirtualMesh } from '../../helpers/gossip/virtual-mesh.ts';

// The times of the faults in test/e2e that no shipped scenario asserts.

const SEEDS = [1, 2, 3, 4, 5];

/** The virtual time until every viewer shows every member as DEAD, ms. */
function untilDead(mesh: VirtualMesh, viewers: readonly string[], members: readonly string[]): number | undefined {
  return mesh.runUntil(
    () => viewers.every((viewer) => members.every((id) => mesh.state(viewer, id) === 'DEAD')),
    60_000,
  );
}

/** Cuts the first nodes off from the others. @returns both sides */
function cut(mesh: VirtualMesh, count: number): readonly [readonly string[], readonly string[]] {
  const sides = [mesh.ids().slice(0, count), mesh.ids().slice(count)] as const;
  const first = new Set(sides[0].map((id) => `${id}:1`));
  mesh.reaches = (from, to) => first.has(from) === first.has(to);
  return sides;
}

/** The times at which a node begins to show a member as DEAD, ms. */
function deathsIn(lines: readonly string[], seed: number): readonly number[] {
  const scenario = parseScenario(['start over 2s', ...lines].join('\n'), 'times');
  if (!scenario.ok) throw new Error(scenario.error.join('\n'));
  const times: number[] = [];
  runScenario(scenario.value, {
    seed,
    wire: false,
    settles: false,
    checkers: [],
    onStep(step) {
      for (const { from, to } of changesOf(step)) if (to === 'DEAD' && from !== 'DEAD') times.push(step.at);
    },
  });
  return times;
}

/** Eleven runs, whose faults begin at times that are spread evenly over two cycles. */
const PHASES = Array.from({ length: 11 }, (_, index) => ({ seed: index + 1, at: 10_000 + 182 * index }));

describe('the last of 30 nodes shows DEAD', () => {
  it.each([
    ['a vanished machine', ['crash n3 with machine'], 6_500, 7_600],
    ['a crash behind a load balancer', ['balancer n3', 'crash n3'], 4_200, 4_500],
    ['a crash with refused connections', ['crash n3'], 3_300, 3_600],
  ])('%s', (_, steps, median, most) => {
    const times = PHASES.map(({ seed, at }) => {
      const deaths = deathsIn(['nodes 30', `run ${at + most}ms`, ...steps.map((step) => `at ${at}ms ${step}`)], seed);
      expect(deaths).toHaveLength(29);
      return Math.max(...deaths) - at;
    });
    expect(times.toSorted((a, b) => a - b)[5]).toBeLessThanOrEqual(median);
  });
});

describe('nobody becomes DEAD', () => {
  it.each(['lan', 'world'])('by a pause of 5 s at any phase of the cycle (%s)', (network) => {
    for (const { seed, at } of PHASES) {
      const steps = [`at ${at}ms pause n3`, `at ${at + 5_000}ms resume n3`];
      expect(deathsIn(['nodes 8', `network ${network}`, 'run 21s', ...steps], seed)).toEqual([]);
    }
  });

  it.each([12, 13, 14, 15, 16])('after a partition of %i s has healed', (length) => {
    const healedAt = 10_000 + 1_000 * length;
    const steps = ['at 10s partition n0..half | rest', `at ${healedAt}ms heal`];
    const deaths = deathsIn(['nodes 20', 'network wan', `run ${healedAt + 8_000}ms`, ...steps], length);
    expect(deaths.length).toBeGreaterThan(0);
    expect(deaths.filter((at) => at > healedAt)).toEqual([]);
  });
});

describe.each(SEEDS)('protocol times in a mesh of ten (seed %i)', (seed) => {
  it.each([
    ['three crashes with refused connections', ['at 20s crash n7..n9', 'expect dead crashed within 6s']],
    ['a leave with 150 ms of latency', ['at 10s slow all by 75ms', 'at 20s leave n9', 'expect dead n9 within 3s']],
    ['the end of a pause', ['at 20s pause n0', 'at 50s resume n0', 'expect agreed within 3s after resume']],
    [
      'the return of a node that was cut off',
      ['at 20s isolate n0 both', 'at 45s heal', 'expect agreed within 3s after heal'],
    ],
  ])('%s', (name, lines) => {
    const scenario = parseScenario(['nodes 10', 'start over 2s', 'run 60s', ...lines].join('\n'), name);
    if (!scenario.ok) throw new Error(scenario.error.join('\n'));
    const { violations, failed, expectations } = runScenario(scenario.value, { seed });
    expect({ violations, failed }).toEqual({ violations: [], failed: [] });
    expect(expectations).toHaveLength(1);
  });

  it('a paused node is DEAD everywhere within 10 s', () => {
    const mesh = formedMesh(10, seed);
    mesh.pause('n0');
    expect(untilDead(mesh, mesh.ids().slice(1), ['n0'])).toBeLessThan(10_000);
  });

  it('each half of a partition shows the other one DEAD within 15 s', () => {
    for (const isReversed of [false, true]) {
      const mesh = formedMesh(10, seed);
      const [left, right] = cut(mesh, 5);
      expect(isReversed ? untilDead(mesh, right, left) : untilDead(mesh, left, right)).toBeLessThan(15_000);
    }
  });

  it('a node that is cut off is DEAD everywhere within 16 s, and shows all others DEAD within 25 s', () => {
    const mesh = formedMesh(10, seed);
    const cutAt = mesh.now;
    const [lost, others] = cut(mesh, 1);
    expect(untilDead(mesh, others, lost)).toBeLessThan(16_000);
    untilDead(mesh, lost, others);
    expect(mesh.now - cutAt).toBeLessThan(25_000);
  });
});

import { describe, expect, it } from 'vitest';
import { runScenario } from '../../../sim/run/run.ts';
import { parseScenario } from '../../../sim/scenario/parse.ts';
import { millis } from '../../../src/base/brands.ts';
import type { GossipConfig } from '../../../src/gossip/contract/config.ts';
import { receivedBroadcast } from '../../helpers/gossip/inputs.ts';
import { formedMesh, type VirtualMesh, vanish } from '../../helpers/gossip/virtual-mesh.ts';

function settledMesh(config: Partial<GossipConfig> = {}): VirtualMesh {
  const mesh = formedMesh(5, 1, config);
  mesh.run(8 * (config.gossipInterval ?? 1_000));
  return mesh;
}

/** Lets the machine of n1 vanish. @returns the time until the first node and the last one show it as DEAD, ms */
function timesOfDeath(mesh: VirtualMesh): { readonly first: number; readonly last: number } {
  const vanishedAt = mesh.now;
  vanish(mesh, 'n1');
  mesh.kill('n1');
  expect(mesh.runUntil(() => mesh.ids().every((name) => mesh.state(name, 'n1') === 'DEAD'), 40_000)).toBeDefined();
  const times = mesh.changes.filter(({ id, to }) => id === 'n1' && to === 'DEAD').map(({ at }) => at - vanishedAt);
  return { first: Math.min(...times), last: Math.max(...times) };
}

/** A peer reports this state of a member to n0. */
function report(mesh: VirtualMesh, id: string, state: 'SUSPECTED_DEAD' | 'DEAD'): void {
  const records = mesh.core('n0').otherRecords();
  mesh.poke('n0', receivedBroadcast(records.flatMap((record) => (record.id === id ? [record.with({ state })] : []))));
}

function unmet(...lines: readonly string[]): readonly unknown[] {
  const scenario = parseScenario(['nodes 5', 'run 22s', ...lines].join('\n'), 'test');
  if (!scenario.ok) throw new Error(scenario.error.join('\n'));
  return runScenario(scenario.value, { seed: 1, wire: false, settles: false, checkers: [] }).failed;
}

describe('early verdict: a vanished machine', () => {
  it.each<[string, Partial<GossipConfig>, number, number]>([
    ['the defaults', {}, 5_400, 8_000],
    ['a higher dead threshold', { deadThreshold: 12 }, 12_000, 16_000],
    ['a higher staleness threshold', { stalenessThreshold: 8 }, 10_000, 14_000],
    ['a longer suspicion timeout', { stalenessThreshold: 3 }, 10_000, 14_000],
    ['lower thresholds', { stalenessThreshold: 2, deadThreshold: 4 }, 4_000, 8_000],
    ['a longer interval', { gossipInterval: millis(2_000) }, 10_800, 16_000],
    ['a shorter interval', { gossipInterval: millis(400) }, 4_000, 8_000],
  ])('is DEAD in the time that %s promise', (_, config, least, most) => {
    const { first, last } = timesOfDeath(settledMesh(config));
    expect(first).toBeGreaterThanOrEqual(least);
    expect(last).toBeLessThan(most);
  });

  it('gets the whole thresholds at an overloaded node', () => {
    const mesh = formedMesh(5, 1);
    mesh.timerDelay = 100;
    mesh.run(8_000);
    vanish(mesh, 'n1');
    mesh.run(9_000);
    expect(mesh.changes.filter(({ id, to }) => id === 'n1' && to === 'DEAD')).toEqual([]);
  });

  it('gets the whole thresholds if it has just refuted a suspicion', () => {
    const mesh = settledMesh();
    report(mesh, 'n1', 'SUSPECTED_DEAD');
    mesh.run(8_000);
    expect(timesOfDeath(mesh).first).toBeGreaterThanOrEqual(10_000);
  });

  it('is DEAD only after the suspicion timeout at a peer that has no early verdicts', () => {
    const mesh = settledMesh();
    mesh.start('patient', { join: ['n0:1'], config: { deadThreshold: 11 } });
    mesh.run(8_000);
    const { first, last } = timesOfDeath(mesh);
    expect(first).toBeLessThan(8_000);
    expect(last - first).toBeGreaterThan(3_000);
    expect(last).toBeLessThan(12_000);
  });

  it('keeps the whole suspicion timeout in a mesh with outbound members', () => {
    const steps = ['outbound n4', 'at 10s crash n2 with machine'];
    expect(unmet(...steps, 'expect dead n2 within 11s', 'expect shown suspected n2 at 17700ms')).toEqual([]);
  });
});

describe('a report of the death of a member', () => {
  it('is accepted before the suspicion timeout if the own contact and its probes fail', () => {
    const mesh = settledMesh();
    vanish(mesh, 'n1');
    mesh.run(500);
    report(mesh, 'n1', 'DEAD');
    mesh.run(2_300);
    expect(mesh.state('n0', 'n1')).toBe('SUSPECTED_DEAD');
    expect(mesh.runUntil(() => mesh.state('n0', 'n1') === 'DEAD', 2_650)).toBeDefined();
  });

  it('is not accepted by a node that merely does not reach it', () => {
    const mesh = settledMesh();
    mesh.reaches = (from, to) => ![from, to].includes('n0:1') || ![from, to].includes('n1:1');
    report(mesh, 'n1', 'DEAD');
    mesh.run(10_000);
    expect(mesh.changes.filter(({ to }) => to === 'DEAD')).toEqual([]);
  });
});

describe('a load balancer that closes connections', () => {
  it('reveals a crash sooner than silence does', () => {
    expect(unmet('at 0s balancer n2', 'at 10s crash n2', 'expect dead n2 within 4600ms')).toEqual([]);
  });
});

describe('a recovery', () => {
  it('postpones the death of another member, but only once', () => {
    const mesh = settledMesh();
    const undisturbed = timesOfDeath(settledMesh()).first;
    const vanishedAt = mesh.now;
    vanish(mesh, 'n1');
    const isDead = (): boolean => mesh.state('n0', 'n1') === 'DEAD';
    while (!isDead() && mesh.now - vanishedAt < 20_000) {
      // Each of the others refutes a report in turn.
      report(mesh, `n${2 + (Math.floor(mesh.now / 2_000) % 3)}`, 'SUSPECTED_DEAD');
      mesh.run(100);
    }
    expect(mesh.now - vanishedAt).toBeGreaterThanOrEqual(undisturbed + 3_000);
    expect(mesh.now - vanishedAt).toBeLessThan(undisturbed + 4_500);
  });
});

import { describe, expect, it } from 'vitest';
import { formedMesh, type VirtualMesh, vanish } from '../../helpers/gossip/virtual-mesh.ts';

const LARGE = 'x'.repeat(2_000);

function dropLarge(mesh: VirtualMesh, ...ends: readonly string[]): void {
  mesh.carries = (from, to, records) =>
    !ends.every((end) => [from, to].includes(`${end}:1`)) || records.every(({ metadata }) => metadata.length < 1_400);
}

function reports(mesh: VirtualMesh): readonly string[] {
  return mesh.ids().flatMap((name) => {
    const { stalled, outdatedIds = [] } = mesh.status(name);
    return stalled === true ? `${name} is stalled` : outdatedIds.map((id) => `${name} lacks ${id}`);
  });
}

function expectNoReport(mesh: VirtualMesh, ms = 60_000): void {
  mesh.runUntil(() => reports(mesh).length > 0, ms);
  expect(reports(mesh)).toEqual([]);
}

describe.each([1, 2, 3])('stalled nodes and outdated records, seed %i', (seed) => {
  it.each([
    [2, 'n1', ['n0 is stalled']],
    [5, 'n1', ['n0 is stalled']],
    [2, 'n0', ['n1 is stalled']],
    [3, 'n0', ['n1 lacks n0', 'n2 lacks n0']],
  ])('n0 of %i nodes is behind a small MTU, and %s has a large record: %j', (size, changed, expected) => {
    const mesh = formedMesh(size, seed);
    dropLarge(mesh, 'n0');
    expectNoReport(mesh);
    mesh.relabel(changed, LARGE);
    expectNoReport(mesh, 10_000);
    mesh.run(20_000);
    for (let second = 0; second < 60; second += 1) {
      expect(reports(mesh)).toEqual(expected);
      mesh.run(1_000);
    }
    mesh.carries = () => true;
    mesh.run(5_000);
    expectNoReport(mesh);
  });

  it('nobody reports records that arrive through a third member', () => {
    const mesh = formedMesh(3, seed);
    dropLarge(mesh, 'n0', 'n1');
    for (let change = 0; change < 60; change += 1) {
      mesh.relabel('n0', `${LARGE}${change}`);
      expectNoReport(mesh, 1_000);
    }
  });

  it('the record of a dead member is no longer outdated', () => {
    const mesh = formedMesh(3, seed);
    dropLarge(mesh, 'n0');
    mesh.relabel('n0', LARGE);
    mesh.run(30_000);
    mesh.kill('n0');
    mesh.run(20_000);
    expectNoReport(mesh);
  });

  it('a node that can only be called is not stalled', () => {
    const mesh = formedMesh(2, seed);
    mesh.refuses = (from) => from === 'n0:1';
    mesh.relabel('n1', LARGE);
    expectNoReport(mesh);
  });

  it('a refused record stalls nobody', () => {
    const mesh = formedMesh(2, seed);
    mesh.kill('n1');
    mesh.start('n1', { join: ['n0:1'], metadata: 'from the future', clockAhead: 100 * 365 * 86_400_000 });
    expectNoReport(mesh);
    expect(mesh.text('n0', 'n1')).toBe('n1');
  });

  it('an isolated node is not stalled', () => {
    const mesh = formedMesh(2, seed);
    vanish(mesh, 'n1');
    expectNoReport(mesh);
    expect(mesh.status('n0').isolated).toBe(true);
  });

  it.each([
    ['a cut', {}],
    ['a restart', {}],
    ['a cut', { stalenessThreshold: 20, deadThreshold: 40 }],
  ])('a node whose only peer returns 25 s after %s is never stalled, with %j', (fault, config) => {
    const mesh = formedMesh(2, seed, config);
    const seen = new Set<string>();
    mesh.watch = () => {
      for (const report of reports(mesh)) seen.add(report);
    };
    vanish(mesh, 'n1');
    if (fault === 'a restart') mesh.kill('n1');
    mesh.run(25_000);
    vanish(mesh);
    if (fault === 'a restart') mesh.start('n1', { join: ['n0:1'] });
    mesh.run(30_000);
    expect([mesh.agreed(), ...seen]).toEqual([true]);
  });

  it('a stall shows although spells of isolation interrupt it', () => {
    const mesh = formedMesh(2, seed);
    dropLarge(mesh, 'n0');
    mesh.relabel('n1', LARGE);
    for (let spell = 0; spell < 2; spell += 1) {
      vanish(mesh, 'n1');
      mesh.run(8_000);
      vanish(mesh);
      mesh.run(5_000);
    }
    expect(reports(mesh)).toContain('n0 is stalled');
  });

  it('a node whose only peer has left is not stalled', () => {
    const mesh = formedMesh(2, seed);
    mesh.leave('n1');
    mesh.run(1_000);
    mesh.kill('n1');
    expectNoReport(mesh);
  });
});

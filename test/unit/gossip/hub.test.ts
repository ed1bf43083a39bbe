// @module-tag long
import { describe, expect, it } from 'vitest';
import { VirtualMesh } from '../../helpers/gossip/virtual-mesh.ts';

const HUB = 'hub:1';

/** Spokes s0, s1, … that reach the hub and are reached by it, but not each other. */
function hubWithSpokes(count: number): VirtualMesh {
  const mesh = new VirtualMesh();
  mesh.reaches = (from, to) => from === HUB || to === HUB;
  mesh.start('hub');
  for (let index = 0; index < count; index += 1) mesh.start(`s${index}`, { join: [HUB] });
  expect(mesh.runUntil(() => mesh.agreed(), 20_000)).toBeDefined();
  mesh.changes.length = 0;
  return mesh;
}

/** Runs the mesh, and returns the number of calls from one spoke to another. */
function deadCalls(mesh: VirtualMesh, ms: number): number {
  let count = 0;
  mesh.watch = (name, effect) => {
    if (name !== 'hub' && 'address' in effect && effect.address !== HUB) count += 1;
  };
  mesh.run(ms);
  return count;
}

describe('a hub with spokes', () => {
  it('indirect probe: goes to the hub, so nobody is suspected, and dead links are tried less and less often', () => {
    const mesh = hubWithSpokes(12);
    const early = deadCalls(mesh, 60_000);
    mesh.run(780_000);
    expect(deadCalls(mesh, 60_000)).toBeLessThan(early / 10);
    expect(mesh.changes).toEqual([]);
    expect(mesh.shown('s3', 's4')?.reachability).toBe('indirect');
  });

  it('spreads a label within a few cycles, and finds a spoke that has vanished', () => {
    const mesh = hubWithSpokes(20);
    mesh.run(200_000);
    mesh.relabel('s5', 'new');
    expect(mesh.runUntil(() => mesh.ids().every((id) => mesh.text(id, 's5') === 'new'), 6_000)).toBeDefined();
    mesh.kill('s5');
    mesh.reaches = (from, to) => (from === HUB || to === HUB) && to !== 's5:1';
    expect(mesh.runUntil(() => mesh.ids().every((id) => mesh.state(id, 's5') === 'DEAD'), 25_000)).toBeDefined();
    expect(mesh.changes.filter(({ id }) => id !== 's5')).toEqual([]);
  });

  it('graceful leave: a spoke sends it to the hub first', () => {
    const mesh = hubWithSpokes(30);
    mesh.leave('s5');
    mesh.run(50);
    expect(mesh.shown('hub', 's5')?.left).toBe(true);
  });

  it('uses links that have healed, at once if the hub is gone', () => {
    const mesh = hubWithSpokes(4);
    mesh.run(600_000);
    mesh.kill('hub');
    mesh.reaches = () => true;
    mesh.run(30_000);
    expect(mesh.changes.filter(({ id }) => id !== 'hub')).toEqual([]);
    mesh.relabel('s1', 'new');
    expect(mesh.runUntil(() => mesh.ids().every((id) => mesh.text(id, 's1') === 'new'), 1_000)).toBeDefined();
  });
});

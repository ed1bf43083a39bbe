import { describe, expect, it } from 'vitest';
import { VirtualMesh } from '../../helpers/gossip/virtual-mesh.ts';

function meshWithAllAddresses(count: number, seed: number): VirtualMesh {
  const mesh = new VirtualMesh(seed);
  const names = Array.from({ length: count }, (_, index) => `n${index}`);
  for (const name of names) mesh.start(name, { join: names.map((other) => `${other}:1`) });
  return mesh;
}

describe('a mesh', () => {
  it.each([
    [2, 1],
    [2, 2],
    [3, 1],
    [3, 2],
    [10, 1],
    [10, 2],
    [50, 1],
  ])('of %i forms when every node has all bootstrap addresses, its own included (seed %i)', (count, seed) => {
    const mesh = meshWithAllAddresses(count, seed);
    expect(mesh.runUntil(() => mesh.agreed(), 10_000)).toBeDefined();
    mesh.runUntil(() => mesh.ids().every((name) => mesh.status(name).incomplete === undefined), 11_000);
    for (const name of mesh.ids()) {
      expect(mesh.status(name)).toEqual({
        firstRoundTried: true,
        leaving: false,
        isolated: false,
        waitingFor: [],
        duplicateIds: [],
        wrongPeers: [],
      });
    }
  });

  it('that has formed stays unchanged: no suspicions and no new versions', () => {
    const mesh = meshWithAllAddresses(5, 3);
    mesh.runUntil(() => mesh.agreed(), 10_000);
    const versions = mesh.ids().map((name) => mesh.core(name).ownVersion);
    const changes = mesh.changes.length;
    mesh.run(120_000);
    expect(mesh.changes.length).toBe(changes);
    expect(mesh.ids().map((name) => mesh.core(name).ownVersion)).toEqual(versions);
  });

  it('of one node is ready and not isolated', () => {
    const mesh = new VirtualMesh();
    mesh.start('alone');
    mesh.run(60_000);
    expect(mesh.agreed()).toBe(true);
    expect(mesh.status('alone')).toEqual(expect.objectContaining({ firstRoundTried: true, isolated: false }));
  });

  it('shows new metadata at once at the member itself, and within 5 s at all nodes', () => {
    const mesh = meshWithAllAddresses(10, 4);
    mesh.runUntil(() => mesh.agreed(), 10_000);
    mesh.relabel('n3', 'new words');
    expect(mesh.text('n3', 'n3')).toBe('new words');
    const everywhere = (): boolean => mesh.ids().every((name) => mesh.text(name, 'n3') === 'new words');
    expect(mesh.runUntil(everywhere, 5_000)).toBeDefined();
  });

  it('has a new memberlist revision after a visible change, but not after a handshake', () => {
    const mesh = meshWithAllAddresses(2, 5);
    mesh.runUntil(() => mesh.agreed(), 10_000);
    const before = mesh.core('n0').revision;
    const seen = mesh.shown('n0', 'n1')?.lastSeen ?? 0;
    mesh.run(5_000);
    expect(mesh.core('n0').revision).toBe(before);
    expect(mesh.shown('n0', 'n1')?.lastSeen).toBeGreaterThan(seen);
    mesh.relabel('n1', 'new words');
    mesh.run(5_000);
    expect(mesh.core('n0').revision).toBeGreaterThan(before);
  });
});

describe('two meshes', () => {
  it.each([1, 2, 3])('merge when one node joins both (seed %i)', (seed) => {
    const mesh = new VirtualMesh(seed);
    for (const side of ['a', 'b']) {
      for (const name of [`${side}0`, `${side}1`, `${side}2`]) mesh.start(name, { join: [`${side}0:1`] });
    }
    mesh.run(10_000);
    expect(mesh.shown('a1', 'b1')).toBeUndefined();
    mesh.start('between', { join: ['a0:1', 'b0:1'] });
    expect(mesh.runUntil(() => mesh.agreed(), 10_000)).toBeDefined();
  });
});

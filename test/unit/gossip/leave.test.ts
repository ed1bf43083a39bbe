import { describe, expect, it } from 'vitest';
import type { VirtualMesh } from '../../helpers/gossip/virtual-mesh.ts';
import { formedMesh } from '../../helpers/gossip/virtual-mesh.ts';

const SEEDS = [1, 2, 3];

function shownLeft(mesh: VirtualMesh, observer: string, id: string): boolean {
  const member = mesh.shown(observer, id);
  return member?.state === 'DEAD' && member.left;
}

describe('a graceful leave', () => {
  it.each(SEEDS)('is shown by all nodes at once, without a suspicion (seed %i)', (seed) => {
    const mesh = formedMesh(3, seed);
    mesh.leave('n1');
    expect(mesh.status('n1').leaving).toBe(true);
    expect(mesh.runUntil(() => shownLeft(mesh, 'n0', 'n1') && shownLeft(mesh, 'n2', 'n1'), 2_000, 5)).toBeDefined();
    expect(mesh.changes.some(({ id, to }) => id === 'n1' && to === 'SUSPECTED_DEAD')).toBe(false);
    expect(mesh.leftAt('n1')).toBeDefined();
  });

  it('reaches all nodes in a mesh of twenty, and the member does not reappear', () => {
    const mesh = formedMesh(20, 1);
    mesh.leave('n7');
    mesh.run(100);
    expect(mesh.leftAt('n7')).toBeDefined();
    mesh.kill('n7');
    expect(mesh.runUntil(() => mesh.ids().every((name) => shownLeft(mesh, name, 'n7')), 5_000)).toBeDefined();
    mesh.changes.length = 0;
    mesh.run(300_000);
    expect(mesh.changes.filter(({ to }) => to !== undefined)).toEqual([]);
    for (const name of mesh.ids()) expect(mesh.shown(name, 'n7')).toBeUndefined();
  });

  it.each(SEEDS)('reaches the remaining nodes when most nodes leave at the same time (seed %i)', (seed) => {
    const mesh = formedMesh(13, seed);
    const leaving = mesh.ids().slice(3);
    for (const id of leaving) mesh.leave(id);
    const running = new Set(leaving);
    const stopThoseThatLeft = (): boolean => {
      for (const id of running) {
        if (mesh.leftAt(id) === undefined) continue;
        mesh.kill(id);
        running.delete(id);
      }
      return running.size === 0;
    };
    expect(mesh.runUntil(stopThoseThatLeft, 5_000, 1)).toBeDefined();
    mesh.run(12_000);
    expect(leaving.filter((id) => !shownLeft(mesh, 'n0', id))).toEqual([]);
  });

  it('completes at once for a node without peers', () => {
    const mesh = formedMesh(1);
    mesh.leave('n0');
    expect(mesh.leftAt('n0')).toBe(mesh.now);
  });

  it('completes at once when all peers refuse connections', () => {
    const mesh = formedMesh(4);
    const begun = mesh.now;
    for (const name of ['n1', 'n2', 'n3']) mesh.kill(name);
    mesh.leave('n0');
    mesh.run(1_000);
    expect((mesh.leftAt('n0') ?? Number.NaN) - begun).toBeLessThan(50);
  });

  it('ends after leaveTimeout when all packets are lost', () => {
    const mesh = formedMesh(30);
    const begun = mesh.now;
    mesh.reaches = () => false;
    mesh.leave('n0');
    mesh.run(10_000);
    expect((mesh.leftAt('n0') ?? Number.NaN) - begun).toBeCloseTo(5_000, 0);
  });

  it('is sent to other peers in place of those that do not acknowledge it', () => {
    const mesh = formedMesh(10);
    const unreachable = new Set(['n1:1', 'n2:1', 'n3:1', 'n4:1', 'n5:1', 'n6:1']);
    mesh.reaches = (_from, to) => !unreachable.has(to);
    mesh.leave('n0');
    mesh.run(4_000);
    expect(mesh.leftAt('n0')).toBeDefined();
    expect(['n7', 'n8', 'n9'].filter((name) => shownLeft(mesh, name, 'n0'))).toEqual(['n7', 'n8', 'n9']);
  });

  it('goes to healthy peers first, so that suspects do not delay it', () => {
    const mesh = formedMesh(10);
    const silent = ['n1', 'n2', 'n3', 'n4', 'n5', 'n6'];
    mesh.reaches = (from, to) => ![from, to].some((address) => silent.includes(address.split(':')[0] ?? ''));
    mesh.runUntil(() => silent.every((id) => mesh.state('n0', id) === 'SUSPECTED_DEAD'), 12_000);
    const begun = mesh.now;
    mesh.leave('n0');
    mesh.run(2_000);
    expect((mesh.leftAt('n0') ?? Number.NaN) - begun).toBeLessThan(50);
  });

  it('ends all handshakes with the member', () => {
    const mesh = formedMesh(3);
    mesh.leave('n2');
    mesh.run(1_000);
    mesh.kill('n2');
    const contacts: string[] = [];
    mesh.watch = (_name, effect) => {
      if (effect.kind === 'sendHeartbeat' && effect.address === 'n2:1') contacts.push(effect.kind);
    };
    mesh.run(300_000);
    expect(contacts).toEqual([]);
  });

  it('happens once: a second leave and later metadata changes have no effect', () => {
    const mesh = formedMesh(2);
    mesh.leave('n1');
    const version = mesh.core('n1').ownVersion;
    mesh.leave('n1');
    expect(mesh.core('n1').ownVersion).toBe(version);
    mesh.run(1_000);
    mesh.relabel('n1', 'last words');
    mesh.run(5_000);
    expect(mesh.shown('n0', 'n1')?.state).toBe('DEAD');
  });

  it('does not make the only other node isolated', () => {
    const mesh = formedMesh(2);
    mesh.leave('n1');
    mesh.run(500);
    mesh.kill('n1');
    mesh.run(120_000);
    expect(mesh.status('n0').isolated).toBe(false);
    expect(mesh.events('n0').some(({ kind }) => kind === 'isolated')).toBe(false);
  });
});

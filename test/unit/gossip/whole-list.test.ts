import { describe, expect, it } from 'vitest';
import { RelayedMesh } from '../../helpers/gossip/relayed-mesh.ts';
import { formedMesh, type NodeOptions, VirtualMesh, vanish } from '../../helpers/gossip/virtual-mesh.ts';

const isWhole = (mesh: VirtualMesh, name: string): boolean => mesh.status(name).incomplete === undefined;

function healthy(mesh: VirtualMesh, name: string): readonly string[] {
  return mesh.members(name).flatMap(({ id, state }) => (state === 'HEALTHY' ? [id] : []));
}

/** The members that a node shows as HEALTHY at the moment when it first calls its list whole. */
function firstWholeList(mesh: VirtualMesh, name: string, limit: number): readonly string[] | undefined {
  return mesh.runUntil(() => isWhole(mesh, name), limit, 1) === undefined ? undefined : healthy(mesh, name);
}

/** Restarts a node with its snapshot. */
function restart(mesh: VirtualMesh, name: string, options: NodeOptions = {}): void {
  const core = mesh.core(name);
  const snapshot = { remembered: core.otherRecords(), formerVersion: core.ownVersion, localDeaths: core.localDeaths() };
  mesh.kill(name);
  mesh.start(name, { ...snapshot, ...options });
}

/** Restarts `n1` with a snapshot in which its only peer is dead. */
function restartedAlone(join: readonly string[]): VirtualMesh {
  const mesh = formedMesh(2);
  mesh.leave('n0');
  mesh.run(1_000);
  mesh.kill('n0');
  restart(mesh, 'n1', { join });
  return mesh;
}

describe('whole list', () => {
  it('a mesh of one is whole from its start, and as soon as its only bootstrap address has led to itself', () => {
    const mesh = new VirtualMesh();
    mesh.start('a');
    expect(isWhole(mesh, 'a')).toBe(true);
    mesh.start('b', { join: ['b:1'] });
    expect(firstWholeList(mesh, 'b', 50)).toEqual(['b']);
  });

  it('a node without a snapshot is whole after its first sync, however long that takes', () => {
    const mesh = formedMesh(3);
    mesh.pause('n0');
    mesh.start('new', { join: ['n0:1'] });
    expect(firstWholeList(mesh, 'new', 60_000)).toBeUndefined();
    mesh.resume('n0');
    expect(mesh.runUntil(() => isWhole(mesh, 'new'), 10_000)).toBeDefined();
    expect(mesh.members('new')).toHaveLength(4);
  });

  it('a sync that takes several messages is whole only after the last one', () => {
    const config = { maxDeltaBytes: 200 };
    const mesh = formedMesh(12, 1, config);
    mesh.run(15_000);
    mesh.start('new', { join: ['n0:1'], config });
    expect(firstWholeList(mesh, 'new', 10_000)).toHaveLength(13);
  });

  it('a node that loses its network during the first sync stays incomplete until the rest arrives', () => {
    const config = { maxDeltaBytes: 200 };
    const mesh = formedMesh(12, 1, config);
    mesh.run(15_000);
    const names = healthy(mesh, 'n0');
    mesh.start('new', { join: ['n0:1'], config });
    mesh.runUntil(() => mesh.members('new').length > 1, 1_000, 1);
    for (const name of names) mesh.pause(name);
    expect(firstWholeList(mesh, 'new', 30_000)).toBeUndefined();
    for (const name of names) mesh.resume(name);
    expect(firstWholeList(mesh, 'new', 30_000)).toBeDefined();
    expect(mesh.members('new')).toHaveLength(13);
  });

  it.each([1, 2, 3])('a chain of nodes that have just started waits for the slow mesh at its end (seed %i)', (seed) => {
    const mesh = formedMesh(3, seed);
    mesh.pause('n0');
    mesh.start('c', { join: ['n0:1'] });
    mesh.start('b', { join: ['c:1'] });
    mesh.start('a', { join: ['b:1'] });
    expect(firstWholeList(mesh, 'a', 4_000)).toBeUndefined();
    expect(healthy(mesh, 'a')).toEqual(['a', 'b', 'c']);
    mesh.resume('n0');
    expect(firstWholeList(mesh, 'a', 6_000)).toEqual(['a', 'b', 'c', 'n0', 'n1', 'n2']);
  });

  it.each([1, 2, 3])('nodes that start together and join each other are whole within 4 cycles (seed %i)', (seed) => {
    const mesh = new VirtualMesh(seed);
    const names = ['a', 'b', 'c'];
    for (const name of names) mesh.start(name, { join: names.map((each) => `${each}:1`) });
    expect(mesh.runUntil(() => names.every((name) => isWhole(mesh, name)), 4_000)).toBeDefined();
  });

  it.each([1, 2, 3])('nodes that start together do not wait for an outbound member to report (seed %i)', (seed) => {
    const mesh = new RelayedMesh(seed);
    const names = ['r0', 'r1', 'o0', 'o1'];
    for (const name of names) mesh.add(name);
    expect(mesh.runUntil(() => names.every((name) => isWhole(mesh, name)), 4_000)).toBeDefined();
    for (const name of names) expect(healthy(mesh, name)).toEqual(names.toSorted());
  });

  it('a bootstrap address that is gone for good marks the lists of a new mesh for 10 cycles', () => {
    const mesh = new VirtualMesh();
    mesh.start('a', { join: ['gone:1'] });
    mesh.start('b', { join: ['a:1'] });
    expect(firstWholeList(mesh, 'a', 9_000)).toBeUndefined();
    expect(mesh.runUntil(() => isWhole(mesh, 'a') && isWhole(mesh, 'b'), 2_100)).toBeDefined();
  });

  it.each([2_000, 6_500])('a restart with a dead member waits for a live one that takes %i ms', (delay) => {
    const mesh = formedMesh(3);
    mesh.leave('n2');
    mesh.run(1_000);
    mesh.kill('n2');
    mesh.pause('n1');
    restart(mesh, 'n0');
    expect(mesh.state('n0', 'n2')).toBe('DEAD');
    expect(firstWholeList(mesh, 'n0', delay)).toBeUndefined();
    mesh.resume('n1');
    expect(firstWholeList(mesh, 'n0', 3_000)).toEqual(['n0', 'n1']);
  });

  it('a restart after which no member responds is whole once all are shown DEAD', () => {
    const mesh = formedMesh(3);
    vanish(mesh, 'n0', 'n2');
    restart(mesh, 'n1', { join: ['n0:1'] });
    expect(firstWholeList(mesh, 'n1', 20_000)).toEqual(['n1']);
    expect(mesh.members('n1').map(({ state }) => state)).toEqual(['DEAD', 'HEALTHY', 'DEAD']);
  });

  it('a restart whose snapshot has only dead members is whole after the first round', () => {
    expect(firstWholeList(restartedAlone(['n0:1']), 'n1', 1_100)).toEqual(['n1']);
  });

  it('such a restart waits for a bootstrap address that belongs to none of those members', () => {
    const mesh = restartedAlone(['n0:1', 'far:1']);
    expect(firstWholeList(mesh, 'n1', 4_000)).toBeUndefined();
    mesh.start('far');
    expect(firstWholeList(mesh, 'n1', 20_000)).toEqual(['far', 'n1']);
  });

  it('such a restart stops waiting after the dead threshold, since that address may be gone for good', () => {
    expect(firstWholeList(restartedAlone(['n0:1', 'gone:1']), 'n1', 11_000)).toEqual(['n1']);
  });

  it('such a restart is incomplete again if its first peer is still looking for members', () => {
    const mesh = restartedAlone(['n0:1']);
    expect(firstWholeList(mesh, 'n1', 1_100)).toEqual(['n1']);
    mesh.start('n0', { join: ['far:1'] });
    mesh.run(4_000);
    expect(healthy(mesh, 'n1')).toEqual(['n0', 'n1']);
    expect(isWhole(mesh, 'n1')).toBe(false);
    mesh.start('far');
    expect(firstWholeList(mesh, 'n1', 20_000)).toEqual(['far', 'n0', 'n1']);
  });

  it.each([
    ['o0', true],
    ['o0', false],
    ['r0', true],
    ['r0', false],
  ])('with outbound members, %s has all of them when its list is whole (snapshot: %s)', (name, hasSnapshot) => {
    const mesh = RelayedMesh.of({ r: 2, o: 3 });
    const core = mesh.core(name);
    const snapshot = hasSnapshot ? { remembered: core.otherRecords(), formerVersion: core.ownVersion } : {};
    mesh.kill(name);
    mesh.add(name, snapshot);
    expect(firstWholeList(mesh, name, 100)).toEqual(['o0', 'o1', 'o2', 'r0', 'r1']);
  });

  it('the only relay waits for the outbound members of its snapshot', () => {
    const mesh = RelayedMesh.of({ r: 1, o: 3 });
    const core = mesh.core('r0');
    mesh.kill('r0');
    mesh.add('r0', { join: [], remembered: core.otherRecords(), formerVersion: core.ownVersion });
    expect(firstWholeList(mesh, 'r0', 5_000)).toEqual(['o0', 'o1', 'o2', 'r0']);
  });

  it.each([1, 2, 3])('a list has the member that its only peer has found dead by a local verdict (seed %i)', (seed) => {
    const mesh = RelayedMesh.of({ r: 1, x: 1, o: 1 }, seed);
    vanish(mesh, 'r0');
    mesh.run(35_000);
    expect(mesh.state('x0', 'r0')).toBe('DEAD');
    mesh.add('x1', { join: ['x0:1'] });
    expect(firstWholeList(mesh, 'x1', 20_000)).toContain('x0');
    expect(mesh.state('x1', 'r0')).toBeDefined();
    mesh.run(10_000);
    expect(mesh.state('x1', 'r0')).toBe('DEAD');
  });

  it('a new replica without bootstrap addresses waits for its sibling', () => {
    const mesh = new VirtualMesh();
    const replica = {
      id: 'hub',
      address: 'hub:1',
      config: { replicated: true },
      metadata: Uint8Array.of(0x80),
    } as const;
    mesh.start('old', replica);
    mesh.start('n1', { join: ['hub:1'] });
    mesh.run(5_000);
    mesh.balance = ([first]) => first;
    mesh.start('new', replica);
    expect(firstWholeList(mesh, 'new', 100)).toEqual(['hub', 'n1']);
  });
});

import { describe, expect, it } from 'vitest';
import { nodeId, unixMillis } from '../../../src/base/brands.ts';
import type { Input } from '../../../src/gossip/contract/input.ts';
import { effectsDuring, effectsOf, ofKind, receivedBroadcast } from '../../helpers/gossip/inputs.ts';
import { EPOCH, formedMesh, VirtualMesh } from '../../helpers/gossip/virtual-mesh.ts';
import { recordOf } from '../../helpers/store/records.ts';

const SEEDS = [1, 2, 3];

function forget(id: string): Input {
  return { kind: 'forget', id: nodeId(id) };
}

function join(...targets: readonly string[]): Input {
  return { kind: 'join', targets: targets.map((target) => ({ target, origin: 'configured' })) };
}

/** Five nodes of which `n4` has crashed and is shown DEAD everywhere. */
function withDead(seed: number): VirtualMesh {
  const mesh = formedMesh(5, seed);
  mesh.kill('n4');
  const known = (): boolean => mesh.ids().every((name) => mesh.state(name, 'n4') === 'DEAD');
  expect(mesh.runUntil(known, 15_000)).toBeDefined();
  return mesh;
}

function isRemoved(mesh: VirtualMesh, id: string): boolean {
  return mesh.ids().every((name) => mesh.shown(name, id) === undefined);
}

describe('a dead member that an operator has forgotten', () => {
  it.each(SEEDS)('is removed from all memberlists at once and does not come back (seed %i)', (seed) => {
    const mesh = withDead(seed);
    mesh.poke('n0', forget('n4'));
    expect(mesh.shown('n0', 'n4')).toBeUndefined();
    expect(mesh.runUntil(() => isRemoved(mesh, 'n4'), 150)).toBeDefined();
    mesh.changes.length = 0;
    mesh.run(120_000);
    expect(isRemoved(mesh, 'n4')).toBe(true);
    expect(mesh.changes).toEqual([]);
  });

  it.each(SEEDS)('comes back when it publishes a new version (seed %i)', (seed) => {
    const mesh = withDead(seed);
    mesh.poke('n0', forget('n4'));
    mesh.run(1_000);
    mesh.start('n4', { join: ['n2:1'] });
    expect(mesh.runUntil(() => mesh.agreed(), 3_000)).toBeDefined();
  });

  it.each(SEEDS)('is also removed at a node that was cut off meanwhile (seed %i)', (seed) => {
    const mesh = withDead(seed);
    mesh.reaches = (from, to) => from !== 'n3:1' && to !== 'n3:1';
    mesh.poke('n0', forget('n4'));
    mesh.run(2_000);
    expect(mesh.state('n3', 'n4')).toBe('DEAD');
    mesh.reaches = () => true;
    expect(mesh.runUntil(() => isRemoved(mesh, 'n4'), 3_000)).toBeDefined();
  });

  it('may be the only other node, and comes back if it was only out of reach', () => {
    const mesh = formedMesh(2);
    mesh.run(1_000);
    mesh.reaches = () => false;
    expect(mesh.runUntil(() => mesh.state('n0', 'n1') === 'DEAD', 15_000)).toBeDefined();
    mesh.poke('n0', forget('n1'));
    expect(mesh.shown('n0', 'n1')).toBeUndefined();
    mesh.run(60_000);
    expect(mesh.shown('n0', 'n1')).toBeUndefined();
    mesh.reaches = () => true;
    expect(mesh.runUntil(() => mesh.agreed(), 20_000)).toBeDefined();
  });

  it('is broadcast without waiting for the next cycle', () => {
    const mesh = withDead(1);
    mesh.run(200);
    mesh.poke('n0', forget('n4'));
    const sent = ofKind('sendDiff', effectsDuring(mesh, 21)).filter(
      ({ by, effect }) => by === 'n0' && effect.message.pushOnly,
    );
    expect(sent.map(({ effect }) => effect.message.delta.map(({ id, forgotten }) => [id, forgotten]))).toEqual([
      [['n4', true]],
      [['n4', true]],
      [['n4', true]],
    ]);
  });

  it('causes one event, even if it is forgotten twice', () => {
    const mesh = withDead(1);
    mesh.poke('n0', forget('n4'));
    mesh.poke('n0', forget('n4'));
    expect(mesh.events('n0').filter(({ kind }) => kind === 'forgotten')).toEqual([{ kind: 'forgotten', id: 'n4' }]);
  });
});

describe('only a dead member can be forgotten', () => {
  it.each(['n0', 'n1', 'stranger'])('not the healthy or unknown node %s', (id) => {
    const mesh = formedMesh(3);
    expect(effectsOf(mesh, 'n0', forget(id))).toEqual([]);
    mesh.run(2_000);
    expect(mesh.agreed()).toBe(true);
  });

  it('not a suspect', () => {
    const mesh = formedMesh(3);
    mesh.pause('n2');
    expect(mesh.runUntil(() => mesh.state('n0', 'n2') === 'SUSPECTED_DEAD', 9_000)).toBeDefined();
    expect(effectsOf(mesh, 'n0', forget('n2'))).toEqual([]);
    expect(mesh.state('n0', 'n2')).toBe('SUSPECTED_DEAD');
  });

  it('not a live member that a peer reports as forgotten: it refutes', () => {
    const mesh = formedMesh(3);
    mesh.run(5_000);
    const held = mesh.core('n0').record(nodeId('n2'));
    if (held === undefined) throw new Error('n0 does not know n2');
    mesh.poke('n0', receivedBroadcast([held.died(unixMillis(0)).forgottenByAll()], 'n1'));
    expect(mesh.state('n0', 'n2')).toBe('SUSPECTED_DEAD');
    expect(mesh.runUntil(() => mesh.agreed(), 2_000)).toBeDefined();
  });
});

describe('a bootstrap address added at run time', () => {
  it('is tried at once by a node without peers', () => {
    const mesh = new VirtualMesh();
    mesh.start('a');
    mesh.start('b');
    mesh.run(10_000);
    mesh.poke('a', join('b:1'));
    mesh.run(20);
    expect(mesh.agreed()).toBe(true);
  });

  it('is tried at once by a node with peers, and the two meshes merge', () => {
    const mesh = formedMesh(3);
    mesh.start('x');
    mesh.start('y', { join: ['x:1'] });
    mesh.run(5_000);
    mesh.poke('n1', join('y:1'));
    mesh.run(20);
    expect(mesh.state('n1', 'x')).toBe('HEALTHY');
    expect(mesh.runUntil(() => mesh.agreed(), 1_000)).toBeDefined();
  });

  it('is tried again until a node answers', () => {
    const mesh = new VirtualMesh();
    mesh.start('a');
    mesh.poke('a', join('b:1'));
    mesh.run(10_000);
    expect(mesh.events('a').filter(({ kind }) => kind === 'joinFailed').length).toBeGreaterThan(1);
    expect(mesh.status('a').waitingFor).toEqual(['b:1']);
    mesh.start('b');
    expect(mesh.runUntil(() => mesh.agreed(), 6_000)).toBeDefined();
  });

  it('that is known already has no effect', () => {
    const mesh = formedMesh(2);
    mesh.run(1_000);
    expect(effectsOf(mesh, 'n1', join('n0:1'))).toEqual([]);
  });

  it('is ignored by a node that is leaving', () => {
    const mesh = formedMesh(2);
    mesh.leave('n1');
    expect(effectsOf(mesh, 'n1', join('x:1'))).toEqual([]);
  });
});

describe('the leave for good of an unknown member', () => {
  const member = { id: 'passer-by', version: EPOCH + 5 };
  const leave = recordOf({ ...member, version: EPOCH + 6, state: 'DEAD', left: true }).forgottenByAll();

  it('is kept as a tombstone, which only a newer version replaces', () => {
    const mesh = formedMesh(3);
    mesh.poke('n0', receivedBroadcast([leave], 'passer-by'));
    mesh.poke('n0', receivedBroadcast([recordOf(member)], 'n1'));
    expect(mesh.shown('n0', 'passer-by')).toBeUndefined();
    expect(mesh.core('n0').tombstoneCount).toBe(1);
    mesh.poke('n0', receivedBroadcast([recordOf({ ...member, version: EPOCH + 7 })], 'passer-by'));
    expect(mesh.state('n0', 'passer-by')).toBe('HEALTHY');
  });

  it.each(SEEDS)('is broadcast to the nodes that know the member (seed %i)', (seed) => {
    const mesh = formedMesh(5, seed);
    mesh.run(600);
    mesh.poke('n3', receivedBroadcast([recordOf(member)], 'passer-by'));
    mesh.poke('n0', receivedBroadcast([leave], 'passer-by'));
    mesh.run(200);
    for (const name of mesh.ids()) expect([undefined, 'DEAD']).toContain(mesh.state(name, 'passer-by'));
  });

  it.each([
    ['reported by another member', leave, 'n1'],
    ['without the mark left', recordOf({ ...member, state: 'DEAD' }).forgottenByAll(), 'passer-by'],
  ])('%s is ignored', (_, record, source) => {
    const mesh = formedMesh(3);
    mesh.poke('n0', receivedBroadcast([record], source));
    expect(mesh.core('n0').tombstoneCount).toBe(0);
    mesh.run(1_000);
    expect(mesh.agreed()).toBe(true);
  });
});

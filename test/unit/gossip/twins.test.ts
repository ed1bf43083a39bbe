import { describe, expect, it } from 'vitest';
import { receivedBroadcast } from '../../helpers/gossip/inputs.ts';
import { EPOCH, formedMesh, VirtualMesh } from '../../helpers/gossip/virtual-mesh.ts';
import { recordOf } from '../../helpers/store/records.ts';

function withDuplicateId(seed: number, clockAhead = 0): VirtualMesh {
  const mesh = new VirtualMesh(seed);
  for (const name of ['a', 'b', 'c', 'one'])
    mesh.start(name, { join: ['a:1'], ...(name === 'one' ? { id: 'x' } : {}) });
  mesh.run(5_000);
  mesh.start('other', { id: 'x', join: ['a:1'], clockAhead });
  return mesh;
}

function reports(mesh: VirtualMesh, name: string): readonly string[] {
  return mesh.events(name).flatMap((event) => (event.kind === 'duplicateId' ? [event.addresses.join()] : []));
}

describe('two running nodes with the same id', () => {
  it.each([
    [1, 0],
    [2, 0],
    [3, 0],
    [4, -60_000],
    [5, 3_000],
  ])('report each other as duplicates within a minute (seed %i, clock %i ms ahead)', (seed, clockAhead) => {
    const mesh = withDuplicateId(seed, clockAhead);
    mesh.run(60_000);
    expect(new Set(reports(mesh, 'one'))).toEqual(new Set(['one:1,other:1']));
    expect(new Set(reports(mesh, 'other'))).toEqual(new Set(['other:1,one:1']));
    expect(mesh.status('one').duplicateIds).toEqual([{ id: 'x', addresses: ['one:1', 'other:1'] }]);
    expect(mesh.status('other').duplicateIds).toEqual([{ id: 'x', addresses: ['other:1', 'one:1'] }]);
  });

  it('are reported with one address if both advertise the same', () => {
    const mesh = formedMesh(1);
    for (let round = 1; round <= 3; round += 1) {
      const version = EPOCH + mesh.now + 10_000;
      mesh.poke('n0', receivedBroadcast([recordOf({ id: 'n0', version, address: 'n0:1', metadata: 'twin' })]));
      mesh.run(16_000);
    }
    expect(reports(mesh, 'n0')).toEqual(['n0:1']);
    expect(mesh.status('n0').duplicateIds).toEqual([{ id: 'n0', addresses: ['n0:1'] }]);
  });

  it.each([1, 2, 3, 4, 5])('are reported by every other node, too (seed %i)', (seed) => {
    const mesh = withDuplicateId(seed);
    mesh.run(90_000);
    for (const name of ['a', 'b', 'c']) {
      expect(reports(mesh, name).length, name).toBeGreaterThan(0);
      expect(mesh.status(name).duplicateIds).toEqual([{ id: 'x', addresses: ['one:1', 'other:1'] }]);
    }
  });

  it.each([1, 2, 3])('are shown as one HEALTHY member, and seldom publish new versions (seed %i)', (seed) => {
    const mesh = withDuplicateId(seed);
    mesh.run(60_000);
    const changes = mesh.changes.length;
    mesh.run(120_000);
    const others = mesh.changes.filter(({ id, to }) => id === 'x' && to !== 'HEALTHY');
    expect(others).toEqual([]);
    // Each of the two refutes the other four times a minute, and each refutation is a change at four nodes.
    expect(mesh.changes.length - changes).toBeLessThan(2 * 2 * 4 * 5 * 1.2);
    expect(reports(mesh, 'one').length).toBeLessThanOrEqual(4);
  });

  it.each([1, 2, 3])(
    'are not reported if the former one leaves within seconds, as in a rolling update (seed %i)',
    (seed) => {
      const mesh = withDuplicateId(seed);
      mesh.run(10_000);
      mesh.leave('one');
      mesh.run(1_000);
      mesh.kill('one');
      mesh.run(60_000);
      for (const name of ['a', 'b', 'c', 'other']) {
        expect(reports(mesh, name)).toEqual([]);
        expect(mesh.status(name).duplicateIds).toEqual([]);
        expect(mesh.shown(name, 'x')).toEqual(expect.objectContaining({ address: 'other:1', state: 'HEALTHY' }));
      }
    },
  );

  it.each([1, 2, 3])('are no longer reported after one of them has stopped (seed %i)', (seed) => {
    const mesh = withDuplicateId(seed);
    mesh.run(60_000);
    mesh.kill('other');
    mesh.run(200_000);
    expect(mesh.status('one').duplicateIds).toEqual([]);
    for (const name of ['a', 'b', 'c', 'one']) {
      expect(mesh.shown(name, 'x')).toEqual(expect.objectContaining({ address: 'one:1', state: 'HEALTHY' }));
    }
  });
});

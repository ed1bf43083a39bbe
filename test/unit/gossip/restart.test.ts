import { describe, expect, it } from 'vitest';
import type { Version } from '../../../src/base/brands.ts';
import { receivedBroadcast } from '../../helpers/gossip/inputs.ts';
import type { VirtualMesh } from '../../helpers/gossip/virtual-mesh.ts';
import { EPOCH, formedMesh } from '../../helpers/gossip/virtual-mesh.ts';
import { recordOf } from '../../helpers/store/records.ts';

const SEEDS = [1, 2, 3];

function everywhere(mesh: VirtualMesh, id: string, text: string, address: string): boolean {
  return (
    mesh.agreed() &&
    mesh.ids().every((name) => mesh.text(name, id) === text && mesh.shown(name, id)?.address === address)
  );
}

describe('a restarted member', () => {
  it.each(SEEDS)('is shown with its new metadata and address before its crash was noticed (seed %i)', (seed) => {
    const mesh = formedMesh(5, seed);
    mesh.kill('n2');
    mesh.run(1_000);
    mesh.start('n2', { metadata: 'second life', address: 'elsewhere:2', join: ['n0:1'] });
    expect(mesh.runUntil(() => everywhere(mesh, 'n2', 'second life', 'elsewhere:2'), 5_000)).toBeDefined();
    mesh.run(60_000);
    expect(everywhere(mesh, 'n2', 'second life', 'elsewhere:2')).toBe(true);
  });

  it.each([
    [20_000, 'shown DEAD'],
    [120_000, 'removed'],
  ])('is shown HEALTHY again %i ms after its crash, when it was %s', (after) => {
    const mesh = formedMesh(5, 1);
    mesh.kill('n2');
    mesh.run(after);
    mesh.start('n2', { metadata: 'second life', join: ['n0:1'] });
    expect(mesh.runUntil(() => everywhere(mesh, 'n2', 'second life', 'n2:1'), 5_000)).toBeDefined();
  });

  it.each(SEEDS)('without a bootstrap address is found by the others (seed %i)', (seed) => {
    const mesh = formedMesh(5, seed);
    mesh.kill('n0');
    mesh.run(100_000);
    mesh.start('n0');
    expect(mesh.runUntil(() => mesh.agreed(), 5_000)).toBeDefined();
  });

  it.each([
    { size: 5, config: {} },
    { size: 5, config: { signed: true } },
    { size: 100, config: { signed: true } },
  ] as const)('is accepted although its clock was set back by an hour ($size nodes, $config)', ({ size, config }) => {
    const mesh = formedMesh(size, 1, config);
    mesh.run(5_000);
    const former = mesh.shown('n0', 'n2')?.version ?? Number.NaN;
    mesh.kill('n2');
    mesh.run(1_000);
    mesh.start('n2', { metadata: 'second life', join: ['n0:1'], clockAhead: -3_600_000, config });
    expect(mesh.core('n2').ownVersion).toBeLessThan(former);
    expect(mesh.runUntil(() => everywhere(mesh, 'n2', 'second life', 'n2:1'), 5_000)).toBeDefined();
    expect(mesh.core('n2').ownVersion).toBeGreaterThan(former);
    expect(mesh.status('n2').duplicateIds).toEqual([]);
  });

  it('starts above the version in its snapshot', () => {
    const mesh = formedMesh(1);
    const former = (EPOCH + 1_000_000) as Version;
    mesh.start('n1', { join: ['n0:1'], formerVersion: former });
    expect(mesh.core('n1').ownVersion).toBe(former + 1);
  });

  it.each(SEEDS)('is no longer shown as left after a graceful leave (seed %i)', (seed) => {
    const mesh = formedMesh(3, seed);
    mesh.leave('n2');
    mesh.run(500);
    mesh.kill('n2');
    mesh.start('n2', { metadata: 'second life', join: ['n0:1'] });
    expect(mesh.runUntil(() => everywhere(mesh, 'n2', 'second life', 'n2:1'), 5_000)).toBeDefined();
    expect(mesh.shown('n0', 'n2')?.left).toBe(false);
  });
});

describe('an address', () => {
  it.each(SEEDS)('that another member has taken over does not keep its former owner alive (seed %i)', (seed) => {
    const mesh = formedMesh(4, seed);
    mesh.kill('n2');
    mesh.start('heir', { address: 'n2:1', join: ['n0:1'] });
    const settled = (): boolean =>
      mesh.ids().every((name) => mesh.state(name, 'n2') === 'DEAD' && mesh.state(name, 'heir') === 'HEALTHY');
    expect(mesh.runUntil(settled, 16_000)).toBeDefined();
    expect(mesh.changes.filter(({ id, to }) => id === 'heir' && to !== 'HEALTHY')).toEqual([]);
  });

  it('at which another member answers is reported until the right one answers or nobody', () => {
    const mesh = formedMesh(4);
    const wrongPeers = [{ id: 'n2', address: 'n2:1', answeredBy: 'heir' }];
    mesh.kill('n2');
    mesh.start('heir', { address: 'n2:1', join: ['n0:1'] });
    mesh.run(20_000);
    for (const name of mesh.ids()) expect(mesh.status(name).wrongPeers).toEqual(wrongPeers);
    expect(mesh.events('n0')).toContainEqual({ kind: 'wrongPeer', ...wrongPeers[0] });
    mesh.kill('heir');
    mesh.run(20_000);
    for (const name of mesh.ids()) expect(mesh.status(name).wrongPeers).toEqual([]);
  });

  it('of a member that has left may be used by another one', () => {
    const mesh = formedMesh(4);
    mesh.kill('n2');
    mesh.start('heir', { address: 'n2:1', join: ['n0:1'] });
    mesh.run(3_000);
    expect(mesh.status('n0').wrongPeers).toHaveLength(1);
    const left = recordOf({ id: 'n2', address: 'n2:1', version: EPOCH + mesh.now, state: 'DEAD', left: true });
    mesh.poke('n0', receivedBroadcast([left]));
    expect(mesh.status('n0').wrongPeers).toEqual([]);
  });

  it.each(SEEDS)('that leads back to the node itself causes no duplicate report and no suspicion (seed %i)', (seed) => {
    const mesh = formedMesh(2, seed);
    // It advertises the address of n0, so every node that contacts it reaches n0, even n0 itself.
    mesh.start('lost', { address: 'n0:1', join: ['n0:1'] });
    mesh.run(120_000);
    expect(mesh.state('n0', 'lost')).toBe('HEALTHY');
    expect(mesh.changes.filter(({ id, to }) => id !== 'lost' && to !== 'HEALTHY')).toEqual([]);
    expect(mesh.status('n0').duplicateIds).toEqual([]);
  });
});

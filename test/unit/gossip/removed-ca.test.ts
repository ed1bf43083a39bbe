import { describe, expect, it } from 'vitest';
import { nodeId } from '../../../src/base/brands.ts';
import { effectsDuring } from '../../helpers/gossip/inputs.ts';
import { formedMesh, type VirtualMesh } from '../../helpers/gossip/virtual-mesh.ts';

/** The messages that `n0` sends to `n1` within 5 s and that contain `n2`. */
function messagesAboutN2(mesh: VirtualMesh): readonly unknown[] {
  const n2 = nodeId('n2');
  return effectsDuring(mesh, 5_000).filter(({ by, effect }) => {
    if (by !== 'n0' || !('message' in effect) || !('digest' in effect.message)) return false;
    if ('address' in effect && effect.address !== 'n1:1') return false;
    return (
      effect.message.digest.has(n2) || ('delta' in effect.message && effect.message.delta.some(({ id }) => id === n2))
    );
  });
}

describe('a member whose CA was removed', () => {
  it('stays listed without being verified, and is no longer gossiped, until it publishes a new version', () => {
    const mesh = formedMesh(3, 1, { signed: true });
    mesh.run(3_000);
    mesh.kill('n2');
    mesh.run(30_000);
    expect(mesh.shown('n0', 'n2')).toMatchObject({ state: 'DEAD', verified: true });

    mesh.poke('n0', { kind: 'authoritiesChanged', unproven: [nodeId('n2'), nodeId('nobody')] });
    mesh.relabel('n0', 'a change, so that the nodes compare their records');
    expect(messagesAboutN2(mesh)).toEqual([]);
    expect(mesh.shown('n0', 'n2')).toMatchObject({ state: 'DEAD', verified: false });
    expect(mesh.shown('n0', 'n1')).toMatchObject({ state: 'HEALTHY', verified: true });

    mesh.start('n2', { join: ['n0:1'] });
    mesh.run(5_000);
    expect(mesh.shown('n0', 'n2')).toMatchObject({ state: 'HEALTHY', verified: true });
  });

  it('is verified again when the CA is added again', () => {
    const mesh = formedMesh(3, 1, { signed: true });
    const before = mesh.core('n0').revision;
    mesh.poke('n0', { kind: 'authoritiesChanged', unproven: [nodeId('n2')] });
    expect(mesh.core('n0').revision).toBeGreaterThan(before);
    mesh.poke('n0', { kind: 'authoritiesChanged', unproven: [] });
    expect(mesh.shown('n0', 'n2')?.verified).toBe(true);
  });
});

import { describe, expect, it } from 'vitest';
import { nodeId, type Version } from '../../../src/base/brands.ts';
import type { MemberRecord } from '../../../src/store/record.ts';
import { RelayedMesh } from '../../helpers/gossip/relayed-mesh.ts';
import { formedMesh, type VirtualMesh } from '../../helpers/gossip/virtual-mesh.ts';

const read = (mesh: VirtualMesh, name: string, remembered: readonly MemberRecord[]): void =>
  mesh.poke(name, { kind: 'snapshotRead', remembered, localDeaths: new Map() });

describe('a snapshot that is read after the start', () => {
  it('marks the list as incomplete until its missing member is DEAD', () => {
    const mesh = formedMesh(2);
    const remembered = mesh.core('n0').otherRecords();
    for (const name of ['n0', 'n1']) mesh.kill(name);
    mesh.start('n0');
    mesh.run(60_000);
    read(mesh, 'n0', remembered);
    expect(mesh.status('n0').incomplete).toBe(true);
    expect(mesh.runUntil(() => mesh.status('n0').incomplete === undefined, 30_000)).toBeDefined();
    expect(mesh.state('n0', 'n1')).toBe('DEAD');
  });

  it('changes nothing about the node itself, a known member or a revoked one', () => {
    const mesh = formedMesh(3);
    const all = [...mesh.core('n0').otherRecords(), ...mesh.core('n1').otherRecords()];
    mesh.poke('n0', { kind: 'revocationsChanged', revoked: [nodeId('n2')], readmitted: [] });
    mesh.changes.length = 0;
    read(mesh, 'n0', [...all, ...all.map((record) => record.died(record.diedAt))]);
    expect(mesh.status('n0').incomplete).toBeUndefined();
    mesh.run(10_000);
    expect(mesh.changes.filter(({ observer }) => observer === 'n0')).toEqual([]);
  });

  it.each([1, 2, 3, 4, 5, 6])(
    'never confirms a lost member, of which each node has another version (seed %i)',
    (seed) => {
      const mesh = RelayedMesh.of({ r: 2, x: 2, o: 2 }, seed);
      const [returning, lost] = [
        ['r0', 'r1', 'x0', 'o0'],
        ['x1', 'o1'],
      ];
      const stored = returning.map((name, at) =>
        mesh
          .core(name)
          .otherRecords()
          .map((record) => record.with({ version: (record.version - ((at * seed) % 5) * 3_600_000) as Version })),
      );
      for (const name of [...returning, ...lost]) mesh.kill(name);
      for (const name of returning) mesh.add(name);
      const shown = () => returning.flatMap((name) => lost.flatMap((id) => mesh.shown(name, id) ?? []));
      const isConfirmed = (): boolean => shown().some(({ state, unconfirmed }) => state !== 'DEAD' && !unconfirmed);
      for (const [at, name] of returning.entries()) {
        read(mesh, name, stored[at] ?? []);
        expect(mesh.runUntil(isConfirmed, (seed - 1) * 900)).toBeUndefined();
      }
      expect(mesh.runUntil(isConfirmed, 35_000)).toBeUndefined();
      expect(shown().map(({ state }) => state)).toEqual(Array.from({ length: 8 }, () => 'DEAD'));
      expect(returning.flatMap((id) => mesh.statesOf(id))).not.toContain('DEAD');
    },
  );
});

it('a suspected member is not unconfirmed if the node has shown it HEALTHY', () => {
  const mesh = formedMesh(3);
  mesh.pause('n2');
  expect(mesh.runUntil(() => mesh.state('n0', 'n2') === 'SUSPECTED_DEAD', 30_000)).toBeDefined();
  expect(mesh.shown('n0', 'n2')).not.toHaveProperty('unconfirmed');
});

import { describe, expect, it } from 'vitest';
import { rejoinAddresses } from '../../../src/gossip/joining/reconnect.ts';
import { effectsDuring, ofKind } from '../../helpers/gossip/inputs.ts';
import { VirtualMesh } from '../../helpers/gossip/virtual-mesh.ts';

/** The times at which each target was resolved, ms. */
function lookups(mesh: VirtualMesh): Map<string, number[]> {
  const seen = new Map<string, number[]>();
  mesh.watch = (_name, effect) => {
    if (effect.kind === 'resolve') seen.set(effect.target, [...(seen.get(effect.target) ?? []), mesh.now]);
  };
  return seen;
}

function failures(mesh: VirtualMesh, name: string): readonly number[] {
  return mesh.events(name).flatMap((event) => (event.kind === 'joinFailed' ? [event.attempts] : []));
}

describe('a node whose bootstrap nodes are down', () => {
  it.each([1, 2, 3])(
    'lists them in waitingFor, goes on trying, and joins within 5 s after one has started (seed %i)',
    (seed) => {
      const mesh = new VirtualMesh(seed);
      mesh.start('a', { join: ['b:1', 'c:1'] });
      expect(mesh.status('a').firstRoundTried).toBe(false);
      mesh.run(1_000);
      expect(mesh.status('a')).toEqual(
        expect.objectContaining({
          firstRoundTried: true,
          isolated: false,
          waitingFor: expect.arrayContaining(['b:1', 'c:1']),
        }),
      );
      mesh.run(300_000);
      mesh.start('b');
      expect(mesh.runUntil(() => mesh.agreed(), 5_000)).toBeDefined();
      expect(mesh.status('a').waitingFor).toEqual([]);
    },
  );

  it('backs off after each failed round, up to 4 s, with a random part', () => {
    const mesh = new VirtualMesh();
    const seen = lookups(mesh);
    mesh.start('a', { join: ['b:1'] });
    mesh.run(600_000);
    const times = seen.get('b:1') ?? [];
    const gaps = times.slice(1).map((at, index) => at - (times[index] ?? Number.NaN));
    for (const [index, gap] of gaps.entries()) {
      const full = Math.min(4_000, 250 * 2 ** index);
      expect(gap).toBeGreaterThan(full / 2);
      expect(gap).toBeLessThan(full + 10);
    }
    expect(new Set(gaps.slice(5).map((gap) => Math.round(gap / 100))).size).toBeGreaterThan(5);
    expect(failures(mesh, 'a')).toEqual(times.map((_, index) => index + 1).slice(0, failures(mesh, 'a').length));
  });
});

describe('bootstrap addresses', () => {
  it('are tried in rounds, each twice as large as the previous one', () => {
    const mesh = new VirtualMesh();
    const seen = lookups(mesh);
    const many = Array.from({ length: 12 }, (_, index) => `x${index}:1`);
    mesh.start('a', { join: many });
    const counts = [0, 260, 510].map((wait) => {
      mesh.run(wait);
      return many.filter((target) => seen.has(target)).length;
    });
    expect(counts).toEqual([3, 9, 12]);
  });

  it('are not tried in a new round before the previous one has ended', () => {
    const mesh = new VirtualMesh();
    const seen = lookups(mesh);
    const many = Array.from({ length: 12 }, (_, index) => `x${index}:1`);
    mesh.reaches = () => false;
    mesh.start('a', { join: many });
    mesh.run(990);
    expect(seen.size).toBe(3);
  });

  it('are not tried further once one of them has answered', () => {
    const mesh = new VirtualMesh();
    const many = Array.from({ length: 12 }, (_, index) => `x${index}:1`);
    for (let index = 0; index < 12; index += 1) mesh.start(`x${index}`, { join: ['x0:1'] });
    mesh.run(10_000);
    const seen = lookups(mesh);
    mesh.start('a', { join: many });
    mesh.run(240);
    expect(mesh.members('a').length).toBe(13);
    expect(seen.size).toBe(3);
  });

  it('are not contacted while a HEALTHY member has the address', () => {
    const mesh = new VirtualMesh();
    const many = Array.from({ length: 12 }, (_, index) => `x${index}:1`);
    for (let index = 0; index < 12; index += 1) mesh.start(`x${index}`, { join: ['x0:1'] });
    mesh.run(10_000);
    mesh.start('a', { join: many });
    const fresh = (ms: number): readonly string[] =>
      ofKind('sendHeartbeat', effectsDuring(mesh, ms)).flatMap(({ by, effect }) =>
        by === 'a' && effect.connection === 'fresh' ? [effect.address] : [],
      );
    expect(fresh(60_000)).toHaveLength(3);
    mesh.kill('x5');
    expect(new Set(fresh(60_000))).toEqual(new Set(['x5:1']));
  });

  it('that are the own address are recognised by the id that answers, and no longer waited for', () => {
    const mesh = new VirtualMesh();
    mesh.start('a', { join: ['a:1', 'b:1'] });
    mesh.run(2_000);
    expect(mesh.status('a').waitingFor).toEqual(['b:1']);
    expect(mesh.status('a').duplicateIds).toEqual([]);
  });

  it('that are DNS names are resolved at every attempt, which fails if there is no address', () => {
    const mesh = new VirtualMesh();
    const seen = lookups(mesh);
    mesh.start('a', { join: ['dns://mesh:1'] });
    mesh.run(10_000);
    expect(seen.get('dns://mesh:1')?.length).toBeGreaterThan(3);
    expect(failures(mesh, 'a').length).toBeGreaterThan(3);
    mesh.start('b');
    mesh.names.set('dns://mesh:1', ['b:1']);
    expect(mesh.runUntil(() => mesh.agreed(), 5_000)).toBeDefined();
  });

  it('that are DNS names lead to the mesh although most addresses of a name are dead', () => {
    const mesh = new VirtualMesh();
    mesh.start('b');
    const dead = Array.from({ length: 20 }, (_, index) => `dead${index}:1`);
    mesh.names.set('dns://mesh:1', [...dead, 'b:1']);
    mesh.start('a', { join: ['dns://mesh:1'] });
    expect(mesh.runUntil(() => mesh.agreed(), 30_000)).toBeDefined();
  });

  it('from the snapshot are tried, but not waited for', () => {
    const mesh = new VirtualMesh();
    mesh.start('a', { join: ['b:1'], origin: 'snapshot' });
    mesh.run(60_000);
    expect(mesh.status('a').waitingFor).toEqual([]);
    mesh.start('b');
    expect(mesh.runUntil(() => mesh.agreed(), 5_000)).toBeDefined();
  });

  it('that have not answered are tried even by a node with peers', () => {
    const mesh = new VirtualMesh();
    mesh.start('a', { join: ['b:1', 'c:1'] });
    mesh.start('b', { join: ['a:1'] });
    mesh.run(120_000);
    mesh.start('c');
    expect(mesh.runUntil(() => mesh.agreed(), 10_000)).toBeDefined();
  });

  it('lead back to the mesh after all its other members had crashed', () => {
    const mesh = new VirtualMesh();
    mesh.start('b');
    mesh.start('a', { join: ['b:1'] });
    mesh.run(5_000);
    mesh.kill('b');
    mesh.run(200_000);
    expect(mesh.status('a')).toEqual(expect.objectContaining({ isolated: true, waitingFor: ['b:1'] }));
    mesh.start('b', { metadata: 'second life' });
    expect(mesh.runUntil(() => mesh.agreed() && mesh.text('a', 'b') === 'second life', 5_000)).toBeDefined();
  });

  it('are no longer resolved once the node leaves', () => {
    const mesh = new VirtualMesh();
    const seen = lookups(mesh);
    mesh.start('a', { join: ['b:1'] });
    mesh.leave('a');
    mesh.run(60_000);
    expect(seen.get('b:1')?.length).toBe(1);
  });
});

describe('rejoin addresses', () => {
  it('are those of all other members that are not dead', () => {
    const mesh = new VirtualMesh();
    for (const name of ['a', 'b', 'c', 'd']) mesh.start(name, { join: ['a:1'] });
    mesh.run(5_000);
    mesh.leave('c');
    mesh.kill('d');
    mesh.run(20_000);
    expect(rejoinAddresses(mesh.core('a').otherRecords()).toSorted()).toEqual(['b:1']);
  });
});

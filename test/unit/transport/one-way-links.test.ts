// @module-tag long
import { describe, expect, it } from 'vitest';
import { millis, nodeId, unixMillis } from '../../../src/base/brands.ts';
import { seededRandom } from '../../../src/base/random.ts';
import { DEFAULT_GOSSIP_CONFIG } from '../../../src/gossip/contract/config.ts';
import { OneWayLinks } from '../../../src/transport/one-way-links.ts';
import { EPOCH, formedMesh, vanish } from '../../helpers/gossip/virtual-mesh.ts';

/** Forms a mesh whose nodes look for one-way links, as the runtime does. */
function watchedMesh(size: number, seed: number) {
  const mesh = formedMesh(size, seed);
  const clock = () => ({ monotonic: millis(mesh.now), wall: unixMillis(EPOCH + mesh.now) });
  const changes: string[] = [];
  const changed = (id: string): void => void changes.push(id);
  const links = new Map(
    mesh.ids().map((name) => [name, new OneWayLinks({ config: DEFAULT_GOSSIP_CONFIG, clock, changed })]),
  );
  mesh.watch = (name, effect) => {
    if (effect.kind === 'event') links.get(name)?.noteEvent(effect.event, mesh.core(name));
  };
  mesh.watchResponse = (name, source, address) => links.get(name)?.responded(source, address);
  const findings = (): readonly string[] =>
    mesh.ids().flatMap((name) =>
      mesh.members(name).flatMap((member) => {
        const { id, unreachable, reachability } = links.get(name)?.show(member) ?? member;
        if (unreachable) return `${name}: ${id} unreachable`;
        return reachability === 'indirect' ? `${name}: ${id} indirect` : [];
      }),
    );
  const expectSteadily = (expected: readonly string[]): void => {
    mesh.runUntil(() => findings().join() !== expected.join(), 300_000, 250);
    expect(findings()).toEqual(expected);
  };
  const byAll = mesh.ids().flatMap((name) => (name === 'n1' ? [] : `${name}: n1 unreachable`));
  return { mesh, links, changes, findings, expectSteadily, byAll };
}

describe.each([1, 2, 3])('one-way links, seed %i', (seed) => {
  it.each([2, 3, 6])('each of %i nodes shows a closed port within a minute, until it opens', (size) => {
    const { mesh, changes, expectSteadily, byAll } = watchedMesh(size, seed);
    mesh.refuses = (_, to) => to === 'n1:1';
    mesh.run(60_000);
    expectSteadily(byAll);
    mesh.refuses = () => false;
    mesh.run(30_000);
    expectSteadily([]);
    expect(changes).toHaveLength(2 * byAll.length);
  });

  it.each([2, 6])('each of %i nodes shows a silent address within a minute, until the member moves', (size) => {
    const { mesh, expectSteadily, byAll } = watchedMesh(size, seed);
    mesh.dropsCalls = (_, to) => to === 'n1:1';
    mesh.run(60_000);
    expectSteadily(byAll);
    mesh.kill('n1');
    mesh.start('n1', { join: ['n0:1'], address: 'new:1' });
    mesh.run(5_000);
    expectSteadily([]);
  });

  it('a member at whose address another one responds is unreachable, with that cause', () => {
    const { mesh, links, expectSteadily, byAll } = watchedMesh(6, seed);
    mesh.kill('n1');
    mesh.start('n1', { join: ['n0:1'], address: 'n2:1' });
    mesh.run(60_000);
    expectSteadily(byAll);
    links.get('n0')?.responded(nodeId('n1'), 'bootstrap:1');
    expect(links.get('n0')?.unreachableCause(nodeId('n1'))).toBe('another agent responds at its address');
  });

  it.each(['n0', 'n3'])('a member that only %s cannot call is steadily indirect, until nobody can', (name) => {
    const { mesh, expectSteadily, byAll } = watchedMesh(6, seed);
    mesh.refuses = (from, to) => from === `${name}:1` && to === 'n1:1';
    mesh.run(90_000);
    expectSteadily([`${name}: n1 indirect`]);
    mesh.refuses = (_, to) => to === 'n1:1';
    // Only the member's predecessor in the ring keeps probing over a dead link. Other nodes need two of their rare
    // retries.
    mesh.run(name === 'n0' ? 60_000 : 720_000);
    expectSteadily(byAll);
  });

  it('a member becomes unreachable when the only node that reaches it dies', () => {
    const { mesh, expectSteadily } = watchedMesh(3, seed);
    mesh.refuses = (from, to) => from === 'n0:1' && to === 'n1:1';
    mesh.run(60_000);
    expectSteadily(['n0: n1 indirect']);
    mesh.kill('n2');
    mesh.run(60_000);
    expectSteadily(['n0: n1 unreachable']);
  });

  it('a dead member is not unreachable', () => {
    const { mesh, expectSteadily } = watchedMesh(3, seed);
    mesh.refuses = (_, to) => to === 'n1:1';
    mesh.run(60_000);
    mesh.kill('n1');
    mesh.run(20_000);
    expectSteadily([]);
  });

  it.each([2, 6])('a DNS record that is 40 s late leaves no finding among %i nodes', (size) => {
    const { mesh, expectSteadily } = watchedMesh(size, seed);
    mesh.dropsCalls = (_, to) => to === 'n1:1';
    mesh.run(40_000);
    mesh.dropsCalls = () => false;
    mesh.run(30_000);
    expectSteadily([]);
  });

  it.each([2, 6])('an outage, and a pod that gets calls only after 15 s, never show among %i nodes', (size) => {
    const { mesh, changes } = watchedMesh(size, seed);
    vanish(mesh, 'n1');
    mesh.run(40_000);
    vanish(mesh);
    mesh.run(30_000);
    mesh.kill('n1');
    mesh.start('n1', { join: ['n0:1'] });
    mesh.refuses = (_, to) => to === 'n1:1';
    mesh.run(15_000);
    mesh.refuses = () => false;
    mesh.run(60_000);
    expect(changes).toEqual([]);
  });

  it.each([2, 6])('none of %i nodes is unreachable when a fifth of all messages is lost', (size) => {
    const { mesh, findings } = watchedMesh(size, seed);
    const random = seededRandom(seed);
    mesh.reaches = () => random.fraction() >= 0.2;
    expect(mesh.runUntil(() => findings().join().includes('unreachable'), 600_000, 250)).toBeUndefined();
  });
});

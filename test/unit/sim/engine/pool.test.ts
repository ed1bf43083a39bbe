// @module-tag long
import { expect, it } from 'vitest';
import { Pool } from '../../../../sim/engine/pool.ts';
import { MAX_CONNECTIONS } from '../../../../src/gossip/contract/config.ts';
import { worldOf } from '../../../helpers/sim/sim-world.ts';

it('the least recently used connection makes room', () => {
  const pool = new Pool<number>();
  for (let peer = 0; peer < MAX_CONNECTIONS; peer += 1) expect(pool.use(`n${peer}`, peer)).toBeUndefined();
  expect([pool.use('n0', 0), pool.use('new', -1)]).toEqual([undefined, 'n1']);
  expect([pool.get('n0'), pool.get('n1')]).toEqual([0, undefined]);
});

it('a node that has met more peers than its pool holds broadcasts over open connections', () => {
  const size = 1.5 * MAX_CONNECTIONS;
  // The fixed schedule meets three peers a second.
  const world = worldOf({ hasFixedSchedule: ({ name }) => name === 'n0' });
  for (let index = 0; index < size; index += 1) world.addHost(`n${index}`);
  world.startFormed();
  world.runUntil((1_000 * size) / 3);
  const openNow = (): string[] =>
    [...world.hosts.values()].map(({ address }) => address).filter((to) => world.host('n0').life?.connections.get(to));
  let open = openNow();
  expect(open).toHaveLength(MAX_CONNECTIONS);
  const wasOpen: boolean[] = [];
  world.listen(({ host, effects }) => {
    if (host.name !== 'n0') return;
    for (const effect of effects) {
      if (effect.kind === 'sendDiff' && effect.message.pushOnly) wasOpen.push(open.includes(effect.address));
    }
    open = openNow();
  });
  for (let count = 0; count < 20; count += 1) {
    world.relabel('n0');
    world.runUntil(world.now + 500);
  }
  expect(wasOpen.length).toBeGreaterThanOrEqual(30);
  // The successor in the ring gets every broadcast, even if its connection had to make room.
  expect(wasOpen.filter((was) => !was).length).toBeLessThanOrEqual(1);
});

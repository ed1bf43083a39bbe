import { expect, it } from 'vitest';
import { apply } from '../../../sim/faults/apply.ts';
import { worldOf } from '../../helpers/sim/sim-world.ts';

const JOIN = { join: ['service-of-app:7946', 'service-of-web:7946'] };

it.each([1, 2, 3])('a primary of two that boots without its disks leads only once a server works (seed %i)', (seed) => {
  const world = worldOf({ seed, hasRelays: true, config: { signed: true } });
  const run = (seconds: number) => world.runUntil(world.now + seconds * 1_000);
  const start = (host: string, state: 'ready' | 'failing') => {
    apply(world, { kind: 'replica', host, stateAfter: 0, sidecar: {} }, JOIN);
    apply(world, { kind: 'server', host, state }, JOIN);
  };
  for (const host of ['app1', 'web1', 'app2', 'web2']) start(host, 'ready');
  run(60);
  for (const host of ['app1', 'app2']) world.crash(host, true);
  run(40);

  const leaders = new Set<string>();
  world.listen(({ host: { id, name, life } }) => {
    if (id === 'web') leaders.add(`${name}: ${life?.reader?.services?.keys().next().value}`);
  });
  for (const host of ['app3', 'app4']) start(host, 'failing');
  run(8);
  expect(leaders).toEqual(new Set(['web1: web', 'web2: web']));
  apply(world, { kind: 'server', host: 'app3', state: 'ready' }, JOIN);
  run(8);
  leaders.clear();
  run(3);
  expect(leaders).toEqual(new Set(['web1: app', 'web2: app']));
});

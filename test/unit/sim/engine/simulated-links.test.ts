// @module-tag long
import { beforeEach, describe, expect, it } from 'vitest';
import type { Step } from '../../../../sim/engine/node-runner.ts';
import type { World } from '../../../../sim/engine/world.ts';
import { shownBy, startNodes, stepsOf, worldOf } from '../../../helpers/sim/sim-world.ts';

let world: World;
let steps: readonly Step[];

/** When a node got inputs of this kind, in ms after the mesh had formed. */
const timesOf = (name: string, kind: 'linkOpened' | 'linkClosed'): readonly number[] =>
  steps.filter(({ host, input }) => host.name === name && input.kind === kind).map(({ at }) => at - 5_000);

function addOutbound(name: string, id = name): void {
  world.addHost(name, { id, join: ['n0:7946'], role: 'outbound' });
  world.start(name);
}

describe('a simulated link', () => {
  beforeEach(() => {
    world = worldOf({ hasRelays: true });
    startNodes(world, 1);
    addOutbound('m1');
    world.runUntil(5_000);
    steps = stepsOf(world);
  });

  it('carries the calls of the relay', () => {
    world.runUntil(10_000);
    expect(steps.some(({ host, input }) => host.name === 'm1' && input.kind === 'heartbeatReceived')).toBe(true);
    expect(steps.filter(({ input }) => input.kind === 'exchangeFailed')).toEqual([]);
  });

  it('is the only way to an outbound host: nothing answers at its own address', () => {
    world.addHost('x1', { join: ['m1:7946'] });
    world.start('x1');
    world.runUntil(10_000);
    expect(shownBy(world, 'x1', 'm1')).toBeUndefined();
  });

  it.each([
    ['m1', 'n0'],
    ['n0', 'm1'],
  ])('closes after the travel time when the process of %s ends', (crashed, other) => {
    world.crash(crashed);
    world.runUntil(5_010);
    expect(timesOf(other, 'linkClosed')).toHaveLength(1);
    expect(timesOf(other, 'linkClosed')[0]).toBeGreaterThanOrEqual(0.3);
  });

  it.each([
    ['a vanished machine', () => world.crash('m1', true)],
    ['a pause', () => world.pause('m1')],
    ['a cut in one direction', () => world.changeNetwork((network) => network.cut('m1', 'n0'))],
  ])('is closed by the relay 10 s after the last ping, after %s', (_, fault) => {
    fault();
    world.runUntil(20_000);
    expect(timesOf('n0', 'linkClosed')).toHaveLength(1);
    expect(timesOf('n0', 'linkClosed')[0]).toBeGreaterThan(8_000);
    expect(timesOf('n0', 'linkClosed')[0]).toBeLessThanOrEqual(10_000);
  });

  it('is reported closed to a paused member when it resumes, and opens again', () => {
    world.pause('m1');
    world.runUntil(20_000);
    world.resume('m1');
    world.runUntil(25_000);
    expect(timesOf('m1', 'linkClosed')).toEqual([15_000]);
    expect(timesOf('m1', 'linkOpened')).toHaveLength(1);
  });

  it('replaces the older link of its member, whose end is not reported', () => {
    world.crash('m1', true);
    addOutbound('m2', 'm1');
    world.runUntil(25_000);
    expect(timesOf('n0', 'linkOpened')).toHaveLength(1);
    expect(timesOf('n0', 'linkClosed')).toEqual([]);
  });

  it('takes 5 s to fail if the relay does not answer', () => {
    world.crash('n0');
    world.crash('n0', true);
    world.runUntil(11_000);
    const attempt = steps.find(({ effects }) => effects.some(({ kind }) => kind === 'openLink'));
    expect(timesOf('m1', 'linkClosed')[1]).toBeCloseTo(attempt?.at ?? 0);
  });

  it('is refused by a host that no longer relays', () => {
    world.crash('n0');
    world.host('n0').role = 'no-relay';
    world.start('n0');
    world.runUntil(15_000);
    expect(timesOf('m1', 'linkClosed')).not.toEqual([]);
    expect(timesOf('m1', 'linkOpened')).toEqual([]);
  });
});

// @module-tag long
import { describe, expect, it } from 'vitest';
import { unixMillis } from '../../../src/base/brands.ts';
import { type NodeMetadata, shownService } from '../../../src/base/metadata.ts';
import { Pods } from '../../helpers/sim/sim-pods.ts';

const READY = { service: { status: 'READY', since: unixMillis(1), message: '' } } as const;
const FAILING = { service: { ...READY.service, status: 'UNREACHABLE' } } as const;
const UPGRADE = { serviceMaintenance: 'upgrade' } as const;
const SEEDS = Array.from({ length: 20 }, (_, index) => index + 1);
const ONCE = 'READY upgrade READY';
const TWICE = `${ONCE} upgrade READY`;

const shown = (pods: Pods) =>
  pods.seen((metadata) => shownService(metadata)?.status ?? metadata.serviceMaintenance ?? 'none');

/** The pods reload one after the other, 90 s apart. Returns what peers have shown 5 s after the first reload. */
function reload(pods: Pods, [first, second]: readonly [string, string], isOn: boolean): readonly string[] {
  const apply = (pod: string) => (isOn ? pods.change(pod, UPGRADE) : pods.change(pod, {}, 'serviceMaintenance'));
  const early = shown(apply(first).run(5));
  pods.run(85);
  apply(second).run(10);
  return early;
}

function replace(
  pods: Pods,
  old: string,
  pod: string,
  release: `v${number}`,
  settings: Partial<NodeMetadata> = {},
): Pods {
  return pods
    .start(pod, release, settings)
    .run(8)
    .change(pod, READY)
    .run(2)
    .change(old, {}, 'service')
    .run(3)
    .stop(old);
}

describe.each(SEEDS)('a maintenance of replicas changes once in each direction, seed %i', (seed) => {
  const running = (second: Partial<NodeMetadata> = READY): Pods =>
    new Pods(seed % 2 === 0 ? 'reachable' : 'outbound', seed)
      .start('a', 'v1', READY)
      .run(3)
      .start('b', 'v1', second)
      .run(8 + seed * 0.37)
      .watch();

  it.each([
    ['working', READY],
    ['failing', FAILING],
  ])('beside a %s pod that reloads 90 s earlier or later', (_, second) => {
    const pods = running(second);
    expect(reload(pods, ['a', 'b'], true)).toEqual(['READY upgrade']);
    expect(reload(pods, ['b', 'a'], false)).toEqual([ONCE]);
    expect(reload(pods, ['b', 'a'], true)).toEqual([`${ONCE} upgrade`]);
    expect(reload(pods, ['a', 'b'], false)).toEqual([TWICE]);
    expect(shown(pods)).toEqual([TWICE]);
  });

  it('if rollouts bring and end it before the old pods reload', () => {
    const pods = running();
    replace(pods, 'a', 'c', 'v2', UPGRADE)
      .run(seed * 4)
      .change('b', UPGRADE);
    replace(pods, 'b', 'd', 'v2', UPGRADE).run(20);
    replace(pods, 'c', 'e', 'v3')
      .run(seed * 4)
      .change('d', {}, 'serviceMaintenance');
    expect(shown(replace(pods, 'd', 'f', 'v3').run(60))).toEqual([ONCE]);
  });

  it('if the first pod that has reloaded is replaced', () => {
    const pods = running(FAILING)
      .change('a', UPGRADE)
      .run(seed / 2);
    replace(pods, 'a', 'c', 'v2', UPGRADE).run(70).change('b', UPGRADE);
    pods.change('c', {}, 'serviceMaintenance').run(seed / 2);
    replace(pods, 'c', 'd', 'v3').run(70).change('b', {}, 'serviceMaintenance');
    expect(shown(pods.run(20))).toEqual([ONCE]);
  });

  it('if all servers fail during it, and then all pods are lost', () => {
    const pods = running().change('a', UPGRADE).run(3).change('a', FAILING).change('b', FAILING).run(40);
    pods
      .kill('a')
      .kill('b')
      .run(seed * 2)
      .start('c', 'v1', UPGRADE)
      .run(20)
      .change('c', READY)
      .run(5);
    expect(shown(pods.change('c', {}, 'serviceMaintenance').run(20))).toEqual([ONCE]);
  });
});

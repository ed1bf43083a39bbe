// @module-tag long
import { expect, test } from 'vitest';
import { balancerAddress } from '../../../sim/engine/balancer.ts';
import type { NodeProcess } from '../../../sim/engine/host.ts';
import { WAN } from '../../../sim/engine/latency.ts';
import type { Step } from '../../../sim/engine/node-runner.ts';
import type { World } from '../../../sim/engine/world.ts';
import { apply } from '../../../sim/faults/apply.ts';
import { seededRandom } from '../../../src/base/random.ts';
import { validMetadataOf } from '../../../src/wire/metadata.ts';
import { worldOf } from '../../helpers/sim/sim-world.ts';

/** `CLUSTERS=300` plays the largest mesh, and takes several minutes. */
const CLUSTERS = Number(process.env['CLUSTERS'] ?? 30);
/** The name of a pod is that of its cluster and a number. */
const IDS = Array.from({ length: CLUSTERS }, (_, index) => `c${index}x`);
const JOIN = { join: IDS.slice(0, 3).map(balancerAddress) };
const SERVER_STARTS_IN = 5_000;
const SETTLED_AT = 70_000;
/** All clusters begin their rollouts within this time. */
const WAVE = 60_000;

function startPod(world: World, at: number, host: string, revision: number): void {
  world.at(at, () => {
    apply(world, { kind: 'replica', host, sidecar: {}, stateAfter: 0, revision }, JOIN);
    world.setServer(host, 'failing');
  });
  world.at(at + SERVER_STARTS_IN, () => world.setServer(host, 'ready'));
}

function stopPod(world: World, at: number, host: string): void {
  world.at(at, () => {
    world.setServer(host, 'failing');
    world.leave(host);
  });
}

/**
 * Whether a step has changed a member to anything but healthy and ready. To make the list of services after every step
 * takes too long.
 */
function hasBadNews({ life, effects }: Step): boolean {
  return effects.some((effect) => {
    if (effect.kind !== 'event' || effect.event.kind !== 'memberChanged') return false;
    const record = life.core.record(effect.event.id);
    return effect.event.to !== 'HEALTHY' || (record && validMetadataOf(record.metadata))?.service?.status !== 'READY';
  });
}

test(`${CLUSTERS} clusters of two pods roll out new labels with no false death and no gap`, {
  timeout: CLUSTERS * 12_000,
}, () => {
  const world = worldOf({ latency: WAN, config: { signed: true }, hasRelays: false });
  const random = seededRandom(1);
  for (const [index, id] of IDS.entries()) {
    const [createdAt, rollsAt] = [10 * index, SETTLED_AT + random.below(WAVE)];
    for (const pod of [1, 2]) {
      startPod(world, createdAt, `${id}${pod}`, 0);
      // As a Deployment does: an old pod stops when a new one has passed its probe.
      startPod(world, rollsAt + (pod - 1) * 2 * SERVER_STARTS_IN, `${id}${pod + 2}`, 1);
      stopPod(world, rollsAt + pod * 2 * SERVER_STARTS_IN, `${id}${pod}`);
    }
  }
  world.runUntil(SETTLED_AT);

  const faults = new Set<string>();
  const readAt = new WeakMap<NodeProcess, number>();
  world.listen((step) => {
    const { at, host, life, effects } = step;
    for (const effect of effects) {
      if (effect.kind === 'event' && effect.event.kind === 'memberChanged' && effect.event.to === 'DEAD')
        faults.add(`${host.name} shows ${effect.event.id} as DEAD`);
    }
    if (life.isLeaving || (at - (readAt.get(life) ?? 0) < 10_000 && !hasBadNews(step))) return;
    const services = life.reader?.services;
    if (services === undefined) {
      if (host.serves) faults.add(`${host.name} has no list`);
      return;
    }
    readAt.set(life, at);
    for (const id of IDS) if (!services.has(id)) faults.add(`${host.name} lacks ${id}`);
  });
  world.runUntil(SETTLED_AT + WAVE + 60_000);

  expect([...faults].slice(0, 20)).toEqual([]);
  const pods = world.live();
  expect(pods.map(({ life }) => life?.reader?.services?.size)).toEqual(IDS.flatMap(() => [CLUSTERS, CLUSTERS]));
  const records = pods.flatMap(({ life }) => life?.core.otherRecords() ?? []);
  const labels = new Set(records.map(({ metadata }) => validMetadataOf(metadata)?.labels['revision']));
  expect([...labels]).toEqual(['1']);
});

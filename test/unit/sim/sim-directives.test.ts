// @module-tag long
import { describe, expect, it } from 'vitest';
import { lacks } from '../../../sim/checkers/directives.ts';
import { WAN } from '../../../sim/engine/latency.ts';
import { wireTransport } from '../../../sim/engine/transport.ts';
import type { World } from '../../../sim/engine/world.ts';
import { runCase } from '../../../sim/fuzz/run-case.ts';
import { drawCases } from '../../../sim/fuzz/search.ts';
import { nodeId } from '../../../src/base/brands.ts';
import { MAX_DIRECTIVE_BYTES, MAX_DIRECTIVES } from '../../../src/store/directive.ts';
import { SEED } from '../../helpers/general/seed.ts';
import { heldCounts, meshWithKeys, publishBlocks, trafficOf } from '../../helpers/sim/sim-directives.ts';

const transport = wireTransport;
const hosts = (count: number, keys: readonly string[]): readonly string[] =>
  Array.from({ length: count }, (_, index) => keys[index % keys.length] ?? '');

/** Virtual milliseconds until a condition holds. */
function timeUntil(world: World, holds: () => boolean): number {
  const since = world.now;
  while (!holds() && world.now - since < 60_000) world.runUntil(world.now + 1);
  return world.now - since;
}

function idleBytes(keys: readonly string[]): number {
  const world = meshWithKeys(hosts(20, keys), { transport });
  publishBlocks(world, 'n0', 50);
  // By then each node has met each other one.
  trafficOf(world, 120);
  return trafficOf(world, 120).bytes;
}

describe('directives in the simulator', () => {
  it('add less than 10 % to idle traffic, also beside nodes without them or with other keys', () => {
    const without = idleBytes(['']);
    for (const keys of [['a'], ['a', ''], ['a', 'ab', 'b', '']]) {
      const growth = idleBytes(keys) / without - 1;
      expect(growth, keys.join()).toBeGreaterThan(0);
      expect(growth, keys.join()).toBeLessThan(0.1);
    }
  });

  it.each([10, 90])('reach 30 nodes within twice the time of a label, %i s after their start', (age) => {
    const world = meshWithKeys(hosts(30, ['a']), { latency: WAN });
    trafficOf(world, age - 10);
    const all = world.live();
    const times = { label: 0, directive: 0 };
    for (const { name, id, life } of all.slice(0, 5)) {
      world.relabel(name);
      times.label += timeUntil(world, () =>
        all.every((host) => host.life?.core.record(id)?.version === life?.core.ownVersion),
      );
      trafficOf(world, 1);
      publishBlocks(world, name, 1);
      times.directive += timeUntil(
        world,
        () => !all.some((host) => world.authors.latest.some((item) => lacks(host, item))),
      );
      trafficOf(world, 1);
    }
    expect(times.directive).toBeLessThan(2 * times.label);
  });

  it('converge at their limits in bounded messages, and one more costs no list of all', () => {
    const world = meshWithKeys(['a', 'a', ['a', 'outbound']], { transport, latency: WAN });
    const policy = { kind: 'policy', name: '', signer: 'a', content: new Uint8Array(MAX_DIRECTIVE_BYTES) };
    world.send('n2', { kind: 'submitDirectives', items: world.authors.issue([policy], world.now) });
    publishBlocks(world, 'n0', MAX_DIRECTIVES - 1);
    expect(trafficOf(world, 15).directiveCalls).toBeLessThan(300);
    expect(heldCounts(world)).toEqual([MAX_DIRECTIVES, MAX_DIRECTIVES, MAX_DIRECTIVES]);
    expect(world.network.largest).toBeLessThan(MAX_DIRECTIVE_BYTES + 4_096);

    world.crash('n1');
    publishBlocks(world, 'n0', 1);
    trafficOf(world, 2);
    world.start('n1');
    const { hashes } = trafficOf(world, 5);
    expect(new Set(world.live().map(({ life }) => life?.core.directives.checksum)).size).toBe(1);
    expect(hashes).toBeGreaterThan(0);
    expect(hashes).toBeLessThan(400);
  });

  it('keep a mesh that compares buckets idle although half of it lists two revoked members', () => {
    const world = meshWithKeys(hosts(68, ['']));
    const revoked = [nodeId('n66'), nodeId('n67')];
    for (const id of revoked) world.leave(id);
    trafficOf(world, 2);
    for (let index = 0; index < 66; index += 2)
      world.send(`n${index}`, { kind: 'revocationsChanged', revoked, readmitted: [] });
    trafficOf(world, 240);
    expect(trafficOf(world, 20).digests).toBe(0);
  });

  it(`violate no invariant in 20 random runs with a forger (seed ${SEED})`, async () => {
    for (const fuzzCase of await drawCases(
      { least: 3, most: 8, outbound: 'sometimes', directives: 'always' },
      SEED,
      20,
    )) {
      const { failure } = runCase(fuzzCase, { wire: true });
      expect(failure, `replay: muster sim fuzz --wire --case '${JSON.stringify(fuzzCase)}'`).toBeUndefined();
    }
  });
});

import type { PolicyKey } from '../../../sim/engine/authors.ts';
import type { Role } from '../../../sim/engine/host.ts';
import type { World } from '../../../sim/engine/world.ts';
import { publish } from '../../../sim/faults/directives.ts';
import { type TestWorld, worldOf } from './sim-world.ts';

/** The policy keys of a host as letters, and its role. */
export type HostPlan = string | readonly [keys: string, role: Role];

/** A mesh of `n0`, `n1`, … that has run for 10 s. */
export function meshWithKeys(hosts: readonly HostPlan[], options: TestWorld = {}): World {
  const world = worldOf({ hasRelays: true, ...options });
  for (const [index, plan] of hosts.entries()) {
    const [keys, role] = typeof plan === 'string' ? [plan] : plan;
    world.addHost(`n${index}`, { join: ['n0:7946'], role }).policyKeys = keys.match(/./g) ?? [];
    world.start(`n${index}`);
  }
  world.runUntil(10_000);
  return world;
}

export function publishBlocks(world: World, host: string, blocks: number, key: PolicyKey = 'a'): void {
  publish(world, { kind: 'publish', host, blocks, key });
}

/** How many directives each node holds. */
export function heldCounts(world: World): readonly number[] {
  return world.live().map(({ life }) => life?.core.directives.size ?? 0);
}

/** Runs a mesh for some seconds, and counts what its nodes send. */
export function trafficOf(world: World, seconds: number) {
  const total = (): number => [...world.network.bytes.values()].reduce((sum, bytes) => sum + bytes, 0);
  const [before, end] = [total(), world.now + 1_000 * seconds];
  const counts = { directiveCalls: 0, hashes: 0, digests: 0, failures: 0 };
  world.listen(({ at, effects }) => {
    for (const effect of at > end ? [] : effects) {
      if (effect.kind === 'event' && effect.event.kind === 'handshakeFailed') counts.failures += 1;
      if (!('message' in effect)) continue;
      if ('digest' in effect.message && effect.message.digest.size > 0) counts.digests += 1;
      if (!('directives' in effect.message)) continue;
      if (effect.kind === 'sendDiff') counts.directiveCalls += 1;
      counts.hashes += effect.message.directives.hashes?.length ?? 0;
    }
  });
  world.runUntil(end);
  return { ...counts, bytes: total() - before };
}

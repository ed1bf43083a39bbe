import type { Host } from '../engine/host.ts';
import type { World } from '../engine/world.ts';

/** The maximum impairment of a link that still counts as good. */
export interface LinkQuality {
  /** Maximum share of lost packets. */
  readonly loss: number;
  /** Maximum delay that slow hosts at both ends add to a message, in gossip intervals. */
  readonly slowness: number;
}

/**
 * Records since when each pair of hosts has had a good link in both directions. It evaluates every change of the
 * network, so that repairs elsewhere do not affect pairs whose link never failed.
 */
export class Links {
  readonly #world: World;
  readonly #quality: LinkQuality;
  /**
   * Since when the link of a pair is good, or infinity while it is not. Pairs whose link never failed have no entry.
   */
  readonly #since = new Map<string, number>();
  /** The hosts at the last change of the network, or undefined before the first one. */
  #met: ReadonlySet<Host> | undefined;

  constructor(world: World, quality: LinkQuality) {
    this.#world = world;
    this.#quality = quality;
    world.listenNetwork(() => this.#follow());
  }

  /**
   * Virtual time since which the link between two hosts has been good without interruption, or infinity if it is not.
   */
  since(one: Host, other: Host): number {
    const key = keyOf(one, other);
    const known = this.#since.get(key);
    if (known !== undefined) return known;
    // The network has not changed since this pair exists, because at least one of the hosts is new.
    return this.#isGood(one, other) ? 0 : Number.POSITIVE_INFINITY;
  }

  /**
   * Whether more than half of the other live and reachable hosts have had a good link with this one for at least `time`
   * ms. Siblings do not count.
   */
  reachedByMost(host: Host, time: number): boolean {
    const live = this.#world.live();
    const others = live.filter(
      (other) => other !== host && !(host.isReplica && other.id === host.id) && other.role !== 'outbound',
    );
    // The only relay of a mesh has no other reachable host, so it counts as reached if any other host is live.
    if (others.length === 0) return host.role === 'relay' && live.length > 1;
    const reached = others.filter((other) => this.#world.now - this.since(host, other) >= time);
    return 2 * reached.length > others.length;
  }

  #follow(): void {
    const hosts = [...this.#world.hosts.values()];
    for (const [index, one] of hosts.entries()) {
      for (const other of hosts.slice(index + 1)) {
        const key = keyOf(one, other);
        if (!this.#isGood(one, other)) this.#since.set(key, Number.POSITIVE_INFINITY);
        else if (this.#mayHaveBeenParted(key, one, other)) this.#since.set(key, this.#world.now);
      }
    }
    this.#met = new Set(hosts);
  }

  /** Whether the link was bad until now, or one of the hosts is new and may have had a bad link since it was added. */
  #mayHaveBeenParted(key: string, one: Host, other: Host): boolean {
    const known = this.#since.get(key);
    if (known !== undefined) return known === Number.POSITIVE_INFINITY;
    return this.#met !== undefined && !(this.#met.has(one) && this.#met.has(other));
  }

  #isGood(one: Host, other: Host): boolean {
    const { network, config } = this.#world;
    const slowness = network.slowness(one.name) + network.slowness(other.name);
    return (
      network.reaches(one.name, other.name) &&
      network.reaches(other.name, one.name) &&
      !network.refuses(one.name) &&
      !network.refuses(other.name) &&
      network.lossBetween(one.name, other.name) <= this.#quality.loss &&
      slowness <= this.#quality.slowness * config.gossipInterval
    );
  }
}

function keyOf(one: Host, other: Host): string {
  return one.name < other.name ? `${one.name} ${other.name}` : `${other.name} ${one.name}`;
}

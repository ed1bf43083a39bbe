import { type Directive, slotOf, supersedes } from '../../src/store/directive.ts';
import type { Host, NodeProcess } from '../engine/host.ts';
import type { World } from '../engine/world.ts';
import { type CheckerFactory, Violation } from './checker.ts';

/**
 * Cycles in which a directive spreads from a node that a forger has given it to. A forger may hold one back until the
 * last moment. Between two outbound members whose relays lack its key, each of two hops takes up to ten cycles.
 */
const SPREADS_WITHIN_CYCLES = 25;

/** What a node held after its last change. */
interface Held {
  readonly revision: number;
  /** Each directive, with the virtual time of its arrival. */
  readonly items: ReadonlyMap<Directive, number>;
}

/**
 * A node holds only directives that one of its keys has signed for this mesh, and gives one up only for a newer one or
 * with its key. After all faults have ended, every honest node has each directive of its keys that another one has.
 * Forgers go on lying meanwhile, so in their mesh a directive that has only just arrived does not count.
 */
export const directives: CheckerFactory = (world) => {
  const before = new WeakMap<NodeProcess, Held>();
  return {
    invariant: 'directives',
    demands: 0,
    onStep({ at, host, life }) {
      const { directivesRevision: revision, directives: held } = life.core;
      const former = before.get(life);
      if (former?.revision === revision) return;
      const wrong = (item: Directive, why: string): Violation =>
        new Violation('directives', at, host.name, slotOf(item), why);
      const items = new Map(Array.from(held.values(), (item) => [item, former?.items.get(item) ?? at]));
      before.set(life, { revision, items });
      const keys = life.policyKeys;
      for (const item of items.keys()) {
        this.demands += 1;
        if (!world.authors.hasSigned(item)) throw wrong(item, 'nobody has signed it for this mesh');
        if (!keys.includes(item.signer)) throw wrong(item, `it has the foreign key ${item.signer}`);
      }
      for (const item of former?.items.keys() ?? []) {
        if (keys.includes(item.signer) && lacks(host, item))
          throw wrong(item, `version ${item.version} was lost or replaced by an older one`);
      }
    },
    onSettled() {
      const honest = world.live().filter(({ forger }) => forger === undefined);
      const hasForger = honest.length < world.live().length;
      const dueFrom = world.now - (hasForger ? SPREADS_WITHIN_CYCLES * world.config.gossipInterval : 0);
      for (const holder of honest) {
        for (const [item, arrivedAt] of (holder.life && before.get(holder.life)?.items) ?? []) {
          if (arrivedAt > dueFrom || !isConnected(world, holder, item)) continue;
          const behind = honest.find((host) => lacks(host, item) && isConnected(world, host, item));
          if (behind === undefined) continue;
          const why = `it lacks version ${item.version}, which ${holder.name} holds`;
          throw new Violation('directives', world.now, behind.name, slotOf(item), why);
        }
      }
    },
  };
};

/** Whether a host's node has neither this directive nor a newer one. */
export function lacks({ life }: Host, item: Directive): boolean {
  return supersedes(item, life?.core.directives.get(item.kind, item.name));
}

/** Whether a host has the key of a directive and, if it is outbound, honest members that pass it on. */
function isConnected(world: World, host: Host, item: Directive): boolean {
  const hasKey = ({ policyKeys }: Host): boolean => policyKeys.includes(item.signer);
  if (!hasKey(host) || host.role !== 'outbound') return hasKey(host);
  const passesOn = ({ life, forger }: Host): boolean =>
    forger === undefined && (life?.core.directives.get(item.kind, item.name) ?? item).signer === item.signer;
  const linked = [...(host.life?.links.keys() ?? [])];
  const reachable = world.live().filter((other) => other.role !== 'outbound' && hasKey(other));
  const relays = reachable.filter(({ id }) => linked.includes(id));
  return relays.length > 0
    ? relays.some(passesOn)
    : linked.length > 0 && reachable.length > 0 && reachable.every(passesOn);
}

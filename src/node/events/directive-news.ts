import type { NodeId, UnixMillis } from '../../base/brands.ts';
import { MAINTENANCE, maintenancesOf } from '../../directives/maintenance.ts';
import { SignedChanges } from '../../memberlist/events/signed-changes.ts';
import { DirectiveSet, type Directives } from '../../store/directive-set.ts';

/** Follows the directives of a node, and finds out what the events have to say of each change. */
export class DirectiveNews {
  readonly signedChanges = new SignedChanges();
  readonly #startedAt: UnixMillis;
  #maintenances: ReadonlyMap<NodeId, string> = new Map();
  /** The checksum of the directives that were signed since the start, without the maintenances. */
  #recent = new DirectiveSet().checksum;

  constructor(startedAt: UnixMillis) {
    this.#startedAt = startedAt;
  }

  /** Returns the reason of a member's signed maintenance. */
  reasonOf(id: NodeId): string | undefined {
    return this.#maintenances.get(id);
  }

  /** Takes the node's new directives, and returns the members whose signed maintenance has changed. */
  take(directives: Directives): readonly NodeId[] {
    const recent = [...directives.values()].filter(
      ({ kind, version }) => kind !== MAINTENANCE && version >= this.#startedAt,
    );
    const { checksum } = new DirectiveSet(recent);
    this.signedChanges.note(directives.checksum, checksum !== this.#recent);
    this.#recent = checksum;
    const before = this.#maintenances;
    this.#maintenances = maintenancesOf(directives);
    const ids = new Set([...before.keys(), ...this.#maintenances.keys()]);
    return [...ids].filter((id) => before.get(id) !== this.reasonOf(id));
  }
}

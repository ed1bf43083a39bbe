import type { Millis } from '../base/brands.ts';
import { removedAddresses } from '../directives/revocation.ts';
import type { MemberView } from '../gossip/contract/view.ts';
import { formatHostPort } from '../platform/net/address.ts';
import type { Directives } from '../store/directive-set.ts';
import { endpointOf, parsePeerAddress } from './socket/peer-address.ts';

/** How long the address of a removed cluster is left alone after a failed join. */
const PAUSE_MS = 60_000;

export interface AbsentPeersOptions {
  readonly members: () => readonly Pick<MemberView, 'address' | 'state' | 'isLocal'>[];
  /** Returns a number that changes whenever the memberlist does. */
  readonly revision: () => number;
  readonly directives: () => Directives;
  readonly monotonic: () => Millis;
  /** Whether the operator has given a target. The others come from the saved state. */
  readonly isConfigured: (target: string) => boolean;
  /** Whether a member of the saved state, which may not be listed yet, has an address. */
  readonly isRemembered: (address: string) => boolean;
}

interface MemberAddresses {
  readonly revision: number;
  /** For each address of a member, whether all members with that address are dead. */
  readonly isDeadAt: ReadonlyMap<string, boolean>;
  readonly hasHealthyPeer: boolean;
}

/**
 * Knows the bootstrap addresses at which no response is expected: those of dead members, and those of removed clusters,
 * which invitations go on listing. The address of a removed cluster is still called now and then, because a new cluster
 * may take it, and may know no address of this mesh. If only the saved state has named it, it is not called again.
 */
export class AbsentPeers {
  readonly #options: AbsentPeersOptions;
  /** When the pause of each target ends. */
  readonly #pausedUntil = new Map<string, number>();
  #members: MemberAddresses | undefined;
  #removed: { readonly checksum: string; readonly addresses: ReadonlySet<string> } | undefined;

  constructor(options: AbsentPeersOptions) {
    this.#options = options;
  }

  /** Whether a dialled address belongs only to dead members, or to a removed cluster and no member. */
  isAbsent(address: string): boolean {
    const parsed = parsePeerAddress(address);
    if (parsed === undefined) return false;
    // A member may advertise either the name that was dialled or the IP address behind it.
    const forms = [parsed.place, endpointOf(parsed)].map(formatHostPort);
    const { isDeadAt } = this.#memberAddresses();
    const states = forms.flatMap((form) => isDeadAt.get(form) ?? []);
    return states.length > 0 ? states.every(Boolean) : forms.some((form) => this.#wasRemoved(form));
  }

  /**
   * Whether a bootstrap target is the address of a removed cluster, which no member has taken and this node does not
   * need. A node without a healthy peer needs every configured target, because any of them may be its only way
   * into the mesh.
   */
  isObsolete(target: string): boolean {
    if (!this.#wasRemoved(target)) return false;
    const { isDeadAt, hasHealthyPeer } = this.#memberAddresses();
    const { isConfigured, isRemembered } = this.#options;
    return !isDeadAt.has(target) && (isConfigured(target) ? hasHealthyPeer : !isRemembered(target));
  }

  /** Begins the pause of an obsolete target, unless the join has failed only because of that pause. */
  noteFailedJoin(target: string): void {
    if (!this.#pausedUntil.has(target)) this.#pausedUntil.set(target, this.#options.monotonic() + PAUSE_MS);
  }

  /** Decides whether a join to a target is made now. If so, the target's pause is over. */
  admitJoin(target: string): boolean {
    const until = this.#options.isConfigured(target) ? this.#pausedUntil.get(target) : Number.POSITIVE_INFINITY;
    if (until !== undefined && this.#options.monotonic() < until && this.isObsolete(target)) return false;
    this.#pausedUntil.delete(target);
    return true;
  }

  #wasRemoved(address: string): boolean {
    const directives = this.#options.directives();
    const { checksum } = directives;
    if (this.#removed?.checksum !== checksum)
      this.#removed = { checksum, addresses: removedAddresses(directives.values()) };
    return this.#removed.addresses.has(address);
  }

  #memberAddresses(): MemberAddresses {
    const revision = this.#options.revision();
    if (this.#members?.revision !== revision) {
      const members = this.#options.members();
      const isDeadAt = new Map<string, boolean>();
      for (const { address, state } of members)
        isDeadAt.set(address, state === 'DEAD' && isDeadAt.get(address) !== false);
      const hasHealthyPeer = members.some(({ state, isLocal }) => state === 'HEALTHY' && !isLocal);
      this.#members = { revision, isDeadAt, hasHealthyPeer };
    }
    return this.#members;
  }
}

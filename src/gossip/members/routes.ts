import type { NodeId } from '../../base/brands.ts';
import { isOutboundAddress } from '../../store/outbound-address.ts';
import type { MemberRecord } from '../../store/record.ts';
import type { RecordStore } from '../../store/record-store.ts';
import type { Identity } from '../contract/input.ts';

/** What the core must know of the metadata about relays and balancers, which it does not decode. The functions are pure. */
export interface RelayRules {
  /** The relays that an outbound member names. */
  relaysOf(metadata: Uint8Array): readonly NodeId[];
  /** True if the member accepts links. */
  relaysGossip(metadata: Uint8Array): boolean;
  /** True if the member's address leads to one of several replicas. */
  hasBalancer(metadata: Uint8Array): boolean;
  withRelays(metadata: Uint8Array, relays: readonly NodeId[]): Uint8Array;
}

/** For a core that gets no rules: nobody relays. */
export const NO_RELAYS: RelayRules = {
  relaysOf: () => [],
  relaysGossip: () => false,
  hasBalancer: () => false,
  withRelays: (metadata) => metadata,
};

/** Which members this node may call, and for which it detects failures (docs/internals/outbound.md, "Who calls whom"). */
export class Routes {
  /** This node only dials out. */
  readonly isOutbound: boolean;
  /** This node accepts links. */
  readonly isRelay: boolean;
  /** The other ends of the open links: relays at an outbound node, outbound members at a relay. */
  readonly linked = new Set<NodeId>();
  /** The members that have opened a link as replicas. Only at a relay. */
  readonly replicated = new Set<NodeId>();
  /** The relays of this outbound node. Only {@link MemberTable.setRelays} changes them. */
  ownRelays: readonly NodeId[] = [];
  readonly #self: NodeId;
  readonly #store: RecordStore;
  readonly #rules: RelayRules;
  readonly #outbound = new Set<NodeId>();
  readonly #relayed = new Set<NodeId>();
  readonly #offered = new Set<NodeId>();

  constructor({ id, address, metadata }: Identity, store: RecordStore, rules: RelayRules) {
    this.#self = id;
    this.#store = store;
    this.#rules = rules;
    this.isOutbound = isOutboundAddress(address);
    this.isRelay = !this.isOutbound && rules.relaysGossip(metadata);
  }

  /** The other outbound members, dead ones included. */
  get outbound(): ReadonlySet<NodeId> {
    return this.#outbound;
  }

  /** Those of them that name this relay. */
  get relayed(): ReadonlySet<NodeId> {
    return this.#relayed;
  }

  /** The members that publish that they relay, dead ones included. Only at an outbound node. */
  get offered(): ReadonlySet<NodeId> {
    return this.#offered;
  }

  /** True if this node gossips with a member over connections that it dials. */
  isDirect(id: NodeId): boolean {
    return this.isOutbound ? this.ownRelays.includes(id) : !this.#outbound.has(id);
  }

  /** True if a call can reach a member: it is direct, or has a link to this relay. */
  canCall(id: NodeId): boolean {
    return this.isDirect(id) || (this.isRelay && this.linked.has(id));
  }

  /** True if this node detects the failure of a member itself. */
  isJudged(id: NodeId): boolean {
    return this.isDirect(id) || this.#relayed.has(id);
  }

  /** True if a new connection to a member may reach another process than the last one. */
  hasBalancer(id: NodeId): boolean {
    const record = this.#store.live.get(id);
    return record !== undefined && this.isDirect(id) && this.#rules.hasBalancer(record.metadata);
  }

  /** The members that an outbound member names, as far as they publish that they relay. */
  relaysOf(id: NodeId): readonly NodeId[] {
    const record = this.#store.live.get(id);
    if (record === undefined) return [];
    return this.#rules.relaysOf(record.metadata).filter((relay) => this.#relays(this.#store.live.get(relay)));
  }

  /** True for an outbound member that has published no relay, as before its first link. */
  namesNoRelay(id: NodeId): boolean {
    const record = this.#store.live.get(id);
    return record !== undefined && this.#outbound.has(id) && this.#rules.relaysOf(record.metadata).length === 0;
  }

  /** Updates the sets for a member whose record is now this one; undefined if it is no longer listed. */
  index(id: NodeId, record: MemberRecord | undefined): void {
    if (id === this.#self) return;
    const isOutbound = record !== undefined && isOutboundAddress(record.address);
    include(this.#outbound, id, isOutbound);
    if (this.isOutbound) include(this.#offered, id, this.#relays(record));
    if (this.isRelay)
      include(this.#relayed, id, isOutbound && this.#rules.relaysOf(record.metadata).includes(this.#self));
  }

  #relays(record: MemberRecord | undefined): boolean {
    return record !== undefined && !isOutboundAddress(record.address) && this.#rules.relaysGossip(record.metadata);
  }
}

function include(set: Set<NodeId>, id: NodeId, isIncluded: boolean): void {
  if (isIncluded) set.add(id);
  else set.delete(id);
}

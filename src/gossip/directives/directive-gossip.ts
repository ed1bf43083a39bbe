import type { NodeId } from '../../base/brands.ts';
import { sample, shuffle } from '../../base/random.ts';
import type { Directive } from '../../store/directive.ts';
import type { DeltaAnswer, Diff } from '../contract/messages.ts';
import type { Peer } from '../members/peer.ts';
import { wasSentToAll } from '../spreading/direct-broadcast.ts';
import { DirectiveBroadcasts } from './directive-broadcasts.ts';
import { type DirectiveParts, DirectiveSyncs } from './directive-syncs.ts';
import { PeerKeys } from './peer-keys.ts';

/** A sync that brings more directives in one message is catching up on what the mesh knows already. */
const MAX_RELAYED_OF_SYNC = 16;
/** Cycles between two handshakes of an outbound node with a member that has keys which its relays lack. */
const DETOUR_EVERY = 10;

/** Connects directives to the handshakes (docs/internals/trust.md). A node without policy keys sends nothing about them. */
export class DirectiveGossip {
  readonly #parts: DirectiveParts;
  readonly #syncs: DirectiveSyncs;
  readonly #broadcasts: DirectiveBroadcasts;
  /** The cycle in which each member was last asked for a key that the relays lack. */
  readonly #triedIn = new WeakMap<Peer, number>();
  #hasAgreed = false;

  constructor(parts: Omit<DirectiveParts, 'peerKeys'>) {
    this.#parts = { ...parts, peerKeys: new PeerKeys(parts.table) };
    this.#syncs = new DirectiveSyncs(this.#parts);
    this.#broadcasts = new DirectiveBroadcasts(this.#parts);
  }

  /** What this node adds to its response to a heartbeat. */
  get summary(): Pick<Diff, 'directiveSummary'> {
    return this.#hasKeys ? { directiveSummary: this.#parts.held.summary } : {};
  }

  /** True once this node has had all directives that some peer could give it. */
  get hasSynced(): boolean {
    return !this.#hasKeys || this.#hasAgreed || this.#syncs.hasFinished;
  }

  /** While this is true, a relay pushes no records. Members publish a version for each portion of directives, and only the last one matters. */
  get fillsLinks(): boolean {
    return this.#broadcasts.fillsLinks;
  }

  submit(items: readonly Directive[]): void {
    const { context, held } = this.#parts;
    this.#broadcasts.add(held.add(items, context.latestVersion), undefined, false);
  }

  broadcast(): void {
    this.#broadcasts.send();
  }

  /** The node at this address has responded to a heartbeat. */
  compare(address: string, { source, directiveSummary }: Diff): void {
    const { held, peerKeys } = this.#parts;
    if (!this.#hasKeys) return;
    this.#hasAgreed ||= directiveSummary === undefined || directiveSummary === held.summary;
    if (directiveSummary === undefined) peerKeys.note(source, []);
    else if (directiveSummary === held.summary) peerKeys.note(source, held.keys);
    else this.#syncs.start(source, address, directiveSummary);
  }

  /** Takes the directives of a request, and returns what this node adds to its response. */
  respond(request: Diff): Pick<DeltaAnswer, 'directives'> {
    const { held, table } = this.#parts;
    const { directives } = request;
    if (directives === undefined || !this.#hasKeys) return {};
    this.take(request, wasSentToAll(request, table));
    const content = directives.summary === undefined ? { signers: held.keys } : this.#syncs.respond(directives);
    return { directives: { ...content, summary: held.summary } };
  }

  /** Takes the directives of a message, and relays those that are new. */
  take({ source, directives }: Diff | DeltaAnswer, isSentToAll = false): void {
    const { context, held, table } = this.#parts;
    const { items = [], summary } = directives ?? {};
    const added = held.add(items, context.latestVersion);
    const isCatchingUp = summary !== undefined && items.length > MAX_RELAYED_OF_SYNC;
    if (!isCatchingUp && !table.routes.isOutbound) this.#broadcasts.add(added, source, isSentToAll);
  }

  /** Runs once per cycle. An outbound node whose relays lack one of its keys gets the directives of that key from another member. */
  turn(): void {
    const { context, table, held, peerKeys, exchanges } = this.#parts;
    const { ownRelays, linked, outbound } = table.routes;
    if (ownRelays.length === 0 || context.cycle % DETOUR_EVERY !== 0) return;
    const { syncsEachKey } = context.rules;
    // A dead relay may keep its place in the record.
    const relays = syncsEachKey && linked.size > 0 ? [...linked] : ownRelays;
    const missing = held.keys.filter((key) => relays.every((relay) => peerKeys.of(relay)?.includes(key) === false));
    if (missing.length === 0) return;
    const others = [...table.peers.keys()].filter(
      (id) => table.isLiving(id) && !outbound.has(id) && !relays.includes(id) && peerKeys.mayHave(id, missing),
    );
    const detours = syncsEachKey ? this.#detours(missing, others) : this.#singleDetour(missing, others);
    for (const id of detours) exchanges.contact(id, { kind: 'reconnect' }, 'pooled');
  }

  /** A member for each key. While some key has none, a few of the others are tried in turn: one that did not respond may do so now. */
  #detours(missing: readonly string[], others: readonly NodeId[]): ReadonlySet<NodeId> {
    const { context, table, peerKeys } = this.#parts;
    const holders = missing.map((key) => others.filter((id) => peerKeys.of(id)?.includes(key)));
    const chosen = new Set<NodeId>();
    for (const ids of holders) {
      if (!ids.some((id) => chosen.has(id))) for (const id of sample(ids, 1, context.random)) chosen.add(id);
    }
    if (holders.every((ids) => ids.length > 0)) return chosen;
    const unknown = others.flatMap((id) =>
      holders.some((ids) => ids.includes(id)) ? [] : (table.peers.get(id) ?? []),
    );
    shuffle(unknown, context.random);
    unknown.sort((a, b) => (this.#triedIn.get(a) ?? 0) - (this.#triedIn.get(b) ?? 0));
    for (const peer of unknown.slice(0, context.config.gossipFactor)) {
      this.#triedIn.set(peer, context.cycle);
      chosen.add(peer.id);
    }
    return chosen;
  }

  /** Without the rule `syncsEachKey`: one member for all keys, and one try for each version of the others. */
  #singleDetour(missing: readonly string[], others: readonly NodeId[]): readonly NodeId[] {
    const { context, peerKeys } = this.#parts;
    const known = others.filter((id) => missing.some((key) => peerKeys.of(id)?.includes(key)));
    const chosen = sample(known.length > 0 ? known : others, 1, context.random);
    if (known.length === 0) for (const id of chosen) peerKeys.note(id, []);
    return chosen;
  }

  get #hasKeys(): boolean {
    return this.#parts.held.keys.length > 0;
  }
}

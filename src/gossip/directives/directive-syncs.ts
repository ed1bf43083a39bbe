import type { NodeId } from '../../base/brands.ts';
import { shuffle } from '../../base/random.ts';
import { isOutboundAddress } from '../../store/outbound-address.ts';
import type { Exchanges } from '../calls/exchanges.ts';
import type { Context } from '../contract/context.ts';
import {
  DIRECTIVE_BUCKETS,
  type DirectiveMessage,
  MAX_MESSAGE_DIRECTIVES,
  portionOf,
  type ShortHash,
  shortHashOf,
} from '../contract/directive-messages.ts';
import type { MemberTable } from '../members/member-table.ts';
import type { DirectiveTable } from './directive-table.ts';
import type { PeerKeys } from './peer-keys.ts';

/** The most syncs that a node has open at a time. It opens at most one with each peer. */
const MAX_SYNCS = 16;
/** The number of cycles until the next sync with a peer, after a call has failed. */
const RETRY_FAILED_CYCLES = 5;
/**
 * The number of cycles until the next sync with a peer, after a sync has changed nothing although it should have. That
 * happens if a version is ahead of a clock, or if the peer withholds something.
 */
const RETRY_FRUITLESS_CYCLES = 30;

interface Sync {
  readonly peer: NodeId;
  readonly address: string;
  /** The summaries of both nodes when the sync started. A summary is a hash of a node's policy keys and directives. */
  readonly summaries: string;
  /** Whether the two nodes have different policy keys, and that may be the only reason why their summaries differ. */
  isExplained: boolean;
}

/**
 * A pause between syncs with a peer. No sync starts before the cycle `until`, unless one of the two summaries changes.
 */
interface Pause {
  readonly summaries: string;
  readonly until: number;
}

export interface DirectiveParts {
  readonly context: Context;
  readonly table: MemberTable;
  readonly exchanges: Exchanges;
  readonly held: DirectiveTable;
  readonly peerKeys: PeerKeys;
}

/**
 * Runs anti-entropy for directives (docs/internals/trust.md, "How directives spread"). Only the node that starts a sync
 * keeps state for it.
 */
export class DirectiveSyncs {
  readonly #parts: DirectiveParts;
  readonly #open = new Set<NodeId>();
  readonly #pauses = new WeakMap<object, Pause>();

  /** Whether any sync has come to its end. */
  hasFinished = false;

  constructor(parts: DirectiveParts) {
    this.#parts = parts;
  }

  /** Starts a sync with a peer whose summary differs from this node's, unless a pause or a limit prevents it. */
  start(peer: NodeId, address: string, theirs: ShortHash): void {
    const { context, held, peerKeys } = this.#parts;
    const summaries = held.summary + theirs;
    const pause = this.#pauses.get(this.#entryOf(peer));
    if (pause?.summaries === summaries && context.cycle < pause.until) return;
    if (this.#open.has(peer) || this.#open.size >= MAX_SYNCS) return;
    this.#open.add(peer);
    const sync = { peer, address, summaries, isExplained: false };
    this.#call(sync, { signers: held.keys }, ({ signers = [], sums = [], summary }) => {
      peerKeys.note(peer, signers);
      sync.isExplained = signers.join() !== held.keys.join();
      const ours = sums.length === DIRECTIVE_BUCKETS ? held.sums(signers) : [];
      const differing = ours.flatMap((sum, bucket) => (sum === sums[bucket] ? [] : [bucket]));
      if (differing.length === 0) this.#finish(sync, summary);
      else this.#compare(sync, signers, differing);
    });
  }

  /** Returns the response to one step of a sync that a peer has started. */
  respond({ signers = [], differing = [], hashes = [] }: DirectiveMessage): DirectiveMessage {
    const { held } = this.#parts;
    if (differing.length > 0) return { hashes: held.list(signers, differing) };
    if (signers.length > 0) {
      const isShared = held.keys.some((key) => signers.includes(key));
      return { signers: held.keys, ...(isShared ? { sums: held.sums(signers) } : {}) };
    }
    const wanted = hashes.slice(0, MAX_MESSAGE_DIRECTIVES).flatMap((hash) => held.byHash.get(hash) ?? []);
    const items = portionOf(wanted);
    return { items, hashes: wanted.slice(items.length).map(shortHashOf) };
  }

  #compare(sync: Sync, signers: readonly string[], differing: readonly number[]): void {
    const { context, held } = this.#parts;
    this.#call(sync, { signers: held.keys, differing }, ({ hashes = [], summary }) => {
      const theirs = new Set(hashes);
      const wanted = [...theirs];
      const offered = held.list(signers, differing).filter((hash) => !theirs.has(hash));
      // The order is random, so that simultaneous syncs with several peers fetch different directives.
      shuffle(wanted, context.random);
      this.#transfer(sync, wanted, offered, summary);
    });
  }

  /** Sends the next portion of what the peer lacks, and asks for the next portion of what this node lacks. */
  #transfer(sync: Sync, wanted: readonly ShortHash[], offered: readonly ShortHash[], theirs?: ShortHash): void {
    const { held } = this.#parts;
    const { byHash } = held;
    const lacking = wanted.filter((hash) => !byHash.has(hash));
    const giving = offered.flatMap((hash) => byHash.get(hash) ?? []);
    if (theirs === held.summary || lacking.length + giving.length === 0) {
      this.#finish(sync, theirs);
      return;
    }
    const asked = lacking.splice(0, MAX_MESSAGE_DIRECTIVES);
    const items = portionOf(giving);
    this.#call(sync, { hashes: asked, items }, (response) => {
      const taken = new Set(response.items?.filter((item) => held.covers(item)).map(shortHashOf));
      const unsent = new Set(response.hashes);
      const again = asked.filter((hash) => unsent.has(hash));
      // If the peer has put off every directive that was asked for, it is not asked for them again.
      const next = again.length < asked.length ? again : [];
      if (taken.size + next.length < asked.length) sync.isExplained = false;
      this.#transfer(sync, [...next, ...lacking], giving.slice(items.length).map(shortHashOf), response.summary);
    });
  }

  #call(sync: Sync, request: DirectiveMessage, proceed: (response: DirectiveMessage) => void): void {
    const { context, table, exchanges, held } = this.#parts;
    if (isOutboundAddress(sync.address) && !table.routes.linked.has(sync.peer)) {
      this.#end(sync, 0);
      return;
    }
    exchanges.sendDirectives(sync.peer, sync.address, { ...request, summary: held.summary }, (response) => {
      if (response?.summary !== undefined && held.keys.length > 0 && !table.revoked.has(sync.peer)) proceed(response);
      else this.#end(sync, context.cycle + RETRY_FAILED_CYCLES);
    });
  }

  #finish(sync: Sync, theirs: ShortHash | undefined): void {
    const { context, held } = this.#parts;
    this.hasFinished = true;
    const pause = sync.isExplained ? Number.POSITIVE_INFINITY : RETRY_FRUITLESS_CYCLES;
    this.#end(sync, held.summary + (theirs ?? '') === sync.summaries ? context.cycle + pause : 0);
  }

  #end({ peer, summaries }: Sync, until: number): void {
    this.#open.delete(peer);
    this.#pauses.set(this.#entryOf(peer), { summaries, until });
  }

  /**
   * Returns the key under which a peer's pause is stored. Siblings have no entry in the member table, so they share one
   * pause.
   */
  #entryOf(peer: NodeId): object {
    return this.#parts.table.peers.get(peer) ?? this;
  }
}

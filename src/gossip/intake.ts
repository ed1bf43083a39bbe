import type { NodeId } from '../base/brands.ts';
import type { Delta } from '../store/delta.ts';
import type { Claim, MemberRecord } from '../store/record.ts';
import type { Context } from './contract/context.ts';
import type { Diff, Envelope, Heartbeat } from './contract/messages.ts';
import type { FailureDetector } from './detection/failure-detector.ts';
import type { Orphans } from './detection/orphans.ts';
import type { MemberTable } from './members/member-table.ts';
import type { Membership } from './members/membership.ts';
import type { OwnRecord } from './members/own-record.ts';
import type { Replica } from './replicas/replica.ts';
import { isNewcomer, wasSentToAll } from './spreading/direct-broadcast.ts';

/** Peers from which a node takes further batches of tombstones. One of them is enough. */
const MAX_GIVERS = 64;

interface Parts {
  readonly context: Context;
  readonly table: MemberTable;
  readonly membership: Membership;
  readonly detector: FailureDetector;
  readonly orphans: Orphans;
  readonly own: OwnRecord;
  readonly replica: Replica | undefined;
}

/** What a node learns from any message: passes its records to the membership, and its sign of life to the failure detector. */
export class Intake {
  readonly #context: Context;
  readonly #table: MemberTable;
  readonly #membership: Membership;
  readonly #detector: FailureDetector;
  readonly #orphans: Orphans;
  readonly #own: OwnRecord;
  readonly #replica: Replica | undefined;
  /** The peers that have begun a handover of tombstones in a handshake. */
  readonly #givers = new Set<NodeId>();

  constructor(parts: Parts) {
    this.#context = parts.context;
    this.#table = parts.table;
    this.#membership = parts.membership;
    this.#detector = parts.detector;
    this.#orphans = parts.orphans;
    this.#own = parts.own;
    this.#replica = parts.replica;
  }

  /** Counts a message as a sign of life of its sender, unless this node sent it itself. */
  markAlive(source: NodeId): void {
    if (source === this.#context.self) return;
    const peer = this.#table.peers.get(source);
    // An orphan that searches for a relay meets each node only now and then. Its state must not follow these visits.
    this.#detector.markAlive(this.#orphans.lacksRelay(source) ? undefined : peer);
    if (peer === undefined) return;
    peer.lastSeen = this.#context.now.wall;
    this.#table.setIndirect(peer, false);
  }

  /** The delta comes first, because it may add the sender as a member. */
  takeIn(message: Diff): void {
    this.absorb(message.delta, message.source, wasSentToAll(message, this.#table));
    this.#inherit(message);
    this.markAlive(message.source);
    this.readClaims(message);
  }

  /** An ordinary broadcast makes no tombstone of an unknown member. */
  #inherit({ delta, source, pushOnly }: Diff): void {
    if (pushOnly && !this.#givers.has(source)) return;
    for (const record of delta) {
      if (this.#membership.inherit(record) && this.#givers.size < MAX_GIVERS) this.#givers.add(source);
    }
  }

  /** Refutes a wrong entry about this node, and ends local verdicts on members that the digest lists as alive. */
  readClaims(message: Heartbeat | Diff): void {
    this.#table.revoked.readDigest(message);
    this.#detector.progress.readDigest(message);
    // A sibling's digest also lists members of which it does not know the state.
    // An outbound member only repeats what its relays have told it, perhaps long ago.
    const isWitness = !this.isSibling(message) && !this.#table.routes.outbound.has(message.source);
    if (isWitness && message.digest.size > 0) {
      this.#detector.confirmAlive(message.digest);
      this.#orphans.confirmAlive(message.digest);
    }
    if (isWitness) this.#orphans.noteOmissions(message);
    const claim = message.digest.get(this.#context.self);
    if (claim === undefined || this.#isUnproven(claim) || this.#replica?.awaitsRecord(claim) === true) return;
    this.answerClaim(this.#own.answerClaim(claim, message.source));
  }

  /** True for a message from a replica of this member, which may be this one. */
  isSibling({ source }: Pick<Envelope, 'source'>): boolean {
    return this.#replica !== undefined && source === this.#context.self;
  }

  /** A higher version of this node counts only as a signed record, which the peer sends next (docs/internals/trust.md, "Own versions"). */
  #isUnproven({ version }: Claim): boolean {
    return this.#context.config.signed === true && version > this.#own.record.version;
  }

  /** @param answer the new own record, if there is one */
  answerClaim(answer: MemberRecord | undefined): void {
    if (answer === undefined) return;
    this.#membership.recoveries.note();
    this.#membership.setOwn(answer);
  }

  /**
   * A node without live peers does not broadcast what it learns: the sender's mesh knows it already. Nor does an outbound node.
   *
   * @param isSentToAll the sender's claim. It counts only for its own record and for newcomers: otherwise the sender could keep a suspicion
   *   from the member that must refute it
   */
  absorb(delta: Delta, source: NodeId, isSentToAll = false): void {
    const isFromSibling = this.#context.rules.doubtsSiblings && this.isSibling({ source });
    const isLeaf = this.#table.alone || this.#table.routes.isOutbound;
    for (const record of delta) {
      const isKnownToAll = isLeaf || (isSentToAll && (record.id === source || isNewcomer(record, this.#table)));
      if (record.id === this.#context.self) {
        if (this.#replica?.receive(record, source) !== true) this.answerClaim(this.#own.answerClaim(record, source));
      } else if (this.#membership.learn(record, source, !isKnownToAll) === 'alive') {
        const peer = this.#table.peers.get(record.id);
        // A sibling also sends the last version of a member that it has found dead itself.
        if (!isFromSibling || peer?.localVerdict === undefined) this.#detector.markAlive(peer);
      }
    }
  }
}

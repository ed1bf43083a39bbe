import type { NodeId } from '../../base/brands.ts';
import { compareClaims, type HashedClaim, type MemberRecord } from '../../store/record.ts';
import type { Exchanges } from '../calls/exchanges.ts';
import type { Outcome } from '../calls/purpose.ts';
import type { Context } from '../contract/context.ts';
import type { Heartbeat } from '../contract/messages.ts';
import type { Membership } from '../members/membership.ts';
import type { OwnRecord } from '../members/own-record.ts';
import type { Broadcasts } from '../spreading/broadcasts.ts';
import type { GracefulLeave } from '../spreading/graceful-leave.ts';

interface Parts {
  readonly context: Context;
  readonly own: OwnRecord;
  readonly membership: Membership;
  readonly exchanges: Exchanges;
  readonly broadcasts: Broadcasts;
  readonly gracefulLeave: GracefulLeave;
}

/**
 * Keeps a host from publishing while another node with its id responds at its advertised address
 * (docs/internals/gossip.md, "Cloned hosts"). The call to that address is an ordinary heartbeat, so it needs no
 * certificates, and nothing of the original. If it gets a response without having arrived here, this node is a clone.
 */
export class CloneCheck {
  readonly #parts: Parts;
  #isClone = false;
  /** Whether the advertised address has led to this node, and to no other one since. */
  #ownsAddress = false;
  /** The open call to the advertised address. */
  #call: { hasArrived: boolean } | undefined;
  /** Whether another process has published for this member since the last call began. */
  #hasRival = false;
  /** The metadata of this host. Its record has those of the original while it is a clone. */
  #metadata: Uint8Array;
  /** Whether the node has anything to publish once it may. */
  #hasNews: boolean;
  /** The version of another process that the node refutes once it may. */
  #unanswered: { readonly claim: HashedClaim; readonly source: NodeId } | undefined;

  constructor(parts: Parts) {
    this.#parts = parts;
    this.#metadata = parts.own.record.metadata;
    this.#hasNews = parts.own.isFollowing;
  }

  get isClone(): boolean {
    return this.#isClone;
  }

  /** Calls the advertised address if there is a reason to. Runs at the start and in each cycle. */
  turn(): void {
    if (this.#call !== undefined || !(this.#parts.own.isFollowing || this.#hasRival)) return;
    const call = { hasArrived: false };
    this.#call = call;
    this.#hasRival = false;
    this.#parts.exchanges.callOwnAddress((outcome) => this.#conclude(outcome, call.hasArrived));
  }

  /** Takes the new metadata of this host. A clone keeps them until it takes over. */
  update(metadata: Uint8Array): void {
    const { own, membership } = this.#parts;
    this.#metadata = metadata;
    this.#hasNews ||= own.isFollowing;
    if (!own.hasAdopted) membership.setOwn(own.publish({ metadata }));
  }

  /** Runs before the node responds to a heartbeat, which may show that the advertised address leads here. */
  noteHeartbeat({ source, digest, buckets }: Heartbeat): void {
    const { self, silence } = this.#parts.context;
    if (source === self) {
      // A heartbeat with more than a fingerprint has come through a bootstrap address, which may be any of this host.
      if (digest.size > 0 || buckets !== undefined) return;
      if (this.#call !== undefined) this.#call.hasArrived = true;
    } else if (this.#isClone && silence === undefined) {
      // While the original responds, a peer can only have called another address of this host.
      return;
    }
    this.#ownsAddress = true;
    this.#publish();
  }

  /**
   * Runs before the node refutes what a peer holds of it. A newer version with the same address may come from an
   * original that has started after its clone, so a node that nobody has called asks its address first.
   */
  noteClaim(claim: HashedClaim, source: NodeId): void {
    const { own, gracefulLeave } = this.#parts;
    if (this.#isClone || gracefulLeave.hasStarted || claim.address !== own.record.address) return;
    if (claim.state === 'DEAD') {
      // No original is running, so a restart need not wait for an address that it may be unable to reach.
      this.#publish();
    } else if (claim.version > own.record.version) {
      this.#hasRival = true;
      if (this.#ownsAddress) return;
      this.#unanswered = { claim, source };
      own.isFollowing = true;
      this.turn();
    }
  }

  /** Shows the record of the original to the readers of a clone. */
  noteRecord(record: MemberRecord): void {
    const { context, own, membership } = this.#parts;
    if (!this.#isClone || record.state !== 'HEALTHY' || record.address !== own.record.address) return;
    if (record.version > context.latestVersion || record.proof?.isReplaced === true) return;
    if (!own.hasAdopted || compareClaims(record, own.record) > 0) membership.setOwn(own.adopt(record), false);
  }

  #conclude({ answeredBy }: Outcome, hasArrived: boolean): void {
    const { context, own, gracefulLeave } = this.#parts;
    this.#call = undefined;
    if (hasArrived || gracefulLeave.hasStarted) return;
    if (answeredBy === context.self) {
      this.#isClone = true;
      this.#ownsAddress = false;
      this.#hasNews = true;
      this.#unanswered = undefined;
      own.isFollowing = true;
      context.silence = undefined;
    } else if (this.#isClone) {
      // The original may only be restarting. If it is lost, the calls of its clone would keep it looking alive.
      context.silence = { isCalled: false };
    } else {
      this.#publish();
    }
  }

  /** Lets the node publish, and makes up for what it has held back. */
  #publish(): void {
    const { context, own, membership, broadcasts, gracefulLeave } = this.#parts;
    if (!own.isFollowing || gracefulLeave.hasStarted) return;
    own.isFollowing = false;
    context.silence = undefined;
    this.#isClone = false;
    broadcasts.preferDirect(context.self, () => {
      if (this.#hasNews) own.publish({ metadata: this.#metadata });
      if (this.#unanswered !== undefined) own.answerClaim(this.#unanswered.claim, this.#unanswered.source);
      membership.setOwn(own.record);
    });
    this.#hasNews = false;
    this.#unanswered = undefined;
  }
}

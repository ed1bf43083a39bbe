import { type Millis, millis, type NodeId, type Now, type UnixMillis, type Version } from '../base/brands.ts';
import { invariant, unreachable } from '../base/invariant.ts';
import type { Random } from '../base/random.ts';
import type { Directive } from '../store/directive.ts';
import type { Directives } from '../store/directive-set.ts';
import type { MemberRecord, PeerState } from '../store/record.ts';
import { BroadcastQueue } from './broadcast-queue.ts';
import { Broadcasts } from './broadcasts.ts';
import type { GossipConfig } from './config.ts';
import { Contacts } from './contacts.ts';
import { Context } from './context.ts';
import { DirectiveGossip } from './directive-gossip.ts';
import type { DirectiveOutcome } from './directive-messages.ts';
import { DirectiveTable } from './directive-table.ts';
import { EarlyVerdicts } from './early-verdicts.ts';
import type { Effect } from './effect.ts';
import { Exchanges } from './exchanges.ts';
import { FailureDetector } from './failure-detector.ts';
import { GracefulLeave } from './graceful-leave.ts';
import { Handshakes } from './handshakes.ts';
import { IndirectProbes } from './indirect-probes.ts';
import type { BootstrapTarget, Identity, Input, Revocations } from './input.ts';
import { Intake } from './intake.ts';
import { Joiner } from './joiner.ts';
import { LinkBroadcasts } from './link-broadcasts.ts';
import { type LocalDeaths, MemberTable } from './member-table.ts';
import { viewOf } from './member-view.ts';
import { Membership } from './membership.ts';
import { MessageBuilder } from './message-builder.ts';
import { Orphans } from './orphans.ts';
import { OwnRecord } from './own-record.ts';
import { chooseCandidate } from './reconnect.ts';
import { RelayLinks } from './relay-links.ts';
import { RelayedMembers } from './relayed-members.ts';
import { Remembered } from './remembered.ts';
import { type MetadataRules, Replica } from './replica.ts';
import type { Roster } from './roster.ts';
import { NO_RELAYS, type RelayRules } from './routes.ts';
import { SiblingSync } from './sibling-sync.ts';
import type { Task } from './task.ts';
import type { MemberView, NodeStatus } from './view.ts';

/**
 * A cycle is late if it starts more than this many intervals after its time. Calls have a deadline of one interval, so failures seen by
 * such a node say little about its peers.
 */
const LATE_BY = 0.5;

export interface CoreSetup {
  readonly config: GossipConfig;
  readonly identity: Identity;
  readonly random: Random;
  /** Required if the configuration has `replicated`. Without them the node knows no relays. */
  readonly metadataRules?: MetadataRules & RelayRules;
  readonly bootstrap: readonly BootstrapTarget[];
  /** Version that the previous process of this node had, from the snapshot. */
  readonly formerVersion?: Version;
  /** The records of other members from the snapshot. */
  readonly remembered?: readonly MemberRecord[];
  /** When the members died that only this node had found dead, from the snapshot. */
  readonly localDeaths?: LocalDeaths;
  /** Members known from the start, including this node's own record as {@link firstRecord} makes it. Default: none. */
  readonly known?: Roster;
  /** `policy.keys`. Without any, the node holds no directives and sends nothing about them. */
  readonly policyKeys?: readonly string[];
  /** Verified directives from the snapshot. */
  readonly directives?: readonly Directive[];
  /** What follows from these directives. */
  readonly revocations?: Revocations;
  readonly now: Now;
}

/**
 * The protocol of one node as a state machine without clock, randomness or I/O of its own. The agent and the simulator run the same code.
 *
 * The caller passes each input in order with the time at which it happened, executes the returned effects, and sends a `wake` at
 * {@link nextWakeAt}.
 */
export class GossipCore {
  readonly #context: Context;
  readonly #table: MemberTable;
  readonly #membership: Membership;
  readonly #detector: FailureDetector;
  readonly #early: EarlyVerdicts;
  readonly #contacts: Contacts;
  readonly #own: OwnRecord;
  /** Undefined unless this node is one of several replicas, like {@link #siblings}. */
  readonly #replica: Replica | undefined;
  readonly #siblings: SiblingSync | undefined;
  readonly #exchanges: Exchanges;
  readonly #broadcasts: Broadcasts;
  readonly #joiner: Joiner;
  readonly #gracefulLeave: GracefulLeave;
  /** Undefined unless this node is outbound. */
  readonly #links: RelayLinks | undefined;
  readonly #relayed: RelayedMembers;
  readonly #linkBroadcasts: LinkBroadcasts;
  readonly #orphans: Orphans;
  readonly #held: DirectiveTable;
  readonly #directives: DirectiveGossip;
  readonly #handshakes: Handshakes;
  readonly #remembered: Remembered;
  #cycleDueAt: Millis;
  /** A replica was asked to leave. It gossips until its process ends, since peers may still send it changes for its siblings. */
  #isStopping = false;

  constructor(setup: CoreSetup) {
    const { config, identity, random, bootstrap, formerVersion, known, now } = setup;
    // Each part uses only those above it.
    this.#context = new Context(identity.id, config, random, now);
    const queue = new BroadcastQueue(this.#context);
    const rules = setup.metadataRules ?? NO_RELAYS;
    this.#table = new MemberTable(this.#context, identity, rules, known);
    this.#membership = new Membership(this.#context, this.#table, queue);
    this.#detector = new FailureDetector(this.#context, this.#table, this.#membership);
    this.#early = new EarlyVerdicts(this.#context, this.#table, this.#membership, this.#detector);
    this.#contacts = new Contacts(this.#context, this.#table, this.#detector);
    this.#own = new OwnRecord(this.#context, identity, formerVersion);
    if (config.replicated === true) {
      invariant(setup.metadataRules !== undefined, 'a replica needs rules for metadata');
      this.#replica = new Replica(this.#context, this.#own, this.#membership, setup.metadataRules);
    }
    const messages = new MessageBuilder(this.#context, this.#table, queue, this.#replica);
    this.#exchanges = new Exchanges(this.#context, this.#table, messages);
    this.#siblings = this.#replica && new SiblingSync(this.#context, this.#table, this.#detector, this.#exchanges);
    this.#broadcasts = new Broadcasts(this.#context, this.#table, queue, this.#exchanges);
    this.#joiner = new Joiner(this.#context, this.#table, this.#exchanges, bootstrap);
    this.#gracefulLeave = new GracefulLeave(this.#context, this.#table, this.#membership, this.#own, this.#exchanges);
    const parts = {
      context: this.#context,
      table: this.#table,
      membership: this.#membership,
      own: this.#own,
      exchanges: this.#exchanges,
    };
    this.#links = this.#table.routes.isOutbound ? new RelayLinks({ ...parts, rules }) : undefined;
    this.#relayed = new RelayedMembers(this.#context, this.#table, this.#detector, this.#exchanges);
    this.#linkBroadcasts = new LinkBroadcasts(this.#context, this.#table, this.#exchanges);
    this.#orphans = new Orphans(this.#context, this.#table, this.#membership, this.#detector);
    this.#held = new DirectiveTable(setup.policyKeys ?? [], setup.directives ?? []);
    this.#directives = new DirectiveGossip({ ...parts, held: this.#held });
    this.#handshakes = new Handshakes({
      ...parts,
      directives: this.#directives,
      detector: this.#detector,
      contacts: this.#contacts,
      replica: this.#replica,
      messages,
      relayed: this.#relayed,
      linkBroadcasts: this.#linkBroadcasts,
      intake: new Intake({ ...parts, detector: this.#detector, orphans: this.#orphans, replica: this.#replica }),
      broadcasts: this.#broadcasts,
      joiner: this.#joiner,
      gracefulLeave: this.#gracefulLeave,
      prober: new IndirectProbes({ ...parts, detector: this.#detector, early: this.#early, contacts: this.#contacts }),
    });
    if (setup.revocations !== undefined) this.#membership.revoke(setup.revocations);
    this.#remembered = new Remembered(this.#context, this.#membership, this.#detector, setup);
    // A random start keeps nodes that start together from gossiping in step.
    this.#cycleDueAt = millis(now.monotonic + config.gossipInterval * random.fraction());
  }

  /** When the caller must send the next `wake`, by the monotonic clock. */
  get nextWakeAt(): Millis {
    const planned = this.#context.agenda.nextAt ?? Number.POSITIVE_INFINITY;
    return millis(this.#gracefulLeave.hasStarted ? planned : Math.min(planned, this.#cycleDueAt));
  }

  /** Increases whenever a record or the shown state of a member changes, but not for `lastSeen` alone. */
  get revision(): number {
    return this.#table.revision;
  }

  /** Increases with every change of a record or tombstone, shown or not. */
  get recordsRevision(): number {
    return this.#table.store.revision;
  }

  /** Number of records without tombstones. */
  get recordCount(): number {
    return this.#table.store.live.size;
  }

  get ownVersion(): Version {
    return this.#own.record.version;
  }

  get tombstoneCount(): number {
    return this.#table.store.tombstones.size;
  }

  /** Time of the latest sign of life of any peer; undefined before the first one. */
  get lastContact(): UnixMillis | undefined {
    return this.#detector.lastContact;
  }

  get directives(): Directives {
    return this.#held.directives;
  }

  /** Increases whenever {@link directives} change. */
  get directivesRevision(): number {
    return this.#held.revision;
  }

  /** What a `submitDirectives` at this time does with each directive. Changes nothing. */
  outcomesOf(items: readonly Directive[], wall: UnixMillis): readonly DirectiveOutcome[] {
    return this.#held.outcomesOf(items, wall + this.#context.config.maxVersionLead);
  }

  /** Processes an input and returns the effects that the runtime must execute. */
  handle(input: Input, now: Now): readonly Effect[] {
    this.#context.now = now;
    this.#noticeLateness();
    switch (input.kind) {
      case 'start':
        this.#membership.setOwn(this.#own.record);
        this.#remembered.restore();
        this.#joiner.tryDue();
        this.#siblings?.tryDue();
        break;
      case 'wake':
        this.#wake();
        break;
      case 'heartbeatReceived':
        this.#handshakes.heartbeatReceived(input.call, input.message);
        break;
      case 'diffReceived':
        this.#handshakes.diffReceived(input.call, input.message);
        break;
      case 'probeReceived':
        this.#handshakes.probeReceived(input.call, input.message);
        break;
      case 'heartbeatAnswered':
        this.#handshakes.heartbeatAnswered(input.exchange, input.message);
        break;
      case 'diffAnswered':
        this.#handshakes.diffAnswered(input.exchange, input.message);
        break;
      case 'probeAnswered':
        this.#handshakes.probeAnswered(input.exchange, input.message);
        break;
      case 'exchangeFailed':
        this.#handshakes.failed(input.exchange, input.reason);
        break;
      case 'disconnected':
        this.#table.noteDisconnect(input.address);
        this.#lookAfter(input.address);
        break;
      case 'linkOpened':
        this.#linkOpened(input.peer);
        break;
      case 'linkClosed':
        this.#linkClosed(input.peer);
        break;
      case 'resolved':
        if (!this.#gracefulLeave.hasStarted) this.#joiner.resolved(input.target, input.addresses);
        break;
      case 'metadataChanged':
        this.#update(input.metadata);
        break;
      case 'authoritiesChanged':
        this.#table.setUnproven(new Set(input.unproven));
        break;
      case 'submitDirectives':
        this.#directives.submit(input.items);
        break;
      case 'policyKeysChanged':
        this.#held.setKeys(input.keys);
        break;
      case 'revocationsChanged':
        this.#membership.revoke(input);
        break;
      case 'join':
        if (!this.#gracefulLeave.hasStarted) this.#joiner.add(input.targets);
        break;
      case 'forget':
        this.#membership.forgetDead(input.id);
        break;
      case 'leave':
        this.#leave(input.forGood === true);
        break;
      default:
        unreachable(input);
    }
    if (!this.#gracefulLeave.hasStarted) {
      this.#links?.review();
      this.#linkBroadcasts.review();
    }
    return this.#context.takeEffects();
  }

  /** The record of a member, live or tombstone. */
  record(id: NodeId): MemberRecord | undefined {
    return this.#table.store.get(id);
  }

  /** The state in which the memberlist shows a member; undefined if it is not listed. */
  shown(id: NodeId): PeerState | undefined {
    return this.#table.shown(id);
  }

  /** The memberlist, sorted by id. */
  members(wall: UnixMillis): readonly MemberView[] {
    const views: MemberView[] = [];
    for (const id of this.#table.store.live.keys()) {
      const view = this.member(id, wall);
      if (view !== undefined) views.push(view);
    }
    return views.toSorted((a, b) => (a.id < b.id ? -1 : 1));
  }

  /** One entry of {@link members}; undefined if the member is not listed. */
  member(id: NodeId, wall: UnixMillis): MemberView | undefined {
    return viewOf(this.#context, this.#table, id, wall);
  }

  status(): NodeStatus {
    const { isOutbound, isRelay, linked } = this.#table.routes;
    return {
      firstRoundTried: this.#joiner.firstRoundTried,
      leaving: this.#gracefulLeave.hasStarted || this.#isStopping,
      isolated: this.#detector.isolated,
      waitingFor: this.#joiner.waitingFor(),
      duplicateIds: [...this.#own.duplicate(), ...this.#table.duplicates()],
      wrongPeers: this.#table.wrongPeers(),
      clockDifference: this.#own.clockDifference,
      ...(this.#replica === undefined ? {} : { disputedSettings: this.#replica.disputedSettings }),
      ...(isOutbound ? { linkedRelays: [...linked].toSorted() } : {}),
      ...(isRelay ? { linkedMembers: linked.size } : {}),
    };
  }

  /** The records of all other members, and of those that were forgotten, for the snapshot. */
  otherRecords(): readonly MemberRecord[] {
    return this.#remembered.toKeep();
  }

  /** See {@link CoreSetup.localDeaths}. */
  localDeaths(): LocalDeaths {
    return this.#table.localDeaths();
  }

  /**
   * Runs before every input: after a late cycle, earlier failures must not count against peers (docs/protocol/failure-detection.md,
   * "Isolation").
   */
  #noticeLateness(): void {
    const late = this.#context.now.monotonic - this.#cycleDueAt;
    if (this.#gracefulLeave.hasStarted || late <= LATE_BY * this.#context.config.gossipInterval) return;
    this.#beginCycle(this.#context.now.monotonic);
    this.#context.report({ kind: 'lateCycle', late: millis(late) });
    this.#detector.discard();
    this.#relayed.noteLateness(late);
    this.#contactPeers();
  }

  #wake(): void {
    const { now, agenda } = this.#context;
    if (!this.#gracefulLeave.hasStarted && this.#cycleDueAt <= now.monotonic) this.#turnCycle();
    for (let due = agenda.takeDue(now.monotonic); due !== undefined; due = agenda.takeDue(now.monotonic)) {
      this.#perform(due.item);
    }
  }

  #perform(task: Task): void {
    if (task.kind === 'leaveTimeout') {
      this.#gracefulLeave.timeout();
      return;
    }
    if (this.#gracefulLeave.hasStarted) return;
    switch (task.kind) {
      case 'join':
        this.#joiner.tryDue();
        break;
      case 'broadcast':
        this.#broadcasts.send();
        break;
      case 'linkBroadcast':
        this.#linkBroadcasts.send();
        break;
      case 'directives':
        this.#directives.broadcast();
        break;
      case 'link':
        // The links are reviewed after each input.
        break;
      case 'suspicionTimeout':
        this.#detector.suspicionTimedOut(task.id, task.since);
        break;
      case 'checkSuspect':
        if (this.#early.watchSuspect(task.id, task.since)) this.#handshakes.contact(task.id);
        break;
      case 'earlyVerdict':
        this.#early.review(task.id);
        break;
      case 'confirmDeath':
        this.#early.review(task.id);
        // Must not wait, however many are due: it may be the only way for a live member to hear of a false report in time.
        if (this.#detector.suspicion(task.id, task.since) !== undefined) this.#handshakes.contact(task.id);
        break;
      case 'recall':
        this.#remembered.recall();
        break;
      case 'retire':
        this.#membership.retire(task.id, task.since);
        break;
      default:
        unreachable(task);
    }
  }

  #turnCycle(): void {
    this.#detector.settle();
    this.#beginCycle(this.#cycleDueAt);
    this.#contactPeers();
  }

  #beginCycle(at: Millis): void {
    this.#context.beginCycle(this.#context.now.monotonic - this.#cycleDueAt);
    this.#cycleDueAt = millis(at + this.#context.config.gossipInterval);
    this.#membership.expire();
    this.#replica?.review();
    const renewed = this.#own.renew();
    if (renewed !== undefined) this.#membership.setOwn(renewed);
  }

  #update(metadata: Uint8Array): void {
    this.#broadcasts.preferDirect(this.#context.self, () => {
      if (this.#replica === undefined)
        this.#membership.setOwn(this.#own.publish({ metadata: this.#links?.complete(metadata) ?? metadata }));
      else this.#replica.update(metadata);
    });
  }

  #leave(isForGood: boolean): void {
    if (this.#replica === undefined) {
      this.#gracefulLeave.start(isForGood);
    } else if (!this.#isStopping) {
      this.#isStopping = true;
      this.#context.emit({ kind: 'leaveFinished', acknowledged: 0 });
    }
  }

  /** An outbound node syncs with its relay at once: one of them may have restarted, or hold a report to refute. */
  #linkOpened(peer: NodeId): void {
    const { isRelay, linked } = this.#table.routes;
    if (isRelay) {
      linked.add(peer);
      this.#linkBroadcasts.opened(peer);
    } else if (this.#links?.opened(peer) === true && !this.#gracefulLeave.hasStarted) {
      this.#handshakes.contact(peer);
    }
  }

  #linkClosed(peer: NodeId): void {
    this.#links?.closed(peer);
    this.#table.routes.linked.delete(peer);
    this.#linkBroadcasts.closed(peer);
  }

  #lookAfter(address: string): void {
    const id = this.#gracefulLeave.hasStarted ? undefined : this.#contacts.disconnected(address);
    if (id !== undefined) this.#handshakes.contact(id);
  }

  /** All handshakes of a cycle start together, which costs less than one wake-up for each (docs/decisions/quiet-mesh.md). */
  #contactPeers(): void {
    for (const id of new Set([...this.#contacts.choose(), ...this.#relayed.turn()])) this.#handshakes.contact(id);
    this.#orphans.turn();
    this.#links?.turn();
    this.#directives.turn();
    this.#joiner.tryDue();
    this.#siblings?.tryDue();
    // Hundreds of outbound members must not all search for a dead one. Their relays do that.
    if (this.#links?.hasLink === true) return;
    const candidate = chooseCandidate(this.#context, this.#table, this.#joiner);
    if (candidate?.kind === 'member') this.#exchanges.contact(candidate.id, { kind: 'reconnect' }, 'fresh');
    else if (candidate !== undefined) this.#joiner.tryNow(candidate.name);
  }
}

import type { Logger } from 'pino';
import type { NodeId } from '../../base/brands.ts';
import { Listeners } from '../../base/listeners.ts';
import { type NodeMetadata, withMaintenance } from '../../base/metadata.ts';
import { removalCause } from '../../directives/revocation.ts';
import type { Clock } from '../../driver/clock.ts';
import type { CoreDriver } from '../../driver/core-driver.ts';
import type { GossipEvent } from '../../gossip/contract/event.ts';
import { type Account, type FirstServerChange, Journal, type OutageEntry } from '../../memberlist/events/journal.ts';
import type { Metrics } from '../../metrics/metrics.ts';
import type { Directives } from '../../store/directive-set.ts';
import type { AbsentPeers } from '../../transport/absent-peers.ts';
import type { BootstrapAddresses } from '../../transport/bootstrap-addresses.ts';
import type { Peers } from '../../transport/peers.ts';
import type { Signing } from '../../transport/signing/signing.ts';
import type { Sender, Turns } from '../../transport/turns.ts';
import { validMetadataOf } from '../../wire/metadata.ts';
import { recordGossipEvent } from './count-events.ts';
import { DirectiveNews } from './directive-news.ts';
import { createEventLog, createOutageLog, logFirstServer } from './log-events.ts';

export interface NodeEventsOptions {
  readonly id: NodeId;
  readonly logger: Logger;
  readonly metrics: Metrics;
  readonly clock: Clock;
  /**
   * Spreads the reporting of events over iterations of the event loop. A node that joins learns of hundreds of members
   * at once, and logging them all takes longer than merging their records.
   */
  readonly turns: Turns;
  readonly driver: CoreDriver;
  readonly bootstrap: BootstrapAddresses;
  readonly absent: AbsentPeers;
  readonly peers: Peers;
  /** The signer and verifier of records. It is absent in a plaintext mesh. */
  readonly signing?: Signing | undefined;
  /** Returns what the memberlist says of a member, as of the last step of the core. */
  readonly accountOf?: ((id: NodeId) => Account) | undefined;
}

/** Passes the events of the core to the metrics, the log, the journal and the listeners. */
export class NodeEvents {
  readonly #memberListeners = new Listeners<NodeId>();
  /**
   * Registers a listener for each change of a member's record or displayed state, and for its removal. It runs within
   * the step of the core, perhaps several times for the same state, so slow work belongs in {@link inTurn}.
   */
  readonly onMemberChanged = this.#memberListeners.add;
  readonly journal: Journal;
  readonly #accountOf: (id: NodeId) => Account;
  /**
   * The reports of the current step, from its first change of a member on. They wait for {@link endStep}, because the
   * memberlist judges that change only after the step.
   */
  readonly #held: (() => void)[] = [];
  readonly #options: NodeEventsOptions;
  readonly #sender: Sender;
  readonly #news: DirectiveNews;
  readonly #log: ReturnType<typeof createEventLog>;
  readonly #logOutage: ReturnType<typeof createOutageLog>;

  constructor(options: NodeEventsOptions) {
    const { id, logger, clock, driver, bootstrap, peers } = options;
    this.#options = options;
    this.#accountOf = options.accountOf ?? (() => ({}));
    const lastErrorOf = (member: NodeId) => peers.lastErrorOf(driver.core?.member(member, clock().wall));
    this.#news = new DirectiveNews(clock().wall);
    this.journal = new Journal(id, lastErrorOf, (member, change) => this.#news.signedChanges.admit(member, change));
    this.#sender = { node: id, untakenBytes: 0, waiting: new Set() };
    this.#logOutage = createOutageLog(logger, () => clock().monotonic);
    this.#log = createEventLog(
      logger,
      () => clock().monotonic,
      (target) => bootstrap.causesOf(target),
      lastErrorOf,
    );
  }

  take(event: GossipEvent): void {
    const { kind } = event;
    if (kind === 'memberChanged') {
      this.#held.push(() => {
        const account = this.#accountOfChange(event);
        this.inTurn(() => this.#report(event, account));
      });
    } else this.#inOrder(() => this.#report(event));
    if (kind !== 'memberChanged' && kind !== 'reachabilityChanged' && kind !== 'proofChanged') return;
    this.memberChanged(event.id);
  }

  /**
   * Adds an outage entry to the journal and the log. The entry is queued in order with the core's events, so that
   * `removed` stays the last entry of a member.
   */
  takeOutage(entry: OutageEntry): void {
    this.#inOrder(() => {
      this.journal.noteOutage(entry, this.#options.clock().wall);
      this.#logOutage(entry);
    });
  }

  /** Adds a change of the first server to the journal and the log, after the events that have caused it. */
  takeFirstServer(change: FirstServerChange): void {
    const at = this.#options.clock().wall;
    this.#inOrder(() => {
      this.journal.noteFirstServer(change, at);
      logFirstServer(this.#options.logger, change);
    });
  }

  /** Reports the maintenances that new directives begin, change or end. Call it before {@link endStep}. */
  takeDirectives(directives: Directives): void {
    for (const id of this.#news.take(directives)) {
      this.#held.push(() => {
        const account = this.#accountOf(id);
        this.inTurn(() => this.#reportMaintenance(id, account));
      });
    }
  }

  /** Reports the events of a step. Call it once the memberlist has judged that step. */
  endStep(): void {
    while (this.#held.length > 0) this.#held.shift()?.();
  }

  memberChanged(id: NodeId): void {
    this.#memberListeners.notify(id);
  }

  /** Runs a job after all earlier jobs. On a busy node that is in a later turn of the event loop. */
  inTurn(job: () => void): void {
    this.#options.turns.take(this.#sender, job);
  }

  #inOrder(report: () => void): void {
    if (this.#held.length === 0) this.inTurn(report);
    else this.#held.push(() => this.inTurn(report));
  }

  #accountOfChange({ id, to, version }: Extract<GossipEvent, { kind: 'memberChanged' }>): Account {
    if (to !== undefined) return this.#accountOf(id);
    const directives = this.#options.driver.core?.directives;
    const cause = directives && removalCause(directives, id, version);
    return cause === undefined ? {} : { cause };
  }

  #report(event: GossipEvent, account?: Account): void {
    const { metrics, clock, driver, bootstrap, absent, peers, signing } = this.#options;
    const { kind } = event;
    const now = clock().wall;
    if (kind === 'joinFailed' && absent.isObsolete(event.target)) {
      absent.noteFailedJoin(event.target);
      return;
    }
    // A join names no peer. If nobody is expected at its address, it counts like a call to a dead member.
    const isFutileJoin = kind === 'handshakeFailed' && event.peer === undefined && absent.isAbsent(event.address);
    recordGossipEvent(metrics, isFutileJoin ? { ...event, isReconnect: true } : event);
    bootstrap.noteEvent(event);
    peers.noteEvent(event);
    const record = kind === 'memberChanged' ? driver.core?.record(event.id) : undefined;
    const metadata = record && this.#inForce(record);
    const expiresAt = record && signing?.verifier.validityOf(record.id)?.to;
    const changes = this.journal.note(event, now, metadata, expiresAt, account);
    if (changes !== undefined) this.#log(event, changes, account);
  }

  #reportMaintenance(id: NodeId, account: Account): void {
    const { clock, driver } = this.#options;
    const now = clock().wall;
    const member = driver.core?.member(id, now);
    const metadata = member && this.#inForce(member);
    if (member === undefined || metadata === undefined) return;
    const { address, state, left, version } = member;
    const event = { kind: 'memberChanged', id, address, from: state, to: state, left, version } as const;
    const changes = this.journal.noteMaintenance(event, now, metadata, account);
    if (changes.length > 0) this.#log(event, changes, account);
  }

  /** Returns a member's metadata, with the maintenance that is in force. */
  #inForce({ id, metadata }: { readonly id: NodeId; readonly metadata: Uint8Array }): NodeMetadata | undefined {
    const published = validMetadataOf(metadata);
    return published && withMaintenance(published, this.#news.reasonOf(id));
  }
}

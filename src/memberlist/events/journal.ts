import { type NodeId, nodeId, type UnixMillis, type Version } from '../../base/brands.ts';
import type { NodeMetadata } from '../../base/metadata.ts';
import type { GossipEvent } from '../../gossip/contract/event.ts';
import { type Facts, type FieldChange, fieldChanges } from './field-changes.ts';

/** How many entries the journal keeps. That covers some hours of an active mesh, and fits on one page. */
export const JOURNAL_CAPACITY = 200;

/** A member with more entries than this makes room in a full journal. That is enough for one outage. */
const SHARE = 10;

/**
 * The start and the end of an outage stay for this long, even beyond the capacity. Followers poll the journal, and more
 * members than it holds can fail between two requests.
 */
const OUTAGE_KEPT_MS = 600_000;
const MAX_OUTAGES_KEPT = 4_000;
/**
 * The changes of the first server have this room of their own. They neither push out other entries nor lose one from
 * their middle, so a command can take all earlier ones from the history.
 */
const MAX_FIRST_SERVERS = 50;

/**
 * The most entries per minute for new versions of one member that leave its state unchanged. A member may publish a
 * thousand versions in that time.
 */
const MAX_VERSIONS = 10;
const MINUTE_MS = 60_000;

type MemberChanged = Extract<GossipEvent, { readonly kind: 'memberChanged' }>;
export type StateChange = Pick<MemberChanged, 'from' | 'to' | 'left'>;

/**
 * What has happened to a member, as this node shows it. `renewed`: only its version has increased, as after a quick
 * restart or a refutation. `removed`: it is no longer in the memberlist. `isolated` and `reconnected` are about this
 * node itself.
 */
export type JournalKind =
  | 'joined'
  | 'suspected'
  | 'died'
  | 'left'
  | 'returned'
  | 'changed'
  | 'renewed'
  | 'removed'
  | 'isolated'
  | 'reconnected'
  | 'firstServer'
  | OutageEntry['kind'];

/** A change of the server that clients get first, or of the reason why a fallback is first. */
export interface FirstServerChange {
  /** It is absent if clients get no server. */
  readonly server?: string;
  /** The server that was first until then. It is absent if clients got none. */
  readonly previous?: string;
  /** The kind of the period that begins. */
  readonly choice: string;
  readonly cause: string;
  /** When the change happened, if the limit on reports has kept it back. */
  readonly end?: number;
  /** How many changes were left out before this one. */
  readonly suppressed?: number;
}

/** The start or the end of an outage, or of a time in which a member was unreachable. */
export interface OutageEntry {
  readonly kind: 'outageBegan' | 'outageEnded' | 'unreachable' | 'unreachableEnded';
  readonly id: NodeId;
  /** The kind of an outage. */
  readonly outage?: string;
  readonly cause: string;
  /** How long it lasted. Only an entry that reports the end has this field. */
  readonly seconds?: number;
  /** When it ended, which is some seconds before the entry. */
  readonly end?: number;
  /** If an outage ends only because one of another kind begins, this is that kind. */
  readonly next?: string;
  /**
   * How many earlier outages of this member were left out because it was flapping. An end has this field only if its
   * own start was left out.
   */
  readonly suppressed?: number;
}

/** What the agent says of a member at the moment of a change. Views print it, and derive nothing of their own. */
export interface Account {
  /** This agent has lost contact, and cannot tell whether the member has failed. */
  readonly unjudged?: true;
  /** The cause of the member's ongoing failure, or of its removal. */
  readonly cause?: string | undefined;
}

export interface JournalEntry
  extends Partial<Omit<OutageEntry, 'kind' | 'id' | 'cause'>>,
    Partial<Omit<FirstServerChange, 'cause'>>,
    Account {
  /**
   * The sequence number, which starts at 1 in each process. A gap shows that entries were dropped from the full
   * journal.
   */
  readonly seq: number;
  /** When this node noticed the change. */
  readonly at: UnixMillis;
  readonly kind: JournalKind;
  readonly id: NodeId;
  /** The state that was shown before. It is absent for a new member, and for outages, reachability and isolation. */
  readonly from?: NonNullable<MemberChanged['from']>;
  /** The state that is shown now. It is absent for a removed member, and for outages, reachability and isolation. */
  readonly to?: NonNullable<MemberChanged['to']>;
  /** The member is suspected or dead only because no relay leads to it. */
  readonly orphaned?: true;
  /** Why this node does not reach a member that is now suspected or dead. */
  readonly lastError?: string;
  /** The version of the member's record; absent if the entry is about this node itself. */
  readonly version?: Version;
  /** The changes of the member's address, metadata and certificate. */
  readonly changes: readonly FieldChange[];
}

/** The last recorded address and metadata of a member, and the number of versions recorded in the current minute. */
interface Known {
  readonly facts: Facts;
  readonly since: UnixMillis;
  readonly versions: number;
}

/**
 * The latest changes of the membership, in memory. When the journal is full, a new entry replaces the oldest one. If a
 * member has more than its {@link SHARE}, the member with the most entries loses its oldest instead. So a member that
 * keeps changing does not hide what happened to the others.
 */
export class Journal {
  readonly #self: NodeId;
  readonly #entries: JournalEntry[] = [];
  /** The recent entries about outages, whether or not `#entries` still has them. */
  readonly #outages: JournalEntry[] = [];
  readonly #firstServers: JournalEntry[] = [];
  readonly #known = new Map<NodeId, Known>();
  /** The number of entries of each member that has any. */
  readonly #counts = new Map<NodeId, number>();
  readonly #lastErrorOf;
  readonly #admit;
  #seq = 0;

  /**
   * @param self the node's own id
   * @param admit whether a change of a member is worth reporting
   */
  constructor(
    self: NodeId,
    lastErrorOf?: (id: NodeId) => string | undefined,
    admit: (id: NodeId, change: FieldChange) => boolean = () => true,
  ) {
    this.#admit = admit;
    this.#self = self;
    this.#lastErrorOf = lastErrorOf;
  }

  /** All entries, oldest first. */
  entries(): readonly JournalEntry[] {
    return [...new Set([...this.#outages, ...this.#firstServers, ...this.#entries])].toSorted((a, b) => a.seq - b.seq);
  }

  /**
   * Adds an entry if the event changes the membership.
   *
   * @param metadata current metadata of the member in the event; undefined if unknown
   * @returns the changed fields of the new entry, or undefined if all that has changed is not worth reporting
   */
  note(
    event: GossipEvent,
    at: UnixMillis,
    metadata: NodeMetadata | undefined,
    certificateExpiresAt?: UnixMillis,
    account: Account = {},
  ): readonly FieldChange[] | undefined {
    if (event.kind === 'memberChanged') {
      const facts = metadata && { address: event.address, metadata, certificateExpiresAt };
      return this.#noteMember(event, at, facts, account);
    }
    if (event.kind === 'isolated' || event.kind === 'reconnected') {
      this.#add({ at, kind: event.kind, id: this.#self, changes: [] });
    }
    return [];
  }

  /**
   * Adds an entry if an administrator's signature has changed the maintenance that is in force. The member's record
   * stays the same then, and the limit on its versions does not apply.
   *
   * @param metadata the member's metadata, with the maintenance that is in force now
   * @returns the changed fields of the new entry
   */
  noteMaintenance(
    event: MemberChanged,
    at: UnixMillis,
    metadata: NodeMetadata,
    account: Account,
  ): readonly FieldChange[] {
    const { id, to: state, version } = event;
    const before = this.#known.get(id);
    if (before === undefined || state === undefined) return [];
    const { serviceMaintenance: _, ...others } = before.facts.metadata;
    const { serviceMaintenance } = metadata;
    const facts = { ...before.facts, metadata: { ...others, ...(serviceMaintenance && { serviceMaintenance }) } };
    this.#known.set(id, { ...before, facts });
    // The last status that a dead agent has published says nothing of its service now.
    const changes = fieldChanges(before.facts, facts).filter(
      ({ field }) => state !== 'DEAD' || field === 'serviceMaintenance',
    );
    const told = accountFor('changed', changes, account);
    if (changes.length > 0) this.#add({ at, kind: 'changed', id, from: state, to: state, ...told, version, changes });
    return changes;
  }

  noteOutage(entry: OutageEntry, at: UnixMillis): void {
    this.#add({ at, ...entry, changes: [] });
  }

  /** The entry is about the server that is first now, or else about the one that was. */
  noteFirstServer(change: FirstServerChange, at: UnixMillis): void {
    this.#seq += 1;
    const id = nodeId(change.server ?? change.previous ?? this.#self);
    this.#firstServers.push({ seq: this.#seq, at, kind: 'firstServer', id, ...change, changes: [] });
    if (this.#firstServers.length > MAX_FIRST_SERVERS) this.#firstServers.shift();
  }

  #noteMember(
    event: MemberChanged,
    at: UnixMillis,
    now: Facts | undefined,
    account: Account,
  ): readonly FieldChange[] | undefined {
    const { id, from, to, version } = event;
    const before = this.#known.get(id);
    // Skip a routine new version, unless the certificate's expiry has changed, which the gossip core does not see.
    if (isMereRenewal(event) && before?.facts.certificateExpiresAt === now?.certificateExpiresAt) return [];
    const isLate = before === undefined || Math.abs(at - before.since) >= MINUTE_MS;
    const versions = isLate ? 0 : before.versions;
    // Skip the entry if the member has reached its limit for this minute. The skipped changes appear in its next entry.
    if (from === to && versions === MAX_VERSIONS) return [];
    const all = before === undefined || now === undefined ? [] : fieldChanges(before.facts, now);
    const changes = all.filter((change) => this.#admit(id, change));
    const isSilent = from === to && all.length > 0 && changes.length === 0;
    if (to === undefined) this.#known.delete(id);
    else if (now !== undefined) {
      this.#known.set(id, {
        facts: now,
        since: isLate ? at : before.since,
        versions: versions + (from === to && !isSilent ? 1 : 0),
      });
    }
    if (isSilent) return undefined;
    const kind = kindOf(event, changes.length > 0);
    if (kind === undefined) return [];
    const states = { ...(from === undefined ? {} : { from }), ...(to === undefined ? {} : { to }) };
    const lastError = kind === 'suspected' || kind === 'died' ? this.#lastErrorOf?.(id) : undefined;
    const cause = lastError === undefined ? {} : { lastError };
    const contact = event.isOrphan === true ? { orphaned: true as const } : cause;
    this.#add({ at, kind, id, ...states, ...contact, ...accountFor(kind, changes, account), version, changes });
    return changes;
  }

  #add(fields: Omit<JournalEntry, 'seq'>): void {
    this.#seq += 1;
    const entry = { seq: this.#seq, ...fields };
    this.#keepOutages(entry);
    this.#entries.push(entry);
    this.#count(entry.id, 1);
    if (this.#entries.length <= JOURNAL_CAPACITY) return;
    const most = Math.max(...this.#counts.values());
    const leastUseful = most > SHARE ? this.#entries.findIndex(({ id }) => this.#counts.get(id) === most) : 0;
    for (const { id } of this.#entries.splice(leastUseful, 1)) this.#count(id, -1);
  }

  #keepOutages(latest: JournalEntry): void {
    const outages = this.#outages;
    if (latest.outage !== undefined) outages.push(latest);
    const isOld = ({ at }: JournalEntry): boolean => Math.abs(latest.at - at) > OUTAGE_KEPT_MS;
    while (outages[0] !== undefined && (outages.length > MAX_OUTAGES_KEPT || isOld(outages[0]))) outages.shift();
  }

  #count(id: NodeId, change: number): void {
    const count = (this.#counts.get(id) ?? 0) + change;
    if (count === 0) this.#counts.delete(id);
    else this.#counts.set(id, count);
  }
}

/**
 * Returns the part of an account that explains a change. A failure does not explain a new label, and explains a return
 * only if the member publishes that failure with it.
 */
export function accountFor(
  kind: JournalKind | undefined,
  changes: readonly ({ readonly field: string } & { readonly [Part in 'to' | 'cause']?: string | undefined })[],
  { unjudged, cause }: Account,
): Account {
  if (unjudged === true && (kind === 'suspected' || kind === 'died')) return { unjudged };
  const failing = changes.find(({ field, to }) => field === 'service' && to !== 'READY');
  const isWithdrawal = kind === 'changed' ? failing !== undefined : kind === 'returned' && failing?.cause !== undefined;
  return cause !== undefined && (isWithdrawal || kind === 'died' || kind === 'removed') ? { cause } : {};
}

/**
 * Whether an event is only a routine new version that leaves the displayed state unchanged. `isRoutine` alone is not
 * enough, because the core derives it from the records, and such a version can still revive a member that only this
 * node showed as dead.
 */
export function isMereRenewal({ isRoutine, from, to }: MemberChanged): boolean {
  return isRoutine === true && from === to;
}

export function kindOfState({ to, left }: StateChange): JournalKind {
  if (to === 'HEALTHY') return 'returned';
  if (to === 'SUSPECTED_DEAD') return 'suspected';
  return left ? 'left' : 'died';
}

export function kindOf({ from, to, left }: StateChange, changed: boolean): JournalKind | undefined {
  if (to === undefined) return 'removed';
  // A member that is already dead when this node first learns of it gets no entry. A node that joins learns of many
  // such members.
  if (from === undefined) return to === 'DEAD' ? undefined : 'joined';
  if (from !== to) return kindOfState({ to, left });
  if (changed) return 'changed';
  // A new version of a suspect or dead member changes nothing that is shown.
  return to === 'HEALTHY' ? 'renewed' : undefined;
}

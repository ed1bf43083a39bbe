/**
 * The rules of the state Secret: how two states merge, when a write is due, and what is left out if the Secret is full
 * (docs/install/sidecar-options.md).
 */
import type { NodeId, UnixMillis } from '../../base/brands.ts';
import { DAY_MS } from '../../base/duration.ts';
import { REVOCATION } from '../../directives/revocation.ts';
import { type Directive, hashOf } from '../../store/directive.ts';
import { isOutboundAddress } from '../../store/outbound-address.ts';
import { compareRecords, type MemberRecord } from '../../store/record.ts';
import { PRECEDENCE_RULES } from '../../wire/replica-precedence.ts';
import { NO_STATE, type StoredState } from './stored-state.ts';

/** The least time between two writes for changes of members, by all replicas together. */
export const MEMBERS_GAP_MS = 60_000;

/** The key of the outage history in the Secret. */
export const HISTORY_KEY = 'history';
/**
 * If the rest of the Secret is larger, the history is dropped to leave room for the state. Pods of the last release
 * apply the same limit, so they would delete a history that a higher one allowed.
 */
export const MAX_BYTES_BESIDE_HISTORY = 768 << 10;

export type KnownMembers = Pick<StoredState, 'records' | 'localDeaths'>;

/**
 * Merges lists of members, and keeps for each member the record that supersedes the others. A local death (the time at
 * which a node itself judged the member dead) is kept only for the winning version. The earliest time wins, so the
 * order of the sources does not matter.
 */
export function mergeMembers(...sources: readonly KnownMembers[]): KnownMembers {
  const winners = new Map<NodeId, MemberRecord>();
  for (const record of sources.flatMap(({ records }) => records)) {
    const held = winners.get(record.id);
    if (held === undefined || compareRecords(record, held) > 0) winners.set(record.id, record);
  }
  const localDeaths = new Map<NodeId, UnixMillis>();
  for (const source of sources) {
    for (const { id, version } of source.records) {
      const diedAt = source.localDeaths.get(id);
      const isEarliest = diedAt !== undefined && diedAt <= (localDeaths.get(id) ?? diedAt);
      if (isEarliest && winners.get(id)?.version === version) localDeaths.set(id, diedAt);
    }
  }
  return { records: [...winners.values()], localDeaths };
}

export interface WriteOccasion {
  readonly self: NodeId;
  /** The time since the last write of any replica. */
  readonly ageMs: number;
  /** Whether this is the last write before the agent stops. The next pod may never learn what this write leaves out. */
  readonly isLast: boolean;
}

/**
 * Whether the Secret must be written. Only what the Secret lacks is a reason to write. If its extra content were a
 * reason too, replicas with different keys would undo each other's writes.
 */
export function isWriteDue(next: StoredState, stored: StoredState, { self, ageMs, isLast }: WriteOccasion): boolean {
  const directives = new Set(stored.directives.map(identityOf));
  if (next.extension !== stored.extension || next.directives.some((each) => !directives.has(identityOf(each))))
    return true;
  const addressesIn = ({ records, peers }: StoredState): readonly string[] => [
    ...records.flatMap(({ id, address }) => (id === self ? [] : [address])),
    ...peers,
  ];
  const addresses = new Set(addressesIn(stored));
  const hasNewAddress = addressesIn(next).some((address) => !addresses.has(address));
  if (ageMs < MEMBERS_GAP_MS) return hasNewAddress && (isLast || addresses.size === 0);
  const records = new Map(stored.records.map((record) => [record.id, record]));
  const hasChanged = (record: MemberRecord): boolean => {
    const before = records.get(record.id);
    return before === undefined || differsForLong(record, before);
  };
  const hasNewDeath = next.localDeaths.keys().some((id) => !stored.localDeaths.has(id));
  return hasNewAddress || hasNewDeath || next.records.some(hasChanged) || ageMs >= DAY_MS;
}

/** The identity includes the signature, so that a directive whose signature was damaged is written again. */
function identityOf(directive: Directive): string {
  return hashOf(directive) + Buffer.from(directive.signature).toString('hex');
}

/**
 * Whether two records of a member differ in a lasting way that is worth a write. Versions, suspicions and the results
 * of checks are transient, and do not count. The certificate counts, because a new one makes peers refuse its
 * predecessor.
 */
function differsForLong(one: MemberRecord, other: MemberRecord): boolean {
  return (
    (one.state === 'DEAD') !== (other.state === 'DEAD') ||
    one.forgotten !== other.forgotten ||
    !hasSameCertificate(one, other) ||
    PRECEDENCE_RULES.differing('settings', one.metadata, other.metadata).length > 0
  );
}

export function hasSameCertificate(one: MemberRecord, other: MemberRecord): boolean {
  const none = new Uint8Array();
  return Buffer.compare(one.proof?.certificate ?? none, other.proof?.certificate ?? none) === 0;
}

export interface StateChoice {
  readonly state: StoredState;
  /** What this choice leaves out, as a part of a sentence. */
  readonly lacks?: string;
}

/**
 * Returns the full state and then ever smaller subsets, so that the caller can store the first that fits. The sign-in
 * policy and the blocks are dropped together, because the policy alone would admit blocked users.
 *
 * @param keys `policy.keys`
 */
export function choicesOf(state: StoredState, self: NodeId, keys: readonly string[]): readonly StateChoice[] {
  const isObeyed = ({ signer }: Directive): boolean => keys.includes(signer);
  const directives = state.directives.filter((each) => isObeyed(each) || each.kind === REVOCATION);
  const revocations = directives.filter(({ kind }) => kind === REVOCATION);
  const reachable = state.records.filter(
    ({ id, forgotten, address }) => id !== self && !forgotten && !isOutboundAddress(address),
  );
  const peers = [...new Set([...reachable.map(({ address }) => address), ...state.peers])];
  const least = { ...NO_STATE, extension: state.extension, peers };
  const lacks = 'all but revocations, removals, the renewal and addresses';
  return [
    { state },
    { state: { ...state, directives }, lacks: 'changes signed by keys that this agent does not trust' },
    { state: { ...least, directives }, lacks: 'the memberlist' },
    { state: { ...least, directives: revocations }, lacks },
    { state: { ...least, directives: revocations.filter(isObeyed) }, lacks },
  ];
}

import { isVersion, type Millis, type NodeId, type UnixMillis, type Version } from '../../base/brands.ts';
import { invariant } from '../../base/invariant.ts';
import { type Claim, type HashedClaim, hasOtherMetadata, MemberRecord } from '../../store/record.ts';
import type { Context } from '../contract/context.ts';
import type { Identity, SignablePeriod } from '../contract/input.ts';
import type { ClockDifference, DuplicateId } from '../contract/view.ts';
import { OwnIdDuplicate } from './duplicate-id.ts';

/**
 * The largest random step by which a refutation exceeds the version of another process. It equals 1 s, since versions
 * are milliseconds.
 */
const MAX_STRIDE = 1_000;
/**
 * The largest random step by which a replica's question or answer raises the version. It is random so that two siblings
 * seldom choose the same version.
 */
const NOTE_STRIDE = 64;
/**
 * How far ahead of the clock a version with new settings lies. It is longer than a sibling needs to hear of the new
 * settings.
 */
const SETTINGS_LEAD_MS = 5_000;
/**
 * How far ahead of the clock a version lies that adds or withdraws the service's status `READY`. A sibling that has not
 * heard of it yet, such as a pod that is starting, copies the previous status into its own next version, which must
 * lose. The lead is half of {@link SETTINGS_LEAD_MS}, so that new settings still win by the same margin.
 */
const READINESS_LEAD_MS = SETTINGS_LEAD_MS / 2;

/**
 * What a replica's new version brings, which decides how high the version is. From the lowest to the highest:
 *
 * - `note`: a question or an answer. The version lies just above the held one.
 * - `change`: any other change. The version is the current time.
 * - `readiness`: the service becomes ready, or stops being ready. The version lies a little ahead of the clock.
 * - `settings`: new settings. The version lies further ahead.
 */
export type Weight = 'note' | 'change' | 'readiness' | 'settings';

/**
 * How long a difference between clocks is reported after its last sign. While it lasts, peers refuse the record every
 * few cycles.
 */
const CLOCK_MEMORY_MS = 120_000;
/**
 * A refusal is ignored while the current version is younger than this, because a late response may be about the
 * previous version.
 */
const LATE_MS = 5_000;

/**
 * The age at which a live node replaces its version even without a change. Peers can therefore refuse a much older
 * record, whose tombstone may have expired.
 */
export const RENEW_AFTER_MS = 6 * 3_600_000;

/**
 * This node's own record. Only the node itself raises its version, normally to `max(held + 1, now)`, so that a
 * restarted node has a higher version than before even without a disk (docs/internals/gossip.md, "Records and
 * versions").
 */
export class OwnRecord {
  readonly #context: Context;
  readonly #duplicate = new OwnIdDuplicate();
  #record: MemberRecord;
  #adopted: MemberRecord | undefined;
  /** When this node's current certificate is valid. It is undefined in a mesh without certificates. */
  signable: SignablePeriod | undefined;
  /**
   * Whether this node only follows its member's record, because it may be a copy. It then neither refutes nor renews
   * that record.
   */
  isFollowing: boolean;
  /** The last own version that a peer refused as too far ahead. */
  #refused: Version | undefined;
  /** The last sign that the clock of a peer differs, and when it came. */
  #difference: (ClockDifference & { readonly at: Millis }) | undefined;
  /** The cycle of the last refutation. */
  #refutedIn = -1;
  /** This node's version at the time when it put off a refutation, because it had already made one in that cycle. */
  #unrefuted: Version | undefined;

  /** @param former the version that the previous process had, from the snapshot */
  constructor(context: Context, identity: Identity, former: Version | undefined) {
    this.#context = context;
    this.signable = identity.signable;
    this.isFollowing = context.config.startsFollowing === true;
    // A version from a process whose clock was wrong is ignored.
    const isAhead = former !== undefined && (this.#isAhead(former) || former >= (this.signable?.to ?? Infinity));
    this.#record = firstRecord(identity, this.#time, isAhead ? undefined : former);
  }

  get record(): MemberRecord {
    return this.#record;
  }

  /** Whether another process has published the current record. */
  get hasAdopted(): boolean {
    return this.#record === this.#adopted;
  }

  /**
   * Publishes a new version at the start of a cycle if one is due although nothing has changed: a peer's claim was not
   * refuted yet, or the version is old. Peers refuse records that are much older, because their members may have died
   * long ago (docs/internals/gossip.md, "Dead members and tombstones").
   */
  renew(): MemberRecord | undefined {
    if (this.isFollowing) return undefined;
    const isOutdated = this.#time - this.#record.version >= RENEW_AFTER_MS;
    if (this.#record.left || (!isOutdated && this.#unrefuted !== this.#record.version)) return undefined;
    this.#refutedIn = this.#context.cycle;
    return this.publish();
  }

  /** Another running node with this node's id, if there is one. */
  duplicate(): readonly DuplicateId[] {
    const other = this.#duplicate.address(this.#context.now.monotonic);
    return other === undefined ? [] : [this.#sharedWith(other)];
  }

  /**
   * True if another process has lately published a version with this node's id. Unlike {@link duplicate}, this needs no
   * proof.
   */
  get hasRival(): boolean {
    return this.#duplicate.hasRecentSign(this.#context.now.monotonic);
  }

  get clockDifference(): ClockDifference | undefined {
    if (this.#difference === undefined) return undefined;
    const { peer, isAhead, at } = this.#difference;
    return this.#context.now.monotonic - at < CLOCK_MEMORY_MS ? { peer, isAhead } : undefined;
  }

  /** Notes that this node has refused a peer's own record, because its version is too far ahead of the local clock. */
  refusedVersionOf(peer: NodeId): void {
    this.#difference = { peer, isAhead: false, at: this.#context.now.monotonic };
  }

  /** Publishes a new version, which may have new metadata or announce a graceful leave. */
  publish(changes: { readonly metadata?: Uint8Array; readonly leave?: 'for now' | 'for good' } = {}): MemberRecord {
    const leave = changes.leave !== undefined || this.#record.left;
    const claim: Claim = {
      version: this.#next(this.#record.version),
      state: leave ? 'DEAD' : 'HEALTHY',
      left: leave,
      forgotten: changes.leave === 'for good' || this.#record.forgotten,
      address: this.#record.address,
    };
    this.#record = new MemberRecord(this.#record.id, claim, changes.metadata ?? this.#record.metadata);
    return this.#record;
  }

  /**
   * Publishes a replica's metadata. If a sibling has published at the same time, the version with the greater weight
   * wins.
   */
  publishWith(weight: Weight, metadata: Uint8Array): MemberRecord {
    const held = this.#record.version;
    this.publish({ metadata });
    if (weight === 'change') return this.#record;
    const lead = weight === 'settings' ? SETTINGS_LEAD_MS : READINESS_LEAD_MS;
    const version =
      weight === 'note' ? held + 1 + this.#context.random.below(NOTE_STRIDE) : Math.floor(this.#time) + lead;
    const { from = version, to = version } = this.signable ?? {};
    if (isVersion(version) && version > held && version >= from && version <= to)
      this.#record = this.#withVersion(version);
    return this.#record;
  }

  /** Adopts the record that another process of this member has published. The record keeps its proof. */
  adopt(record: MemberRecord): MemberRecord {
    this.#record = record;
    this.#adopted = record;
    return record;
  }

  /**
   * Refutes what a peer holds of this node if that has a higher version, or the same version with other content
   * (docs/internals/gossip.md, "Refutation").
   *
   * It refutes at most one claim in each cycle, because each new version makes every node broadcast. {@link renew}
   * makes up for a skipped refutation in the next cycle.
   *
   * The claim is refuted even if it is far ahead of the local clock, since the local clock may be the wrong one. If the
   * local clock is right, the peers refuse the refutation, and {@link returnToPresent} follows.
   *
   * @returns the new own record; undefined if nothing was refuted
   */
  answerClaim(claim: HashedClaim, source: NodeId): MemberRecord | undefined {
    if (this.isFollowing) return undefined;
    const own = this.#record;
    const above = claim.version > own.version;
    if (!above && !(claim.version === own.version && this.#differs(claim))) return undefined;
    // Peers have refused this version already, and would refuse a refutation too. The sender's clock is still wrong.
    if (claim.version === this.#refused && claim.state === 'HEALTHY' && this.#isAhead(claim.version)) return undefined;
    if (!isVersion(claim.version + 1)) {
      this.#context.report({ kind: 'recordRefused', reason: 'version_ahead', source, id: own.id });
      return undefined;
    }
    if (above && !this.#mayRefuteOtherProcess(claim)) return undefined;
    if (this.#refutedIn === this.#context.cycle) {
      this.#unrefuted = own.version;
      return undefined;
    }
    this.#refutedIn = this.#context.cycle;
    this.#record = this.#withVersion(this.#next(above ? this.#withRandomStride(claim.version) : claim.version));
    this.#context.report({ kind: 'refuted', version: this.#record.version, of: claim.state });
    return this.#record;
  }

  /**
   * Handles a peer's refusal of this node's version as too far ahead of the peer's clock (docs/internals/gossip.md,
   * "Wrong clocks"). If the version is also too far ahead of the local clock, the node starts again with the current
   * time, which peers accept because they hold an older version. Otherwise the clocks of the two nodes differ, which
   * {@link clockDifference} reports.
   *
   * @returns the new own record; undefined if the version is not too far ahead of the local clock
   */
  returnToPresent(source: NodeId): MemberRecord | undefined {
    if (this.isFollowing) return undefined;
    const { version } = this.#record;
    const { wall, monotonic } = this.#context.now;
    if (!this.#isAhead(version)) {
      if (wall - version < LATE_MS) return undefined;
      this.#difference = { peer: source, isAhead: true, at: monotonic };
      this.#context.report({ kind: 'clockAhead', of: source });
      return undefined;
    }
    this.#difference = undefined;
    this.#refused = version;
    this.#record = this.#withVersion(nextVersion(undefined, this.#time));
    return this.#record;
  }

  /** True if a peer's digest has this node's record with the current version and address. */
  isOwnDigest(claim: Claim | undefined): boolean {
    return claim?.version === this.#record.version && claim.address === this.#record.address;
  }

  /** Returns this node's record with another version. It drops the proof that an adopted record has. */
  #withVersion(version: Version): MemberRecord {
    const { id, state, left, address, metadata } = this.#record;
    return new MemberRecord(id, { version, state, left, address }, metadata);
  }

  #differs(claim: HashedClaim): boolean {
    const { state, left, address, metadataHash } = this.#record;
    const sameClaim = claim.state === state && claim.left === left && claim.address === address;
    return !sameClaim || hasOtherMetadata(claim, metadataHash);
  }

  #isAhead(version: Version): boolean {
    return version > this.#context.latestVersion;
  }

  /**
   * Decides whether to refute a version above the current one. Such a version comes from another process with this id:
   * a previous one, or a running duplicate.
   */
  #mayRefuteOtherProcess(claim: Claim): boolean {
    const { now } = this.#context;
    const verdict = this.#duplicate.round(claim, this.#record.address, now.monotonic);
    if (verdict.report) this.#context.report({ kind: 'duplicateId', ...this.#sharedWith(claim.address) });
    return verdict.answer;
  }

  #sharedWith(other: string): DuplicateId {
    const { id, address } = this.#record;
    return { id, addresses: [...new Set([address, other])] };
  }

  /**
   * Adds a random step to the version of another process. Otherwise two processes whose clocks were set back could
   * choose the same version for different metadata.
   */
  #withRandomStride(version: Version): Version {
    const strode = version + this.#context.random.below(MAX_STRIDE);
    return isVersion(strode) && isVersion(strode + 1) ? strode : version;
  }

  #next(above: Version): Version {
    return nextVersion(above, this.#time);
  }

  /**
   * The time from which a new version is made. It is normally the wall clock, but the start of the certificate's
   * validity while the clock lies outside that period. Peers would drop a version after that period as unsigned, and
   * all versions that follow it, even once the clock is corrected.
   */
  get #time(): UnixMillis {
    const { wall } = this.#context.now;
    const { from = wall, to = wall } = this.signable ?? {};
    return wall >= from && wall <= to ? wall : from;
  }
}

/**
 * The record with which a node starts.
 *
 * @param wall the time of the start
 * @param former the version of the previous process, if known
 */
export function firstRecord(identity: Identity, wall: UnixMillis, former?: Version): MemberRecord {
  const { id, address, metadata } = identity;
  return new MemberRecord(id, { version: nextVersion(former, wall), state: 'HEALTHY', left: false, address }, metadata);
}

/**
 * The next version after `above`. A false claim may have pushed `above` to the highest possible version; then the
 * current time follows.
 */
function nextVersion(above: Version | undefined, wall: UnixMillis): Version {
  const next = (above ?? -1) + 1;
  const version = Math.max(isVersion(next) ? next : 0, Math.floor(wall));
  invariant(isVersion(version), `version ${version} is out of range`);
  return version;
}

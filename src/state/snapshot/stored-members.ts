import type { NodeId } from '../../base/brands.ts';
import { isRevoked } from '../../directives/revocation.ts';
import type { Clock } from '../../driver/clock.ts';
import type { CoreDriver } from '../../driver/core-driver.ts';
import type { NodeDirectives } from '../../driver/directives.ts';
import type { GossipConfig } from '../../gossip/contract/config.ts';
import { isOutdated } from '../../gossip/members/liveness.ts';
import type { MemberRecord } from '../../store/record.ts';
import type { Signing } from '../../transport/signing/signing.ts';
import { ConfirmedClock } from './confirmed-clock.ts';
import { MAX_RECORDS } from './snapshot.ts';
import { type KnownMembers, mergeMembers } from './state-rules.ts';

export interface StoredMembersParts {
  readonly clock: Clock;
  readonly driver: CoreDriver;
  readonly directives: NodeDirectives;
  readonly signing: Signing | undefined;
}

/**
 * Holds the other members that a node has read from storage, until a peer has confirmed its clock. The core drops
 * records that are too old or too far ahead by that clock, and one start with a wrong clock must not erase them.
 */
export class StoredMembers {
  readonly clock: ConfirmedClock;
  readonly #config: GossipConfig;
  readonly #parts: StoredMembersParts;
  #held: KnownMembers = mergeMembers();

  constructor(config: GossipConfig, parts: StoredMembersParts) {
    this.clock = new ConfirmedClock(parts.clock, config);
    this.#config = config;
    this.#parts = parts;
  }

  get records(): readonly MemberRecord[] {
    return this.#held.records;
  }

  /** Whether a peer has confirmed the wall clock. Until then, nothing that is stored may expire by that clock. */
  get isClockConfirmed(): boolean {
    return this.clock.isConfirmed;
  }

  /** Takes verified members from storage, and returns those that the core may be given now. */
  hold(...sources: readonly KnownMembers[]): KnownMembers {
    if (!this.clock.isConfirmed) this.#held = mergeMembers(this.#held, ...sources);
    return mergeMembers(...sources.map((source) => filtered(source, (record) => !this.clock.isAhead(record))));
  }

  /** Adds the held members to those that the core knows, for the next snapshot. */
  complete(known: KnownMembers): KnownMembers {
    const ids = new Set(known.records.map(({ id }) => id));
    const { records, localDeaths } = filtered(this.#held, ({ id }) => !ids.has(id));
    return {
      records: [...known.records, ...records].slice(0, MAX_RECORDS),
      localDeaths: new Map([...known.localDeaths, ...localDeaths]),
    };
  }

  /** Whether a member is held, and was not removed on purpose. */
  keepsStored(id: string): boolean {
    return this.records.some((record) => record.id === id && !this.#wasRemoved(record));
  }

  /** Lets go of the members that were revoked or forgotten. It must be called whenever the directives have changed. */
  dropRemoved(): void {
    this.#held = filtered(this.#held, (record) => !this.#wasRemoved(record));
  }

  /** Notes the change of a member, which may confirm the clock, or replace the held record. */
  memberChanged(id: NodeId): void {
    const { driver, clock } = this.#parts;
    const { core } = driver;
    if (core === undefined) return;
    const member = core.member(id, clock().wall);
    // A node whose clock was corrected publishes a new version, but its peers may not change for hours.
    const looksAtAll = member?.isLocal === true && !this.clock.isConfirmed;
    for (const each of looksAtAll ? core.members(clock().wall) : [member ?? []].flat()) this.clock.compare(each);
    if (this.records.length === 0) return;
    if (this.clock.isConfirmed) this.#release();
    else if (core.record(id)?.forgotten === true) this.dropRemoved();
  }

  /** Whether a stored record has expired, or lies in the future, by a clock that a peer has confirmed. */
  isVoid(record: MemberRecord): boolean {
    const { clock } = this.#parts;
    return this.clock.isConfirmed && (this.clock.isAhead(record) || isOutdated(record, clock().wall, this.#config));
  }

  #wasRemoved(record: MemberRecord): boolean {
    const { driver, directives, signing } = this.#parts;
    if (!record.forgotten && driver.core?.record(record.id)?.forgotten === true) return true;
    return isRevoked(directives.current, record.id) || signing?.verifier.isRevoked(record) === true;
  }

  /** Gives the core the members that it may have dropped before its clock was corrected. */
  #release(): void {
    const { driver } = this.#parts;
    const pending = new Set(driver.core?.pendingMembers().remembered.map(({ id }) => id));
    const { records: remembered, localDeaths } = filtered(
      this.#held,
      (record) => !this.isVoid(record) && !pending.has(record.id) && driver.core?.record(record.id) === undefined,
    );
    this.#held = mergeMembers();
    if (remembered.length > 0) driver.take({ kind: 'snapshotRead', remembered, localDeaths });
  }
}

function filtered({ records, localDeaths }: KnownMembers, keeps: (record: MemberRecord) => boolean): KnownMembers {
  return mergeMembers({ records: records.filter(keeps), localDeaths });
}

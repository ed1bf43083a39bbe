import type { MemberRecord } from '../store/record.ts';
import type { Context } from './context.ts';
import type { FailureDetector } from './failure-detector.ts';
import type { LocalDeaths } from './member-table.ts';
import type { Membership } from './membership.ts';

/** What a snapshot says about other members. */
interface Snapshot {
  readonly remembered?: readonly MemberRecord[];
  readonly localDeaths?: LocalDeaths;
}

/** The members that a node knew before its restart (docs/protocol/membership.md, "Joining"). */
export class Remembered {
  readonly #context: Context;
  readonly #membership: Membership;
  readonly #detector: FailureDetector;
  readonly #records: readonly MemberRecord[];
  readonly #localDeaths: LocalDeaths;

  constructor(context: Context, membership: Membership, detector: FailureDetector, snapshot: Snapshot) {
    this.#context = context;
    this.#membership = membership;
    this.#detector = detector;
    this.#records = snapshot.remembered ?? [];
    this.#localDeaths = snapshot.localDeaths ?? new Map();
  }

  /** Lists the dead members. The others have until the suspicion threshold to appear by themselves. */
  restore(): void {
    this.#membership.restoreDead(this.#records);
    if (this.#records.length === 0) return;
    const { stalenessThreshold, gossipInterval } = this.#context.config;
    this.#context.plan(stalenessThreshold * gossipInterval, { kind: 'recall' });
  }

  /** The records for the next snapshot. */
  toKeep(): readonly MemberRecord[] {
    const { live, tombstones } = this.#membership.table.store;
    const forgotten = [...tombstones.values()].flatMap(({ record }) => (record.forgotten ? [record] : []));
    return [...live.values(), ...forgotten].filter(({ id }) => id !== this.#context.self);
  }

  /** Lists the members that have not appeared. */
  recall(): void {
    this.#detector.recall(this.#records, this.#localDeaths);
  }
}

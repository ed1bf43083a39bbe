import { HOUR_MS } from '../../base/duration.ts';
import type { Clock } from '../../driver/clock.ts';
import type { GossipConfig } from '../../gossip/contract/config.ts';
import type { MemberView } from '../../gossip/contract/view.ts';
import { RENEW_AFTER_MS } from '../../gossip/members/own-record.ts';

/** How far the wall clock may move against the monotonic clock before it needs a new confirmation. */
const MAX_DRIFT_MS = HOUR_MS;

/**
 * Knows whether a peer has confirmed the wall clock, so that stored data may expire by it (docs/internals/gossip.md,
 * "Wrong clocks"). The version of a live member is a recent reading of that member's clock.
 */
export class ConfirmedClock {
  readonly #clock: Clock;
  readonly #maxLeadMs: number;
  /** The wall time minus the monotonic time, at the last confirmation. */
  #offset = Number.NEGATIVE_INFINITY;

  constructor(clock: Clock, { maxVersionLead }: Pick<GossipConfig, 'maxVersionLead'>) {
    this.#clock = clock;
    this.#maxLeadMs = maxVersionLead;
  }

  get isConfirmed(): boolean {
    const { wall, monotonic } = this.#clock();
    return Math.abs(wall - monotonic - this.#offset) <= MAX_DRIFT_MS;
  }

  /** Whether a version lies too far in the future for the core to take it. */
  isAhead({ version }: { readonly version: number }): boolean {
    return version > this.#clock().wall + this.#maxLeadMs;
  }

  /** Compares the clock with the version of a member, if that is a live peer. */
  compare(member: Pick<MemberView, 'isLocal' | 'state' | 'version'>): void {
    const { wall, monotonic } = this.#clock();
    const isRecent = !this.isAhead(member) && wall - member.version <= RENEW_AFTER_MS + this.#maxLeadMs;
    if (!member.isLocal && member.state === 'HEALTHY' && isRecent) this.#offset = wall - monotonic;
  }
}

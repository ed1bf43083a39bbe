import type { SiblingResponse } from './contract.ts';
import { SETTLE_MS, type Siblings } from './siblings.ts';
import type { Timers } from './timers.ts';

/** The call may leave the cluster, and the responder resolves its name. */
const CALL_MS = 2_000;
const INTERVAL_MS = 5_000;
/** The interval while the pod waits for DNS, or a copy misses its original. */
const URGENT_INTERVAL_MS = 1_000;
/** A copy takes over when its original has been silent for this long. One lost call must not be enough. */
const TAKEOVER_MS = 10_000;
/**
 * How long a pod waits if the name lists the responder's address, but nobody responds there. That is a sibling whose
 * calls are blocked, or a pod of the copy that has the same address and is still starting.
 */
const SILENT_POD_MS = 5_000;

/**
 * Whether a pod may speak for its member.
 *
 * - `starting`: its first call is open.
 * - `undecided`: an agent that it does not know has responded, but DNS or another pod is not ready to judge that.
 */
export type PodRole = 'starting' | 'undecided' | 'copy' | 'member';

/** Finds out whether this pod runs in a copy of its cluster (docs/protocol/siblings.md, "Copies"). */
export class CopyCheck {
  readonly #siblings: Siblings;
  readonly #timers: Timers;
  readonly #changed: () => void;
  #role: PodRole = 'starting';
  #ownsAddress = false;
  #startedAt = 0;
  #silentSince: number | undefined;

  constructor(siblings: Siblings, timers: Timers, changed: () => void) {
    this.#siblings = siblings;
    this.#timers = timers;
    this.#changed = changed;
  }

  get role(): PodRole {
    return this.#role;
  }

  start(): void {
    this.#startedAt = this.#timers.now;
    this.#call();
  }

  /** The advertised address has led to this pod or to a sibling, which ends the check for good. */
  noteOwnAddress(): void {
    this.#ownsAddress = true;
    this.#become('member');
  }

  #call(): void {
    if (this.#ownsAddress) return;
    const wasListed = this.#siblings.identity.address !== undefined;
    this.#siblings.callAdvertised(CALL_MS, (there) => {
      if (there === undefined) {
        this.#silentSince ??= this.#timers.now;
        const knowsOriginal = this.#role === 'copy' || this.#role === 'undecided';
        const waits = knowsOriginal && this.#timers.now - this.#silentSince < TAKEOVER_MS;
        this.#next(waits ? this.#role : 'member', waits);
        return;
      }
      this.#silentSince = undefined;
      if (there.relation === 'sibling') this.noteOwnAddress();
      else this.#judge(there, wasListed);
    });
  }

  /** @param wasListed whether the call had the address of this pod, without which the responder cannot judge it */
  #judge(there: SiblingResponse, wasListed: boolean): void {
    this.#siblings.relationOf(there, (relation) => {
      const { identity, addresses } = this.#siblings;
      const isListed = addresses.some((address) => address === there.address);
      const holdMs = isListed && relation === 'unknown' ? SILENT_POD_MS : SETTLE_MS + INTERVAL_MS;
      const mayHold = this.#role !== 'member' && this.#timers.now - this.#startedAt < holdMs;
      const needsTime = !wasListed || (relation === 'unknown' && (!isListed || there.relation === 'foreign'));
      if (relation === 'sibling') this.noteOwnAddress();
      // A known copy also waits through a rollout of the original, whose new pods are not settled.
      else if (this.#role === 'copy') this.#next('copy');
      // A rollout may change the name, or mistype it.
      else if (there.name !== identity.name || !there.isSettled) this.#next('member');
      else if (relation === 'foreign' && there.relation === 'foreign') this.#next('copy');
      else if (mayHold && needsTime) this.#next('undecided', true);
      else this.#next('member');
    });
  }

  #next(role: PodRole, isUrgent = false): void {
    if (this.#ownsAddress) return;
    this.#timers.after(isUrgent ? URGENT_INTERVAL_MS : INTERVAL_MS, () => this.#call());
    this.#become(role);
  }

  #become(role: PodRole): void {
    if (role === this.#role) return;
    this.#role = role;
    this.#changed();
  }
}

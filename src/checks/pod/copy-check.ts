import type { Relation, SiblingResponse } from '../../wire/sibling-messages.ts';
import { SETTLE_MS, type Siblings } from './siblings.ts';
import type { Timers } from './timers.ts';

/**
 * The time limit of a call to the advertised address. It is long because the call may leave the cluster, and the
 * responder makes a DNS query before it responds.
 */
const CALL_MS = 2_000;
const INTERVAL_MS = 5_000;
/** The interval between calls while the pod is undecided, or is a copy whose original does not respond. */
const URGENT_INTERVAL_MS = 1_000;
/**
 * An undecided pod starts to publish when the advertised address has been silent for this long. One lost call must not
 * be enough.
 */
const SILENT_ADDRESS_MS = 10_000;
/**
 * How long a pod waits if the DNS name of the siblings lists the responder's IP address, but nobody responds there.
 * That address belongs to a sibling whose calls are blocked, or to a pod of the copy that has the same address and is
 * still starting.
 */
const SILENT_POD_MS = 5_000;

/**
 * Whether a pod may publish for its member.
 *
 * - `starting`: its first call to the advertised address is still open.
 * - `undecided`: an agent that it does not know has responded, but DNS or another pod is not ready to judge that.
 */
export type PodRole = 'starting' | 'undecided' | 'copy' | 'member';

/**
 * Finds out whether this pod runs in a copy of its cluster, such as a restored backup, by calling the member's
 * advertised address (docs/internals/replicas.md, "Copies").
 */
export class CopyCheck {
  readonly #siblings: Siblings;
  readonly #timers: Timers;
  readonly #changed: () => void;
  #role: PodRole = 'starting';
  #isSilent = false;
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

  /** Whether this is a copy whose original does not respond. Its gossip would keep the lost member alive. */
  get isSilent(): boolean {
    return this.#isSilent;
  }

  get ownsAddress(): boolean {
    return this.#ownsAddress;
  }

  start(): void {
    this.#startedAt = this.#timers.now;
    this.#call();
  }

  /** Notes that the advertised address has led to this pod or to a sibling, which ends the check for good. */
  noteOwnAddress(): void {
    this.#ownsAddress = true;
    this.#become('member');
  }

  #call(): void {
    if (this.#ownsAddress) return;
    const wasListed = this.#siblings.identity.address !== undefined;
    this.#siblings.callAdvertised(CALL_MS, (there) => {
      if (there === undefined) {
        this.#noteSilence();
        return;
      }
      this.#silentSince = undefined;
      const decide = (relation: Relation): void =>
        relation === 'sibling' ? this.noteOwnAddress() : this.#next(this.#judge(there, relation, wasListed));
      if (there.relation === 'sibling') this.noteOwnAddress();
      else this.#siblings.relationOf(there, decide);
    });
  }

  #noteSilence(): void {
    this.#silentSince ??= this.#timers.now;
    const mayWait = this.#role === 'undecided' && this.#timers.now - this.#silentSince < SILENT_ADDRESS_MS;
    this.#next(this.#role === 'copy' || mayWait ? this.#role : 'member');
    if (!this.#isSilent) return;
    // Some pods cannot reach their own load balancer, and a peer's heartbeat arrives at only one of them. So this pod
    // asks whether the address has led to a sibling.
    this.#siblings.callEach((sibling) => {
      if (sibling?.ownsAddress === true) this.noteOwnAddress();
    });
  }

  /** Returns the role of this pod after a response from an agent that is not known as a sibling. */
  #judge(there: SiblingResponse, relation: Relation, wasListed: boolean): PodRole {
    // A known copy also waits through a rollout of the original, whose new pods are not settled.
    if (this.#role === 'copy') return 'copy';
    // A rollout may change or mistype the setting `siblings`, so a responder with another name proves nothing. Nor does
    // one that DNS has listed only briefly.
    if (there.name !== this.#siblings.identity.name || !there.isSettled) return 'member';
    if (relation === 'foreign' && there.relation === 'foreign') return 'copy';
    if (this.#role === 'member') return 'member';
    return this.#timers.now - this.#startedAt < this.#patienceMs(there, relation, wasListed) ? 'undecided' : 'member';
  }

  /**
   * How long after its start a pod waits for the evidence that is missing.
   *
   * @param wasListed whether the call had the address of this pod, without which the responder cannot judge it
   */
  #patienceMs(there: SiblingResponse, relation: Relation, wasListed: boolean): number {
    const isSilentPod = relation === 'unknown' && this.#siblings.addresses.some((each) => each === there.address);
    if (isSilentPod) return !wasListed || there.relation === 'foreign' ? SILENT_POD_MS : 0;
    const awaitsDns = !wasListed || relation === 'unknown';
    return awaitsDns ? SETTLE_MS + INTERVAL_MS : 0;
  }

  #next(role: PodRole): void {
    if (this.#ownsAddress) return;
    const isSilent = role === 'copy' && this.#silentSince !== undefined;
    this.#timers.after(isSilent || role === 'undecided' ? URGENT_INTERVAL_MS : INTERVAL_MS, () => this.#call());
    this.#become(role, isSilent);
  }

  #become(role: PodRole, isSilent = false): void {
    if (role === this.#role && isSilent === this.#isSilent) return;
    this.#role = role;
    this.#isSilent = isSilent;
    this.#changed();
  }
}

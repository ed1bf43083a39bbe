import type { UrlReply } from '../../../platform/net/url-probe.ts';

/** The successes in a row that end a fault. */
const RECOVERY_PASSES = 2;
/**
 * A fault that only a doubt has made count lasts at least this long after its last failure. When a site boots, its
 * agent calls before its server works.
 */
const PROBATION_MS = 5_000;
/** A URL that fails within `AGAIN_MS` of a recovery is held back for `HOLD_MS` after the next one. */
const AGAIN_MS = 60_000;
const HOLD_MS = 30_000;

export interface Fault {
  /** The last reply that has counted as a failure. */
  readonly reply: UrlReply;
  /** Whether the failure counts without a doubt too. Only a success ends such a fault. */
  readonly isFirm: boolean;
}

/**
 * How a fault has come to light. If the member has `reported` it at once, it costs users too little to be worth a hold.
 * If the member `wasOut` anyway, as while it starts, the URL has not failed them at all.
 */
export type Notice = 'found' | 'reported' | 'wasOut';

/** Where the entries of one URL stand: in their place, held back, or last with a fault. All times are monotonic. */
export class Standing {
  fault: Fault | undefined;
  faultSince = 0;
  /** The successes in a row during the fault. */
  passes = 0;
  /** Whether the entry has returned to the list, and its ingress may not send it requests yet. */
  isReturning = false;
  #failedAt = 0;
  #recoveredAt = Number.NEGATIVE_INFINITY;
  #isFlapping = false;
  #wasOut = false;
  #heldUntil = Number.NEGATIVE_INFINITY;

  isHeld(now: number): boolean {
    return this.fault === undefined && (this.isReturning || now < this.#heldUntil);
  }

  /** Begins or continues a fault. */
  fail({ reply, isFirm }: Fault, notice: Notice, now: number): void {
    if (this.fault === undefined) {
      this.faultSince = now;
      this.#isFlapping = notice === 'found' && now - this.#recoveredAt < AGAIN_MS;
      this.#wasOut = notice === 'wasOut';
    }
    this.fault = { reply, isFirm: isFirm || this.fault?.isFirm === true };
    this.#failedAt = now;
    this.passes = 0;
    this.isReturning = false;
  }

  succeed(now: number): void {
    this.isReturning = false;
    if (this.fault === undefined) return;
    this.passes += 1;
    if (this.passes < RECOVERY_PASSES) return;
    this.end();
    if (!this.#wasOut) this.#recoveredAt = now;
    if (this.#isFlapping) this.#heldUntil = now + HOLD_MS;
  }

  /**
   * Takes a reply that cannot count.
   *
   * @param mayEnd whether the doubt that has made a failure count is over
   */
  abstain(mayEnd: boolean, now: number): void {
    this.isReturning = false;
    this.passes = 0;
    if (mayEnd && this.fault?.isFirm === false && now - this.#failedAt >= PROBATION_MS) this.end();
  }

  /** Ends the fault. */
  end(): void {
    this.fault = undefined;
    this.passes = 0;
  }
}

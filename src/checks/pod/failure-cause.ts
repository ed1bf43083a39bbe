import type { ServerFinding } from './contract.ts';

/**
 * How long the public check may go on failing after the server has recovered. The ingress sends requests to the pod
 * only after the kubelet's next probe, which comes every 10 s by default.
 */
const INGRESS_LAG_MS = 20_000;
/** The least time between two changes from the public to the local cause, because each one is published at once. */
const CHANGE_MS = 10_000;

/** The limits that decide whether a failure of the check in the pod is more than a blip. */
export interface Tolerances {
  readonly toleranceMs: number;
  /** The part of the tolerance that a replica spends waiting for its siblings, after it has changed its own status. */
  readonly questionMs: number;
}

/**
 * Decides which of the two checks explains one failure of a service. The latest result alone would mislead: the public
 * check fails for some time after a crash, and a blip of the local check would end the server's use as a last resort.
 */
export class FailureCause {
  #current: ServerFinding;
  /** Whether the server has ever passed the check in the pod. Until then it is starting, which explains nothing. */
  #hasRun: boolean;
  /** When the present run of local failures began. It is undefined while only the public check fails. */
  #localSince: number | undefined;
  /** Whether the failure began in the pod, and the local check has not passed since. */
  #isFirstRun = true;
  /** When the server first passed the check in the pod during this failure, and failed only the public one. */
  #publicSince: number | undefined;
  /** Until this time, a failure of the public check is taken for the aftermath of the local one. */
  #aftermathUntil = Number.NEGATIVE_INFINITY;
  #changedAt = Number.NEGATIVE_INFINITY;
  /** When the check in the pod last failed in another way than by a timeout. */
  #erredAt = Number.NEGATIVE_INFINITY;
  #onlyTimesOut = false;

  /** @param hasRun whether the server has passed a check before this failure */
  constructor(first: ServerFinding, hasRun: boolean) {
    this.#current = first;
    this.#hasRun = hasRun;
  }

  /** The failed check to name as the cause. */
  get current(): ServerFinding {
    return this.#current;
  }

  /**
   * Whether the check in the pod has lately failed only by timeouts. A server that is slow and returns errors by turns
   * does not count, and so causes no stream of versions.
   */
  get onlyTimesOut(): boolean {
    return this.#onlyTimesOut && this.#current.isPublic !== true;
  }

  /** Returns how long ago the server first failed only its public check, or 0 if that is not the cause. */
  publicForMs(now: number): number {
    return this.#current.isPublic === true ? now - (this.#publicSince ?? now) : 0;
  }

  /** Takes each failed check, including the first. `at` is the monotonic time. */
  take(found: ServerFinding, at: number, tolerances: Tolerances): void {
    if (found.isPublic === true) this.#takePublic(found, at);
    else this.#takeLocal(found, at, tolerances);
  }

  /** Takes a check that has passed, but has not ended the failure yet. */
  passed(): void {
    this.#localSince = undefined;
  }

  #takePublic(found: ServerFinding, at: number): void {
    this.#hasRun = true;
    this.#isFirstRun = false;
    this.#publicSince ??= at;
    this.#localSince = undefined;
    if (at >= this.#aftermathUntil) this.#current = found;
  }

  #takeLocal(found: ServerFinding, at: number, { toleranceMs, questionMs }: Tolerances): void {
    if (found.isTimeout !== true) this.#erredAt = at;
    this.#onlyTimesOut = at - this.#erredAt >= CHANGE_MS;
    this.#localSince ??= at;
    const lasted = at - this.#localSince;
    if (this.#current.isPublic === true) {
      // A server that refuses connections serves nobody. Any other failure may be a blip of its health path.
      const isDown = found.status === 'UNREACHABLE' && found.isTimeout !== true;
      const isTolerated = !isDown && lasted < toleranceMs - questionMs;
      if (isTolerated || at - this.#changedAt < CHANGE_MS) return;
      this.#changedAt = at;
    }
    this.#current = found;
    if (this.#hasRun && (this.#isFirstRun || lasted >= toleranceMs)) this.#aftermathUntil = at + INGRESS_LAG_MS;
  }
}

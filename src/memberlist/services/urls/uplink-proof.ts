/**
 * How many failed probes in a row, after the first, must each come with a new sign that the uplink works. One is not
 * enough, because the uplink may have returned while that probe was already lost.
 */
const PROVING_FAILURES = 2;

/** Finds out whether the failures of one URL are its site's, and not those of this agent's uplink. */
export class UplinkProof {
  /** When the last failure ended, and how many in a row came with a working uplink, up to {@link PROVING_FAILURES}. */
  #last: { readonly at: number; readonly count: number } | undefined;

  get isComplete(): boolean {
    return this.#last?.count === PROVING_FAILURES;
  }

  /**
   * Takes a failure that counts. A single one proves nothing.
   *
   * @param isOfSite whether the site has reported the failure itself
   * @param uplinkAt when this agent's uplink has last worked
   */
  add(isOfSite: boolean, uplinkAt: number, now: number): void {
    const before = this.#last;
    if (before === undefined) this.#last = { at: now, count: 0 };
    else if (this.isComplete || isOfSite) this.#last = { at: now, count: PROVING_FAILURES };
    else this.#last = { at: now, count: uplinkAt > before.at ? before.count + 1 : 0 };
  }

  clear(): void {
    this.#last = undefined;
  }
}

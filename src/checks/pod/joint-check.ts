import type { Check, PodTime, PublicResponse } from './contract.ts';
import { PublicCheck, type PublicCheckOptions } from './public-check.ts';

/**
 * Joins the check in the pod and the public check into one. The public check runs on a schedule of its own, and its
 * last finding counts only while the check in the pod passes.
 */
export class JointCheck {
  /** Whether a check has had a result. */
  hasResult = false;
  readonly #time: PodTime;
  readonly #onLocalFailure: () => void;
  /** The check in the pod, and the joint check that was made from it. */
  #checks: { readonly local: Check; readonly joint: Check } | undefined;
  #public: Pick<PublicCheck<PublicResponse>, 'finding' | 'passes' | 'stop'> | undefined;

  /** @param onLocalFailure runs when the check in the pod fails, and so hides the finding of a public check */
  constructor(time: PodTime, onLocalFailure: () => void) {
    this.#time = time;
    this.#onLocalFailure = onLocalFailure;
  }

  get hasPublic(): boolean {
    return this.#public !== undefined;
  }

  /** See {@link PublicCheck.passes}. */
  get passesPublic(): boolean {
    return this.#public?.passes === true;
  }

  /** Returns the joint check for a check in the pod. It is the same function until `local` changes. */
  around(local: Check | undefined): Check | undefined {
    if (local !== this.#checks?.local) this.#checks = local && { local, joint: this.#joined(local) };
    return this.#checks?.joint;
  }

  /** Begins a public check, which replaces an earlier one. */
  startPublic<Result extends PublicResponse>(options: PublicCheckOptions<Result>): void {
    this.removePublic();
    this.#public = new PublicCheck(this.#time, options);
  }

  removePublic(): void {
    this.stop();
    this.#public = undefined;
  }

  /** Ends the requests of the public check. Its last finding stays. */
  stop(): void {
    this.#public?.stop();
  }

  #joined(local: Check): Check {
    return (timeoutMs, done) =>
      local(timeoutMs, (ofLocal) => {
        const found = (ofLocal.status === 'READY' ? this.#public?.finding : undefined) ?? ofLocal;
        this.hasResult ||= found.status !== 'UNKNOWN';
        if (this.hasPublic && ofLocal.status !== 'READY') this.#onLocalFailure();
        done(found);
      });
  }
}

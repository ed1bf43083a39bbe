import type { ApiServerHealth } from '../../base/metadata.ts';
import type { ServiceObservations } from '../../base/service-causes.ts';
import { failedCheckOf } from '../../base/service-causes.ts';
import type { Check, PodRuntime, PublicRequest, PublicResponse } from './contract.ts';
import { Pod } from './pod.ts';
import { PublicCheck } from './public-check.ts';
import type { PodSettings } from './server-checks.ts';

/** What a pod knows about itself that its member's record does not say. The memberlist adds it to the local member. */
export interface PodFindings {
  readonly isCopy: boolean;
  readonly lastCheckFailure: string | undefined;
  /** Whether other pods or a public check may find something else than this pod's check. */
  readonly othersMayDiffer: boolean;
}

/** All that a monitor needs from outside. The agent and the simulator each provide it. */
export interface MonitorRuntime extends Omit<PodRuntime, 'publish'> {
  /**
   * Puts the observations into the node's own metadata. They may be the same as in the last call.
   *
   * @param own the health of this pod's server, which the observations may leave out
   */
  publish(observed: ServiceObservations, own: ApiServerHealth | undefined): void;
}

/**
 * Joins the check in the pod and the public check into one result, gives it to a {@link Pod}, and turns the pod's
 * decisions into the fields to publish. It has no clock or I/O of its own, so the simulator runs it too.
 */
export class PodMonitor {
  readonly pod: Pod;
  readonly #runtime: MonitorRuntime;
  readonly #isReplica: boolean;
  /** The check in the pod, and the joint check that was made from it. */
  #checks: { readonly local: Check; readonly joint: Check } | undefined;
  #public: Pick<PublicCheck<PublicResponse>, 'finding' | 'passes' | 'stop'> | undefined;
  #service: ApiServerHealth | undefined;
  /** The check that the message of that health is about. */
  #failedCheck: string | undefined;
  #hasChecked = false;

  constructor(runtime: MonitorRuntime, settings: PodSettings) {
    this.#runtime = runtime;
    this.#isReplica = settings.isReplica;
    this.pod = new Pod({ ...runtime, publish: (service) => this.#publish(service) }, settings);
  }

  /** Whether the pod knows if its member's service works. That takes a check's result, and a ready sibling's record. */
  get knowsService(): boolean {
    return this.#hasChecked && !this.pod.awaitsRecord;
  }

  /** The findings, or undefined if the pod has nothing to add to the record. */
  get findings(): PodFindings | undefined {
    const { isCopy, failure } = this.pod;
    if (!isCopy && failure === undefined) return undefined;
    return {
      isCopy,
      lastCheckFailure: failure?.message,
      othersMayDiffer: this.#isReplica || this.#public !== undefined,
    };
  }

  /** Whether the pod calls its siblings, and has no working server of its own. */
  get reliesOnCalls(): boolean {
    return this.#runtime.siblings !== undefined && !this.#isReady;
  }

  /** Sets the check in the pod, and how long it may fail. See {@link Pod.configure}. */
  configure(local: Check | undefined, toleranceMs?: number): void {
    if (local === undefined) this.#service = undefined;
    if (local !== this.#checks?.local) this.#checks = local && { local, joint: this.#jointCheck(local) };
    this.pod.configure(this.#checks?.joint, toleranceMs);
  }

  /** Begins a public check, which replaces an earlier one. `onResult` gets each result that counts. */
  startPublicCheck<Result extends PublicResponse>(
    request: PublicRequest<Result>,
    onResult?: (result: Result) => void,
  ): void {
    this.stopPublicCheck();
    this.#public = new PublicCheck(this.#runtime, {
      isReady: this.#isReady,
      request,
      onResult: (result, hasChanged) => {
        onResult?.(result);
        if (hasChanged) this.pod.checkNow();
      },
    });
  }

  stopPublicCheck(): void {
    this.#public?.stop();
    this.#public = undefined;
  }

  /** Stops all checks, and leaves the published fields as they are. */
  stop(): void {
    this.#public?.stop();
    this.pod.stop();
  }

  get #isReady(): boolean {
    return this.#service?.status === 'READY';
  }

  #jointCheck(local: Check): Check {
    return (timeoutMs, done) =>
      local(timeoutMs, (ofLocal) => {
        const found = (ofLocal.status === 'READY' ? this.#public?.finding : undefined) ?? ofLocal;
        this.#hasChecked ||= found.status !== 'UNKNOWN';
        if (this.#public !== undefined && ofLocal.status !== 'READY') this.pod.askSiblings();
        done(found);
      });
  }

  #publish(service: ApiServerHealth | undefined): void {
    // A new time alone is not worth a new version of the record.
    const isUnchanged = service?.status === this.#service?.status && service?.message === this.#service?.message;
    if (!isUnchanged) {
      const { isPublic = false, publicStatus } = this.pod.failure ?? {};
      this.#service = service;
      this.#failedCheck = service?.status === 'READY' ? undefined : failedCheckOf(isPublic, publicStatus);
    }
    // If this pod's server has failed, but a sibling has lost only its ingress, then that is why the member fails. The
    // pods may never see each other's versions, so this one must not take the last resort out of the record.
    const isOnlyOwnFailure = !this.#isReady && this.pod.failure?.isPublic !== true && this.pod.siblingFailsOnlyInPublic;
    const shown = isOnlyOwnFailure ? undefined : this.#service;
    const failsInPublic = service === undefined && this.pod.failure?.isPublic === true;
    const failsOnlyPublicCheck = failsInPublic || isOnlyOwnFailure || undefined;
    const failsOnlyByTimeout = (this.pod.onlyTimesOut && !isOnlyOwnFailure) || undefined;
    const passesPublicCheck = (this.#isReady && this.#public?.passes === true) || undefined;
    this.#runtime.publish(
      {
        service: shown,
        failedCheck: shown && this.#failedCheck,
        failsOnlyPublicCheck,
        failsOnlyByTimeout,
        passesPublicCheck,
      },
      this.#service,
    );
  }
}

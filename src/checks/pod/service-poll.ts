import type { SiblingVerdict } from '../../gossip/contract/input.ts';
import type { SharedRecord } from '../../gossip/contract/view.ts';
import type { SiblingResponse } from '../../wire/sibling-messages.ts';
import type { ServerChecks } from './server-checks.ts';
import { MAX_SIBLINGS, SETTLE_MS, type Siblings } from './siblings.ts';
import type { Timers } from './timers.ts';

/**
 * How many versions of the record a pod remembers, both of those that it has published and of those that it has adopted
 * from other pods.
 */
const MAX_VERSIONS = 32;
/**
 * The time limit of the call to the advertised address before a withdrawal of `READY`. It is short because some
 * networks drop calls to a member's own address.
 */
const ADVERTISED_MS = 400;

type Decided = (verdict: SiblingVerdict) => void;

/** Asks the siblings whether any server still works (docs/internals/replicas.md, "A failing server"). */
export class ServicePoll {
  readonly #siblings: Siblings;
  readonly #checks: ServerChecks;
  readonly #timers: Timers;
  #workingSibling: string | undefined;
  #version: number | undefined;
  #published: readonly number[] = [];
  #adopted: readonly { readonly version: number; readonly at: number }[] = [];
  /**
   * When the advertised address last led to a pod that is neither this one nor a sibling, and so runs at another site.
   */
  #otherSiteAt = Number.NEGATIVE_INFINITY;
  #wasReady: boolean | undefined;
  /**
   * When the record last went back to `READY`. It is reset as soon as the server of this pod or of a sibling works, so
   * it marks a `READY` from an unknown pod.
   */
  #restoredAt = Number.NEGATIVE_INFINITY;

  constructor(siblings: Siblings, checks: ServerChecks, timers: Timers) {
    this.#siblings = siblings;
    this.#checks = checks;
    this.#timers = timers;
  }

  /** The latest versions that this pod has published itself. */
  get published(): readonly number[] {
    return this.#published;
  }

  /** Notes the member's record, and must be called for each of its versions. */
  noteRecord({ version, isAdopted, hasReadyService }: SharedRecord): void {
    // The version that has restored `READY` may never arrive here, because the question of a sibling replaces it at
    // once. So the change of the status is noted too.
    if (hasReadyService && this.#wasReady === false) this.#restoredAt = this.#timers.now;
    if (this.#checks.service === 'ready') this.#restoredAt = Number.NEGATIVE_INFINITY;
    this.#wasReady = hasReadyService;
    if (version === this.#version) return;
    this.#version = version;
    if (isAdopted) this.#adopted = [...this.#adopted, { version, at: this.#timers.now }].slice(-MAX_VERSIONS);
    else this.#published = [...this.#published, version].slice(-MAX_VERSIONS);
  }

  /**
   * Polls the siblings once, and passes the verdict to `done`. While the sibling whose server worked last time is still
   * ready, a poll is one call and needs no DNS.
   */
  run(done: Decided): void {
    if (this.#workingSibling === undefined) {
      this.#siblings.resolve((isCurrent) => this.#callAll(isCurrent, done));
      return;
    }
    this.#siblings.call(this.#workingSibling, (response) => {
      if (response?.service === 'ready') this.#vouched(done);
      else {
        this.#workingSibling = undefined;
        this.run(done);
      }
    });
  }

  #vouched(done: Decided): void {
    this.#restoredAt = Number.NEGATIVE_INFINITY;
    done('wait');
  }

  #callAll(isCurrent: boolean, done: Decided): void {
    const called = this.#siblings.addresses.slice(0, MAX_SIBLINGS);
    const failed = new Map<string, SiblingResponse>();
    let open = called.length;
    let isDecided = false;
    const conclude = (): void => (isCurrent && this.#haveAllFailed(failed) ? this.#confirm(failed, done) : done('ask'));
    if (open === 0) conclude();
    for (const address of called) {
      this.#siblings.call(address, (response) => {
        if (isDecided) return;
        open -= 1;
        if (response?.service === 'failed') failed.set(address, response);
        if (response?.service === 'ready') {
          isDecided = true;
          this.#workingSibling = address;
          this.#vouched(done);
        } else if (open === 0) conclude();
      });
    }
  }

  /**
   * Whether the servers of this pod and of all its siblings have failed, and nothing suggests that the member has a pod
   * besides these. A recent version that none of them has published comes from a pod that DNS lacks and whose calls are
   * blocked, or from another site.
   */
  #haveAllFailed(failed: ReadonlyMap<string, SiblingResponse>): boolean {
    const { identity, addresses } = this.#siblings;
    const since = this.#timers.now - SETTLE_MS;
    const theirs = new Set([...failed.values()].flatMap(({ versions = [] }) => versions));
    return (
      this.#checks.service === 'failed' &&
      identity.isSettled &&
      Math.max(this.#otherSiteAt, this.#restoredAt) < since &&
      addresses.every((address) => failed.has(address)) &&
      this.#adopted.every(({ version, at }) => at < since || theirs.has(version))
    );
  }

  /**
   * Whether a sibling has published a version that has not arrived here yet, and that lies ahead of the clock, as one
   * with new settings does. That version would replace a withdrawal and bring `READY` back, so the pod waits for it.
   */
  #wouldLose(failed: ReadonlyMap<string, SiblingResponse>): boolean {
    const beaten = Math.max(this.#version ?? 0, this.#timers.wall);
    return failed.values().some(({ versions = [] }) => (versions.at(-1) ?? 0) > beaten);
  }

  /**
   * Makes the last checks before a withdrawal: it calls the advertised address, and checks the pod's own server again.
   * An idle site publishes nothing, so after a migration only that address shows that the member has another site.
   */
  #confirm(failed: ReadonlyMap<string, SiblingResponse>, done: Decided): void {
    const decide = (there?: SiblingResponse): void => {
      const pods = [this.#siblings.identity, ...failed.values()];
      if (there !== undefined && pods.every(({ instance }) => instance !== there.instance))
        this.#otherSiteAt = this.#timers.now;
      this.#checks.confirm((own) => {
        const withdraws = own === 'failed' && this.#haveAllFailed(failed) && !this.#wouldLose(failed);
        done(withdraws ? 'withdraw' : 'ask');
      });
    };
    if (this.#siblings.network.isReachable) this.#siblings.callAdvertised(ADVERTISED_MS, decide);
    else decide();
  }
}

import type { UnixMillis } from '../base/brands.ts';
import type { ApiServerHealth } from '../base/metadata.ts';
import { type CheckResult, SteadyHealth } from '../base/steady-health.ts';
import type { PodService } from './contract.ts';

/** The time that the server has for its first pass. Kubernetes pulls its image only after the sidecar has started. */
const START_MS = 120_000;
export const DEFAULT_TOLERANCE_MS = 10_000;
/** How long the record stays `READY` while a replica waits for the answer to its question. */
const QUESTION_MS = 10_000;
/** Passes in a row that end a failure, so that a server that mostly fails does not count as ready. */
const RECOVERY_PASSES = 3;
/** A published failure takes its cause from one check in this time, since each new cause is a version. */
const CAUSE_MS = 10_000;
/** `--drain-timeout` is 5 s below the grace period of the pod, and the kubelet needs a moment to signal the sidecar after that. */
const AFTER_DRAIN_MS = 7_000;

/**
 * The health of the service to publish. The agent gets its signal only after the server has ended, so it cannot tell a server that drains
 * from one that has failed. It therefore withdraws `READY` early, and reports a failure only when the pod would have been killed.
 */
export class SteadyServiceHealth {
  /** Checks must fail for this long before `READY` is withdrawn, so that a lost request changes nothing. */
  toleranceMs = DEFAULT_TOLERANCE_MS;
  readonly #stopMs: number;
  /** The part of the tolerance that passes in a question to the siblings. */
  readonly #questionMs: number;
  #isPastTolerance = false;
  #current: ApiServerHealth | undefined;
  #hasPassed = false;
  #passes = 0;
  #causeAt = 0;
  /** The checks that have failed since the service was last `READY`. */
  #failing: { readonly at: number; readonly health: SteadyHealth } | undefined;

  constructor(drainTimeoutMs: number, isReplica: boolean) {
    this.#questionMs = isReplica ? QUESTION_MS : 0;
    this.#stopMs = drainTimeoutMs + AFTER_DRAIN_MS;
  }

  get forSiblings(): PodService {
    if (this.#current?.status === 'READY') return 'ready';
    return this.#isPastTolerance && this.#passes === 0 ? 'failed' : 'unsure';
  }

  /** Whether the latest results agree with the published health. */
  get isSettled(): boolean {
    if (this.#current === undefined) return false;
    return this.#current.status === 'READY' ? this.#failing === undefined : this.#passes === 0;
  }

  /**
   * @param at monotonic time
   * @returns undefined while the server may be starting or stopping
   */
  take(found: CheckResult, at: number, wall: UnixMillis): ApiServerHealth | undefined {
    this.#passes = found.status === 'READY' ? this.#passes + 1 : 0;
    const isStarting = !this.#hasPassed && this.#current === undefined;
    if (this.#passes === 0) this.#fail(found, at, wall);
    else if (isStarting || this.#passes >= RECOVERY_PASSES) this.#pass(wall);
    // A replica has given up `READY` only to ask its siblings. Three slow passes would outlast that question.
    else if (!this.#isPastTolerance) this.#current ??= { status: 'READY', message: '', since: wall };
    return this.#current;
  }

  #pass(wall: UnixMillis): void {
    this.#hasPassed = true;
    this.#failing = undefined;
    if (this.#current?.status !== 'READY') this.#current = { status: 'READY', message: '', since: wall };
  }

  #fail(found: CheckResult, at: number, wall: UnixMillis): void {
    this.#failing ??= { at, health: new SteadyHealth() };
    const lasted = at - this.#failing.at;
    this.#isPastTolerance = lasted >= this.toleranceMs;
    if (this.#current !== undefined && this.#current.status !== 'READY' && at - this.#causeAt < CAUSE_MS) return;
    this.#causeAt = at;
    const { status, message, since } = this.#failing.health.take(found, wall);
    if (lasted >= (this.#hasPassed ? Math.max(this.#stopMs, this.toleranceMs) : START_MS)) {
      this.#current = { status: status === 'NOT_READY' ? status : 'UNREACHABLE', message, since };
    } else if (lasted >= this.toleranceMs - this.#questionMs) this.#current = undefined;
  }
}

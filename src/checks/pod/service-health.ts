import type { UnixMillis } from '../../base/brands.ts';
import type { ApiServerHealth } from '../../base/metadata.ts';
import { OVERDUE_CAUSE } from '../../base/service-causes.ts';
import { SteadyHealth } from '../../base/steady-health.ts';
import type { PodService, ServerFinding } from './contract.ts';
import { FailureCause } from './failure-cause.ts';

/**
 * The time that the server has to pass its first check. Kubernetes pulls its image only after the sidecar has started.
 */
const START_MS = 120_000;
export const DEFAULT_TOLERANCE_MS = 10_000;
/** How long the record stays `READY` while a replica waits for the answer to its question. */
const QUESTION_MS = 10_000;
/**
 * The number of passed checks in a row that end a failure, so that a server that mostly fails does not count as ready.
 */
const RECOVERY_PASSES = 3;
/**
 * How long the checks must pass before a failure is forgotten. A server that fails sooner, as in a crash loop, gets no
 * new tolerance.
 */
const RECOVERY_MS = 2_000;
/**
 * The least time between two updates of a published failure's cause, because each new cause is a new version of the
 * record. A change from one check to the other does not wait, because it decides whether the server is a last resort.
 */
const CAUSE_MS = 10_000;
/**
 * The time from the end of `--drain-timeout` until a stopping agent surely has its signal. That timeout is 5 s below
 * the grace period of the pod, and the kubelet needs a moment to signal the sidecar after that.
 */
const AFTER_DRAIN_MS = 7_000;

/** The checks that have failed since the service was last `READY`. */
interface Failing {
  /** When the first one failed, in monotonic time and by the wall clock. */
  readonly at: number;
  readonly since: UnixMillis;
  readonly cause: FailureCause;
  /** Steadies the status and the message of the check that is the cause. */
  health: SteadyHealth;
  /** Whether a check has failed again after one had passed. */
  hasRelapsed?: boolean;
}

/**
 * Turns the results of checks into the health of the service to publish. The agent gets its signal only after the
 * server has ended, so it cannot tell a server that drains from one that has failed. It therefore withdraws `READY`
 * early, and reports a failure only when the pod would have been killed.
 */
export class SteadyServiceHealth {
  /** Checks must fail for this long before `READY` is withdrawn, so that a lost request changes nothing. */
  toleranceMs = DEFAULT_TOLERANCE_MS;
  /**
   * When the member's service began to fail, if another agent says that it fails. A restart must not clear that
   * failure, so the server then gets no time to start.
   */
  memberFailingSince: UnixMillis | undefined;
  /**
   * Whether this pod has seen its member's service `READY`. The ingress then needs no time to start, so a rollout does
   * not hide its failure.
   */
  hasMemberWorked = false;
  readonly #stopMs: number;
  /**
   * The part of the tolerance that a replica spends waiting for the answer to its question. It is 0 for a single agent.
   */
  readonly #questionMs: number;
  #isPastTolerance = false;
  #isOutdated = false;
  #current: ApiServerHealth | undefined;
  #hasPassed = false;
  /** Whether the server has neither passed a check nor used up its time to start. */
  #isStarting = true;
  #passes = 0;
  /** When the first of those passes came. */
  #passingSince = 0;
  #causeAt = 0;
  #failing: Failing | undefined;

  constructor(drainTimeoutMs: number, isReplica: boolean) {
    this.#questionMs = isReplica ? QUESTION_MS : 0;
    this.#stopMs = drainTimeoutMs + AFTER_DRAIN_MS;
  }

  get forSiblings(): PodService {
    if (this.#current?.status === 'READY') return 'ready';
    return this.#isPastTolerance && this.#passes === 0 ? 'failed' : 'unsure';
  }

  /** The failed check that explains why the server is not ready, or is in doubt. */
  get failure(): ServerFinding | undefined {
    const hasRecovered = this.#passes > 0 && this.#current?.status === 'READY';
    return hasRecovered ? undefined : this.#failing?.cause.current;
  }

  /** See {@link FailureCause.onlyTimesOut}. */
  get onlyTimesOut(): boolean {
    return this.#current?.status !== 'READY' && this.#failing?.cause.onlyTimesOut === true;
  }

  /**
   * Whether a server that was out has begun to pass, so that the next check need not wait. After a recovery that did
   * not last, the checks keep their interval.
   */
  get isRecovering(): boolean {
    return this.#current?.status !== 'READY' && this.#passes > 0 && this.#failing?.hasRelapsed !== true;
  }

  /** Whether no check has had a result since {@link outdate}. */
  get isOutdated(): boolean {
    return this.#isOutdated;
  }

  /**
   * Doubts `READY` after the agent was frozen. The server may have failed long ago, and the mesh may have dropped it.
   * So the next check decides, without a tolerance.
   */
  outdate(): void {
    this.#isOutdated = true;
    if (this.#current?.status !== 'READY') return;
    this.#isPastTolerance = false;
    this.#current = this.#doubted('its agent was paused');
  }

  /**
   * @param found has the status `UNKNOWN` if the check has no result yet
   * @param at monotonic time
   * @returns undefined while the server may be starting or stopping
   */
  take(found: ServerFinding, at: number, wall: UnixMillis): ApiServerHealth | undefined {
    if (found.status === 'UNKNOWN') return this.#current;
    if (this.#isOutdated && found.status !== 'READY' && this.#current?.status === 'READY') this.#current = undefined;
    this.#isOutdated = false;
    if (this.#failing !== undefined && this.#passes > 0 && found.status !== 'READY') this.#failing.hasRelapsed = true;
    this.#passes = found.status === 'READY' ? this.#passes + 1 : 0;
    if (this.#passes === 1) this.#passingSince = at;
    if (this.#passes > 0 && this.#current?.status === 'READY') this.#current = { ...this.#current, message: '' };
    if (this.#passes > 0) this.#failing?.cause.passed();
    if (this.#passes === 0) this.#fail(found, at, wall);
    else if (this.#isStarting || this.#passes >= RECOVERY_PASSES) this.#pass(at, wall);
    // Within the tolerance, a replica has given up `READY` only to ask its siblings. One pass restores it, because
    // three slow passes would outlast that question.
    else if (!this.#isPastTolerance) this.#current ??= { status: 'READY', message: '', since: wall };
    return this.#current;
  }

  /**
   * The health to publish while a check takes far longer than usual. Such a check raises a doubt, unless the tolerance
   * was raised, but it has not failed. So it changes no state here, and the doubt ends with the check.
   */
  get whileOverdue(): ApiServerHealth | undefined {
    const isDoubted = this.#current?.status === 'READY' && this.toleranceMs <= QUESTION_MS;
    return isDoubted ? this.#doubted(OVERDUE_CAUSE) : this.#current;
  }

  get current(): ApiServerHealth | undefined {
    return this.#current;
  }

  /**
   * Returns the health that makes readers test the URL. For a replica that is undefined, so that it asks its siblings.
   * A single agent has no siblings, so its `READY` carries the first cause as its message.
   */
  #doubted(message: string): ApiServerHealth | undefined {
    if (this.#questionMs > 0) return undefined;
    return this.#current?.message === '' ? { ...this.#current, message } : this.#current;
  }

  #pass(at: number, wall: UnixMillis): void {
    if (this.#isStarting || at - this.#passingSince >= RECOVERY_MS) this.#failing = undefined;
    this.#hasPassed = true;
    this.#isStarting = false;
    if (this.#current?.status !== 'READY') this.#current = { status: 'READY', message: '', since: wall };
  }

  #fail(found: ServerFinding, at: number, wall: UnixMillis): void {
    this.#failing ??= { at, since: wall, cause: new FailureCause(found, this.#hasPassed), health: new SteadyHealth() };
    const { cause, since } = this.#failing;
    const lasted = at - this.#failing.at;
    this.#isPastTolerance = lasted >= this.toleranceMs;
    const wasPublic = cause.current.isPublic;
    cause.take(found, at, { toleranceMs: this.toleranceMs, questionMs: this.#questionMs });
    const isPublished = this.#current !== undefined && this.#current.status !== 'READY';
    if (cause.current.isPublic !== wasPublic) this.#failing.health = new SteadyHealth();
    else if (isPublished && at - this.#causeAt < CAUSE_MS) return;
    this.#causeAt = at;
    const { status, message } = this.#failing.health.take(cause.current, wall);
    const inherited = this.#hasPassed ? undefined : this.memberFailingSince;
    const lastingMs = Math.max(this.#stopMs, this.toleranceMs);
    const isIngressFailing = this.hasMemberWorked && cause.publicForMs(at) >= lastingMs;
    const isLasting = isIngressFailing || lasted >= (this.#hasPassed ? lastingMs : START_MS);
    this.#isStarting &&= !isLasting;
    if (isLasting || inherited !== undefined) {
      this.#current = { status: status === 'NOT_READY' ? status : 'UNREACHABLE', message, since: inherited ?? since };
    } else if (lasted >= this.toleranceMs || this.#current?.status !== 'READY') this.#current = undefined;
    else if (lasted >= this.toleranceMs - QUESTION_MS) this.#current = this.#doubted(message);
  }
}

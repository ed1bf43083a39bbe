import type { UnixMillis } from '../../base/brands.ts';
import type { ApiServerHealth } from '../../base/metadata.ts';
import { OVERDUE_CAUSE } from '../../base/service-causes.ts';
import { SteadyHealth } from '../../base/steady-health.ts';
import type { PodService } from '../../wire/sibling-messages.ts';
import type { ServerFinding } from './contract.ts';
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

/**
 * The state of a pod's server. Only two states have a health to publish.
 *
 * - `starting`: it has passed no check yet, and still has time to.
 * - `ready`: it passes, or its failure is tolerated. A single agent that doubts it gives the cause as the message.
 * - `asking`: a replica doubts it within the tolerance, and asks its siblings. One pass makes it `ready` again.
 * - `withdrawn`: it has lost `READY` although the tolerance is not over, as when the first check after a freeze fails.
 *   One pass makes it `ready` again.
 * - `stopping`: it has failed beyond the tolerance, or the pod shuts down. It may only be draining.
 * - `failing`: it has failed for longer than a start or a stop can take, or since before this pod started.
 */
export type ServerState =
  | { readonly name: 'starting' | 'asking' | 'withdrawn' | 'stopping'; readonly health?: never }
  | { readonly name: 'ready'; readonly health: ApiServerHealth }
  | { readonly name: 'failing'; readonly health: ApiServerHealth };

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
 * Turns the results of checks into a {@link ServerState}. The agent gets its signal only after the server has ended, so
 * it cannot tell a server that drains from one that has failed. It therefore withdraws `READY` early, and reports a
 * failure only when the pod would have been killed.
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
  #state: ServerState = { name: 'starting' };
  #hasPassed = false;
  /**
   * Whether the server has neither passed a check nor used up its time to start. It is `starting` meanwhile, unless it
   * has inherited a failure.
   */
  #hasTimeToStart = true;
  #passes = 0;
  /** When the first of those passes came. */
  #passingSince = 0;
  #causeAt = 0;
  #failing: Failing | undefined;

  constructor(drainTimeoutMs: number, isReplica: boolean) {
    this.#questionMs = isReplica ? QUESTION_MS : 0;
    this.#stopMs = drainTimeoutMs + AFTER_DRAIN_MS;
  }

  get state(): ServerState {
    return this.#state;
  }

  get forSiblings(): PodService {
    if (this.#state.name === 'ready') return 'ready';
    return this.#isPastTolerance && this.#passes === 0 ? 'failed' : 'unsure';
  }

  /** The failed check that explains why the server is not ready, or is in doubt. */
  get failure(): ServerFinding | undefined {
    const hasRecovered = this.#passes > 0 && this.#state.name === 'ready';
    return hasRecovered ? undefined : this.#failing?.cause.current;
  }

  /** See {@link FailureCause.onlyTimesOut}. */
  get onlyTimesOut(): boolean {
    return this.#state.name !== 'ready' && this.#failing?.cause.onlyTimesOut === true;
  }

  /**
   * Whether a server that was out has begun to pass, so that the next check need not wait. After a recovery that did
   * not last, the checks keep their interval.
   */
  get isRecovering(): boolean {
    return this.#state.name !== 'ready' && this.#passes > 0 && this.#failing?.hasRelapsed !== true;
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
    if (this.#state.name !== 'ready') return;
    this.#isPastTolerance = false;
    this.#state = this.#doubted(this.#state.health, 'its agent was paused');
  }

  /**
   * @param found has the status `UNKNOWN` if the check has no result yet
   * @param at monotonic time
   */
  take(found: ServerFinding, at: number, wall: UnixMillis): ServerState {
    if (found.status === 'UNKNOWN') return this.#state;
    if (found.status === 'READY') this.#takePass(at, wall);
    else this.#takeFailure(found, at, wall);
    this.#isOutdated = false;
    return this.#state;
  }

  /**
   * The state to publish while a check takes far longer than usual. Such a check raises a doubt, unless the tolerance
   * was raised, but it has not failed. So it changes no state here, and the doubt ends with the check.
   */
  get whileOverdue(): ServerState {
    const state = this.#state;
    return state.name === 'ready' && this.toleranceMs <= QUESTION_MS
      ? this.#doubted(state.health, OVERDUE_CAUSE)
      : state;
  }

  /**
   * Returns the state that makes readers test the URL of a ready server. A replica asks its siblings. A single agent
   * has none, so its `READY` carries the first cause as its message.
   */
  #doubted(health: ApiServerHealth, message: string): ServerState {
    if (this.#questionMs > 0) return { name: 'asking' };
    return { name: 'ready', health: health.message === '' ? { ...health, message } : health };
  }

  #takePass(at: number, wall: UnixMillis): void {
    this.#passes += 1;
    if (this.#passes === 1) this.#passingSince = at;
    this.#failing?.cause.passed();
    const isTrusted = this.#hasTimeToStart || this.#passes >= RECOVERY_PASSES;
    if (isTrusted) {
      if (this.#hasTimeToStart || at - this.#passingSince >= RECOVERY_MS) this.#failing = undefined;
      this.#hasPassed = true;
      this.#hasTimeToStart = false;
    }
    this.#state = stateAfterPass(this.#state, isTrusted, wall);
  }

  #takeFailure(found: ServerFinding, at: number, wall: UnixMillis): void {
    if (this.#failing !== undefined && this.#passes > 0) this.#failing.hasRelapsed = true;
    this.#passes = 0;
    this.#failing ??= { at, since: wall, cause: new FailureCause(found, this.#hasPassed), health: new SteadyHealth() };
    const { cause, since } = this.#failing;
    const lasted = at - this.#failing.at;
    this.#isPastTolerance = lasted >= this.toleranceMs;
    const wasPublic = cause.current.isPublic;
    cause.take(found, at, { toleranceMs: this.toleranceMs, questionMs: this.#questionMs });
    if (cause.current.isPublic !== wasPublic) this.#failing.health = new SteadyHealth();
    else if (this.#state.name === 'failing' && at - this.#causeAt < CAUSE_MS) return;
    this.#causeAt = at;
    const { status, message } = this.#failing.health.take(cause.current, wall);
    const inherited = this.#hasPassed ? undefined : this.memberFailingSince;
    const isLasting = this.#isLasting(this.#failing, at);
    this.#hasTimeToStart &&= !isLasting;
    if (isLasting || inherited !== undefined) {
      const shown = status === 'NOT_READY' ? status : 'UNREACHABLE';
      this.#state = { name: 'failing', health: { status: shown, message, since: inherited ?? since } };
    } else this.#state = this.#stateInShortFailure(lasted, message);
  }

  /** Whether the checks have failed for longer than a start or a stop of the server can explain. */
  #isLasting(failing: Failing, at: number): boolean {
    const lastingMs = Math.max(this.#stopMs, this.toleranceMs);
    const isIngressFailing = this.hasMemberWorked && failing.cause.publicForMs(at) >= lastingMs;
    return isIngressFailing || at - failing.at >= (this.#hasPassed ? lastingMs : START_MS);
  }

  /** The state after a failed check, while the failure is too short to report. The first line that applies decides. */
  #stateInShortFailure(lasted: number, message: string): ServerState {
    const state = this.#state;
    if (this.#hasTimeToStart) return { name: 'starting' };
    if (this.#isPastTolerance) return { name: 'stopping' };
    // The first check after a freeze gets no tolerance.
    if (this.#isOutdated) return { name: 'withdrawn' };
    if (state.name === 'asking') return state;
    // A failed check never brings `READY` back, even if the tolerance has been raised.
    if (state.name !== 'ready') return { name: 'withdrawn' };
    return lasted >= this.toleranceMs - QUESTION_MS ? this.#doubted(state.health, message) : state;
  }
}

/** @param isTrusted whether the server has passed often enough to end any failure */
function stateAfterPass(state: ServerState, isTrusted: boolean, wall: UnixMillis): ServerState {
  if (state.name === 'ready') return { name: 'ready', health: { ...state.health, message: '' } };
  // Within the tolerance one pass is enough, because three slow passes would outlast a replica's question.
  const isWithinTolerance = state.name === 'asking' || state.name === 'withdrawn';
  if (isTrusted || isWithinTolerance) return { name: 'ready', health: { status: 'READY', message: '', since: wall } };
  return state;
}

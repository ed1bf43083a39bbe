import type { UnixMillis } from '../../base/brands.ts';
import type { PodService } from '../../wire/sibling-messages.ts';
import type { Check, PodRuntime, ServerFinding } from './contract.ts';
import { type ServerState, SteadyServiceHealth } from './service-health.ts';
import type { Timers } from './timers.ts';

const INTERVAL_MS = 1_000;
/** The pause between the checks that confirm a recovery. */
const CONFIRM_MS = 50;
/** A call from a sibling is an alarm if none has come for this long. */
const ALARM_MS = 2_000;
/** How long the response to an alarm waits for a check. The caller asks the whole mesh after half a second. */
const ALARM_WAIT_MS = 200;
export const CHECK_TIMEOUT_MS = 5_000;
/**
 * A check is overdue after this time, plus three times as long as checks have lately taken. So a slow server raises few
 * doubts.
 */
const OVERDUE_MS = 500;
/** The limit for an overdue check depends on this many passed checks. */
const REMEMBERED_CHECKS = 20;
/** The timeout of a repeated check. It is short because a sibling or the shutdown waits for the result. */
const REPEAT_TIMEOUT_MS = 300;
/** The pause between two repeated checks, so that no number of calls can flood the server. */
const REPEAT_PAUSE_MS = 100;
/** An agent counts as having been frozen if a check begins or ends this much later than it must. */
const FROZEN_MS = 4_000;

export interface PodSettings {
  readonly isReplica: boolean;
  readonly drainTimeoutMs: number;
}

type ChecksRuntime = Pick<PodRuntime, 'now' | 'checked'>;

/** Checks the server of this pod at regular intervals, and once more before anybody acts on its failure. */
export class ServerChecks {
  readonly #runtime: ChecksRuntime;
  readonly #timers: Timers;
  readonly #settings: PodSettings;
  readonly #publish: (state: ServerState) => void;
  #health: SteadyServiceHealth;
  /** The configured check. Each change makes a new object, by which a check in progress sees that it is outdated. */
  #target: { readonly check: Check } | undefined;
  /** Cancels the timer of the next regular check. It is undefined while a regular check runs. */
  #cancelNext: (() => void) | undefined;
  /** When the next regular check begins, or the running one ends at the latest. */
  #dueAt = Number.POSITIVE_INFINITY;
  #calledAt = Number.NEGATIVE_INFINITY;
  #hasTimedOut = false;
  /** The durations of the latest checks that have passed. */
  #tookMs: readonly number[] = [];
  /** Whether this replica has given up `READY` only because its check is overdue. */
  #isInDoubt = false;
  #isStopping = false;
  /** The callbacks that wait for the next repeated check. */
  #waiting: ((service: PodService) => void)[] = [];
  #isRepeating = false;
  /** The callbacks that wait for the check that an alarm has brought forward. */
  #alarmed: ((service: PodService) => void)[] | undefined;

  constructor(runtime: ChecksRuntime, timers: Timers, settings: PodSettings, publish: (state: ServerState) => void) {
    this.#runtime = runtime;
    this.#timers = timers;
    this.#settings = settings;
    this.#publish = publish;
    this.#health = new SteadyServiceHealth(settings.drainTimeoutMs, settings.isReplica);
  }

  /**
   * The state of the server according to the regular checks. A stopping pod needs no tolerance, so it counts as
   * `failed`, and {@link confirm} alone decides.
   */
  get service(): PodService {
    if (this.#isStopping) return 'failed';
    return this.#isInDoubt ? 'unsure' : this.#health.forSiblings;
  }

  /**
   * See {@link SteadyServiceHealth.failure}. Only the regular checks count, because a server that is merely slow misses
   * the timeout of a repeated one.
   */
  get failure(): ServerFinding | undefined {
    return this.#health.failure;
  }

  /** See {@link SteadyServiceHealth.onlyTimesOut}. */
  get onlyTimesOut(): boolean {
    return this.#health.onlyTimesOut;
  }

  /** See {@link SteadyServiceHealth.isOutdated}. */
  get isOutdated(): boolean {
    return this.#health.isOutdated;
  }

  /**
   * Sets the check and the tolerance. The status survives a change of the check, as it survives a few failed checks, so
   * that a new path causes no gap.
   */
  configure(check: Check | undefined, toleranceMs: number): void {
    if (this.#isStopping) return;
    const { drainTimeoutMs, isReplica } = this.#settings;
    if (check === undefined) this.#health = new SteadyServiceHealth(drainTimeoutMs, isReplica);
    this.#isInDoubt &&= check !== undefined;
    this.#health.toleranceMs = toleranceMs;
    if (check !== this.#target?.check) this.#restart(check);
  }

  /**
   * Notes a call from a sibling. Servers often fail together, so the first call after a pause is an alarm: it brings
   * the next check forward, and this pod awaits the result before it vouches for its server.
   */
  noteCall(): void {
    const isFirst = this.#timers.now - this.#calledAt > ALARM_MS;
    this.#calledAt = this.#timers.now;
    if (!isFirst || this.service !== 'ready') return;
    if (usualMs(this.#tookMs) < ALARM_WAIT_MS) {
      this.#alarmed ??= [];
      this.#timers.after(ALARM_WAIT_MS, () => this.#endAlarm(false));
    }
    this.hasten();
  }

  /** A pod whose check has not ended in time does not vouch for its server, which may hang like the caller's. */
  #endAlarm(hasChecked: boolean): void {
    const waiting = this.#alarmed ?? [];
    this.#alarmed = undefined;
    for (const done of waiting) {
      if (hasChecked) this.confirm(done);
      else done('unsure');
    }
  }

  /** See {@link SteadyServiceHealth.memberFailingSince}. */
  noteMemberFailure(since: UnixMillis | undefined): void {
    const isNew = since !== undefined && this.#health.memberFailingSince === undefined;
    this.#health.memberFailingSince = since;
    if (isNew && this.service !== 'ready') this.hasten();
  }

  /** See {@link SteadyServiceHealth.hasMemberWorked}. */
  noteMemberReady(): void {
    this.#health.hasMemberWorked = true;
  }

  /**
   * Starts the checks anew if the agent has been frozen, and returns whether it has. A check that began before the
   * freeze does not count. The next one always does, so that an agent with little CPU still gets results.
   */
  noticeFreeze(): boolean {
    const isLate = this.#timers.now - this.#dueAt >= FROZEN_MS;
    // A pod that has never passed has nothing to doubt, and its start may be slow.
    if (!isLate || this.#tookMs.length === 0) return false;
    if (this.#target === undefined || this.#isStopping || this.#health.isOutdated) return false;
    this.#health.outdate();
    this.#restart(this.#target.check);
    this.#publish(this.#health.state);
    return true;
  }

  /** Starts the next regular check now, unless one is running. */
  hasten(): void {
    if (this.#isStopping || this.#cancelNext === undefined || this.noticeFreeze()) return;
    this.#cancelNext();
    this.#check();
  }

  /** Ends the regular checks. */
  stop(): void {
    this.#isStopping = true;
    this.#cancelNext?.();
  }

  /**
   * Passes {@link service} to `done`, but checks the server again before it passes `failed`. Since the last check, the
   * kubelet may have found this server ready and stopped the previous one.
   */
  confirm(done: (service: PodService) => void): void {
    if (this.#alarmed !== undefined) this.#alarmed.push(done);
    else if (this.service === 'failed') {
      this.#waiting.push(done);
      this.#repeat();
    } else done(this.service);
  }

  #repeat(): void {
    if (this.#isRepeating || this.#waiting.length === 0) return;
    this.#isRepeating = true;
    const waiting = this.#waiting.splice(0);
    const end = (hasFailed: boolean): void => {
      this.#timers.after(REPEAT_PAUSE_MS, () => {
        this.#isRepeating = false;
        this.#repeat();
      });
      for (const done of waiting) done(hasFailed || this.service !== 'failed' ? this.service : 'unsure');
    };
    if (this.#target === undefined) end(false);
    // A server that is merely slow misses the short timeout too, so a timeout counts only if the last regular check
    // also timed out.
    else
      this.#target.check(REPEAT_TIMEOUT_MS, ({ status, isTimeout }) =>
        end(isTimeout === true ? this.#hasTimedOut : status !== 'READY'),
      );
  }

  #restart(check: Check | undefined): void {
    this.#cancelNext?.();
    this.#target = check && { check };
    this.#check();
  }

  /**
   * The pause after a regular check. An alarm puts this pod's checks in step with the caller's. Half an interval then
   * moves them midway between those, which halves the time until one of the two pods sees the next change.
   */
  get #pauseMs(): number {
    if (this.#health.isRecovering) return CONFIRM_MS;
    return this.#alarmed === undefined ? INTERVAL_MS : INTERVAL_MS / 2;
  }

  #check(): void {
    const target = this.#target;
    this.#cancelNext = undefined;
    if (target === undefined) return;
    const startedAt = this.#timers.now;
    this.#dueAt = startedAt + CHECK_TIMEOUT_MS;
    const isCurrent = (): boolean => !this.#isStopping && target === this.#target && !this.noticeFreeze();
    const cancelDoubt = this.#timers.after(OVERDUE_MS + 3 * usualMs(this.#tookMs), () => {
      if (!isCurrent()) return;
      this.#isInDoubt ||= this.service === 'ready' && this.#health.whileOverdue.name === 'asking';
      this.#publish(this.#health.whileOverdue);
    });
    target.check(CHECK_TIMEOUT_MS, (found) => {
      cancelDoubt();
      if (!isCurrent()) return;
      const wasInDoubt = this.#isInDoubt;
      this.#isInDoubt = false;
      // The tolerance begins with the first failed check, so the question must begin anew.
      if (wasInDoubt) this.#publish(this.#health.state);
      const { monotonic, wall } = this.#runtime.now();
      this.#hasTimedOut = found.isTimeout === true;
      if (found.status === 'READY') this.#tookMs = [...this.#tookMs, monotonic - startedAt].slice(-REMEMBERED_CHECKS);
      const state = this.#health.take(found, monotonic, wall);
      const pause = this.#pauseMs;
      this.#cancelNext = this.#timers.after(this.#hasTimedOut ? 0 : pause, () => this.hasten());
      this.#dueAt = monotonic + pause;
      this.#publish(state);
      this.#runtime.checked?.(found);
      this.#endAlarm(true);
    });
  }
}

/**
 * Returns how long a check usually takes, which is the second longest duration. The slowest check may have outlasted a
 * hang, and must not hide the next one.
 */
function usualMs(durations: readonly number[]): number {
  const [slowest = 0, secondSlowest = slowest] = durations.toSorted((a, b) => b - a);
  return secondSlowest;
}

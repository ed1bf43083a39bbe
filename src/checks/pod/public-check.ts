import { toApiMessage } from '../../base/metadata.ts';
import { PUBLIC_CAUSE } from '../../base/service-causes.ts';
import type { PodTime, PublicRequest, PublicResponse, ServerFinding } from './contract.ts';
import { Timers } from './timers.ts';

const INTERVAL_MS = 5_000;
/**
 * How soon after the start of a request the next one starts if the first is still pending, or the check has failed.
 * Overlapping them detects a hang as quickly as a 503.
 */
const RETRY_MS = 1_000;
/**
 * The check fails once this many requests in a row have failed, whose starts span `ms`. Meanwhile a request follows a
 * failed one after `gapMs`. That takes many, because the ingress may route every other one to a broken sibling pod.
 */
const FAILURES = { count: 3, ms: 2_000, gapMs: 125 };
/**
 * How long the results must be only inconclusive before they end a failure, because the server may be working again.
 */
const INCONCLUSIVE_MS = 120_000;
/**
 * How long a pod that has not passed the check yet counts as starting. Its ingress often fails until the pod is ready.
 */
const START_MS = 120_000;
/**
 * How many passes in a row it takes until a check that has turned inconclusive counts as passing again. Each change is
 * a new version of the record, and a rate limit comes and goes.
 */
const STEADY_PASSES = 12;
const PENDING: ServerFinding = { status: 'UNKNOWN', message: `${PUBLIC_CAUSE} has not been checked yet` };

export interface PublicCheckOptions<Result> {
  /**
   * Whether the service is already `READY`. If so, it stays ready until the new check fails. Otherwise the check must
   * pass first.
   */
  readonly isReady: boolean;
  readonly request: PublicRequest<Result>;
  /** Called with each result that counts. `hasChanged` says whether the status of the finding has changed. */
  readonly onResult: (result: Result, hasChanged: boolean) => void;
}

/** Requests the server at its public URL, beside the local check (docs/reference/health.md, "The public check"). */
export class PublicCheck<Result extends PublicResponse> {
  /** The result to report in place of a local check that has passed. It is undefined while the public URL works. */
  finding: ServerFinding | undefined;
  /** Whether the URL really works. An inconclusive result leaves the service ready too, but proves nothing. */
  passes = false;
  readonly #options: PublicCheckOptions<Result>;
  readonly #timers: Timers;
  #cancelNext: (() => void) | undefined;
  #failures = 0;
  /** When the first of those failed requests started. */
  #failingSince = 0;
  /** How many results since the last pass were inconclusive. */
  #misses = 0;
  /** How many passes in a row are still needed for {@link passes}. */
  #passesDue = 1;
  #hasReached = false;
  /** When the check last passed, in monotonic time. The results of requests that started earlier are ignored. */
  #passedAt = 0;
  /**
   * How long the last request took, or 0 if it failed. The retry waits that much longer, so that a slow health path is
   * not requested several times at once.
   */
  #tookMs = 0;
  /** Until this time the pod is starting, so an inconclusive result counts as a pass even after failed requests. */
  #startsUntil: number;
  /**
   * The URL's last status before its requests began to fail, if that was inconclusive. Behind a permanent login gate,
   * this is how a working URL responds.
   */
  #usualStatus: number | undefined;
  /** When the first inconclusive result after the last failed request came. */
  #inconclusiveSince: number | undefined;

  constructor(time: PodTime, options: PublicCheckOptions<Result>) {
    this.#options = options;
    this.#timers = new Timers(time);
    this.finding = options.isReady ? undefined : PENDING;
    this.#startsUntil = options.isReady ? 0 : this.#timers.now + START_MS;
    this.#request();
  }

  stop(): void {
    this.#timers.stop();
    this.#passedAt = Number.POSITIVE_INFINITY;
  }

  #requestAfter(ms: number): void {
    this.#cancelNext?.();
    this.#cancelNext = this.#timers.after(ms, () => this.#request());
  }

  #request(): void {
    const startedAt = this.#timers.now;
    this.#requestAfter(RETRY_MS + this.#tookMs);
    this.#options.request((result) => this.#take(result, startedAt));
  }

  #take(result: Result, startedAt: number): void {
    if (startedAt < this.#passedAt) return;
    const before = this.finding;
    this.#hasReached ||= (result.status ?? result.validity) !== undefined;
    if (result.verdict === 'failed') this.#fail(result, startedAt);
    else {
      if (result.verdict === 'passed' || this.#countsAsPass(result)) this.#pass(result);
      else this.#inconclusiveSince ??= this.#timers.now;
      // Return to the normal interval even if an inconclusive result has not ended the failure, because a request every
      // second could keep a rate limit in force.
      this.#tookMs = Math.min(this.#timers.now - startedAt, INTERVAL_MS - RETRY_MS);
      this.#requestAfter(INTERVAL_MS - this.#tookMs);
    }
    this.#notePass(result);
    this.#options.onResult(result, before?.status !== this.finding?.status);
  }

  #notePass({ verdict }: PublicResponse): void {
    const hasPassed = verdict === 'passed';
    this.#misses = hasPassed ? 0 : this.#misses + Number(verdict === 'inconclusive');
    if (hasPassed) {
      this.#passesDue -= 1;
      this.passes ||= this.#passesDue <= 0;
    } else if (!this.passes || this.#misses >= FAILURES.count || this.finding !== undefined) {
      this.passes = false;
      // The end of a failure is published in any case, so its first pass counts.
      this.#passesDue = this.finding === undefined ? STEADY_PASSES : 1;
    }
  }

  /**
   * Whether an inconclusive result counts as a pass. It does unless the check is failing. It ends a failure only while
   * the pod is starting, if it has the URL's usual status, or after {@link INCONCLUSIVE_MS}.
   */
  #countsAsPass({ status }: PublicResponse): boolean {
    const now = this.#timers.now;
    if (this.finding === undefined || this.finding === PENDING || now < this.#startsUntil) return true;
    if (status !== undefined && status === this.#usualStatus) return true;
    return now - (this.#inconclusiveSince ?? now) >= INCONCLUSIVE_MS;
  }

  #pass({ verdict, status }: PublicResponse): void {
    if (verdict === 'passed') this.#usualStatus = undefined;
    // Do not remember an inconclusive status that follows a failed request, because it may be a rate limit that the
    // quick retries have hit.
    else if (this.#failures === 0) this.#usualStatus = status ?? this.#usualStatus;
    this.finding = undefined;
    this.#failures = 0;
    this.#startsUntil = 0;
    this.#passedAt = this.#timers.now;
  }

  #fail({ cause, status }: PublicResponse, startedAt: number): void {
    if (this.#failures === 0) this.#failingSince = startedAt;
    this.#failures += 1;
    this.#tookMs = 0;
    this.#inconclusiveSince = undefined;
    const isLasting = this.#failures >= FAILURES.count && startedAt - this.#failingSince >= FAILURES.ms;
    if (this.finding === undefined && !isLasting) {
      const tookMs = this.#timers.now - startedAt;
      if (tookMs < RETRY_MS) this.#requestAfter(Math.max(0, FAILURES.gapMs - tookMs));
      return;
    }
    const subject = this.#hasReached ? PUBLIC_CAUSE : `${PUBLIC_CAUSE}, which this pod has never reached,`;
    this.finding = {
      status: status === undefined ? 'UNREACHABLE' : 'NOT_READY',
      message: toApiMessage(`${subject} ${cause}`),
      isPublic: true,
      publicStatus: status,
    };
  }
}

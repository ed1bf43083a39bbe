import type { Logger } from 'pino';
import { rawMessageOf } from '../../base/text.ts';
import type { Metrics } from '../../metrics/metrics.ts';
import { codeOf } from '../../platform/files/read.ts';
import { type NextSnapshot, replaceSnapshot } from './replace-snapshot.ts';

/** How long the write is delayed after a change that a restart needs, so that further changes share the write. */
const SOON_MS = 1_000;
/**
 * How long the write is delayed after any other change. Each write contains all members, and among hundreds of members
 * one changes every second.
 */
const LATER_MS = 60_000;
/** Delay before a failed write is retried. */
const RETRY_MS = 10_000;

/** Writes the snapshot after changes, one write at a time. */
export class SnapshotKeeper {
  readonly #directory: string;
  readonly #read: NextSnapshot;
  readonly #logger: Logger;
  readonly #metrics: Metrics;
  #timer: NodeJS.Timeout | undefined;
  /** The monotonic time at which the timer fires. */
  #dueAt = Number.POSITIVE_INFINITY;
  #writing: Promise<void> = Promise.resolve();
  /**
   * Whether a write is queued and has not begun. It will include all changes up to its start, so no second write is
   * queued.
   */
  #isQueued = false;
  /** Why the last write has failed, if it has. */
  #problem: string | undefined;
  #errorCode: string | undefined;
  #closed = false;

  /** @param read returns the snapshot; called at the time of each write */
  constructor(directory: string, read: NextSnapshot, logger: Logger, metrics: Metrics) {
    this.#directory = directory;
    this.#read = read;
    this.#logger = logger;
    this.#metrics = metrics;
  }

  get warnings(): readonly string[] {
    if (this.#problem === undefined) return [];
    return [
      `A restart may lose what this agent knows, because it cannot write to ${this.#directory}: ${this.#problem}.`,
    ];
  }

  /** The code of the error, such as `ENOSPC`, if the last write has failed. */
  get errorCode(): string | undefined {
    return this.#errorCode;
  }

  /** Schedules a write: within a second if a restart needs the change, and else within a minute. */
  changed(isEssential: boolean): void {
    this.#writeIn(isEssential ? SOON_MS : LATER_MS);
  }

  /** Writes the snapshot without delay, for a change that a crash must not undo. */
  writeNow(): void {
    if (!this.#closed) this.#enqueue();
  }

  /** Resolves when the writes that have been started or queued have ended, also with a failure. */
  get written(): Promise<void> {
    return this.#writing;
  }

  /** Writes the snapshot a last time. Later changes are ignored. */
  async close(): Promise<void> {
    this.#closed = true;
    this.#enqueue();
    await this.#writing;
  }

  #writeIn(delay: number): void {
    const dueAt = performance.now() + delay;
    if (this.#closed || dueAt >= this.#dueAt) return;
    clearTimeout(this.#timer);
    this.#dueAt = dueAt;
    this.#timer = setTimeout(() => this.#enqueue(), delay);
  }

  #enqueue(): void {
    clearTimeout(this.#timer);
    this.#dueAt = Number.POSITIVE_INFINITY;
    if (this.#isQueued) return;
    this.#isQueued = true;
    this.#writing = this.#writing.then(async () => this.#write());
  }

  /**
   * Writes the snapshot, and schedules a retry after a failure, so the node keeps running if the disk is full or
   * read-only. Only the first failure and the recovery are logged.
   */
  async #write(): Promise<void> {
    this.#isQueued = false;
    try {
      await replaceSnapshot(this.#directory, this.#read);
    } catch (error) {
      this.#metrics.snapshotWrites.inc({ result: 'failed' });
      const problem = rawMessageOf(error);
      if (this.#problem === undefined) {
        this.#logger.error({ code: 'SNAPSHOT_NOT_WRITTEN', problem }, 'the snapshot cannot be written');
      }
      this.#problem = problem;
      this.#errorCode = codeOf(error) ?? 'unknown error';
      this.#writeIn(RETRY_MS);
      return;
    }
    this.#metrics.snapshotWrites.inc({ result: 'ok' });
    if (this.#problem !== undefined)
      this.#logger.info({ code: 'SNAPSHOT_WRITTEN' }, 'the snapshot can be written again');
    this.#problem = undefined;
    this.#errorCode = undefined;
  }
}

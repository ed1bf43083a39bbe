import type { Logger } from 'pino';
import { rawMessageOf } from '../../base/text.ts';
import type { Metrics } from '../../metrics/metrics.ts';
import { codeOf } from '../../platform/files/read.ts';
import { PassLoop } from '../../platform/timers/pass-loop.ts';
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
  readonly #loop = new PassLoop(async () => this.#write());
  #errorCode: string | undefined;

  /** @param read returns the snapshot; called at the time of each write */
  constructor(directory: string, read: NextSnapshot, logger: Logger, metrics: Metrics) {
    this.#directory = directory;
    this.#read = read;
    this.#logger = logger;
    this.#metrics = metrics;
  }

  get warnings(): readonly string[] {
    const { problem } = this.#loop;
    if (problem === undefined) return [];
    return [`A restart may lose what this agent knows, because it cannot write to ${this.#directory}: ${problem}.`];
  }

  /** The code of the error, such as `ENOSPC`, if the last write has failed. */
  get errorCode(): string | undefined {
    return this.#errorCode;
  }

  /** Schedules a write: within a second if a restart needs the change, and else within a minute. */
  changed(isEssential: boolean): void {
    this.#loop.wakeIn(isEssential ? SOON_MS : LATER_MS);
  }

  /** Writes the snapshot without delay, for a change that a crash must not undo. */
  writeNow(): void {
    this.#loop.wake();
  }

  /** Resolves when the writes that have been started or queued have ended, also with a failure. */
  get written(): Promise<void> {
    return this.#loop.passed;
  }

  /** Writes the snapshot a last time. Later changes are ignored. */
  async close(): Promise<void> {
    this.#loop.wake();
    await this.#loop.finish();
  }

  /**
   * Writes the snapshot, and schedules a retry after a failure, so the node keeps running if the disk is full or
   * read-only. Only the first failure and the recovery are logged.
   */
  async #write(): Promise<undefined> {
    try {
      await replaceSnapshot(this.#directory, this.#read);
    } catch (error) {
      this.#metrics.snapshotWrites.inc({ result: 'failed' });
      const problem = rawMessageOf(error);
      if (this.#loop.problem === undefined) {
        this.#logger.error({ code: 'SNAPSHOT_NOT_WRITTEN', problem }, 'the snapshot cannot be written');
      }
      this.#loop.noteProblem(problem);
      this.#errorCode = codeOf(error) ?? 'unknown error';
      this.#loop.wakeIn(RETRY_MS);
      return;
    }
    this.#metrics.snapshotWrites.inc({ result: 'ok' });
    if (this.#loop.noteProblem(undefined))
      this.#logger.info({ code: 'SNAPSHOT_WRITTEN' }, 'the snapshot can be written again');
    this.#errorCode = undefined;
  }
}

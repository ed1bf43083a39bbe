import { join } from 'node:path';
import type { Logger } from 'pino';
import { HOUR_MS } from '../../base/duration.ts';
import { rawMessageOf } from '../../base/text.ts';
import type { OutageHistory } from '../../memberlist/outages.ts';
import { readHistoryEntry } from '../../node/snapshot/history-entry.ts';
import type { EffectiveConfig } from '../../platform/config/effective.ts';
import { readBytes } from '../../platform/files/read.ts';
import { writeWhole } from '../../platform/files/write.ts';
import { decodeHistory, encodeHistory } from './stored-history.ts';

/** The least time between two writes, by all pods together. */
const WRITE_GAP_MS = 60_000;
/** In a rollout the old pod writes its last history after the new one has started, so a young pod looks more often. */
const YOUNG = { forMs: 180_000, syncMs: 10_000 };
const SYNC_TIMEOUT_MS = 10_000;
const MAX_ATTEMPTS = 3;
const MAX_FILE_BYTES = 1 << 20;
const MAX_SECRET_HISTORY_BYTES = 64 << 10;

/** Reads a stored history. It returns undefined if the store cannot be used now. */
export type HistoryStore = (ended: AbortSignal) => Promise<StoredBytes | undefined>;

interface StoredBytes {
  readonly value: Uint8Array;
  /** With 0 the history must give way. */
  readonly maxBytes: number;
  /** Resolves with false if somebody else has written meanwhile. */
  replace(value: Uint8Array): Promise<boolean>;
}

interface HistoryKeeperOptions {
  readonly history: OutageHistory;
  readonly store: HistoryStore;
  readonly mesh: string;
  /** A restored copy that waits must not record its view as that of the member. */
  readonly mayWrite: () => boolean;
  readonly logger: Logger;
}

/** Keeps the history of outages and one store in step. It has its own requests, so it never delays the state. No failure of it stops the agent. */
export class HistoryKeeper {
  readonly #options: HistoryKeeperOptions;
  readonly #startedAt = performance.now();
  #timer: NodeJS.Timeout | undefined;
  #end = new AbortController();
  #isClosed = false;
  /** The revision of the history that this process has last written. */
  #written = 0;
  #problem: string | undefined;
  #wasDamaged = false;

  constructor(options: HistoryKeeperOptions) {
    this.#options = options;
  }

  /** Must be called when the node runs. */
  start(delayMs = 0): void {
    if (this.#isClosed) return;
    this.#timer = setTimeout(() => void this.#syncAndGoOn(), delayMs).unref();
  }

  async #syncAndGoOn(): Promise<void> {
    await this.#sync(SYNC_TIMEOUT_MS);
    this.start(performance.now() - this.#startedAt < YOUNG.forMs ? YOUNG.syncMs : WRITE_GAP_MS);
  }

  /** Writes a last time. */
  async close(limitMs: number): Promise<void> {
    this.#isClosed = true;
    clearTimeout(this.#timer);
    this.#end.abort();
    await this.#sync(limitMs);
  }

  async #sync(limitMs: number): Promise<void> {
    const [end, isLast] = [new AbortController(), this.#isClosed];
    this.#end = end;
    const timer = setTimeout(() => end.abort(), limitMs);
    try {
      for (let count = 0; count < MAX_ATTEMPTS && !(await this.#attempt(end.signal, isLast)); ) count += 1;
    } catch (error) {
      const problem = rawMessageOf(error);
      if (problem !== this.#problem && isLast === this.#isClosed)
        this.#options.logger.warn({ code: 'HISTORY_NOT_STORED', problem }, 'the history of outages cannot be saved');
      this.#problem = problem;
    } finally {
      clearTimeout(timer);
      end.abort();
    }
  }

  /** Returns false after a conflict. */
  async #attempt(ended: AbortSignal, isLast: boolean): Promise<boolean> {
    const { history, store, mesh, mayWrite, logger } = this.#options;
    // Before its first step a history can adopt nothing, and would replace the stored one with an empty one.
    const entry = history.now === 0 ? undefined : await store(ended);
    const stored = entry && (await decodeHistory(entry.value, mesh));
    if (entry === undefined || stored === 'foreign' || ended.aborted) return true;
    const isDamaged = stored === undefined && entry.value.length > 0;
    if (isDamaged && !this.#wasDamaged)
      logger.warn({ code: 'HISTORY_LOST' }, 'the stored history of outages is damaged, and will be replaced');
    this.#wasDamaged = isDamaged;
    if (stored !== undefined) history.adopt(stored);
    const { revision, now } = history;
    // A time in the future must not postpone all writes.
    const isOld = Math.abs(now - (stored?.until ?? 0)) >= (revision === this.#written ? HOUR_MS : WRITE_GAP_MS);
    // A process that has just started may not know yet that it is a copy.
    const isDue = isLast || (isOld && performance.now() - this.#startedAt >= WRITE_GAP_MS);
    if (!mayWrite() || !(entry.maxBytes === 0 ? entry.value.length > 0 : isDue)) return true;
    if (!(await entry.replace(await encodeHistory(history.toStore(), mesh, entry.maxBytes)))) return false;
    [this.#written, this.#problem] = [revision, undefined];
    return true;
  }
}

/** @param keepsState whether the Secret works and belongs to this mesh */
export function historyStores(config: EffectiveConfig, keepsState: () => boolean): readonly HistoryStore[] {
  const { dataDir, stateSecret: name } = config;
  const inSecret: HistoryStore = async (ended) => {
    const found = await readHistoryEntry(config, ended);
    if (found === undefined) return undefined;
    const { entry, hasRoom } = found;
    const replace = async (value: Uint8Array): Promise<boolean> => {
      const written = keepsState() ? await entry.replace(value) : undefined;
      if (written?.ok === false) throw new Error(written.error.message);
      return written?.value === 'written';
    };
    return { value: entry.value, maxBytes: hasRoom ? MAX_SECRET_HISTORY_BYTES : 0, replace };
  };
  return [...(dataDir === undefined ? [] : [inFolder(dataDir)]), ...(name === undefined ? [] : [inSecret])];
}

function inFolder(folder: string): HistoryStore {
  const path = join(folder, 'history.json.gz');
  return async () => ({
    value: (await readBytes(path, MAX_FILE_BYTES).catch(() => undefined)) ?? Uint8Array.of(),
    maxBytes: MAX_FILE_BYTES,
    replace: async (value) => writeWhole(path, value).then(() => true),
  });
}

/** The two stores for the history of outages: a file in the data folder, and a key of the state Secret. */
import { join } from 'node:path';
import type { EffectiveConfig } from '../../platform/config/effective.ts';
import { readBytes } from '../../platform/files/read-bytes.ts';
import { writeWhole } from '../../platform/files/write.ts';
import { readHistoryEntry } from '../snapshot/history-entry.ts';
import { setAside } from '../snapshot/snapshot.ts';
import type { HistoryReading } from './stored-history.ts';

const MAX_FILE_BYTES = 1 << 20;
const MAX_SECRET_HISTORY_BYTES = 64 << 10;
const TOO_LARGE: HistoryReading = { kind: 'too-large', problem: 'it is too large' };

/** Reads a stored history. It returns undefined if the store is unavailable, which other code reports. */
export type HistoryStore = (ended: AbortSignal) => Promise<StoredBytes | undefined>;

export interface StoredBytes {
  /** The stored bytes, or why they cannot be read. */
  readonly value: Uint8Array | HistoryReading;
  /** The room that the store has for the history. If it is 0, the stored history must be emptied. */
  readonly maxBytes: number;
  /** Tells the user how to empty the store. */
  readonly remedy: string;
  /**
   * Replaces the stored bytes. Resolves with false if nothing was written, as when somebody else has written meanwhile.
   */
  replace(value: Uint8Array): Promise<boolean>;
  /** Moves a file out of the way, and resolves with its new path if that works. */
  setAside?(why: string): Promise<string | undefined>;
}

/** @param keepsState whether the Secret works and belongs to this mesh */
export function historyStores(config: EffectiveConfig, keepsState: () => boolean): readonly HistoryStore[] {
  const { dataDir, stateSecret } = config;
  return [
    ...(dataDir === undefined ? [] : [storeInFolder(dataDir)]),
    ...(stateSecret === undefined ? [] : [storeInSecret(config, keepsState)]),
  ];
}

function storeInSecret(config: EffectiveConfig, keepsState: () => boolean): HistoryStore {
  return async (ended) => {
    const found = await readHistoryEntry(config, ended);
    if (found === undefined) return undefined;
    const { entry, hasRoom } = found;
    return {
      value: entry.value,
      maxBytes: hasRoom ? MAX_SECRET_HISTORY_BYTES : 0,
      remedy: `remove the key "history" from the Secret ${config.stateSecret}`,
      replace: async (value) => {
        const written = keepsState() ? await entry.replace(value) : undefined;
        if (written?.ok === false) throw new Error(written.error.message);
        return written?.value === 'written';
      },
    };
  };
}

export function storeInFolder(folder: string): HistoryStore {
  const path = join(folder, 'history.json.gz');
  return async () => ({
    value: (await readBytes(path, MAX_FILE_BYTES).catch(withoutBytes)) ?? TOO_LARGE,
    maxBytes: MAX_FILE_BYTES,
    remedy: `delete ${path}`,
    replace: async (value) => writeWhole(path, value).then(() => true),
    setAside: async (why) => (await setAside(path, why, new Date())).setAside,
  });
}

/** @throws {Error} if the failure may pass, so that the next sync tries again */
function withoutBytes(error: NodeJS.ErrnoException): StoredBytes['value'] {
  if (error.code === 'ENOENT') return Uint8Array.of();
  if (error.code === 'EACCES') return { kind: 'damaged', problem: error.message };
  throw error;
}

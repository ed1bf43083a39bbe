/**
 * Replaces the snapshot without dropping a directive that another agent has stored. Two agents of one member share the
 * default data folder. They take no lock, because a crash would leave it behind.
 */
import { statSync } from 'node:fs';
import { join } from 'node:path';
import * as z from 'zod';
import { parseJson } from '../../base/json.ts';
import { MAX_BYTES } from '../../platform/files/limits.ts';
import { codeOf } from '../../platform/files/read.ts';
import { readBytes } from '../../platform/files/read-bytes.ts';
import type { Directive } from '../../store/directive.ts';
import { SNAPSHOT_FILE, type Snapshot, STORED_DIRECTIVES, writeSnapshot } from './snapshot.ts';

/** How often a write starts over because another agent has written meanwhile. */
const MAX_ATTEMPTS = 10;
const WITH_DIRECTIVES = z.object({ directives: STORED_DIRECTIVES });

/** Returns the snapshot to write. It must verify the stored directives, and include the valid ones. */
export type NextSnapshot = (stored: readonly Directive[]) => Snapshot | Promise<Snapshot>;

class WrittenMeanwhile extends Error {}

/** @throws {Error} if the snapshot cannot be written, or if it cannot be read and so may hold a directive */
export async function replaceSnapshot(directory: string, next: NextSnapshot): Promise<void> {
  const file = join(directory, SNAPSHOT_FILE);
  for (let attempt = 1; ; attempt += 1) {
    const stamp = stampOf(file);
    const snapshot = await next(await directivesIn(file));
    try {
      return await writeSnapshot(directory, snapshot, () => {
        if (stampOf(file) !== stamp) throw new WrittenMeanwhile(`another agent keeps writing ${file}`);
      });
    } catch (error) {
      if (!(error instanceof WrittenMeanwhile) || attempt === MAX_ATTEMPTS) throw error;
    }
  }
}

async function directivesIn(file: string): Promise<readonly Directive[]> {
  const bytes = await readBytes(file, MAX_BYTES.snapshot).catch((error: unknown) => {
    if (codeOf(error) !== 'ENOENT' && codeOf(error) !== 'ENOTDIR') throw error;
    return undefined;
  });
  return WITH_DIRECTIVES.safeParse(bytes && parseJson(bytes.toString())).data?.directives ?? [];
}

/** Returns a text that changes with each write of a file. It blocks, so that the rename can follow at once. */
function stampOf(file: string): string | undefined {
  try {
    const { ino, mtimeNs, size } = statSync(file, { bigint: true });
    return `${ino}:${mtimeNs}:${size}`;
  } catch {
    return undefined;
  }
}

/** The temporary files of atomic writes. A process that is killed during such a write leaves its file behind. */
import { lstatSync, readdirSync, realpathSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';

const TEMPORARY = /\.muster-(?<writer>[1-9]\d*)-[a-z\d]+\.tmp$/;
/** No write takes this long. An older file is abandoned, even if another process has got its writer's id since. */
const ABANDONED_MS = 600_000;

const swept = new Set<string>();

/**
 * Returns a new path for the temporary file of a target, after {@link deleteLeftovers}. The process id is not enough to
 * make it unique, because containers that share a volume often have the same one.
 */
export function temporaryPathFor(target: string): string {
  deleteLeftovers(dirname(target));
  return `${target}.muster-${process.pid}-${Math.floor(Math.random() * 2 ** 32).toString(36)}.tmp`;
}

/**
 * Deletes the temporary files in a folder whose writer is gone. A process does that once for each folder, before its
 * first write there, so a file with its own id is from an earlier process. Never throws.
 */
export function deleteLeftovers(folder: string): void {
  for (const name of namesAtFirstVisit(folder)) {
    const writer = TEMPORARY.exec(name)?.groups?.['writer'];
    if (writer === undefined) continue;
    const path = join(folder, name);
    try {
      if (!isOtherProcess(Number(writer)) || Date.now() - lstatSync(path).mtimeMs > ABANDONED_MS)
        rmSync(path, { recursive: true });
    } catch {
      // The file is gone already, or belongs to another user.
    }
  }
}

function namesAtFirstVisit(folder: string): readonly string[] {
  try {
    const real = realpathSync(folder);
    if (swept.has(real)) return [];
    swept.add(real);
    return readdirSync(real);
  } catch {
    return [];
  }
}

function isOtherProcess(id: number): boolean {
  try {
    return id !== process.pid && process.kill(id, 0);
  } catch (error) {
    // EPERM means that the process runs as another user.
    return (error as NodeJS.ErrnoException).code === 'EPERM';
  }
}

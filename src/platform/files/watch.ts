import { stat } from 'node:fs/promises';
import { everySecond } from '../timers/every-second.ts';

/**
 * Calls back after one of the files has changed. Polling finds a change however it was made: written in place, renamed
 * over, or through the nested symbolic links with which Kubernetes mounts secrets. It does not keep the process alive.
 *
 * @param since an earlier {@link stampOf} the files. By default, changes count from now
 * @returns a function that stops watching
 */
export function watchFiles(paths: readonly string[], changed: () => void, since?: string): () => void {
  if (paths.length === 0) return () => undefined;
  let known = since;
  let isLooking = false;
  let hasStopped = false;
  const look = async (): Promise<void> => {
    // Skip this poll if the previous one is still running, as can happen on a network file system.
    if (isLooking) return;
    isLooking = true;
    const found = await stampOf(paths);
    isLooking = false;
    const hasChanged = known !== undefined && known !== found;
    known = found;
    if (hasChanged && !hasStopped) changed();
  };
  void look();
  const stop = everySecond(() => void look());
  return () => {
    hasStopped = true;
    stop();
  };
}

/** Returns a text that changes whenever one of the files is written, replaced or removed, or gets other permissions. */
export async function stampOf(paths: readonly string[]): Promise<string> {
  const found = await Promise.all(paths.map(async (path) => stat(path).catch(() => undefined)));
  return found.map((file) => file && [file.mtimeMs, file.ino, file.size, file.mode, file.uid, file.gid]).join(';');
}

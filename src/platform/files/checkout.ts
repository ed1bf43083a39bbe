import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { realPathOf } from './real-path.ts';

/** Returns the root of the Git checkout that a path lies in. It needs no Git, and the path need not exist yet. */
export async function checkoutOf(path: string): Promise<string | undefined> {
  return nearestFolder(await realPathOf(path), (folder) => existsSync(join(folder, '.git')));
}

/** Returns the path itself or the nearest folder above it that is wanted. */
export function nearestFolder(path: string, isWanted: (folder: string) => boolean): string | undefined {
  if (isWanted(path)) return path;
  return dirname(path) === path ? undefined : nearestFolder(dirname(path), isWanted);
}

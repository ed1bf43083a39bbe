import { realpath } from 'node:fs/promises';
import { basename, dirname, join, resolve } from 'node:path';

/** Returns the absolute path of a file without symbolic links. The file and its folders need not exist yet. */
export async function realPathOf(path: string): Promise<string> {
  return realpath(path).catch(async () =>
    dirname(path) === path ? resolve(path) : join(await realPathOf(dirname(path)), basename(path)),
  );
}

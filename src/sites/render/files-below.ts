import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { ExplainedError, printable } from '../../base/text.ts';
import { codeOf, fileErrorReason } from '../../platform/files/read.ts';

const MAX_ENTRIES = 10_000;

/**
 * Lists the files of a folder and its subfolders. Each path is relative, and has slashes on every system. A link counts
 * as a file, and a missing folder as empty.
 *
 * @param remedy what to do if there are too many
 */
export async function filesBelow(folder: string, remedy = 'move those that are yours'): Promise<readonly string[]> {
  const files = [];
  const prefixes = [''];
  for (const prefix of prefixes) {
    const entries = await readdir(join(folder, prefix), { withFileTypes: true }).catch((error: unknown) => {
      if (codeOf(error) === 'ENOENT') return [];
      throw new ExplainedError(`${printable(join(folder, prefix))} cannot be read: ${fileErrorReason(error)}`);
    });
    for (const entry of entries) {
      if (!entry.isDirectory()) files.push(prefix + entry.name);
      else if (entry.name !== '.git') prefixes.push(`${prefix}${entry.name}/`);
    }
    if (files.length + prefixes.length > MAX_ENTRIES)
      throw new ExplainedError(`${printable(folder)} has over ${MAX_ENTRIES} files: ${remedy}`);
  }
  return files;
}

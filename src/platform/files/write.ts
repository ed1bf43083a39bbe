import { access, chmod, constants, open, realpath, rename, rm, stat, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { err, ok, type Result } from '../../base/result.ts';
import { printable, rawMessageOf, short } from '../../base/text.ts';
import { encodeLike } from './encode-text.ts';
import { whenFree } from './in-use.ts';
import { whileLocked } from './lock.ts';
import { codeOf, readIfExists } from './read.ts';
import { temporaryPathFor } from './temporary.ts';

/** The mode of new files. Only the owner has access, because they may contain credentials. */
const FILE_MODE = 0o600;

/**
 * Replaces a file by writing a temporary file and renaming it, so that a crash or a full disk leaves either the old or
 * the new content. A symbolic link is followed, and an existing file keeps its owner and permissions where the system
 * allows that. A file that is itself a mount point is written in place.
 *
 * @param mode the permissions if the file is new
 * @param beforeRename runs at the last moment at which the old content exists, and keeps that by throwing
 * @throws {Error} from `node:fs`
 */
export async function writeWhole(
  path: string,
  text: string | Uint8Array,
  mode = FILE_MODE,
  beforeRename?: () => void,
): Promise<void> {
  const target = await realpath(path).catch(() => path);
  const former = await stat(target).catch(() => undefined);
  const fresh = temporaryPathFor(target);
  try {
    const file = await open(fresh, 'wx', mode);
    try {
      if (former !== undefined) {
        // A failure is ignored, because only root may give a file to another user.
        await file.chown(former.uid, former.gid).catch(() => undefined);
        // A failure is ignored, because FAT and some network file systems have no permissions.
        await file.chmod(former.mode).catch(() => undefined);
      }
      await file.writeFile(text);
      await file.sync();
    } finally {
      await file.close();
    }
    beforeRename?.();
    await whenFree(async () => rename(fresh, target)).catch(async (error: unknown) => {
      // A file that is mounted into a container can only be written in place.
      if (codeOf(error) !== 'EBUSY') throw error;
      await rm(fresh);
      await writeFile(target, text);
    });
  } catch (error) {
    await rm(fresh, { force: true });
    throw error;
  }
}

/** Takes the lock of a file, and replaces the file with {@link replaceLocked}. */
export async function replaceFile(
  path: string,
  before: string | undefined,
  text: string,
): Promise<Result<undefined, string>> {
  return whileLocked(path, async () => replaceLocked(path, before, text));
}

/**
 * Replaces a file atomically while the caller holds its lock. The file keeps its permissions and its encoding. A
 * new file is accessible only to its owner.
 *
 * @param before the previous content; if the file has changed since, it is not written
 * @returns an error message when it was not written, safe to print
 */
export async function replaceLocked(
  path: string,
  before: string | undefined,
  text: string,
): Promise<Result<undefined, string>> {
  try {
    const now = await readIfExists(path, undefined, { mayConflict: true });
    if (!now.ok) return now;
    if (now.value !== before)
      return err(`${printable(path)} was changed by another program meanwhile; nothing was written`);
    // Open the file for writing first. A rename alone would also replace a read-only file, a device such as /dev/null,
    // or a link to a file that does not exist yet.
    const former = await openedContent(path);
    if (former === undefined) return err(`${printable(path)} is not a regular file`);
    await writeWhole(path, encodeLike(former, text));
    return ok(undefined);
  } catch (error) {
    return err(notWritten(path, error));
  }
}

/**
 * Creates or replaces a file atomically. Only its owner has access afterwards, whatever its permissions were.
 *
 * @returns an error message when it was not written, safe to print
 */
export async function writePrivateFile(path: string, text: string): Promise<Result<undefined, string>> {
  try {
    const former = await stat(path).catch(() => undefined);
    if (former !== undefined) {
      if (!former.isFile()) return err(`${printable(path)} is not a regular file`);
      await access(path, constants.W_OK);
      // Restrict the existing file first, because `writeWhole` copies its permissions to the replacement.
      await chmod(path, FILE_MODE);
    }
    await writeWhole(path, text);
    return ok(undefined);
  } catch (error) {
    return err(notWritten(path, error));
  }
}

/**
 * Whether {@link replaceFile} can change an existing file. That also needs write access to the folders of the path and
 * of a link's target, where it creates the lock and the temporary file.
 */
export async function isReplaceable(path: string): Promise<boolean> {
  try {
    const target = await realpath(path);
    if (!(await stat(target)).isFile()) return false;
    for (const folder of [dirname(target), dirname(path)]) await access(folder, constants.W_OK);
    // The file is really opened, because `access` ignores the access control lists of Windows.
    await (await open(target, 'r+')).close();
    return true;
  } catch {
    return false;
  }
}

/**
 * Opens a file for writing, which creates it, and closes it again: Windows does not rename over an open file.
 *
 * @returns its content; undefined if it is no regular file
 */
async function openedContent(path: string): Promise<Buffer | undefined> {
  await using file = await open(path, 'a+', FILE_MODE);
  return (await file.stat()).isFile() ? await file.readFile() : undefined;
}

function notWritten(path: string, error: unknown): string {
  return `${printable(path)} cannot be written: ${short(rawMessageOf(error))}`;
}

/** Keeps what a command creates in a person's folders usable for that person, also under sudo and with any umask. */
import { chmodSync, existsSync, lchownSync, lstatSync, mkdirSync, statSync } from 'node:fs';
import { dirname, resolve } from 'node:path';

const ROOT = 0;
/** The mode of the folders in which Muster keeps its state. */
export const OWNER_ALL = 0o700;
const OWNER_READ_WRITE = 0o600;
const OTHERS_WRITE = 0o002;

/**
 * Makes a new file or folder usable for the person who ran the command. It restores the owner's permissions that the
 * umask has removed. Under root, it also gives the file to the owner of the parent folder, unless that folder is
 * world-writable. Never throws, since some file systems have neither owners nor permissions.
 */
export function leaveToOwner(path: string, permissions = OWNER_READ_WRITE): void {
  try {
    const found = lstatSync(path);
    // Skip special files, symbolic links and files with several hard links, which may lead outside the person's
    // folders.
    if (!found.isDirectory() && !(found.isFile() && found.nlink === 1)) return;
    if ((found.mode & permissions) !== permissions) chmodSync(path, found.mode | permissions);
    if (found.uid !== ROOT || process.geteuid?.() !== ROOT) return;
    const { uid, gid, mode } = statSync(dirname(path));
    if (uid !== ROOT && (mode & OTHERS_WRITE) === 0) lchownSync(path, uid, gid);
  } catch {
    // The file stays as it was created.
  }
}

/**
 * Creates a folder and those above it, each with {@link leaveToOwner}.
 *
 * @throws {Error} from `node:fs`
 */
export function makeFolder(path: string, mode = OWNER_ALL): void {
  const folder = resolve(path);
  if (existsSync(folder) || dirname(folder) === folder) return;
  makeFolder(dirname(folder), mode);
  // Another process may have made the folder in the meantime. With `recursive`, that is no error.
  mkdirSync(folder, { recursive: true, mode });
  leaveToOwner(folder, OWNER_ALL);
}

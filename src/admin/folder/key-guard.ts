/** Keeps private keys out of Git. Inside a checkout, a key is written only to a file that is known to be ignored. */

import { existsSync } from 'node:fs';
import { dirname } from 'node:path';
import { err, ok, type Result } from '../../base/result.ts';
import { ExplainedError, printable } from '../../base/text.ts';
import { checkoutOf } from '../../platform/files/checkout.ts';
import { MAX_BYTES } from '../../platform/files/limits.ts';
import { readIfExists } from '../../platform/files/read.ts';
import { realPathOf } from '../../platform/files/real-path.ts';
import { createKeyFile } from '../../platform/security/key-file.ts';
import { CLUSTER_LIST, folderHas } from './files.ts';
import { isTrackedByGit, wouldGitAdd } from './git.ts';
import { canIgnore, ignoreKeyFile, isExemptByLines, isIgnoredByLines, isPublicFile } from './git-ignore.ts';

/** Matches a private key in PEM, and the entry for one in a Secret. */
const HAS_KEY = /PRIVATE KEY|^ +gossip\.key: /m;
const NO_ANSWER = 'git is missing or fails, as in a checkout of another user';

/**
 * Says why a file must not get private keys, or returns undefined if it may. It changes nothing.
 *
 * @param folder the folder of a mesh, whose `.gitignore` {@link guardKeyFile} would extend
 * @returns the start of a sentence that ends with the file's name, safe to print
 */
export async function exposureOf(file: string, folder: string | undefined): Promise<string | undefined> {
  const isTracked = await isTrackedByGit(file);
  if (isTracked === true) return `Git tracks ${printable(file)}`;
  const isIgnorable = folder !== undefined && (await canIgnore(folder, file)) && !(await isPublicFile(folder, file));
  if (!isIgnorable) return unignored(file, undefined);
  const mayBeTracked = isTracked === undefined && (await checkoutOf(file)) !== undefined;
  return mayBeTracked && !(await isMeantForKeys(folder, file)) ? unknown(file) : undefined;
}

/**
 * Makes sure that Git ignores a file that is about to get private keys. In the folder of a mesh, it adds a line to the
 * `.gitignore` if one is needed.
 *
 * @returns a notice if the folder has got its first `.gitignore`, or an error message. Both are safe to print.
 */
export async function guardKeyFile(
  file: string,
  folder: string | undefined,
): Promise<Result<string | undefined, string>> {
  const exposure = await exposureOf(file, folder);
  if (exposure !== undefined) return err(refusal(exposure));
  if (folder === undefined) return ok(undefined);
  const ignored = await ignoreKeyFile(folder, file);
  // The new line may have no effect, because a subfolder's own `.gitignore` overrides it.
  const remaining = ignored.ok ? await unignored(file, folder) : undefined;
  return remaining === undefined ? ignored : err(refusal(remaining));
}

/**
 * Writes a private key to a new file, unless Git may add that.
 *
 * @returns the notice of {@link guardKeyFile}
 * @throws {ExplainedError} if Git may add the file, and otherwise an error from `node:fs`, such as `EEXIST`
 */
export async function createIgnoredKey(file: string, pem: string): Promise<string | undefined> {
  const parent = dirname(await realPathOf(file));
  const folder = folderHas(parent, CLUSTER_LIST) ? parent : undefined;
  // An existing file is never overwritten, and that is the more useful error.
  const guarded = existsSync(file) ? ok(undefined) : await guardKeyFile(file, folder);
  if (!guarded.ok) throw new ExplainedError(guarded.error);
  await createKeyFile(file, pem);
  return guarded.value;
}

/** Like {@link exposureOf}, but for the `.gitignore` files as they are now. */
async function unignored(file: string, folder: string | undefined): Promise<string | undefined> {
  const wouldAdd = await wouldGitAdd(file);
  if (wouldAdd !== undefined) return wouldAdd ? `Git would add ${printable(file)}` : undefined;
  if ((await checkoutOf(file)) === undefined) return undefined;
  return folder !== undefined && (await isIgnoredByLines(folder, file)) ? undefined : unknown(file);
}

/**
 * Whether a file is new or empty, or is ignored and has keys already. Any other file may be one that people commit,
 * such as Helm values, and no `.gitignore` protects a file that Git tracks. So may an empty file that the `.gitignore`
 * exempts, because a redirect empties a file before the command starts.
 */
async function isMeantForKeys(folder: string, file: string): Promise<boolean> {
  const text = await readIfExists(file, MAX_BYTES.configuration.bytes);
  if (!text.ok) return false;
  if (text.value === undefined) return true;
  if (text.value === '') return !(await isExemptByLines(folder, file));
  return HAS_KEY.test(text.value) && (await isIgnoredByLines(folder, file));
}

function unknown(file: string): string {
  return `${NO_ANSWER}, so Muster cannot tell whether Git ignores ${printable(file)}`;
}

function refusal(exposure: string): string {
  return `${exposure}, which would have a private key, so no key was written. Use a path that Git ignores, such as a new .key file in the folder of the mesh, or one outside the checkout`;
}

import { mkdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { err, ok, type Result } from '../../base/result.ts';
import { ExplainedError, printable, rawMessageOf, short } from '../../base/text.ts';
import type { KeyedCertificate } from '../../platform/security/authority.ts';
import { hasPrivateKey } from '../../platform/security/user-key.ts';
import { CA_CERTIFICATE, CA_KEY, CLUSTER_LIST } from './files.ts';
import { ignoreSecrets } from './git-ignore.ts';
import { guardKeyFile } from './key-guard.ts';
import { formatClusterList } from './list-text.ts';

/**
 * Creates the folder of a mesh, which must not exist yet.
 *
 * @param files further files by name, which only the owner can read
 * @returns an error message when it was not created, safe to print
 */
export async function createFolder(
  path: string,
  mesh: string,
  ca: KeyedCertificate,
  files: Readonly<Record<string, string>> = {},
): Promise<Result<undefined, string>> {
  try {
    await mkdir(path, { mode: 0o700 });
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'EEXIST') {
      return err(`${printable(path)} already exists; nothing was changed`);
    }
    return err(notCreated(path, error));
  }
  try {
    await ignoreSecrets(path);
    await writeFile(join(path, CA_CERTIFICATE), ca.certificate);
    await writeFile(join(path, CLUSTER_LIST), formatClusterList({ mesh, clusters: [] }));
    for (const [name, text] of Object.entries({ ...files, [CA_KEY]: ca.key })) {
      // Git may still track a key of an earlier folder with this name.
      const guarded = hasPrivateKey(text) ? await guardKeyFile(join(path, name), path) : undefined;
      if (guarded?.ok === false) throw new ExplainedError(guarded.error);
      await writeFile(join(path, name), text, { mode: 0o600 });
    }
    return ok(undefined);
  } catch (error) {
    await rm(path, { recursive: true });
    return err(error instanceof ExplainedError ? error.message : notCreated(path, error));
  }
}

function notCreated(path: string, error: unknown): string {
  return `${printable(path)} cannot be created: ${short(rawMessageOf(error))}`;
}

import { existsSync } from 'node:fs';
import { mkdir, readdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { err, ok, type Result } from '../../base/result.ts';
import { printable, rawMessageOf, short } from '../../base/text.ts';
import { MAX_BYTES } from '../../files/limits.ts';
import { readIfExists } from '../../files/read.ts';
import type { KeyedCertificate } from '../../security/authority.ts';
import { parsePrivateKey, publicKeyOf } from '../../security/user-key.ts';
import { formatClusterList } from './cluster-list.ts';

/** The files in the folder of a mesh. */
export const CA_CERTIFICATE = 'ca.crt';
export const CA_KEY = 'ca.key';
export const CLUSTER_LIST = 'clusters.yaml';
/** Exists after `muster remove`. */
export const REMOVALS = 'removals.json';
export const POLICY_KEY = 'policy.key';
/** Exists during a rotation. */
export const NEXT_POLICY_KEY = 'policy.next.key';
/** With `muster init --user`. */
export const FIRST_POLICY = 'policy.yaml';
export const USER_KEY = 'user.key';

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
      return err(`${printable(path)} exists already; nothing was changed`);
    }
    return err(notCreated(path, error));
  }
  try {
    await writeFile(join(path, CA_CERTIFICATE), ca.certificate);
    await writeFile(join(path, CLUSTER_LIST), formatClusterList({ mesh, clusters: [] }));
    for (const [name, text] of Object.entries({ ...files, [CA_KEY]: ca.key })) {
      await writeFile(join(path, name), text, { mode: 0o600 });
    }
    return ok(undefined);
  } catch (error) {
    await rm(path, { recursive: true });
    return err(notCreated(path, error));
  }
}

/**
 * Finds the only folder of a mesh: this folder or one directly in it.
 *
 * @returns its path, or an error message that continues "--dir", safe to print
 */
export async function findFolder(within: string): Promise<Result<string, string>> {
  const candidates = [within, ...(await readdir(within)).map((name) => join(within, name))];
  const hasKey = candidates.map((path) => existsSync(join(path, CA_KEY)));
  const [found, ...others] = candidates.filter((_, at) => hasKey[at]);
  if (found === undefined) {
    return err(`must name the folder that "muster init" created, because no folder here has a ${CA_KEY}`);
  }
  if (others.length === 0) return ok(found);
  const names = short([found, ...others].join(', '));
  return err(`must name the folder of the mesh, because several here have a ${CA_KEY}: ${names}`);
}

/** The public keys of `policy.key` and `policy.next.key`. A folder without either is that of a mesh without a policy. */
export interface FolderKeys {
  readonly present: string | undefined;
  readonly next: string | undefined;
}

/** @returns the keys, or an error message, safe to print */
export async function readPolicyKeys(folder: string): Promise<Result<FolderKeys, string>> {
  const keys = new Map<string, string>();
  for (const name of [POLICY_KEY, NEXT_POLICY_KEY]) {
    const path = join(folder, name);
    const text = await readIfExists(path, MAX_BYTES.credentials);
    if (!text.ok) return text;
    if (text.value === undefined) continue;
    const key = parsePrivateKey(text.value);
    if (!key.ok) return err(`${printable(path)} is invalid: ${key.error}`);
    keys.set(name, publicKeyOf(key.value));
  }
  return ok({ present: keys.get(POLICY_KEY), next: keys.get(NEXT_POLICY_KEY) });
}

function notCreated(path: string, error: unknown): string {
  return `${printable(path)} can not be created: ${short(rawMessageOf(error))}`;
}

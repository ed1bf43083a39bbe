/** What the commands read from the folder of a mesh. Unlike `muster invite`, they do not need `ca.key`. */
import type { KeyObject } from 'node:crypto';
import { existsSync, statSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { err, ok, type Result } from '../../base/result.ts';
import { ExplainedError, errorMessage, printable, short } from '../../base/text.ts';
import { MAX_BYTES } from '../../files/limits.ts';
import { whileLocked } from '../../files/lock.ts';
import { readIfExists, readSmallFile } from '../../files/read.ts';
import { replaceLocked, writeWhole } from '../../files/write.ts';
import { readKeyFile } from '../../login/credentials/key-file.ts';
import { publicKeyOf } from '../../security/user-key.ts';
import { type Admin, formatAdmins, parseAdmins } from './admins.ts';
import { type ClusterList, editClusterList, parseClusterList } from './cluster-list.ts';
import { ADMINS, CLUSTER_LIST, NEXT_POLICY_KEY, POLICY_KEY } from './create.ts';
import { warnOfSlips } from './list-warnings.ts';

const PUBLIC = 0o644;

/**
 * The folder of `--dir`, or else the only one of a mesh here.
 *
 * @throws {ExplainedError} if there are several
 */
export async function findMeshFolder(dir: string | undefined): Promise<string | undefined> {
  if (dir !== undefined) return dir;
  const found = ['.', ...(await readdir('.'))].filter((path) =>
    [CLUSTER_LIST, POLICY_KEY].some((name) => existsSync(join(path, name))),
  );
  const withList = found.filter((path) => existsSync(join(path, CLUSTER_LIST)));
  const candidates = withList.length > 0 ? withList : found;
  if (candidates.length <= 1) return candidates[0];
  throw new ExplainedError(
    `--dir must name the folder of the mesh: there are several, ${short(candidates.join(', '))}`,
  );
}

export function noFolder(dir: string | undefined): ExplainedError {
  const lack = dir !== undefined && existsSync(dir) ? `has no ${CLUSTER_LIST}` : 'does not exist';
  const cause = dir === undefined ? `no folder here has a ${CLUSTER_LIST}` : `${short(dir)} ${lack}`;
  return new ExplainedError(
    `--dir must name the folder that "muster init" created, because ${cause}; with a CA of your own, give --server URL, --ca FILE and --key FILE; in a mesh without certificates, use --http`,
  );
}

/** @throws {Error} */
export async function readClusterList(folder: string): Promise<ClusterList> {
  const path = join(folder, CLUSTER_LIST);
  const text = await readSmallFile(path, 'cluster list', path, MAX_BYTES.clusterList);
  warnOfSlips(path, text);
  const list = parseClusterList(text);
  if (!list.ok) throw new ExplainedError(`${path} ${list.error}`);
  return list.value;
}

/**
 * Changes entries of the list while it is locked. The comments and keys that the user has added stay.
 *
 * @param changed the id of the only cluster that changes
 * @returns why it was not written
 */
export async function changeClusterList(
  folder: string,
  change: (list: ClusterList) => Promise<ClusterList>,
  changed?: string,
): Promise<string | undefined> {
  const path = join(folder, CLUSTER_LIST);
  const edit = async (): Promise<Result<unknown, string>> => {
    const text = await readIfExists(path, MAX_BYTES.clusterList);
    if (!text.ok || text.value === undefined) return text;
    const list = parseClusterList(text.value);
    if (!list.ok) return list;
    const wanted = await change(list.value);
    if (isDeepStrictEqual(wanted, list.value)) return list;
    return replaceLocked(path, text.value, editClusterList(text.value, wanted, changed));
  };
  return whileLocked(path, edit).then((result) => (result.ok ? undefined : result.error), errorMessage);
}

/**
 * Changes the entries of the administrators while their file is locked. `change` also gets those that the CA has not signed.
 *
 * @throws {Error}
 */
export async function changeAdmins(
  folder: string,
  change: (admins: readonly Admin[]) => readonly Admin[],
): Promise<void> {
  const path = join(folder, ADMINS);
  const written = await whileLocked(path, async (): Promise<Result<unknown, string>> => {
    const text = await readIfExists(path, MAX_BYTES.credentials);
    if (!text.ok) return text;
    const admins = parseAdmins(text.value ?? '[]');
    if (!admins.ok) return err(`${printable(path)} ${admins.error}`);
    return ok(await writeWhole(path, formatAdmins(change(admins.value)), PUBLIC));
  });
  if (!written.ok) throw new ExplainedError(written.error);
}

export function isTeamFolder(folder: string | undefined): boolean {
  return folder !== undefined && existsSync(join(folder, ADMINS));
}

/**
 * @param file the value of `--key`
 * @throws {ExplainedError}
 */
export async function readPolicyKey(folder: string | undefined, file: string | undefined): Promise<KeyObject> {
  if (file !== undefined) return readKeyFile(file);
  const path = join(folder ?? '.', POLICY_KEY);
  if (existsSync(path)) return readKeyFile(path);
  if (isTeamFolder(folder)) {
    throw new ExplainedError(
      `${path} does not exist: give your own policy key with --key FILE, or link that file there`,
    );
  }
  if (folder === undefined) {
    throw new ExplainedError(
      `${path} does not exist: give the policy key with --key FILE, or the folder of the mesh with --dir. If the mesh has none, run "muster policy init"`,
    );
  }
  throw new ExplainedError(
    `${path} does not exist: give the policy key with --key FILE or, if the mesh has none, run "muster policy init"`,
  );
}

/** The public keys. A file that is no key is left out: a checkout may have it encrypted, beside a key from `--key`. */
export async function keysInFolder(folder: string): Promise<readonly string[]> {
  const keys = await Promise.all([POLICY_KEY, NEXT_POLICY_KEY].map(async (name) => keyIn(join(folder, name))));
  return keys.flatMap((key) => (key === undefined ? [] : [publicKeyOf(key)]));
}

/** Undefined if the file is no key, or is a pipe, which can be read only once. */
export async function keyIn(path: string): Promise<KeyObject | undefined> {
  try {
    return statSync(path).isFile() ? await readKeyFile(path) : undefined;
  } catch {
    return undefined;
  }
}

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { err, ok, type Result } from '../../base/result.ts';
import { printable } from '../../base/text.ts';
import { readIfExists } from '../../platform/files/read.ts';

/** The files in the folder of a mesh. */
export const CA_CERTIFICATE = 'ca.crt';
export const CA_KEY = 'ca.key';
export const CLUSTER_LIST = 'clusters.yaml';
/** The file that records removed clusters. The first `muster remove` creates it. */
export const REMOVALS = 'removals.json';
export const POLICY_KEY = 'policy.key';
/** The file of the new policy key. It exists only during a rotation. */
export const NEXT_POLICY_KEY = 'policy.next.key';
/** The policy file that `muster init --user` writes. */
export const FIRST_POLICY = 'policy.yaml';
export const USER_KEY = 'user.key';
/** The file that names the policy keys of a team. The first `muster policy admin` creates it. */
export const ADMINS = 'admins.json';
/** A folder for the values of `muster invite --secret-file`, which Git does not ignore. */
export const PUBLIC_VALUES = 'values-without-keys';
export const GIT_IGNORE = '.gitignore';
/** The endings of the names that are meant for encrypted files, which people commit. */
export const ENCRYPTED = ['enc', 'age', 'gpg', 'asc', 'sops', 'enc.yaml', 'sops.yaml', 'sops.json'];

export function isEncryptedName(name: string): boolean {
  return ENCRYPTED.some((ending) => name.endsWith(`.${ending}`));
}

/**
 * The path that hints suggest for a cluster's invitation. It is in the folder of the mesh, where Git ignores it. An id
 * such as `policy` or `eu.sops` gets a longer name, because `ID.yaml` would be a file that people commit.
 */
export function invitationPath(folder: string, id: string): string {
  // The file systems of macOS and Windows ignore case.
  const name = `${id.toLowerCase()}.yaml`;
  const isCommitted = name === CLUSTER_LIST || name === FIRST_POLICY || isEncryptedName(name);
  return join(folder, isCommitted ? `${id}.invitation.yaml` : `${id}.yaml`);
}

export function folderHas(folder: string | undefined, name: string): boolean {
  return folder !== undefined && existsSync(join(folder, name));
}

export function isTeamFolder(folder: string | undefined): boolean {
  return folderHas(folder, ADMINS);
}

/** @returns the text, or an error message, safe to print */
export async function readRequired(folder: string, name: string, maxBytes: number): Promise<Result<string, string>> {
  const path = join(folder, name);
  const text = await readIfExists(path, maxBytes);
  if (!text.ok) return text;
  return text.value === undefined ? err(`${printable(path)} does not exist`) : ok(text.value);
}

import { existsSync } from 'node:fs';
import { appendFile, mkdir, readdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { err, ok, type Result } from '../../base/result.ts';
import { printable, rawMessageOf, short } from '../../base/text.ts';
import { MAX_BYTES } from '../../files/limits.ts';
import { readIfExists } from '../../files/read.ts';
import type { KeyedCertificate } from '../../security/authority.ts';
import { parseCertificates } from '../../security/credentials.ts';
import { parsePrivateKey, publicKeyOf } from '../../security/user-key.ts';
import { type Admin, isSignedAdmin, keyHolder, parseAdmins } from './admins.ts';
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
/** Exists after `muster policy admin`. */
export const ADMINS = 'admins.json';
export const GIT_IGNORE = '.gitignore';

/** It lists what may be committed, because the file of an invitation has private keys and can have any name. */
const IGNORED = `# Keys and the files of "muster invite" are secret, so Git ignores all but these files. Add a line for each file of your own.
/*
${[GIT_IGNORE, ADMINS, CA_CERTIFICATE, CLUSTER_LIST, FIRST_POLICY, REMOVALS].map((name) => `!/${name}`).join('\n')}
!/certificates/
!/README.md
!/.github/
!/.gitlab-ci.yml
*.key
`;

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
    await ignoreSecrets(path);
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
 * Keeps Git from adding the private keys of a folder. The user's own `.gitignore` only gets a line for key files.
 *
 * @throws {Error} from `node:fs`
 */
export async function ignoreSecrets(folder: string): Promise<void> {
  const path = join(folder, GIT_IGNORE);
  const text = await readIfExists(path, MAX_BYTES.configuration);
  if (text.ok && text.value === undefined) await writeFile(path, IGNORED);
  else if (!(text.ok && /^\*\.key\r?$/m.test(text.value ?? ''))) await appendFile(path, '\n*.key\n');
}

/**
 * Finds the only folder of a mesh: this folder or one directly in it.
 *
 * @returns its path, or an error message, safe to print
 */
export async function findFolder(within: string): Promise<Result<string, string>> {
  const candidates = [within, ...(await readdir(within)).map((name) => join(within, name))];
  const hasKey = candidates.map((path) => existsSync(join(path, CA_KEY)));
  const [found, ...others] = candidates.filter((_, at) => hasKey[at]);
  if (found === undefined) {
    const clone = candidates.find((path) => existsSync(join(path, CLUSTER_LIST)));
    if (clone !== undefined) {
      const name = clone === '.' ? 'this folder' : `the folder ${printable(clone)}`;
      return err(
        `${name} lacks ${CA_KEY}, which an invitation needs: copy it there, or ask somebody who has it to invite`,
      );
    }
    return err(`--dir: must name the folder that "muster init" created, because no folder here has a ${CA_KEY}`);
  }
  if (others.length === 0) return ok(found);
  const names = short([found, ...others].join(', '));
  return err(`--dir: must name the folder of the mesh, because several here have a ${CA_KEY}: ${names}`);
}

/** The public keys of `policy.key` and `policy.next.key`. A folder without either is that of a mesh without a policy. */
export interface FolderKeys {
  readonly present: string | undefined;
  readonly next: string | undefined;
  /** Absent unless the folder is that of a team. Then they include the two keys above. */
  readonly admins?: readonly Admin[] | undefined;
}

/** @returns the keys, or an error message, safe to print */
export async function readPolicyKeys(folder: string): Promise<Result<FolderKeys, string>> {
  const { admins, problem } = await readAdmins(folder);
  if (problem !== undefined) return err(problem);
  const keys = new Map<string, string>();
  for (const name of [POLICY_KEY, NEXT_POLICY_KEY]) {
    const path = join(folder, name);
    const text = await readIfExists(path, MAX_BYTES.credentials);
    if (!text.ok) return text;
    if (text.value === undefined) continue;
    const key = parsePrivateKey(text.value);
    if (!key.ok) return err(`${printable(path)} is invalid: ${key.error}`);
    const publicKey = publicKeyOf(key.value);
    // A commit can bring a key file, and the key of somebody who has left must not come back.
    if (admins?.every((admin) => admin.publicKey !== publicKey) === true) {
      return err(
        `${printable(path)} has no name in ${ADMINS}. If it is yours and in use, run "muster policy admin NAME". Otherwise delete it`,
      );
    }
    keys.set(name, publicKey);
  }
  return ok({ present: keys.get(POLICY_KEY), next: keys.get(NEXT_POLICY_KEY), admins });
}

interface FolderAdmins {
  /** Those that the CA has signed. Undefined if the folder has no such file. */
  readonly admins: readonly Admin[] | undefined;
  /** Why entries are left out, safe to print. */
  readonly problem?: string;
}

export async function readAdmins(folder: string): Promise<FolderAdmins> {
  const path = join(folder, ADMINS);
  const text = await readIfExists(path, MAX_BYTES.credentials);
  if (!text.ok) return { admins: [], problem: text.error };
  if (text.value === undefined) return { admins: undefined };
  const entries = parseAdmins(text.value);
  if (!entries.ok) return { admins: [], problem: `${printable(path)} ${entries.error}` };
  const authorities = await readIfExists(join(folder, CA_CERTIFICATE), MAX_BYTES.credentials);
  // Only the first certificate is that of ca.key. A commit could append another.
  const ca = parseCertificates((authorities.ok && authorities.value) || '')?.[0];
  const admins = entries.value.filter((entry) => ca !== undefined && isSignedAdmin(entry, ca.publicKey));
  const unsigned = entries.value.filter((entry) => !admins.includes(entry));
  if (unsigned.length === 0) return { admins };
  const names = unsigned.map((entry) => keyHolder(entry.publicKey, [entry])).join(', ');
  return {
    admins,
    problem: `${printable(path)} has entries that ${CA_KEY} has not signed: ${names}. Either the CA was replaced, or somebody has changed the file: find out who. Delete such an entry or, if its holder confirms the key, run "muster policy admin NAME PUBLIC_KEY"`,
  };
}

function notCreated(path: string, error: unknown): string {
  return `${printable(path)} can not be created: ${short(rawMessageOf(error))}`;
}

/** The `.gitignore` that keeps the private keys in the folder of a mesh out of Git. */

import { appendFile, writeFile } from 'node:fs/promises';
import { isAbsolute, join, relative, sep } from 'node:path';
import { err, ok, type Result } from '../../base/result.ts';
import { printable, rawMessageOf, short } from '../../base/text.ts';
import { MAX_BYTES } from '../../platform/files/limits.ts';
import { readIfExists } from '../../platform/files/read.ts';
import { realPathOf } from '../../platform/files/real-path.ts';
import {
  ADMINS,
  CA_CERTIFICATE,
  CLUSTER_LIST,
  FIRST_POLICY,
  folderHas,
  GIT_IGNORE,
  PUBLIC_VALUES,
  REMOVALS,
} from './files.ts';
import { wouldGitAdd } from './git.ts';

/** The endings of the names that are meant for encrypted files, which people commit. */
const ENCRYPTED = ['enc', 'age', 'gpg', 'asc', 'sops', 'enc.yaml', 'sops.yaml', 'sops.json'];

/** It lists what may be committed, because the file of an invitation has private keys and can have any name. */
const IGNORED = `# Keys and the files of "muster invite" are secret, so Git ignores all but these files. Add a line for each file of your own.
/*
${[GIT_IGNORE, ADMINS, CA_CERTIFICATE, CLUSTER_LIST, FIRST_POLICY, REMOVALS].map((name) => `!/${name}`).join('\n')}
!/certificates/
!/${PUBLIC_VALUES}/
!/README.md
!/CODEOWNERS
!/.gitattributes
!/.github/
!/.gitlab/
!/.gitlab-ci.yml
# Encrypted files
${ENCRYPTED.map((ending) => `!/*.${ending}`).join('\n')}
*.key
`;

/** For the person who gets that file, safe to print. */
export function ignoreNotice(folder: string): string {
  return `${printable(join(folder, GIT_IGNORE))} lets Git add only the mesh's public and encrypted files.
To commit any other file, add a line there.`;
}

/**
 * Keeps Git from adding the private keys of a folder, by writing a `.gitignore`. If that file exists, only a missing
 * line `*.key` is appended.
 *
 * @throws {Error} from `node:fs`
 */
export async function ignoreSecrets(folder: string): Promise<void> {
  const lines = await linesOf(folder);
  if (lines === undefined) await writeFile(join(folder, GIT_IGNORE), IGNORED);
  else if (!lines.includes('*.key')) await appendFile(join(folder, GIT_IGNORE), '\n*.key\n');
}

/** Whether {@link ignoreKeyFile} applies to a file: it is in the folder, and its name is not for encrypted files. */
export async function canIgnore(folder: string, file: string): Promise<boolean> {
  const parts = await partsInFolder(folder, file);
  return parts !== undefined && !ENCRYPTED.some((ending) => parts.at(-1)?.endsWith(`.${ending}`));
}

/**
 * Keeps Git from adding a file that is about to get private keys. The folder may have no `.gitignore`, or one that does
 * not ignore files by default, or that exempts this file or its subfolder.
 *
 * @returns a notice if the folder has got its first `.gitignore`, or an error message. Both are safe to print.
 */
export async function ignoreKeyFile(folder: string, file: string): Promise<Result<string | undefined, string>> {
  const parts = await partsInFolder(folder, file);
  if (parts === undefined || !(await canIgnore(folder, file))) return ok(undefined);
  const isFirst = !folderHas(folder, GIT_IGNORE);
  const path = join(folder, GIT_IGNORE);
  const pattern = `/${parts.join('/').replaceAll(/[\\*?[ ]/g, String.raw`\$&`)}`;
  try {
    await ignoreSecrets(folder);
    const lines = (await linesOf(folder)) ?? [];
    const isExempt = lines.includes(`!/${parts[0]}`) || lines.includes(`!/${parts[0]}/`);
    // The lines decide while the folder is in no repository yet.
    const lacksLine = (isExempt || !lines.includes('/*')) && !lines.includes(pattern);
    if (lacksLine || (await wouldGitAdd(file)) === true) await appendFile(path, `\n${pattern}\n`);
    return ok(isFirst ? ignoreNotice(folder) : undefined);
  } catch (error) {
    return err(`${printable(path)} cannot be written, so Git would add the keys: ${short(rawMessageOf(error))}`);
  }
}

/** Returns the parts of a file's path inside the folder, or undefined if it lies outside. */
async function partsInFolder(folder: string, file: string): Promise<readonly string[] | undefined> {
  const inFolder = relative(await realPathOf(folder), await realPathOf(file));
  const parts = inFolder.split(sep);
  return isAbsolute(inFolder) || parts[0] === '..' ? undefined : parts;
}

/** @returns the lines of the folder's `.gitignore`: none if it is unreadable, and undefined if it is missing */
async function linesOf(folder: string): Promise<readonly string[] | undefined> {
  const text = await readIfExists(join(folder, GIT_IGNORE), MAX_BYTES.configuration.bytes);
  return text.ok ? text.value?.split(/\r?\n/) : [];
}

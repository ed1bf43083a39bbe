/** The `.gitignore` that keeps the private keys in the folder of a mesh out of Git. */

import { appendFile, lstat, writeFile } from 'node:fs/promises';
import { isAbsolute, join, relative, sep } from 'node:path';
import { err, ok, type Result } from '../../base/result.ts';
import { printable, rawMessageOf, short } from '../../base/text.ts';
import { checkoutOf } from '../../platform/files/checkout.ts';
import { MAX_BYTES } from '../../platform/files/limits.ts';
import { codeOf } from '../../platform/files/read.ts';
import { readBytes } from '../../platform/files/read-bytes.ts';
import { realPathOf } from '../../platform/files/real-path.ts';
import {
  ADMINS,
  CA_CERTIFICATE,
  CLUSTER_LIST,
  ENCRYPTED,
  FIRST_POLICY,
  folderHas,
  GIT_IGNORE,
  isEncryptedName,
  PUBLIC_VALUES,
  REMOVALS,
} from './files.ts';
import { wouldGitAdd } from './git.ts';

const PUBLIC_FILES = [GIT_IGNORE, ADMINS, CA_CERTIFICATE, CLUSTER_LIST, FIRST_POLICY, REMOVALS];
const REPOSITORY_FILES = ['README.md', 'CODEOWNERS', '.gitattributes', '.github/', '.gitlab/', '.gitlab-ci.yml'];

/** It lists what may be committed, because the file of an invitation has private keys and can have any name. */
const IGNORED = `# Keys and the files of "muster invite" are secret, so Git ignores all but these files. Add a line for each file of your own.
/*
${[...PUBLIC_FILES, 'certificates/', `${PUBLIC_VALUES}/`, ...REPOSITORY_FILES].map((name) => `!/${name}`).join('\n')}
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
  return parts !== undefined && !isEncryptedName(parts.at(-1) ?? '');
}

/**
 * Whether the folder's `.gitignore` certainly ignores a file, or the subfolder that has it. It needs no Git, and knows
 * only the lines that Muster writes.
 */
export async function isIgnoredByLines(folder: string, file: string): Promise<boolean> {
  const [name] = (await partsInFolder(folder, file)) ?? [];
  if (name === undefined || (await checkoutOf(folder)) !== (await checkoutOf(file))) return false;
  const lines = (await linesOf(folder)) ?? [];
  const ignoring = new Set(['/*', patternOf([name]), ...(name.endsWith('.key') ? ['*.key'] : [])]);
  // The last line that matches decides.
  return lines.findLastIndex((line) => ignoring.has(line)) > lines.findLastIndex((line) => mayExempt(line, name));
}

/** Whether a file is one of those that belong in Git, such as the policy. */
export async function isPublicFile(folder: string, file: string): Promise<boolean> {
  const path = (await partsInFolder(folder, file))?.join('/') ?? '';
  return [...PUBLIC_FILES, ...REPOSITORY_FILES].includes(path);
}

/** Whether the folder's `.gitignore` has a line that may let Git add a file, or the subfolder that has it. */
export async function isExemptByLines(folder: string, file: string): Promise<boolean> {
  const [name = ''] = (await partsInFolder(folder, file)) ?? [];
  const isExempt = (await linesOf(folder))?.some((line) => mayExempt(line, name)) === true;
  return isExempt && !(await isIgnoredByLines(folder, file));
}

/** Whether a line may exempt a name. In doubt it does: only the text before and after its wildcards is compared. */
function mayExempt(line: string, name: string): boolean {
  if (!line.startsWith('!')) return false;
  const last = line.slice(1).trimEnd().toLowerCase().split('/').findLast(Boolean) ?? '';
  const [start = '', ...rest] = last.split(/[*?[\]\\]/);
  const lower = name.toLowerCase();
  return rest.length === 0 ? lower === start : lower.startsWith(start) && lower.endsWith(rest.at(-1) ?? '');
}

function patternOf(parts: readonly string[]): string {
  return `/${parts.join('/').replaceAll(/[\\*?[ ]/g, String.raw`\$&`)}`;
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
  const pattern = patternOf(parts);
  try {
    await ignoreSecrets(folder);
    // The lines decide while the folder is in no repository yet.
    const isListed = parts.length > 1 && (await linesOf(folder))?.includes(pattern) === true;
    const lacksLine = !isListed && !(await isIgnoredByLines(folder, file));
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

/**
 * Reads the lines of the folder's `.gitignore` as Git does, which follows no link there and decodes no UTF-16.
 *
 * @returns no lines if the file is unreadable, and undefined if it is missing
 */
async function linesOf(folder: string): Promise<readonly string[] | undefined> {
  const path = join(folder, GIT_IGNORE);
  try {
    const bytes = (await lstat(path)).isFile() ? await readBytes(path, MAX_BYTES.configuration.bytes) : undefined;
    return new TextDecoder().decode(bytes).split(/\r?\n/);
  } catch (error) {
    return codeOf(error) === 'ENOENT' ? undefined : [];
  }
}

/** Asks Git about single files. Each answer is undefined outside a repository, and if Git is missing or fails. */

import { execFile } from 'node:child_process';
import { basename, dirname } from 'node:path';
import { printable } from '../../base/text.ts';
import { realPathOf } from '../../platform/files/real-path.ts';

const GIT_MS = 2_000;

export async function isTrackedByGit(file: string): Promise<boolean | undefined> {
  return askGit(['--literal-pathspecs', 'ls-files', '--error-unmatch'], file);
}

/** Whether `git add -A` stages a file, which need not exist yet. Git ignores no file that it tracks. */
export async function wouldGitAdd(file: string): Promise<boolean | undefined> {
  const isIgnored = await askGit(['check-ignore', '--quiet'], file);
  return isIgnored === undefined ? undefined : !isIgnored;
}

/** Returns a warning, safe to print, if Git would add the file of a private key. */
export async function stagedKeyWarning(file: string): Promise<string | undefined> {
  if ((await wouldGitAdd(file)) !== true) return undefined;
  return `warning: Git would add ${printable(file)}. Move it out of the repository, or add it to .gitignore`;
}

/** Runs a command that answers yes with the exit code 0, and no with 1. */
async function askGit(args: readonly string[], file: string): Promise<boolean | undefined> {
  const target = await realPathOf(file);
  return new Promise((done) => {
    execFile('git', [...args, '--', `./${basename(target)}`], { cwd: dirname(target), timeout: GIT_MS }, (error) =>
      done(error === null || (error.code === 1 ? false : undefined)),
    );
  });
}

/** Asks Git whether a policy file descends from the policy in force. */
import { execFile } from 'node:child_process';
import { basename, dirname } from 'node:path';
import { isDeepStrictEqual, promisify } from 'node:util';
import { linesOf } from './difference.ts';

/** The most commits of the file to look at. The policy in force is nearly always one of the last two. */
const MAX_COMMITS = 100;
const GIT_MS = 10_000;

/** Whether a commit that leads to HEAD has this text in the file. Undefined if the file is not in Git, or Git is not installed. */
export async function wasCommitted(file: string, text: string): Promise<boolean | undefined> {
  if (file === '-') return undefined;
  const git = async (...args: readonly string[]): Promise<string> =>
    promisify(execFile)('git', ['--literal-pathspecs', ...args], { cwd: dirname(file), timeout: GIT_MS }).then(
      ({ stdout }) => stdout,
      () => '',
    );
  const path = `./${basename(file)}`;
  const commits = linesOf(await git('rev-list', '--full-history', `--max-count=${MAX_COMMITS}`, 'HEAD', '--', path));
  if (commits.length === 0) return undefined;
  for (const commit of commits) {
    // A checkout on Windows has other line ends, and the text reader drops a byte order mark.
    const committed = (await git('cat-file', 'blob', `${commit}:${path}`)).replace(/^\uFEFF/, '');
    if (isDeepStrictEqual(linesOf(committed), linesOf(text))) return true;
  }
  return false;
}

import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';

function builtCommit(...args: string[]): string {
  const script = `import { builtCommit } from './scripts/built-commit.mjs'; console.log(builtCommit(...process.argv.slice(1)))`;
  return execFileSync(process.execPath, ['--input-type=module', '--eval', script, ...args], {
    encoding: 'utf8',
  }).trim();
}

test('muster version: the build names only a commit that it knows, and marks changed files', () => {
  const folder = mkdtempSync(join(tmpdir(), 'muster-commit-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const git = (...args: string[]): string =>
    execFileSync('git', ['-c', 'user.name=test', '-c', 'user.email=test@example.com', ...args], {
      cwd: folder,
      encoding: 'utf8',
    });
  git('init', '--quiet');
  expect(builtCommit(folder)).toBe('undefined');

  writeFileSync(join(folder, 'file'), 'first');
  git('add', 'file');
  git('commit', '--quiet', '--no-gpg-sign', '--message', 'first');
  git('tag', '--no-sign', '--annotate', '--message', 'release', 'v1.0.0');
  const commit = git('rev-parse', 'HEAD').slice(0, 12);
  expect(builtCommit(folder)).toBe(commit);

  writeFileSync(join(folder, 'file'), 'second');
  expect(builtCommit(folder)).toBe(`${commit}-dirty`);

  // An unpacked archive inside another repository, and the two values of the image's REVISION.
  const archive = join(folder, 'archive');
  mkdirSync(archive);
  expect(builtCommit(archive, 'unknown')).toBe('undefined');
  expect(builtCommit(archive, 'ae4f2146990f40d98a78a21084067b7b820b90b5')).toBe('ae4f2146990f');
});

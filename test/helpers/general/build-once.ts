import { execFileSync } from 'node:child_process';

/** Builds the program for all tests that start it as a process, once per test run. */
export default function buildOnce(): void {
  if (process.env['TESTED_IS_BUILT'] !== undefined) return;
  execFileSync(process.execPath, ['scripts/build.mjs'], { stdio: 'inherit' });
  process.env['TESTED_IS_BUILT'] = 'yes';
}

// node scripts/plan-gate.ts STEP...: chooses the test files for these steps of the gate. It prints the share that
// .ci/share selects, and then a line for each step that has something to run: its name, and its files if it runs only
// some. See "Run CI" in CONTRIBUTING.md.
import { readFileSync } from 'node:fs';
import { FIXED_FILES, filesOfSteps, parseShare } from './gate-files.ts';
import { findTestFiles } from './test-files.ts';

function fail(message: string): never {
  process.stderr.write(`${message}\n`);
  process.exit(1);
}

const files = findTestFiles();
// Vitest takes a file name as a filter, and does not mind one that matches nothing.
const missing = FIXED_FILES.find((name) => !files.some(({ path }) => path === name));
if (missing !== undefined) fail(`The gate names ${missing}, which does not exist. Correct scripts/gate-files.ts.`);

const share =
  parseShare(readFileSync('.ci/share', 'utf8')) ??
  fail('.ci/share must hold one whole number of at most nine digits, such as 21, and nothing else.');

const steps = filesOfSteps(process.argv.slice(2), files, share);
const lines = [share, ...steps.entries().map(([step, paths]) => [step, ...paths].join(' '))];
process.stdout.write(`${lines.join('\n')}\n`);

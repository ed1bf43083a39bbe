// node scripts/slowest-tests.mjs RESULTS...: lists the 20 test files that took longest in the reports of Vitest's JSON
// reporter. A file's time runs from the start of its first test to the end of its last, so it lacks the hooks before
// and after them.
import { readFileSync } from 'node:fs';
import { basename } from 'node:path';

const SHOWN = 20;

const files = process.argv.slice(2).flatMap((report) =>
  JSON.parse(readFileSync(report, 'utf8')).testResults.map(({ name, startTime, endTime }) => ({
    suite: basename(report, '.json'),
    // `npm test` runs in a copy of the checkout.
    path: name.replace(/^.*\/(?=test\/)/, ''),
    seconds: Math.round((endTime - startTime) / 1000),
  })),
);
const rows = files
  .toSorted((one, other) => other.seconds - one.seconds)
  .slice(0, SHOWN)
  .map(({ suite, path, seconds }) => `${suite.padEnd(16)} ${String(seconds).padStart(8)}  ${path}\n`);
process.stdout.write(`\n${'suite'.padEnd(16)} ${'wall s'.padStart(8)}  slowest test files\n${rows.join('')}`);

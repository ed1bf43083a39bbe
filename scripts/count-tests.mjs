// node scripts/count-tests.mjs [--without-tag TAG [--except GLOB]] RESULTS...: adds up what Vitest's JSON reporter
// wrote in each run and prints it as one plain line, 'N passed, N failed'. A file that could not be loaded counts as
// one failure. Exits 1 unless every run ran tests and all of them passed: a skipped test has not passed, unless it has
// the tag that the runs have left out. GLOB matches the file names of the runs that have left nothing out.
import { readFileSync } from 'node:fs';
import { basename, matchesGlob } from 'node:path';
import { parseArgs } from 'node:util';

const { values, positionals: files } = parseArgs({
  options: { 'without-tag': { type: 'string' }, except: { type: 'string', default: '' } },
  allowPositionals: true,
});
const isLeftOut = ({ status, tags }) => status === 'skipped' && tags.includes(values['without-tag']);
const runs = files.map((file) => {
  const { numPassedTests, numFailedTests, numPendingTests, numTodoTests, success, testResults } = JSON.parse(
    readFileSync(file, 'utf8'),
  );
  const unloaded = testResults.filter(({ status, assertionResults }) => {
    return status === 'failed' && assertionResults.every((result) => result.status !== 'failed');
  });
  const failed = numFailedTests + unloaded.length;
  const tests = testResults.flatMap(({ assertionResults }) => assertionResults);
  const leftOut = matchesGlob(basename(file), values.except) ? [] : tests.filter(isLeftOut);
  return { file, passed: numPassedTests, failed, skipped: numPendingTests + numTodoTests - leftOut.length, success };
});

const sum = (of) => runs.reduce((total, run) => total + run[of], 0);
const bad = runs.filter(({ passed, failed, skipped, success }) => !success || passed === 0 || failed + skipped > 0);
for (const { file, passed, failed, skipped } of bad) {
  process.stdout.write(`not all tests passed in ${file}: ${passed} passed, ${failed} failed, ${skipped} skipped\n`);
}
process.stdout.write(
  `${sum('passed')} passed, ${sum('failed')} failed${sum('skipped') > 0 ? `, ${sum('skipped')} skipped` : ''}\n`,
);
process.exitCode = runs.length > 0 && bad.length === 0 ? 0 : 1;

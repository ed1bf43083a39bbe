// npm run coverage [-- FILES]: runs `npm test`, `test:long` and `test:processes`, and lists the lines of src
// and sim that no test has run. Vitest measures only its own processes, so this adds what the built program ran in the
// processes that the tests started.
import { spawnSync } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { SourceMap } from 'node:module';
import { dirname, relative, resolve } from 'node:path';

const PROGRAMS = ['program.cjs', 'frequent.cjs', 'agent.cjs'].map((name) => resolve('dist/src/cli', name));
const PROCESSES = resolve('coverage/processes');

/** Marks each character of the bundle that some process has run. */
function executedCharacters(program, length) {
  const executed = new Uint8Array(length);
  for (const name of readdirSync(PROCESSES)) {
    const functions = functionsIn(`${PROCESSES}/${name}`, program);
    const here = new Uint8Array(length);
    // V8 lists outer ranges first, so that inner ones overwrite them.
    for (const { startOffset, endOffset, count } of functions.flatMap(({ ranges }) => ranges)) {
      here.fill(Math.sign(count), startOffset, endOffset);
    }
    for (let at = 0; at < length; at += 1) executed[at] |= here[at];
  }
  return executed;
}

function functionsIn(file, program) {
  try {
    return JSON.parse(readFileSync(file, 'utf8')).result.find(({ url }) => url.endsWith(program))?.functions ?? [];
  } catch {
    // The process was killed while it wrote the file.
    return [];
  }
}

/** @returns `FILE:LINE` for each line of the source that some process has run */
function linesRunByProcesses(program) {
  const bundle = readFileSync(program, 'latin1');
  const executed = executedCharacters(program, bundle.length);
  const map = new SourceMap(JSON.parse(readFileSync(`${program}.map`, 'utf8')));
  const lines = new Set();
  let start = 0;
  for (const [row, text] of bundle.split('\n').entries()) {
    for (let column = 0; column < text.length; column += 1) {
      const entry = executed[start + column] === 1 ? map.findEntry(row, column) : {};
      if (entry.generatedLine !== row || entry.generatedColumn !== column) continue;
      lines.add(`${resolve(dirname(program), entry.originalSource)}:${entry.originalLine + 1}`);
    }
    start += text.length + 1;
  }
  return [...lines];
}

rmSync('coverage', { recursive: true, force: true });
mkdirSync(PROCESSES, { recursive: true });
const projects = ['--project', '*-long', '--project', 'processes'];
const { status } = spawnSync('npm', ['test', '--', ...projects, '--coverage', ...process.argv.slice(2)], {
  stdio: 'inherit',
  env: { ...process.env, TESTED_COVERAGE: PROCESSES },
});
const inProcesses = new Set(
  readdirSync(PROCESSES).length === 0 ? [] : PROGRAMS.flatMap((program) => linesRunByProcesses(program)),
);
rmSync(PROCESSES, { recursive: true });

const files = Object.values(JSON.parse(readFileSync('coverage/vitest/coverage-final.json', 'utf8'))).map(
  ({ path, statementMap, s: counts }) => {
    const statements = Object.entries(statementMap).map(([id, { start }]) => ({ line: start.line, count: counts[id] }));
    const run = new Set(statements.filter(({ count }) => count > 0).map(({ line }) => line));
    const lines = [...new Set(statements.map(({ line }) => line))];
    const untested = lines.filter((line) => !run.has(line) && !inProcesses.has(`${path}:${line}`));
    return { name: relative('.', path), lines: lines.length, untested };
  },
);
for (const { name, lines, untested } of files.toSorted((a, b) => a.untested.length - b.untested.length)) {
  if (untested.length > 0) process.stdout.write(`${name} (${untested.length} of ${lines}): ${untested.join(' ')}\n`);
}
const all = files.reduce((sum, { lines }) => sum + lines, 0);
const missed = files.reduce((sum, { untested }) => sum + untested.length, 0);
process.stdout.write(
  `\n${missed} of ${all} lines are untested; ${(100 - (100 * missed) / all).toFixed(1)} % have run.\n`,
);
process.exitCode = status ?? 1;

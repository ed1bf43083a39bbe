import { ExplainedError, printable } from '../../src/base/text.ts';
import type { StepListener } from '../engine/node-runner.ts';
import type { Runs } from '../measure/run-data.ts';
import type { Story } from '../report/html.ts';
import { renderTable } from '../report/table.ts';
import { writeReport } from '../report/write-report.ts';
import { COLUMNS, EventLines } from '../run/event-lines.ts';
import { excessOf } from '../run/plan.ts';
import { type RunOutcome, runScenario, UnplayableError } from '../run/run.ts';
import { loadScenario } from '../scenario/files.ts';
import { excuseLines } from './excuse-lines.ts';
import { BROKE, complain, FlagReader, type GivenFlags, notify, SUCCEEDED } from './flags.ts';
import { lackOfMemory } from './memory.ts';
import { progressBar } from './progress.ts';

/** The arguments of `muster sim run`. */
export interface SimRunOptions {
  /** The name of a built-in scenario, or the path of a file. */
  readonly scenario: string;
  /** The unparsed flags `nodes`, `seed`, `runs`, `wire` and `report`. */
  readonly flags: GivenFlags;
  /** Whether to print what each node does. Default: false. */
  readonly trace?: boolean;
}

/** `muster sim run`: runs a scenario with one or more seeds and prints the results. Returns the exit code. */
export async function runSimRun({ scenario: name, flags, trace = false }: SimRunOptions): Promise<number> {
  const read = new FlagReader(flags);
  const { problems } = read;
  const nodes = read.nodes();
  const first = read.seed() ?? 1;
  const runs = read.runs() ?? 1;
  const wire = read.onOff('wire');
  const loaded = await loadScenario(name, notify);
  if (!loaded.ok) problems.push(...loaded.error);
  if (problems.length > 0 || !loaded.ok) return complain(problems);
  const scenario = loaded.value;
  const lack = lackOfMemory(nodes ?? scenario.nodes, false);
  if (lack !== undefined) return complain([`--nodes: ${lack}`]);
  const excess = excessOf(scenario, nodes ?? scenario.nodes);
  if (excess !== undefined) return complain([`${printable(name)}: ${excess}`]);
  const progress = progressBar(printable(name));
  const outcomes: RunOutcome[] = [];
  try {
    for (let run = 0; run < runs; run += 1) {
      const outcome = runScenario(scenario, {
        name,
        seed: first + run,
        ...(nodes === undefined ? {} : { nodes }),
        ...(wire === undefined ? {} : { wire }),
        ...(trace ? { onStep: printSteps() } : {}),
        onProgress: (share) => progress.show((run + share) / runs),
      });
      outcomes.push(outcome);
    }
  } catch (error) {
    if (error instanceof UnplayableError) return complain([`--nodes: ${error.message}`]);
    throw error;
  } finally {
    progress.end();
  }
  const [one, ...more] = outcomes.map((outcome) => outcome.data);
  if (one === undefined) throw new RangeError('there was no run');
  const data: Runs = [one, ...more];
  process.stdout.write(`${renderTable(data)}\n`);
  for (const outcome of outcomes) process.stdout.write(describeOutcome(outcome, runs === 1, name));
  if (flags['report'] !== undefined && !(await report(flags['report'], data, { about: scenario.about, outcomes })))
    return BROKE;
  return outcomes.some(isBroken) ? BROKE : SUCCEEDED;
}

/** Returns a listener that prints a line for each event of a run. */
function printSteps(): StepListener {
  const lines = new EventLines();
  process.stdout.write(`${COLUMNS}\n`);
  return (step) => {
    for (const line of lines.of(step)) process.stdout.write(`${line}\n`);
  };
}

/** Writes the report. Returns false when that fails. */
async function report(folder: string, data: Runs, story: Story): Promise<boolean> {
  try {
    const files = await writeReport(folder, data, story);
    for (const file of files) process.stdout.write(`written: ${printable(file)}\n`);
    return true;
  } catch (error) {
    if (!(error instanceof ExplainedError || (error instanceof Error && 'code' in error))) throw error;
    process.stderr.write(`--report: cannot be written: ${printable(error.message)}\n`);
    return false;
  }
}

function isBroken({ violations, failed }: RunOutcome): boolean {
  return violations.length + failed.length > 0;
}

/**
 * Describes a run: all expectations and results (`whole`) or only the failures, the excuses, the hash of the trace, and
 * after a failure the command that repeats it.
 */
export function describeOutcome(outcome: RunOutcome, whole: boolean, scenario: string): string {
  const { nodes, seed, wire, violations, excused, expectations, traceHash, data } = outcome;
  const told = whole ? expectations : outcome.failed;
  const widest = Math.max(0, ...told.map(({ text }) => text.length));
  const broken = isBroken(outcome);
  const repeat = `muster sim run ${quoted(scenario)} --nodes ${nodes} --seed ${seed} --wire ${wire ? 'on' : 'off'}`;
  const lines = [
    `seed ${seed}: ${broken ? 'BROKEN' : 'ok'}, trace ${traceHash}, ${data.events} events in ${(data.durationMs / 1_000).toFixed(0)} s of virtual time`,
    ...violations.map((violation) => `  BROKEN  ${printable(violation)}`),
    ...excuseLines(excused).map((line) => `  ${line}`),
    ...told.map(({ met, text, seen }) => `  ${met ? 'ok    ' : 'FAILED'}  ${text.padEnd(widest)}  ${printable(seen)}`),
    ...(broken ? [`  repeat: ${repeat}`] : []),
  ];
  return lines.map((line) => `${line}\n`).join('');
}

/** Quotes a word for a shell. */
function quoted(word: string): string {
  return /^[\w./-]+$/.test(word) ? word : `'${word.replaceAll("'", String.raw`'\''`)}'`;
}

import type { Runs } from '../measure/run-data.ts';
import { type Line, linesOf } from './figures.ts';
import { figures, plainTime, time, whole } from './format.ts';

/** The cells of a row, as text. */
interface Row {
  readonly what: string;
  readonly isTime: boolean;
  readonly median: string;
  readonly p99: string;
  readonly max: string;
  /** The values in cycles, separated by slashes. */
  readonly cycles: string;
  readonly note: string;
}

/** Rows of cells, of which the first has the titles. */
export type Table = readonly (readonly string[])[];

const COLUMNS = ['what', 'median', 'p99', 'max', 'cycles', 'note'] as const;
const GAP = '   ';

/**
 * The results of runs for a terminal. With several seeds, each number is the median, followed by the minimum and
 * maximum.
 */
export function renderTable(runs: Runs): string {
  return `${titleOf(runs)}: ${parametersOf(runs)}\n\n${tablesOf(runs).map(aligned).join('\n')}`;
}

/** A table of the times and one of the counts, each without the columns that would be empty. */
export function tablesOf(runs: Runs): readonly Table[] {
  return [...Map.groupBy(rowsOf(runs), ({ isTime }) => isTime)].map(([isTime, rows]) => {
    const median = rows.some(({ p99 }) => p99 !== '') ? 'median' : 'value';
    const titles = {
      what: isTime ? 'time' : 'count',
      median,
      p99: 'p99',
      max: 'max',
      cycles: 'in cycles',
      note: 'worst',
    };
    const columns = COLUMNS.filter((column) => rows.some((each) => each[column] !== ''));
    return [titles, ...rows].map((each) => columns.map((column) => each[column]));
  });
}

/** The scenario and the size of the mesh. */
export function titleOf([{ scenario, nodes }]: Runs): string {
  return `${scenario}, ${nodes} ${nodes === 1 ? 'agent' : 'agents'}`;
}

/** The other parameters of the runs, in one line. */
export function parametersOf(runs: Runs): string {
  const [{ protocol, network }] = runs;
  const rhythm = `factor ${protocol.gossipFactor}, interval ${plainTime(protocol.gossipIntervalMs)}`;
  const lasted = runs.map(({ durationMs }) => durationMs);
  return `${seedsOf(runs)}, ${rhythm}, ${network} network, ${ranged(lasted, time)} of virtual time`;
}

function seedsOf(runs: Runs): string {
  if (runs.length > 1) return `${runs.length} seeds`;
  const [{ seed, events, traceHash }] = runs;
  return `seed ${seed}, ${whole(events)} events, trace ${traceHash}`;
}

/** The rows of the table, without those that are empty in all runs. */
function rowsOf(runs: Runs): readonly Row[] {
  const hasCut = runs.some(({ falseSuspicions, falseDeaths }) => falseSuspicions.cutOff + falseDeaths.cutOff > 0);
  const lines = runs.map((run) => linesOf(run, hasCut));
  return (lines[0] ?? []).flatMap((first, at) => {
    const same = lines.map((each) => each[at]).filter((line) => line !== undefined);
    return same.every(({ numbers, note }) => numbers === null && note === '') ? [] : [row(first, same, runs)];
  });
}

function row(first: Line, lines: readonly Line[], runs: Runs): Row {
  const interval = runs[0].protocol.gossipIntervalMs;
  const numbers = lines.map((line) => line.numbers).filter((each) => each !== null);
  const cell = (pick: (of: NonNullable<Line['numbers']>) => number | undefined): string => {
    const picked = numbers.map(pick).filter((number) => number !== undefined);
    return picked.length === 0 ? '' : spread(picked, first.show);
  };
  const inCycles = (pick: (of: NonNullable<Line['numbers']>) => number | undefined): string => {
    const picked = numbers.map(pick).filter((number) => number !== undefined);
    return picked.length === 0 ? '' : figures(middle(picked) / interval);
  };
  const parts = [inCycles(({ median }) => median), inCycles(({ p99 }) => p99), inCycles(({ max }) => max)];
  return {
    what: first.what,
    isTime: first.timed,
    median: numbers.length === 0 ? '–' : cell(({ median }) => median),
    p99: cell(({ p99 }) => p99),
    max: cell(({ max }) => max),
    cycles: first.timed ? parts.filter((part) => part !== '').join(' / ') : '',
    note: remark(runs, lines),
  };
}

/** The note of the run with the worst value. */
function remark(runs: Runs, lines: readonly Line[]): string {
  let worst = 0;
  for (const [at, line] of lines.entries()) if (extent(line) > extent(lines[worst])) worst = at;
  const note = lines[worst]?.note ?? '';
  return runs.length === 1 || note === '' ? note : `seed ${runs[worst]?.seed}: ${note}`;
}

function extent(line: Line | undefined): number {
  return line?.numbers?.max ?? line?.numbers?.median ?? 0;
}

/** A single number, or the median with the minimum and maximum. */
function spread(numbers: readonly number[], show: Line['show']): string {
  const text = show(middle(numbers));
  const least = show(Math.min(...numbers));
  const most = show(Math.max(...numbers));
  return least === most ? text : `${text} (${least} – ${most})`;
}

function ranged(numbers: readonly number[], show: Line['show']): string {
  const texts = new Set([show(Math.min(...numbers)), show(Math.max(...numbers))]);
  return [...texts].join(' to ');
}

/** The median; for an even count the mean of the two middle values. */
function middle(numbers: readonly number[]): number {
  const sorted = numbers.toSorted((a, b) => a - b);
  const half = sorted.length / 2;
  const upper = sorted[Math.floor(half)] ?? 0;
  return Number.isInteger(half) ? ((sorted[half - 1] ?? 0) + upper) / 2 : upper;
}

function aligned([titles = [], ...rows]: Table): string {
  const widths = titles.map((title, at) => Math.max(title.length, ...rows.map((cells) => cells[at]?.length ?? 0)));
  const lineOf = (cells: readonly string[]): string => cells.map((cell, at) => cell.padEnd(widths[at] ?? 0)).join(GAP);
  return [lineOf(titles).toUpperCase(), ...rows.map(lineOf)].map((line) => `${line.trimEnd()}\n`).join('');
}

/**
 * Bounds the excuses. A rule that is broken with an excuse fails no case, so without these counts neither a wider
 * excuse nor a regression in an excused situation would show.
 */
import { sampledCases } from './cases.ts';
import type { JudgedCase } from './judge.ts';

/** The sample whose counts are committed. All cases would take too long to play after every change of a count. */
export const COUNTED = { seed: 1, every: 10 } as const;
export const COUNTS_FILE = new URL('excuse-counts.json', import.meta.url);

/** The number of cases that break a rule with an excuse. A key names both, as in `noNews: first place`. */
export type ExcuseCounts = Readonly<Record<string, number>>;

interface Run {
  readonly names: readonly string[];
  readonly seed: number;
  readonly intervalMs: number | undefined;
}

const countedNames = (): ReadonlySet<string> => new Set(sampledCases(COUNTED.seed, COUNTED.every));

/** Whether a run plays every case of the counted sample in the way in which it was counted. */
export function holdsCountedSample({ names, seed, intervalMs }: Run): boolean {
  return seed === COUNTED.seed && intervalMs === undefined && countedNames().isSubsetOf(new Set(names));
}

/** Counts the cases of the counted sample, and ignores all others. */
export function countsOf(judged: readonly JudgedCase[]): ExcuseCounts {
  const counted = countedNames();
  const keys = judged.filter(({ name }) => counted.has(name)).flatMap(({ violations }) => keysOf(violations));
  const counts: Record<string, number> = {};
  for (const key of keys.toSorted()) counts[key] = (counts[key] ?? 0) + 1;
  return counts;
}

function keysOf(violations: JudgedCase['violations']): readonly string[] {
  return [...new Set(violations.flatMap(({ excuse, rule }) => (excuse === undefined ? [] : `${excuse}: ${rule}`)))];
}

/** Returns a line for each count that differs. A missing count is 0. */
export function compareCounts(
  committed: ExcuseCounts,
  counts: ExcuseCounts,
): { readonly lines: readonly string[]; readonly hasRisen: boolean } {
  const changes = Object.keys({ ...committed, ...counts })
    .toSorted()
    .map((key) => ({ key, from: committed[key] ?? 0, to: counts[key] ?? 0 }))
    .filter(({ from, to }) => from !== to);
  return {
    lines: changes.map(({ key, from, to }) => `${to > from ? 'RISEN' : 'fallen'} ${key} (from ${from} to ${to})`),
    hasRisen: changes.some(({ from, to }) => to > from),
  };
}

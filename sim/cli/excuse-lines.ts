import type { Excused } from '../checkers/checker.ts';
import { EXCUSES } from '../pairs/excuses.ts';

/** A line for each excuse that a run has needed, with its count and its sentence. */
export function excuseLines(excused: Excused): readonly string[] {
  return Array.from(excused, ([excuse, count]) => `excused by ${excuse} (${count}): ${EXCUSES[excuse].says}`);
}

/**
 * Combines an agent's own timeline with a stored one that ends in its future, as after a boot with a clock that is
 * behind. Both then have entries for the same hours, but these were not the same time, so the outages of both are kept.
 * Nothing is moved, because it is not known which of the two clocks was wrong.
 */
import { filled, gap, joined, MAX_PERIODS, makeRoom, type Period, type Timeline } from './timeline.ts';

/** The span for which both timelines have entries. */
interface Overlap {
  readonly from: number;
  /** When the stored timeline ends. */
  readonly until: number;
}

/**
 * Returns `own`, which ends at `now`, with the stored outages that lie in the overlap. Where both timelines have an
 * outage, that of `own` stays. Among first servers, all but the time of the preferred server counts as an outage.
 */
export function withStoredOutages(own: Timeline, stored: Timeline, { from, until }: Overlap, now: number): Timeline {
  // `filled` takes only unobserved time from a stored timeline, so each stored outage first gets a gap.
  const outages = own.periods.filter(({ kind }) => kind !== 'preferred');
  const gaps = stored.periods
    .filter(({ kind }) => kind !== 'unobserved' && kind !== 'preferred')
    .flatMap(({ start, end = until }) => gapsBetween(outages, Math.max(start, from, own.since), Math.min(end, now)));
  const preferred = own.periods.filter(({ kind }) => kind === 'preferred').flatMap((each) => around(each, gaps, now));
  const periods = [...outages, ...preferred, ...gaps].toSorted((a, b) => a.start - b.start);
  return filled({ since: own.since, periods: joined(periods, 0) }, stored, until, now);
}

/** Returns a timeline that ends at `now` as one that ends at `until`, in which the added time is unobserved. */
export function extended({ since, periods }: Timeline, now: number, until: number, cause?: string): Timeline {
  const ended = periods.map((period) => ({ ...period, end: period.end ?? now }));
  const timeline = { since, periods: joined([...ended, gap(now, until, cause)], 0) };
  if (timeline.periods.length > MAX_PERIODS) makeRoom(timeline, now);
  return timeline;
}

/** Returns the parts of a period that lie outside the gaps. */
function around(period: Period, gaps: readonly Period[], now: number): Period[] {
  const { start, end = now } = period;
  if (!gaps.some((each) => each.start < end && start < (each.end ?? now))) return [period];
  return gapsBetween(gaps, start, end).map((part) =>
    Object.assign({}, period, { start: part.start, end: part.end === end ? period.end : part.end, workedMs: 0 }),
  );
}

/** Returns a gap for each part of a span that none of the periods covers. */
function gapsBetween(periods: readonly Period[], from: number, to: number): Period[] {
  const gaps: Period[] = [];
  let freeFrom = from;
  for (const { start, end = to } of [...periods, gap(to)]) {
    const freeTo = Math.min(start, to);
    if (freeFrom < freeTo) gaps.push(gap(freeFrom, freeTo));
    freeFrom = Math.max(freeFrom, end);
  }
  return gaps;
}

import type { UnixMillis } from '../../../base/brands.ts';
import { age, DAY_MS } from '../../../base/duration.ts';

const AGE_UNITS = { s: ' s', m: ' min', h: ' h', d: ' d' };

export interface ShownTime {
  /** ISO 8601 in UTC, to the millisecond. */
  readonly exact: string;
  /** To the second; with the date if it is a day or more ago. */
  readonly clock: string;
  readonly age: string;
}

/** @param now wall time; the age is relative to it */
export function shownTime(at: UnixMillis, now: UnixMillis): ShownTime {
  const exact = new Date(at).toISOString();
  const recent = Math.abs(now - at) < DAY_MS;
  const clock = `${recent ? exact.slice(11, 19) : exact.slice(0, 19).replace('T', ' ')} UTC`;
  return { exact, clock, age: age(now - at, AGE_UNITS) };
}

/** A past time in a sentence, as short as it is unambiguous: `14:02 UTC`, `Fri 18:02 UTC` or `14 Nov`. */
export function sinceText(at: UnixMillis, now: UnixMillis): string {
  const span = now - at;
  const date = new Date(at);
  const clock = `${date.toISOString().slice(11, 16)} UTC`;
  if (span < DAY_MS / 2) return clock;
  const [weekday = '', day, month] = date.toUTCString().split(/,? /);
  return span < 6 * DAY_MS ? `${weekday} ${clock}` : `${Number(day)} ${month}`;
}

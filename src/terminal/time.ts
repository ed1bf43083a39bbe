/** Time of day in the local time zone: `12:30:01`. Default: now. */
export function timeOfDay(at = new Date()): string {
  return [at.getHours(), at.getMinutes(), at.getSeconds()].map((part) => String(part).padStart(2, '0')).join(':');
}

/** Date and time in the local time zone: `2026-11-21 12:30:01`. */
export function dateTime(at: Date): string {
  const date = [at.getFullYear(), at.getMonth() + 1, at.getDate()].map((part) => String(part).padStart(2, '0'));
  return `${date.join('-')} ${timeOfDay(at)}`;
}

/**
 * A time and its age: `2026-11-21 12:30:01, 5m ago`.
 *
 * @param asOf reference time for the age, in milliseconds since 1970
 */
export function pastTime(at: string, asOf: number): string {
  return `${dateTime(new Date(at))}, ${age(asOf - Date.parse(at))}`;
}

const MINUTE = 60;
const HOUR = 60 * MINUTE;
const DAY = 24 * HOUR;

/** Formats an age in milliseconds like kubectl. A negative age, due to clock differences, is shown as now. */
export function age(span: number): string {
  const seconds = Math.floor(span / 1_000);
  if (seconds < 1) return 'now';
  if (seconds < 2 * MINUTE) return `${seconds}s ago`;
  if (seconds < 2 * HOUR) return `${Math.floor(seconds / MINUTE)}m ago`;
  if (seconds < 2 * DAY) return `${Math.floor(seconds / HOUR)}h ago`;
  return `${Math.floor(seconds / DAY)}d ago`;
}

import type { UnixMillis } from '../../../base/brands.ts';
import { describeChange } from '../../../platform/observability/change-text.ts';
import type { JournalEntry } from '../../../platform/observability/journal.ts';
import { memberHref } from './frame.ts';
import { shownTime } from './time.ts';

/** Journal entries for display, the newest first. */
export function changeLines(entries: readonly JournalEntry[], now: UnixMillis, limit = entries.length) {
  const newest = entries.toReversed().slice(0, limit);
  return newest.map((entry) => {
    const { icon, text, cause, details } = describeChange(entry);
    const { seq, id } = entry;
    return { seq, id, href: memberHref(id), icon, text, cause, details, when: shownTime(entry.at, now) };
  });
}

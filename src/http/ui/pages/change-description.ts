import { type UnixMillis, unixMillis } from '../../../base/brands.ts';
import type { JournalEntry } from '../../../memberlist/events/journal.ts';
import { narrate } from '../../../memberlist/events/narrator.ts';
import type { MembershipPort } from '../../../memberlist/port/port.ts';
import { memberHref } from './frame.ts';
import { shownTime, withUnits } from './time.ts';

/**
 * Returns the membership changes as lines for display, the newest first. Each line has the icon that the resulting
 * state has in the table of members.
 */
export function changeLines(port: MembershipPort, now: UnixMillis) {
  const lines = narrate(withoutRelearning(port.history())).map(({ event, at, description }) => {
    const { seq, id, previous, kind, seconds } = event;
    const { text, cause, details } = description;
    // A description has one icon for all that is red. The table keeps that icon for a member whose agent is dead.
    const icon = description.icon === 'dead' && kind !== 'died' ? 'degraded' : description.icon;
    const when = shownTime(unixMillis(at), now);
    const line = { seq, id, previous, href: memberHref(id), icon, text: ` ${text}`, cause, details, when };
    if (text === 'changed' && details.length > 0)
      return Object.assign(line, { text: `: ${details[0]}`, details: details.slice(1) });
    if (seconds === undefined) return line;
    return Object.assign(line, { text: withUnits(line.text) });
  });
  return lines.toReversed();
}

/**
 * Removes the changes of `kubernetesVersion` that only reflect a restart. A restarted agent withdraws that version
 * until it has queried it again, so only a change to a different version is shown.
 */
function withoutRelearning(entries: readonly JournalEntry[]): readonly JournalEntry[] {
  const versions = new Map<string, string>();
  return entries.flatMap((entry) => {
    const changes = entry.changes.flatMap((change) => {
      if (change.field !== 'kubernetesVersion') return change;
      const from = change.from || versions.get(entry.id) || '';
      const to = change.to ?? '';
      versions.set(entry.id, to || from);
      return from === '' || to === '' || from === to ? [] : { ...change, from };
    });
    return entry.kind === 'changed' && changes.length === 0 && entry.changes.length > 0 ? [] : { ...entry, changes };
  });
}

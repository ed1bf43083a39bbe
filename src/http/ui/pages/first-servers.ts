import type { UnixMillis } from '../../../base/brands.ts';
import { lengthText } from '../../../base/duration.ts';
import { firstServerLines, firstServersJson } from '../../../memberlist/json/first-server-text.ts';
import type { Observed } from '../../../memberlist/outages/outages.ts';
import type { MembershipPort } from '../../../memberlist/port/port.ts';
import type { JudgedMember } from '../../../memberlist/verdict/member-facts.ts';
import { plainName } from './frame.ts';
import { shownTime, withUnits } from './time.ts';

/** Data for the template `first-servers`. It is undefined while clients have only ever got one server. */
export function firstServerTable(past: Observed | undefined) {
  if (past?.firstServers === undefined) return undefined;
  const { firstServers, until } = past;
  const observed = firstServers.periods.filter(({ kind }) => kind !== 'unobserved');
  if (observed.every(({ kind, server }) => kind === 'preferred' && server === observed[0]?.server)) return undefined;
  const lines = firstServerLines(firstServersJson(firstServers, until)).map(
    ({ start, end, length, name, remark, cause }) => ({
      when: shownTime(start, until).clock,
      length: `${withUnits(length)}${end === undefined ? '' : `, until ${shownTime(end, until).clock}`}`,
      name,
      remark,
      cause,
    }),
  );
  return { since: shownTime(firstServers.since, until).clock, lines: lines.toReversed() };
}

/** Says whom clients get while a member is held back or listed last, and when its hold will end. */
export function behindText({ id, listing }: JudgedMember, port: MembershipPort, now: UnixMillis): string | undefined {
  const first = listing === 'heldBack' || listing === 'last' ? port.defaultList?.()?.[0]?.id : undefined;
  if (first === undefined) return undefined;
  const whom = first === id ? 'this server first, because there is no better one' : `${plainName(first)} first`;
  const leftMs = port.holdLeftMs?.(id);
  if (leftMs === undefined) return `From here, clients get ${whom}.`;
  const end = `in ${withUnits(lengthText(Math.ceil(leftMs / 1_000) * 1_000))}, at ${shownTime(now + leftMs, now).clock}`;
  return `From here, clients get ${whom}. If this server keeps working, the hold ends ${end}.`;
}

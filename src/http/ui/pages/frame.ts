import type { UnixMillis } from '../../../base/brands.ts';
import { MEMBERS_PATH } from '../../../fleet/paths.ts';
import type { MembershipPort } from '../../../fleet/port.ts';
import { notices } from './notices.ts';
import { shownTime } from './time.ts';

/**
 * Data for the parts that all pages share.
 *
 * @param version of Muster
 */
export function frame(port: MembershipPort, now: UnixMillis, version: string) {
  const { mesh, nodeId } = port;
  return { mesh, nodeId, nodeHref: memberHref(nodeId), version, time: shownTime(now, now), notices: notices(port) };
}

/**
 * The path of a member's page. Undefined for the ids `.` and `..`, which browsers resolve as relative paths even if they are
 * percent-encoded.
 */
export function memberHref(id: string): string | undefined {
  return id === '.' || id === '..' ? undefined : `${MEMBERS_PATH}${encodeURIComponent(id)}`;
}

/** An id without bidirectional control characters, for places such as titles, where markup cannot isolate it from the surrounding text. */
export function plainName(id: string): string {
  return id.replaceAll(/[\u061c\u200e\u200f\u202a-\u202e\u2066-\u2069]/g, '');
}

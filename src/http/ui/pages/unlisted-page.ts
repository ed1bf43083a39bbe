import type { UnixMillis } from '../../../base/brands.ts';
import type { MembershipPort } from '../../../memberlist/port/port.ts';
import { changeLines } from './change-description.ts';
import { frame } from './frame.ts';

/**
 * Data for the page of a member that is not in the list. The page names the member only if this agent has known it, so
 * that a link cannot put its own text on the page.
 *
 * @param version of Muster
 */
export function unlistedPage(port: MembershipPort, id: string, now: UnixMillis, version: string) {
  const changes = changeLines(port, now).filter((line) => line.id === id);
  return { ...frame(port, now, version), id: changes.length === 0 ? undefined : id, changes };
}

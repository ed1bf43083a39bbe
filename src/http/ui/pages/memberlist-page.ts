import type { UnixMillis } from '../../../base/brands.ts';
import { DAY_MS } from '../../../base/duration.ts';
import type { MembershipPort } from '../../../memberlist/port.ts';
import { Relays } from '../../../memberlist/relays.ts';
import { isUnfiltered } from '../../api/member-query.ts';
import type { NearMiss } from '../../api/near-misses.ts';
import { changeLines } from './change-description.ts';
import { activeFilters, finder, sortLink } from './filters.ts';
import { frame } from './frame.ts';
import { grid } from './grid.ts';
import { groupKeys } from './groups.ts';
import { found, memberTable } from './member-table.ts';
import { outageStrips } from './outage-strips.ts';
import { attention, headline, serviceSummary, versions } from './overview.ts';
import type { PageQuery } from './page-query.ts';

/** Latest changes below the list. The page of changes has the rest. */
const CHANGES_SHOWN = 3;

/** Up to this many members the page refreshes often, to keep the ages current. Larger pages are too much to send that often. */
const SMALL_MESH = 100;

/**
 * Data for the memberlist page.
 *
 * @param now wall time; ages are relative to it
 * @param version of Muster
 * @param misses in the address of the page
 */
export function memberlistPage(
  port: MembershipPort,
  query: PageQuery,
  now: UnixMillis,
  version: string,
  misses: readonly NearMiss[] = [],
) {
  const members = port.members();
  const relays = new Relays(members);
  const shown = found(members, relays, query, now);
  const keys = groupKeys(members);
  const local = members.find(({ isLocal }) => isLocal);
  const history = port.history();
  const shared = frame(port, now, version);
  const ignored = misses.map(({ written, meant }) => ({
    what: `The parameter ${written} in the address is ignored.`,
    advice: `Did you mean ${meant}?`,
  }));
  return {
    ...shared,
    notices: [...shared.notices, ...ignored],
    ...headline(members, port.status(), query),
    services: serviceSummary(members),
    // Nobody can join an outbound member.
    alone: members.length === 1 && local?.outbound !== true,
    ownAddress: local?.address,
    total: members.length,
    attention: attention(members, query, now),
    grid: grid(members, shown, keys.useful, query),
    versions: versions(members, query),
    changes: changeLines(history, now, CHANGES_SHOWN),
    moreChanges: Math.max(0, history.length - CHANGES_SHOWN),
    finder: finder(members, keys.all, query),
    narrowings: activeFilters(query),
    filtered: !isUnfiltered(query) || query.search !== '',
    sorting: {
      name: sortLink(query, 'name'),
      state: sortLink(query, 'state'),
      seen: sortLink(query, '-seen', 'seen'),
    },
    refreshSeconds: members.length <= SMALL_MESH ? 5 : 30,
    past: port.outages && outageStrips(port.outages(DAY_MS), 48),
    table: memberTable(members, shown, relays, query, now),
  };
}

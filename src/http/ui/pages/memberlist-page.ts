import type { UnixMillis } from '../../../base/brands.ts';
import { DAY_MS } from '../../../base/duration.ts';
import type { JudgedMemberlist } from '../../../memberlist/judged-list.ts';
import type { MembershipPort } from '../../../memberlist/port/port.ts';
import { Relays } from '../../../memberlist/verdict/relays.ts';
import { isUnfiltered } from '../../api/member-query.ts';
import { changeLines } from './change-description.ts';
import { activeFilters, finder, sortLink } from './filters.ts';
import { firstServerTable } from './first-servers.ts';
import { frame, ISOLATED } from './frame.ts';
import { grid } from './grid.ts';
import { groupKeys } from './groups.ts';
import { found, memberTable } from './member-table.ts';
import { outageStrips } from './outage-strips.ts';
import { attention, clientsGet, headline, lastOutage, versions, wrongOrder } from './overview.ts';
import { jsonLink, type PageQuery, viewHref } from './page-query.ts';

/** How many of the latest changes are shown below the list. The page of changes shows the rest. */
const CHANGES_SHOWN = 3;

/**
 * Up to this many members the page refreshes often, to keep the ages current. Larger pages are too much to send that
 * often.
 */
const MAX_OFTEN_REFRESHED = 100;

/** Up to this many members fit on a screen, so the table needs no grid and no filters above it. */
const SMALL_MESH = 12;

/**
 * Data for the memberlist page.
 *
 * @param now wall time; ages are relative to it
 * @param version of Muster
 */
export function memberlistPage(
  port: MembershipPort,
  query: PageQuery,
  now: UnixMillis,
  version: string,
  services?: JudgedMemberlist,
) {
  const members = port.members();
  const relays = new Relays(members);
  const shown = found(members, relays, query, now);
  const keys = groupKeys(members);
  const local = members.find(({ isLocal }) => isLocal);
  const changes = changeLines(port, now);
  const shared = frame(port, now, version);
  const past = port.outages?.(DAY_MS);
  const order = services && wrongOrder(services, members, query);
  const head = headline(members, port.status(), query, order !== undefined);
  const troubles = attention(members, port, past, query, now);
  const needsAttention = troubles.items.length > 0 || troubles.lost !== undefined;
  const isSmall = members.length <= SMALL_MESH;
  const filtered = !isUnfiltered(query) || query.search !== '';
  return {
    ...shared,
    notices: shared.notices.filter(({ what }) => what !== ISOLATED || head.detail === ''),
    ...head,
    wrongOrder: order,
    clients: services && clientsGet(members, services, query),
    // Above a current problem, an outage that has ended would read like a recovery.
    lastOutage: past === undefined || needsAttention ? undefined : lastOutage(past),
    // Nobody can join an outbound member.
    alone: members.length === 1 && local?.outbound !== true,
    ownAddress: local?.address,
    total: members.length,
    attention: troubles,
    needsAttention,
    grid: isSmall ? undefined : grid(members, shown, keys.useful, query),
    versions: isSmall ? [] : versions(members, query),
    changes: changes.slice(0, CHANGES_SHOWN),
    moreChanges: Math.max(0, changes.length - CHANGES_SHOWN),
    finder: finder(keys.all, query),
    // A phone has no heads of columns to sort by.
    onlySorts: isSmall && !filtered && query.group === '' && !query.refused,
    refused: query.refused,
    view: viewHref(query),
    narrowings: activeFilters(query),
    filtered,
    json: jsonLink(query),
    sorting: {
      name: sortLink(query, 'name'),
      state: sortLink(query, 'state'),
      seen: sortLink(query, '-seen', 'seen'),
    },
    refreshSeconds: members.length <= MAX_OFTEN_REFRESHED ? 5 : 30,
    past: past && outageStrips(past, 48),
    firstServers: firstServerTable(past),
    table: memberTable(members, shown, relays, query, now),
  };
}

/** Finds the mistakes that send clients to the wrong server while every cluster is healthy. */
import { type Finding, warning } from '../../base/finding.ts';
import { type Preference, parsePreferences } from '../../base/preference.ts';
import { firstOf } from '../../base/text.ts';
import { ORDER_REMEDY, ORDER_SETTING, unmatchedOrder } from '../../memberlist/verdict/unmatched-order.ts';
import { comparableUrl } from '../../platform/net/address.ts';
import type { ListedMember, NodeInfo } from '../../remote/agent-api.ts';

/** The most members that a finding names. */
const MAX_NAMED = 5;

/**
 * Warns if no member matches the agent's order.
 *
 * @param configured the order in the settings that this command has read. It counts only if the agent reports none
 */
export function checkOrder(
  info: Pick<NodeInfo, 'prefer' | 'incomplete'> | undefined,
  members: readonly ListedMember[],
  configured: readonly Preference[] = [],
): readonly Finding[] {
  if (info === undefined) return [];
  const running = info.prefer === undefined ? undefined : parsePreferences([info.prefer]);
  const prefer = running?.ok === true ? running.value : configured;
  const text = unmatchedOrder(prefer, ORDER_SETTING, { members, isIncomplete: info.incomplete });
  return text === undefined ? [] : [warning('order', text, ORDER_REMEDY)];
}

/** Warns of each service URL that several live members publish. A dead one may be the old name of a live one. */
export function checkSharedUrls(members: readonly ListedMember[]): readonly Finding[] {
  const published = members.flatMap(({ id, peerState, service }) =>
    peerState === 'DEAD' || service?.url === undefined ? [] : { id, url: comparableUrl(service.url) },
  );
  return [...Map.groupBy(published, ({ url }) => url)]
    .filter(([, owners]) => owners.length > 1)
    .map(([url, owners]) => {
      const ids = owners.map(({ id }) => id);
      const text = `${firstOf(ids, MAX_NAMED)} publish the same URL, ${url}, so clients cannot choose between them`;
      return warning('shared URL', text, 'Give each cluster a serviceUrl that leads only there');
    });
}

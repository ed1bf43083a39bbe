import type { UnixMillis } from '../../../base/brands.ts';
import { counted } from '../../../base/text.ts';
import type { NodeStatus } from '../../../gossip/contract/view.ts';
import { unhealthyCounts } from '../../../memberlist/category.ts';
import { isOwnLink, linkSentences } from '../../../memberlist/links.ts';
import type { JudgedMember } from '../../../memberlist/member-facts.ts';
import { valueOrder } from '../../../memberlist/order.ts';
import { isUsable, marksText } from '../../../memberlist/service.ts';
import { memberHref } from './frame.ts';
import { byHealth, causesOf, SHOWN_STATES, shownState, stateSince } from './member-state.ts';
import { filterLink, type PageQuery, pageHref, UNFILTERED } from './page-query.ts';
import { sinceText } from './time.ts';

/** The headline counts the healthy clusters, and the tally all others. So each cluster is counted once. */
export function headline(members: readonly JudgedMember[], status: NodeStatus, query: PageQuery) {
  const { isolated, stalled = false, waitingFor } = status;
  const healthy = members.filter((member) => member.verdict.category === 'HEALTHY').length;
  const others = members.filter(({ isLocal, left }) => !isLocal && !left);
  const hasLostAll = others.length > 0 && others.every(({ peerState }) => peerState === 'DEAD');
  const hasNotice = isolated || waitingFor.length > 0;
  return {
    sentence: sentence(healthy, members.length, (isolated || stalled) && !hasLostAll),
    detail: hasLostAll && !hasNotice ? 'No other cluster responds. They may be down, or this agent is cut off.' : '',
    tally: unhealthyCounts(members).map(({ category, name, count }) => ({
      key: category,
      kind: SHOWN_STATES[category].kind,
      name,
      count,
      link: filterLink(query, 'category', category),
    })),
  };
}

/** Undefined if no member has a service. */
export function serviceSummary(members: readonly JudgedMember[]): string | undefined {
  const services = members.flatMap(({ verdict }) => verdict.service ?? []);
  if (services.length === 0) return undefined;
  const remembered = services.filter(({ lastKnown }) => lastKnown);
  const usable = services.filter((service) => marksText(service) === undefined && isUsable(service)).length;
  const others = {
    'last known and responding': remembered.filter(({ responds }) => responds === true),
    'last known': remembered.filter(({ responds }) => responds === undefined),
    'last known and not responding': remembered.filter(({ responds }) => responds === false),
    'not responding': services.filter(({ lastKnown, responds }) => lastKnown !== true && responds === false),
    'in maintenance': services.filter(({ maintenance }) => maintenance !== undefined),
  };
  const counts = Object.entries(others).flatMap(([name, { length }]) => (length === 0 ? [] : `${length} ${name}`));
  return [`${usable} of ${counted(services.length, 'service')} usable`, ...counts].join(', ');
}

/** Short enough for one line of a phone. */
function sentence(healthy: number, total: number, isOutdated: boolean): string {
  if (isOutdated) return `Last known: ${healthy} of ${total} healthy`;
  if (healthy < total) return `${healthy} of ${total} ${total === 1 ? 'cluster' : 'clusters'} healthy`;
  return total === 1 ? 'No other cluster yet' : `All ${total} clusters healthy`;
}

/** Members in the list. The table has the others. */
const MAX_LISTED = 8;
const MAX_LINK_SENTENCES = 3;

/** The members that are not healthy with their causes, the worst first, and the broken links that those causes do not name. */
export function attention(members: readonly JudgedMember[], query: PageQuery, now: UnixMillis) {
  const troubled = members.filter((member) => member.verdict.category !== 'HEALTHY').toSorted(byHealth);
  const listed = new Set(troubled.slice(0, MAX_LISTED));
  const links = linkSentences(
    members.flatMap((member) => member.verdict.brokenLinks.filter((link) => isOwnLink(link) || !listed.has(member))),
  );
  return {
    items: [...listed].map((member) => {
      const { kind, name } = shownState(member);
      const since = stateSince(member);
      return {
        id: member.id,
        href: memberHref(member.id),
        kind,
        state: name,
        since: since === undefined ? undefined : sinceText(since, now),
        cause: causesOf(member).join(' '),
      };
    }),
    more: troubled.length - listed.size,
    // The filter would hide the members that have no problem.
    moreHref: troubled.some(({ verdict }) => verdict.health === 'HEALTHY')
      ? `${pageHref(UNFILTERED)}#members`
      : filterLink({ ...query, filters: {} }, 'problem', 'any').href,
    links: links.slice(0, MAX_LINK_SENTENCES).map(({ text }) => text),
    moreLinks: Math.max(0, links.length - MAX_LINK_SENTENCES),
  };
}

/** Versions of one product that have a count of their own. */
const MAX_VERSIONS = 8;

/** How many members run each version. The counts of a product add up to all members. A product that nobody publishes is left out. */
export function versions(members: readonly JudgedMember[], query: PageQuery) {
  // Kubernetes is supported and upgraded by minor version.
  const products = [
    { name: 'Kubernetes', filter: 'kubernetesVersion', release: /^v?(\d+\.\d+)(?=$|[.+-])/ },
    { name: 'Muster', filter: 'musterVersion', release: /^v?(\d+\.\d+\.\d+)(?=$|[.+-])/ },
  ] as const;
  return products.flatMap(({ name, filter, release }) => {
    const published = members.flatMap(({ state }) => state[filter] ?? []);
    if (published.length === 0) return [];
    const counts = new Map<string, number>();
    for (const version of published.flatMap((text) => release.exec(text)?.[1] ?? [])) {
      counts.set(version, (counts.get(version) ?? 0) + 1);
    }
    const named = [...counts]
      .toSorted(([, few], [, many]) => many - few)
      .slice(0, MAX_VERSIONS)
      .toSorted(([a], [b]) => valueOrder(b, a))
      .map(([version, count]) => ({ name: version, count, link: filterLink(query, filter, version) }));
    const rest = [
      { name: 'other', count: named.reduce((left, { count }) => left - count, published.length) },
      { name: 'unknown', count: members.length - published.length, link: filterLink(query, filter, 'unknown') },
    ];
    return [{ name, versions: [...named, ...rest.filter(({ count }) => count > 0)] }];
  });
}

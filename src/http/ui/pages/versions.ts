import type { JudgedMember } from '../../../fleet/fleet.ts';
import { valueOrder } from '../../../fleet/order.ts';
import { filterLink, type PageQuery } from './page-query.ts';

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
    const published = members.flatMap(({ decoded }) => decoded[filter] ?? []);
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

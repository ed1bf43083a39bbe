/** Decides which sites the failover proxy can use, as examples/failover/follow.mjs does. */
import { selects } from '../../base/label-selector.ts';
import type { ProxySettings, Site } from './sites.ts';

export function isSelected({ selector }: ProxySettings, { cluster }: Site): boolean {
  return selects(selector, cluster.labels ?? {});
}

export function isInDomain({ domain }: ProxySettings, { cluster }: Site): boolean {
  const url = URL.parse(cluster.serviceUrl);
  return url?.protocol === 'https:' && url.hostname.endsWith(`.${domain}`);
}

/** Returns the usable sites in the given order. The proxy ignores paths, so only the first site of a host counts. */
export function proxiedSites(proxy: ProxySettings, sites: readonly Site[]): readonly Site[] {
  const usable = sites.filter((site) => isSelected(proxy, site) && isInDomain(proxy, site));
  const byHost = Map.groupBy(usable, ({ cluster }) => new URL(cluster.serviceUrl).host);
  return [...byHost.values()].flatMap((each) => each.slice(0, 1));
}

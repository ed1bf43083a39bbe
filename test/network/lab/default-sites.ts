/** Two sites behind nginx with default settings, whose lists are read, and a user. */
import { eventually } from '../../helpers/general/eventually.ts';
import { START_MS } from '../../helpers/general/patience.ts';
import type { Lifetime } from './lab.ts';
import type { Host } from './network.ts';
import { bothBehindNginx, DEFAULT_SETTINGS, type NginxSite } from './nginx-sites.ts';
import { userOf } from './site-user.ts';

/** A kubelet with the default probe takes this long to notice that a server has failed. */
export const UNREADY_AFTER_MS = 30_000;

/** Waits until a site's nginx has given a status to so many requests of the agent on each host. */
export async function untilRequested({ nginx }: NginxSite, hosts: readonly Host[], status: number, count = 1) {
  await eventually({
    what: `each agent has got ${status} ${count} times`,
    deadlineMs: START_MS,
    read: () => hosts.map((host) => nginx.testsOf(host, status)),
    until: (counts) => counts.every((each) => each >= count),
  });
}

/** Returns when every pod has seen the primary's URL working. */
export async function defaultSites(lifetime: Lifetime) {
  const sites = await bothBehindNginx(lifetime, DEFAULT_SETTINGS);
  const { primary, standby } = sites;
  const hosts = [...primary.hosts, ...standby.hosts];
  await untilRequested(primary, hosts, 200);
  return { ...sites, hosts, allPods: () => [...primary.pods, ...standby.pods], user: await userOf(sites) };
}

export type DefaultSites = Awaited<ReturnType<typeof defaultSites>>;

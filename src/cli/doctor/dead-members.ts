/** Tells a lost site from one that is only cut off from gossip, by requesting the URL of each dead member's server. */
import { type Finding, notChecked, warning } from '../../base/finding.ts';
import type { UrlResult } from '../../platform/net/url-probe.ts';
import type { ListedMember } from '../../remote/agent-api.ts';
import { isReachable, probeTwice } from './service-url.ts';

const WHAT = 'dead member';
const MAX_URLS = 10;

/** Members that have left, or are in maintenance, are dead on purpose. */
export async function checkDeadMembers(members: readonly ListedMember[]): Promise<readonly Finding[]> {
  const ownAddress = members.find(({ isLocal }) => isLocal)?.address ?? '';
  const dead = members
    .filter(
      ({ peerState, left, serviceMaintenance }) => peerState === 'DEAD' && !left && serviceMaintenance === undefined,
    )
    .map(({ id, service }) => ({ id, url: service?.url ?? '' }))
    .filter(({ url }) => URL.canParse(url));
  const findings = await Promise.all(
    dead.slice(0, MAX_URLS).map(async ({ id, url }) => findingOf(id, url, await probeTwice(url, ownAddress))),
  );
  const more = dead.length - MAX_URLS;
  return more > 0 ? [...findings, notChecked(WHAT, `the servers of ${more} more`)] : findings;
}

function findingOf(id: string, url: string, result: UrlResult): Finding {
  const { outcome, cause, standIn } = result;
  if (outcome === 'unknown') return notChecked(WHAT, `the server of ${id} at ${url}: ${cause}`);
  if (!isReachable(result))
    return warning(WHAT, `${id} is DEAD, and its server at ${url} fails from here too: ${cause}`);
  if (outcome === 'response' && standIn === undefined) {
    const remedy = 'The site is not lost. Check that its agent is running, and that its gossip gets through';
    return warning(WHAT, `${id} is DEAD, but its server at ${url} still responds: ${cause}`, remedy);
  }
  const source = standIn === 'cache' ? 'a cache' : 'an ingress or a firewall';
  return warning(WHAT, `${id} is DEAD, and the response at ${url} may come from ${source} alone: ${cause}`);
}

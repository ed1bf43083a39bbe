import { countHealth, type JudgedMember } from '../../../fleet/fleet.ts';
import { HEALTH_NAMES, HEALTHS } from '../../../fleet/verdict.ts';
import type { NodeStatus } from '../../../gossip/view.ts';
import { SHOWN_STATES } from './member-state.ts';
import { filterLink, type PageQuery } from './page-query.ts';

/** The headline counts the healthy clusters, and the tally all others. So each cluster is counted once. */
export function headline(members: readonly JudgedMember[], { isolated }: NodeStatus, query: PageQuery) {
  const counts = countHealth(members);
  const others = members.filter(({ isLocal, left }) => !isLocal && !left);
  const hasLostAll = others.length > 0 && others.every(({ state }) => state === 'DEAD');
  return {
    sentence: sentence(counts.HEALTHY, members.length, isolated && !hasLostAll),
    detail: hasLostAll ? 'No other cluster responds. They may be down, or this node has no network.' : '',
    tally: HEALTHS.filter((health) => health !== 'HEALTHY' && counts[health] > 0).map((health) => ({
      kind: SHOWN_STATES[health].kind,
      name: HEALTH_NAMES[health],
      count: counts[health],
      link: filterLink(query, 'health', health),
    })),
  };
}

/** Short enough for one line of a phone. */
function sentence(healthy: number, total: number, isOutdated: boolean): string {
  if (isOutdated) return `Last known: ${healthy} of ${total} healthy`;
  if (healthy < total) return `${healthy} of ${total} ${total === 1 ? 'cluster' : 'clusters'} healthy`;
  return total === 1 ? 'No other cluster yet' : `All ${total} clusters healthy`;
}

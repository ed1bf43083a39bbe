/** How pages and commands count clusters. One whose service is not usable never counts as healthy. */
import { counted } from '../base/text.ts';
import { HEALTH_NAMES, type Verdict } from './verdict.ts';

/** The values of `health`, the worst first, and two for members that are HEALTHY without a usable service. */
export const CATEGORIES = [
  'FAILED',
  'DEGRADED',
  'SUSPECTED',
  'UNUSABLE',
  'WARNING',
  'STOPPED',
  'MAINTENANCE',
  'HEALTHY',
] as const;
export type Category = (typeof CATEGORIES)[number];

const CATEGORY_NAMES = { ...HEALTH_NAMES, UNUSABLE: 'unusable', MAINTENANCE: 'in maintenance' };

export interface Judged {
  readonly verdict: Verdict;
}

export function categoryOf({ verdict: { health, service, serviceNote } }: Judged): Category {
  if (health !== 'HEALTHY' || serviceNote === undefined) return health;
  // An isolated agent lists such a service in its usual place.
  if (serviceNote.kind === 'lastKnown' && service?.responds !== false) return health;
  return serviceNote.kind === 'maintenance' ? 'MAINTENANCE' : 'UNUSABLE';
}

/** Counts the members that are not shown as healthy, the worst first. */
export function unhealthyCounts(members: readonly Judged[]) {
  const found = members.map(categoryOf).filter((category) => category !== 'HEALTHY');
  return CATEGORIES.map((category) => ({
    category,
    name: CATEGORY_NAMES[category],
    count: found.filter((each) => each === category).length,
  })).filter(({ count }) => count > 0);
}

/** For example `1 failed, 2 suspected`. Empty if all are healthy. */
export function unhealthySummary(members: readonly Judged[]): string {
  return unhealthyCounts(members)
    .map(({ count, name }) => `${count} ${name}`)
    .join(', ');
}

/** For example `40 clusters: 35 healthy, 4 failed, 1 stopped`, or `All 3 clusters are healthy`. */
export function countText(members: readonly Judged[]): string {
  const healthy = members.filter((member) => categoryOf(member) === 'HEALTHY').length;
  if (healthy === members.length && healthy > 1) return `All ${healthy} clusters are healthy`;
  const parts = [healthy === 0 ? '' : `${healthy} healthy`, unhealthySummary(members)].filter((part) => part !== '');
  return members.length === 0 ? 'No clusters' : `${counted(members.length, 'cluster')}: ${parts.join(', ')}`;
}

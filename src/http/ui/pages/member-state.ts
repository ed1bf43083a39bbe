import { type UnixMillis, unixMillis } from '../../../base/brands.ts';
import type { JudgedMember } from '../../../fleet/fleet.ts';
import { HEALTH_NAMES } from '../../../fleet/verdict.ts';
import { hasUnusableService, whyUnusable } from './unusable-service.ts';

/** The values of `health`, the worst first, and two for members that are HEALTHY without a usable service. */
const CATEGORIES = [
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

export function categoryOf(member: JudgedMember): Category {
  const { health, service } = member.verdict;
  if (health !== 'HEALTHY' || !hasUnusableService(member)) return health;
  return service?.maintenance === undefined ? 'UNUSABLE' : 'MAINTENANCE';
}

/** A state for display. `kind` selects the style and the icon. */
export interface ShownState {
  readonly kind: 'healthy' | 'suspected' | 'warning' | 'degraded' | 'dead' | 'left';
  readonly name: string;
}

export const SHOWN_STATES: Readonly<Record<Category, ShownState>> = {
  FAILED: { kind: 'dead', name: 'Failed' },
  DEGRADED: { kind: 'degraded', name: 'Degraded' },
  SUSPECTED: { kind: 'suspected', name: 'Suspected' },
  UNUSABLE: { kind: 'warning', name: 'Unusable' },
  WARNING: { kind: 'warning', name: 'Warning' },
  STOPPED: { kind: 'left', name: 'Stopped' },
  MAINTENANCE: { kind: 'left', name: 'Maintenance' },
  HEALTHY: { kind: 'healthy', name: 'Healthy' },
};

export function shownState(member: JudgedMember): ShownState {
  return SHOWN_STATES[categoryOf(member)];
}

/** When a cluster got its present state; undefined if that is not known. */
export function stateSince(member: JudgedMember): UnixMillis | undefined {
  const { since, decoded, verdict } = member;
  if (categoryOf(member) !== verdict.health) return undefined;
  const { authServer, service, problems } = verdict;
  const [worst] = problems;
  const recoveries = [decoded.apiServer, authServer, service].map((server) => server?.since ?? 0);
  const at = worst === undefined ? Math.max(since, ...recoveries) : worst.since;
  return at === undefined ? undefined : unixMillis(at);
}

/** The problems of a member, and why its service is not usable, each as a sentence. */
export function causesOf(member: JudgedMember): readonly string[] {
  const { lastError, orphaned, verdict } = member;
  const problems = verdict.problems.map(({ kind, message }) => {
    const isOfCalls = (kind === 'failed' || kind === 'suspected') && orphaned !== true && lastError !== undefined;
    return isOfCalls ? withError(message, lastError) : message;
  });
  return problems
    .concat(whyUnusable(member)?.message ?? [])
    .map((text) => `${text.charAt(0).toUpperCase()}${text.slice(1).replace(/\.$/, '')}.`);
}

/** An error such as `no answer in time: …` says all that the message does. */
function withError(message: string, error: string): string {
  return error.startsWith('no answer') ? error : `${message}: ${error}`;
}

/** Counts the members that are not shown as healthy, the worst first. */
export function unhealthyCounts(members: readonly JudgedMember[]) {
  const found = members.map(categoryOf).filter((category) => category !== 'HEALTHY');
  return CATEGORIES.map((category) => ({
    category,
    name: CATEGORY_NAMES[category],
    count: found.filter((each) => each === category).length,
  })).filter(({ count }) => count > 0);
}

/** For example `1 failed, 2 suspected`. Empty if all are healthy. */
export function unhealthySummary(members: readonly JudgedMember[]): string {
  return unhealthyCounts(members)
    .map(({ count, name }) => `${count} ${name}`)
    .join(', ');
}

/** Sorts the worst first. */
export function byHealth(a: JudgedMember, b: JudgedMember): number {
  return rankOf(a) - rankOf(b);
}

/** A warning must not move an unusable service down the list. */
function rankOf(member: JudgedMember): number {
  const { health, service } = member.verdict;
  const isUnusable = health === 'WARNING' && service?.maintenance === undefined && hasUnusableService(member);
  return CATEGORIES.indexOf(isUnusable ? 'UNUSABLE' : categoryOf(member));
}

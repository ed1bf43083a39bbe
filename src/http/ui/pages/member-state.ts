import { type UnixMillis, unixMillis } from '../../../base/brands.ts';
import type { JudgedMember } from '../../../memberlist/member-facts.ts';
import { CATEGORIES, type Category } from '../../../memberlist/verdict.ts';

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
  UNKNOWN: { kind: 'left', name: 'Unknown' },
  WARNING: { kind: 'warning', name: 'Warning' },
  STOPPED: { kind: 'left', name: 'Stopped' },
  MAINTENANCE: { kind: 'left', name: 'Maintenance' },
  HEALTHY: { kind: 'healthy', name: 'Healthy' },
};

export function shownState(member: JudgedMember): ShownState {
  return SHOWN_STATES[member.verdict.category];
}

/** When a cluster got its present state; undefined if that is not known. */
export function stateSince(member: JudgedMember): UnixMillis | undefined {
  const { lastSeen, since = lastSeen, apiServer, verdict } = member;
  if (member.verdict.category !== verdict.health) return undefined;
  const { authServer, service, problems } = verdict;
  const [worst] = problems;
  const recoveries = [apiServer, authServer, service].map((server) => server?.since ?? 0);
  const at = worst === undefined ? Math.max(since, ...recoveries) : worst.since;
  return at === undefined ? undefined : unixMillis(at);
}

/** The problems of a member, and why its service is not usable, each as a sentence. */
export function causesOf(member: JudgedMember): readonly string[] {
  const { lastError, orphaned, verdict } = member;
  const problems = verdict.problems.map(({ kind, message }) => {
    const isOfCalls = (kind === 'failed' || kind === 'suspected') && orphaned !== true && lastError !== undefined;
    return isOfCalls ? `${message}: ${lastError}` : message;
  });
  return problems
    .concat(verdict.serviceNote?.message ?? [], member.unreachable === true ? 'this agent cannot connect to it' : [])
    .map((text) => `${text.charAt(0).toUpperCase()}${text.slice(1).replace(/\.$/, '')}.`);
}

/** Sorts the worst first. */
export function byHealth(a: JudgedMember, b: JudgedMember): number {
  return rankOf(a) - rankOf(b);
}

function rankOf({ verdict }: JudgedMember): number {
  return CATEGORIES.indexOf(verdict.category);
}

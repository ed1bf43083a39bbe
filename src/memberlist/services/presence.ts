/**
 * Hides the outdated `READY` of a cluster that returns. A new pod takes over the last record of its member. It keeps
 * the `READY` in it, which may be a sibling's, and asks whether any server still works. If the whole cluster was down,
 * no sibling will respond, but only the other agents know that. So they hide the status while that question is open.
 */
import { ASK_AGAIN_MS } from '../../base/service-causes.ts';
import type { SourceMember } from '../verdict/source-member.ts';
import type { Viewpoint } from './viewpoint.ts';

/** A new pod without a ready server asks its first question within this many cycles of the member's return. */
const FIRST_QUESTION_CYCLES = 5;
/**
 * If two new pods start together, the first version of one can overwrite the question of the other, which looks like an
 * answer. That pod's own question follows within this many cycles of the return.
 */
const SECOND_QUESTION_CYCLES = 3.5;

/** `readySince` is from the last `READY` before the absence. One with another `since` comes from a later check. */
export type Presence =
  /** `starting` is this agent's own member until its first `READY`. */
  | { readonly state: 'present' | 'starting' }
  | { readonly state: 'absent'; readonly readySince: number | undefined; readonly next: Return | 'present' }
  | { readonly state: Return; readonly readySince: number | undefined; readonly backAt: number };

/** The member is back, and its first question has not come yet, is open, or seems to have an answer. */
type Return = 'back' | 'asking' | 'answered';

const PRESENT: Presence = { state: 'present' };

interface Seen {
  readonly presence: Presence;
  readonly record: SourceMember;
  readonly lastReadySince?: number | undefined;
}

export function presenceAfter(
  { presence: before, record: member, lastReadySince }: Seen,
  viewpoint: Viewpoint,
  cycleMs: number,
  now: number,
): Presence {
  const { state, gossipedState = state, unconfirmed, isLocal, isQuestioned = false } = member;
  const readySince = readySinceOf(member);
  const returned = isQuestioned ? 'asking' : 'back';
  if (state === 'DEAD' || unconfirmed === true) {
    const known = before.state === 'absent' ? before : undefined;
    // If it was this agent that was cut off, the member's questions are those of any other day.
    const wasCutOff = !isLocal && gossipedState !== 'DEAD' && (viewpoint.hasLostSeveral || known?.next === 'present');
    const next = wasCutOff && !isQuestioned ? 'present' : returned;
    return { state: 'absent', readySince: lastReadySince, next };
  }
  // For a pod that relies on its siblings, a question means that none of them has confirmed the `READY`.
  if (before.state === 'starting' && readySince !== undefined)
    return viewpoint.status.reliesOnCalls ? { state: returned, readySince, backAt: now } : PRESENT;
  if (!('readySince' in before)) return before;
  const [stage, backAt] = before.state === 'absent' ? [before.next, now] : [before.state, before.backAt];
  const become = (next: Return): Presence => ({ state: next, readySince: before.readySince, backAt });
  const isLate = now - backAt > FIRST_QUESTION_CYCLES * cycleMs;
  // A pod has returned without a `READY`, so the cluster was really down. A second one may still take over the record.
  if (readySince === undefined) return isLate ? PRESENT : become('back');
  if (readySince !== before.readySince || stage === 'present') return PRESENT;
  if (stage === 'back') return isLate ? PRESENT : become(returned);
  const isStillOpen = stage === 'asking' && isQuestioned;
  if (!isStillOpen && now >= trustedAt(backAt, cycleMs)) return PRESENT;
  return become(isQuestioned ? 'asking' : 'answered');
}

export function readySinceOf({ decoded: { service } }: SourceMember): number | undefined {
  return service?.status === 'READY' ? service.since : undefined;
}

/** From when an answer counts. That must be before the pod asks again, or that question would seem to be its first. */
export function trustedAt(backAt: number, cycleMs: number): number {
  return backAt + Math.min(SECOND_QUESTION_CYCLES * cycleMs, ASK_AGAIN_MS - 500);
}

/**
 * Whether a member's `READY` must be hidden. Only the own member stays hidden after an answer, because a new pod has
 * never seen its own URL work. For others, the wait would prolong a failure after a partition.
 */
export function mayBeOutdated({ isLocal }: SourceMember, { state }: Presence): boolean {
  return state === 'asking' || (state === 'answered' && isLocal);
}

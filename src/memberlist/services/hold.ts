/** Keeps a server that fails again and again from taking its clients back each time. All times are monotonic. */
import { MIN_RECOVERY_MS } from '../outages/timeline.ts';

/** A server that fails within this time of its return has to work for as long before it leads again. */
const CLEAN_MS = 60_000;

export type Hold =
  /** `starting` is a server that has not worked since it came into view, was away or was in maintenance. */
  | { readonly state: 'starting' | 'steady' }
  | { readonly state: 'failed'; readonly isRepeated: boolean }
  /** It has worked for less than a minute since a failure. It is `held` if that failure was a repeated one. */
  | { readonly state: 'returned' | 'held'; readonly at: number }
  /** Its URL has failed since `at`, but perhaps only because this agent has lost its own uplink. */
  | { readonly state: 'unproven'; readonly at: number; readonly before: Hold };

/**
 * What has become of a member's entry. It is `away` while it is behind or out for no failure of its own: it starts or
 * has stopped, or this agent cannot tell. An `unproven` failure counts, from its start, only if proof follows.
 */
export type Course = 'works' | 'fails' | 'unproven' | 'away' | 'maintenance';

export const STARTING: Hold = { state: 'starting' };
const STEADY: Hold = { state: 'steady' };

export function holdAfter(before: Hold, course: Course, now: number): Hold {
  if (before.state === 'unproven')
    return course === 'unproven' ? before : holdAfter(before.before, course, course === 'fails' ? before.at : now);
  const hold = before.state === 'held' && now >= heldUntil(before) ? STEADY : before;
  switch (course) {
    case 'works':
      if (hold.state === 'failed') return { state: hold.isRepeated ? 'held' : 'returned', at: now };
      return hold.state === 'starting' ? STEADY : hold;
    case 'fails':
      if (hold.state === 'starting' || hold.state === 'failed') return hold;
      return { state: 'failed', isRepeated: isRepeatedAt(hold, now) };
    case 'unproven':
      return { state: 'unproven', at: now, before: hold };
    case 'away':
      return hold.state === 'failed' ? hold : STARTING;
    default:
      return STARTING;
  }
}

/** When a hold ends. It is 0 without one. */
export function heldUntil(hold: Hold): number {
  return hold.state === 'held' ? hold.at + CLEAN_MS : 0;
}

/** Ends a hold early, or calls off the one that would follow a failure. The next failure may start one again. */
export function released(hold: Hold): Hold {
  if (hold.state === 'unproven') {
    const before = released(hold.before);
    return before === hold.before ? hold : { ...hold, before };
  }
  if (hold.state === 'failed' && hold.isRepeated) return { ...hold, isRepeated: false };
  return hold.state === 'held' ? { ...hold, state: 'returned' } : hold;
}

/** A return that has lasted only for a moment belongs to the failure before it. */
function isRepeatedAt(hold: Hold, now: number): boolean {
  if (hold.state !== 'returned') return hold.state === 'held';
  const workedMs = now - hold.at;
  return workedMs >= MIN_RECOVERY_MS && workedMs < CLEAN_MS;
}

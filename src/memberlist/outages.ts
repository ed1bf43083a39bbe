import type { NodeId, Now } from '../base/brands.ts';
import { DAY_MS } from '../base/duration.ts';

const HISTORY_MS = 7 * DAY_MS;
/** Each member has its own limit, so one that flaps pushes out nothing of the others. */
export const MAX_PERIODS = 32;
/** A shorter recovery does not end an outage. A cluster that returns can be listed for a moment before its server works. */
const MIN_RECOVERY_MS = 3_000;

/** Why a member does not count as working. `unobserved` is no outage: this agent could not tell. */
export interface Condition {
  readonly kind: 'failure' | 'maintenance' | 'stopped' | 'unobserved';
  /** This text may come from a peer. */
  readonly cause: string;
  /** A period keeps the first of its least vague causes. The default is 0. */
  readonly vagueness?: number;
}

/** The time in which a member had one kind of condition, by the wall clock. */
export interface Period extends Required<Condition> {
  start: number;
  /** It is undefined while the period lasts. */
  end: number | undefined;
  /** A merged period stands for this many, and the member worked for `workedMs` between them. */
  readonly count: number;
  readonly workedMs: number;
}

/** From `since` on, the member has worked except in these periods. They are in order and do not overlap. */
export interface Timeline {
  since: number;
  readonly periods: Period[];
}

/** What an agent has observed up to its last step. */
export interface Observed {
  readonly since: number;
  readonly until: number;
  readonly members: ReadonlyMap<string, Timeline>;
}

/** Remembers when each member was out (docs/reference/http-api.md, "Outages"). The judged list feeds it. */
export class OutageHistory {
  readonly #timelines = new Map<NodeId, Timeline>();
  readonly #maxPauseMs: number;
  #since: number | undefined;
  #now = 0;
  #monotonic = 0;

  constructor(cycleMs: number) {
    // The node takes a step in every cycle, and a busy one is a little late.
    this.#maxPauseMs = 2 * cycleMs + 3_000;
  }

  /** Sets the time of the next notes. Returns true if the agent was suspended, so that all members must be noted again. */
  advance({ wall, monotonic }: Now): boolean {
    const jump = Math.round(wall - this.#now - (monotonic - this.#monotonic));
    if (jump < -1_000) this.#shift(jump);
    // The monotonic clock stops while a machine sleeps, so a wall clock that jumps ahead looks the same.
    const wasSuspended = wall - this.#now > this.#maxPauseMs;
    if (wasSuspended) {
      const cause = 'this agent was suspended, or its clock jumped';
      for (const id of this.#timelines.keys()) this.note(id, { kind: 'unobserved', cause });
    }
    [this.#now, this.#monotonic] = [Math.max(this.#now, wall), monotonic];
    return wasSuspended;
  }

  /** @param condition is undefined if the member works */
  note(id: NodeId, condition: Condition | undefined): void {
    if (condition?.kind === 'unobserved' && !this.#timelines.has(id)) return;
    const now = this.#now;
    const timeline: Timeline = this.#timelines.get(id) ?? { since: now, periods: [] };
    this.#timelines.set(id, timeline);
    this.#since ??= now;
    const { periods } = timeline;
    const open = periods.at(-1);
    if (open !== undefined && open.end === undefined) {
      // A stop lasts until the restarted agent has the first result of its check.
      if (open.kind === 'stopped' && condition?.vagueness !== undefined) return;
      open.end = now;
      if (now === open.start && open.kind !== condition?.kind) periods.pop();
      else if (condition === undefined) dropFirstCheck(timeline, now);
    }
    if (condition === undefined) return;
    const { kind, cause, vagueness = 0 } = condition;
    const next = { kind, cause, vagueness, start: now, end: undefined, count: 1, workedMs: 0 };
    const last = periods.at(-1);
    if (last !== undefined && distance(last, next) < MIN_RECOVERY_MS)
      periods.splice(-1, 1, merged(last, next, last.count));
    else if (periods.push(next) > MAX_PERIODS) makeRoom(timeline, now);
  }

  forget(id: NodeId): void {
    this.#timelines.delete(id);
  }

  /** Returns the periods that reach into the last `spanMs`. */
  read(spanMs = HISTORY_MS): Observed {
    const [until, from] = [this.#now, this.#now - spanMs];
    const members = new Map<string, Timeline>();
    for (const [id, { since, periods }] of this.#timelines)
      members.set(id, { since: Math.max(since, from), periods: periods.filter(({ end = until }) => end > from) });
    return { since: Math.max(this.#since ?? until, from), until, members };
  }

  /** When the clock is set back, the past moves with it, and keeps its ages and durations. */
  #shift(ms: number): void {
    this.#now += ms;
    if (this.#since !== undefined) this.#since += ms;
    for (const timeline of this.#timelines.values()) {
      timeline.since += ms;
      for (const period of timeline.periods) {
        period.start += ms;
        if (period.end !== undefined) period.end += ms;
      }
    }
  }
}

/** How long a period has lasted, without the recoveries in it. */
export function lengthOf({ start, end, workedMs }: Period, until: number): number {
  return (end ?? until) - start - workedMs;
}

/** A member that appears needs a moment to publish the result of its first check. That is no failure, but part of the unobserved time. */
function dropFirstCheck(timeline: Timeline, now: number): void {
  const [gap, last] = [timeline.periods.at(-2), timeline.periods.at(-1)];
  if (last === undefined || last.vagueness === 0 || now - last.start >= MIN_RECOVERY_MS) return;
  if (last.start === timeline.since) timeline.since = now;
  else if (gap?.kind === 'unobserved' && gap.end === last.start) gap.end = now;
  else return;
  timeline.periods.pop();
}

/** Periods of different kinds never merge, so they are infinitely far apart. */
function distance(first: Period, second: Period | undefined): number {
  return first.kind === second?.kind ? second.start - (first.end ?? second.start) : Number.POSITIVE_INFINITY;
}

function merged(first: Period, second: Period, count = first.count + second.count): Period {
  const workedMs = first.workedMs + distance(first, second) + second.workedMs;
  const { kind, cause, vagueness } = second.vagueness < first.vagueness ? second : first;
  return { kind, cause, vagueness, start: first.start, end: second.end, count, workedMs };
}

/** Merges the two closest periods. If none can merge, or the oldest has expired, the timeline begins after that one instead. */
function makeRoom(timeline: Timeline, now: number): void {
  const { periods } = timeline;
  // A merged period is kept until its end expires, so it must not grow for ever.
  const distances = periods.map((each, at) =>
    (periods[at + 1]?.start ?? now) - each.start < DAY_MS ? distance(each, periods[at + 1]) : Number.POSITIVE_INFINITY,
  );
  const least = Math.min(...distances);
  const at = distances.indexOf(least);
  const [first, second] = periods.slice(at);
  const hasExpired = (periods[0]?.end ?? now) <= now - HISTORY_MS;
  if (first && second && Number.isFinite(least) && !hasExpired) periods.splice(at, 2, merged(first, second));
  else timeline.since = periods.shift()?.end ?? now;
}

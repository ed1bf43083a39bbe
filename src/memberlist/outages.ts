import type { Now } from '../base/brands.ts';
import {
  type Condition,
  distance,
  filled,
  gap,
  HISTORY_MS,
  joined,
  MAX_PERIODS,
  makeRoom,
  merged,
  type Timeline,
} from './timeline.ts';

/** A shorter recovery does not end an outage. A cluster that returns can be listed for a moment before its server works. */
export const MIN_RECOVERY_MS = 3_000;

/** What an agent has observed up to its last step. */
export interface Observed {
  readonly since: number;
  readonly until: number;
  readonly members: ReadonlyMap<string, Timeline>;
}

/** Remembers when each member was out (docs/reference/http-api.md, "Outages"). The judged list feeds it. */
export class OutageHistory {
  readonly #timelines = new Map<string, Timeline>();
  readonly #maxPauseMs: number;
  #since: number | undefined;
  #now = 0;
  #monotonic = 0;
  #hasAdopted = false;
  /** Increases when an outage begins, ends or gets a better cause. */
  revision = 0;

  constructor(cycleMs: number) {
    // The node takes a step in every cycle, and a busy one is a little late.
    this.#maxPauseMs = 2 * cycleMs + 3_000;
  }

  /** The wall time of the last step. */
  get now(): number {
    return this.#now;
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
  note(id: string, condition: Condition | undefined): void {
    const before = this.outageOf(id);
    this.#note(id, condition);
    const after = this.outageOf(id);
    if (before?.kind !== after?.kind || before?.cause !== after?.cause) this.revision += 1;
  }

  /** The outage that lasts, if it has done so for `minMs`. */
  outageOf(id: string, minMs = 0): Condition | undefined {
    const last = this.#timelines.get(id)?.periods.at(-1);
    const lasts = last !== undefined && last.end === undefined && this.#now - last.start >= minMs;
    return lasts && last.kind !== 'unobserved' ? last : undefined;
  }

  #note(id: string, condition: Condition | undefined): void {
    if (condition?.kind === 'unobserved' && !this.#timelines.has(id)) return;
    const now = this.#now;
    const timeline: Timeline = this.#timelines.get(id) ?? { since: now, periods: [] };
    this.#timelines.set(id, timeline);
    this.#since ??= now;
    const { periods } = timeline;
    const open = periods.at(-1);
    if (open !== undefined && open.end === undefined) {
      // A stop lasts until the restarted agent has the first result of its check.
      if (open.kind === 'stopped' && (condition?.vagueness ?? 0) > 0) return;
      open.end = now;
      if (now === open.start && open.kind !== condition?.kind) periods.pop();
      else if (condition === undefined) dropFirstCheck(timeline, now);
    }
    if (condition === undefined) return;
    const { kind, cause, vagueness = 0 } = condition;
    const next = { kind, cause, vagueness, start: now, end: undefined, count: 1, workedMs: 0 };
    const last = periods.at(-1);
    if (last !== undefined && distance(last, next) < MIN_RECOVERY_MS) periods.splice(-1, 1, merged(last, next));
    else if (periods.push(next) > MAX_PERIODS) makeRoom(timeline, now);
  }

  forget(id: string): void {
    this.#timelines.delete(id);
  }

  /** Returns the periods that reach into the last `spanMs`. */
  read(spanMs = HISTORY_MS): Observed {
    const members = new Map([...this.#timelines].map(([id, each]) => [id, { ...each, periods: joined(each.periods) }]));
    return lastPart({ since: this.#since ?? this.#now, until: this.#now, members }, this.#now - spanMs);
  }

  timelineOf(id: string): Timeline | undefined {
    const timeline = this.#timelines.get(id);
    return timeline && { ...timeline, periods: joined(timeline.periods) };
  }

  /** Unlike {@link read}, it keeps short gaps, which a sibling may still fill. Members that nobody has seen for a week are left out. */
  toStore(): Observed {
    const from = this.#now - HISTORY_MS;
    const members = [...this.#timelines].filter(([, { periods }]) => {
      const last = periods.at(-1);
      return last?.kind !== 'unobserved' || (last.end ?? last.start) > from;
    });
    return lastPart({ since: this.#since ?? this.#now, until: this.#now, members: new Map(members) }, from);
  }

  /**
   * Takes from a stored history the time that this agent has not observed: before its start, and while it was cut off. Only the first
   * one adds members, since a later one may still have those that were removed meanwhile.
   */
  adopt({ since, until: storedUntil, members }: Observed): void {
    const now = this.#now;
    const until = Math.min(storedUntil, now);
    if (since >= until) return;
    for (const [id, stored] of members) {
      const own = this.#timelines.get(id) ?? (this.#hasAdopted ? undefined : { since: now, periods: [gap(now)] });
      if (own !== undefined && stored.since < until) this.#timelines.set(id, filled(own, stored, until, now));
    }
    this.#hasAdopted = true;
    this.#since = Math.min(this.#since ?? since, since);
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

/** Leaves out all that has ended before a time. */
export function lastPart({ since, until, members }: Observed, from: number): Observed {
  const part = new Map<string, Timeline>();
  for (const [id, { since: start, periods }] of members)
    part.set(id, { since: Math.max(start, from), periods: periods.filter(({ end = until }) => end > from) });
  return { since: Math.max(since, from), until, members: part };
}

/** A member that appears needs a moment to publish the result of its first check. That is no failure, but part of the unobserved time. */
function dropFirstCheck(timeline: Timeline, now: number): void {
  const [unseen, last] = [timeline.periods.at(-2), timeline.periods.at(-1)];
  if (last === undefined || last.vagueness <= 0 || now - last.start >= MIN_RECOVERY_MS) return;
  if (last.start === timeline.since) timeline.since = now;
  else if (unseen?.kind === 'unobserved' && unseen.end === last.start) unseen.end = now;
  else return;
  timeline.periods.pop();
}

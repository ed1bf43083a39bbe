import type { Now } from '../../base/brands.ts';
import { HOUR_MS } from '../../base/duration.ts';

/**
 * The smallest difference between the wall clock and the monotonic clock that counts as a jump. In a busy process, the
 * two can seem to drift apart by less than this.
 */
const MIN_JUMP_MS = 1_000;
/** A wall clock that has kept its new time for this long is taken to be right, if a peer has confirmed it. */
const SETTLE_MS = HOUR_MS;
const MAX_LEAPS = 8;

/**
 * A correction of the history that removes the `ms` milliseconds before the time `at`, so that all later times move
 * back.
 */
export interface Cut {
  readonly at: number;
  readonly ms: number;
}

/** Returns a cut that moves all times back by `ms`. */
export function shiftBack(ms: number): Cut {
  return { at: Number.NEGATIVE_INFINITY, ms };
}

export function afterCut(time: number, { at, ms }: Cut): number {
  return time >= at ? time - ms : Math.min(time, at - ms);
}

/**
 * A span that the wall clock has skipped, and that may never really have passed. `seenAt` is the monotonic time at
 * which it was noticed.
 */
interface Leap {
  readonly from: number;
  to: number;
  readonly seenAt: number;
}

/**
 * The clock in which the history of outages is kept and stored. It follows the wall clock, but a wall clock that is
 * wrong for some minutes leaves no trace. A jump ahead looks like the sleep of a machine, so it counts at once, and is
 * cut out again if the wall clock returns. After a jump back, this clock runs on as before, and the past is moved only
 * when the wall clock has stayed behind for an hour.
 */
export class HistoryClock {
  now = 0;
  /** How far the wall clock is behind {@link now}. */
  lagMs = 0;
  #monotonic = 0;
  #laggingSince = 0;
  #leaps: Leap[] = [];

  /** Moves this clock to the present. Returns the cuts that the history must apply, in their order. */
  advance({ wall, monotonic }: Now, isConfirmed: boolean): readonly Cut[] {
    const jump = this.now === 0 ? 0 : Math.round(wall + this.lagMs - this.now - (monotonic - this.#monotonic));
    this.#monotonic = monotonic;
    const hasSettled = (since: number): boolean => isConfirmed && monotonic - since >= SETTLE_MS;
    this.#leaps = this.#leaps.filter(({ from, to, seenAt }) => from < to && !hasSettled(seenAt));
    if (jump > MIN_JUMP_MS) this.#jumpAhead(jump);
    const cuts = jump < -MIN_JUMP_MS ? this.#jumpBack(-jump) : [];
    if (this.lagMs > 0 && hasSettled(this.#laggingSince)) {
      cuts.push(shiftBack(this.lagMs));
      this.lagMs = 0;
      this.#leaps = [];
    }
    const before = cuts.reduce(afterCut, this.now);
    this.now = Math.max(before, wall + this.lagMs);
    return cuts;
  }

  /**
   * Notes the time from the end of the stored history to this process's start. It counts as a leap, because the process
   * may have started with a clock that is ahead.
   */
  noteDowntime(from: number, to: number): void {
    this.#leaps.unshift({ from, to, seenAt: this.#monotonic });
  }

  /** Notes that a stored history covers the time up to `until`. That time has really passed, and is never cut out. */
  confirm(until: number): void {
    this.#leaps = this.#leaps.map((leap) => ({ ...leap, from: Math.max(leap.from, until) }));
  }

  #jumpAhead(ms: number): void {
    const caughtUp = Math.min(ms, this.lagMs);
    this.lagMs -= caughtUp;
    const leap = { from: this.now, to: this.now + ms - caughtUp, seenAt: this.#monotonic };
    this.#leaps = [...this.#leaps, leap].slice(-MAX_LEAPS);
  }

  #jumpBack(ms: number): Cut[] {
    const cuts: Cut[] = [];
    let rest = ms;
    const skippedMs = this.#leaps.reduce((sum, { from, to }) => sum + to - from, 0);
    // If all leaps together are much shorter than this jump, they have another cause, such as the pause between two
    // pods, and are not cut out.
    for (const leap of skippedMs < ms / 2 ? [] : this.#leaps.toReversed()) {
      const cut = { at: leap.to, ms: Math.min(rest, leap.to - leap.from) };
      if (cut.ms <= 0) continue;
      cuts.push(cut);
      leap.to -= cut.ms;
      rest -= cut.ms;
    }
    if (rest > 0 && this.lagMs === 0) this.#laggingSince = this.#monotonic;
    this.lagMs += rest;
    return cuts;
  }
}

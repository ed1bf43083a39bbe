import type { FirstServerChange } from '../events/journal.ts';
import { LASTING_MS, MAX_REPORTS, WINDOW_MS } from '../outages/outage-reports.ts';
import type { Condition } from '../outages/timeline.ts';

/** A first server, and the monotonic time since which it has been first for its present reason. */
interface Seen {
  readonly condition: Condition;
  readonly at: number;
}

/**
 * Reports the changes of the first server, for the log and the events, within the limits for one member's outages. What
 * an agent finds at its start is no change. The last change of a flapping server is always reported.
 */
export class FirstServerReports {
  readonly #tell: (report: FirstServerChange) => void;
  #present: Seen | undefined;
  /** What was first before {@link #present}, while that has not been reported. */
  #previous: Seen | undefined;
  #window = { at: 0, told: 0 };
  #suppressed = 0;

  constructor(tell: (report: FirstServerChange) => void) {
    this.#tell = tell;
  }

  note(condition: Condition | undefined, now: number): void {
    if (condition === undefined || condition.kind === 'unobserved') return;
    const before = this.#present;
    if (before !== undefined && !isChange(before.condition, condition)) return;
    if (this.#previous !== undefined) this.#suppressed += 1;
    this.#previous = before;
    this.#present = { condition, at: now };
  }

  review(now: number, wall: number): void {
    const present = this.#present;
    const previous = this.#previous;
    if (present === undefined || previous === undefined) return;
    if (now - this.#window.at >= WINDOW_MS) this.#window = { at: now, told: 0 };
    // Each outage moves the clients twice.
    if (this.#window.told >= 2 * MAX_REPORTS && now - present.at < LASTING_MS) return;
    const { server, kind, cause } = present.condition;
    const from = previous.condition.server;
    this.#tell({
      ...(server !== undefined && { server }),
      ...(from !== undefined && { previous: from }),
      choice: kind,
      cause,
      ...(now > present.at && { end: Math.round(wall - (now - present.at)) }),
      ...(this.#suppressed > 0 && { suppressed: this.#suppressed }),
    });
    this.#window.told += 1;
    this.#suppressed = 0;
    this.#previous = undefined;
  }
}

function isChange(before: Condition, after: Condition): boolean {
  if (before.server !== after.server) return true;
  if (before.kind !== 'fallback') return false;
  return (
    after.kind === 'preferred' || (after.kind === 'fallback' && !after.vagueness && after.reason !== before.reason)
  );
}

import { type Millis, millis } from '../../base/brands.ts';
import type { Context } from '../contract/context.ts';

/**
 * How long replicas may disagree without a warning. It allows for a rollout, or for the update of a ConfigMap in all
 * pods.
 */
export const TOLERATED_MS = millis(120_000);
/**
 * A disagreement counts as over if it has not been seen for this long. Within this time, a sibling that still had
 * different settings would have published them again, or asked about them.
 */
const MEMORY_MS = millis(60_000);
const REPORT_EVERY_MS = millis(60_000);

interface Period {
  readonly since: Millis;
  readonly lastAt: Millis;
  readonly settings: readonly string[];
}

/**
 * Reports that the replicas of a member disagree, if the settings in their shared record keep differing from this
 * replica's.
 */
export class Disagreement {
  readonly #context: Context;
  #period: Period | undefined;
  #reportedAt = Number.NEGATIVE_INFINITY;

  constructor(context: Context) {
    this.#context = context;
  }

  /** The settings about which the replicas have disagreed for too long. */
  get lasting(): readonly string[] {
    const period = this.#current;
    return period !== undefined && period.lastAt - period.since >= TOLERATED_MS ? period.settings : [];
  }

  note(settings: readonly string[]): void {
    const now = this.#context.now.monotonic;
    this.#period = { since: this.#current?.since ?? now, lastAt: now, settings };
    if (this.lasting.length === 0 || now - this.#reportedAt < REPORT_EVERY_MS) return;
    this.#reportedAt = now;
    this.#context.report({ kind: 'replicasDisagree', settings });
  }

  end(): void {
    this.#period = undefined;
  }

  get #current(): Period | undefined {
    const last = this.#period;
    return last !== undefined && this.#context.now.monotonic - last.lastAt <= MEMORY_MS ? last : undefined;
  }
}

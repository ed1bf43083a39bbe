import type { UnixMillis } from '../../../base/brands.ts';
import type { AuthServerHealth } from '../../../base/metadata.ts';
import type { AuthFinding } from './probe.ts';

/** The time that the auth server has to start, counted from the start of the agent. */
const START_MS = 30_000;
/**
 * How long a status other than `READY` must last before it is published. An auth server repeats a failed request to the
 * API server after 5 s.
 */
const HOLD_MS = 10_000;
/**
 * The least time before a changed message of an ongoing failure is published. Its details may differ in each attempt,
 * and each change creates a new version of the member's record.
 */
const REWORD_MS = 60_000;

/** Decides which health of the auth server to publish: a recovery at once, and a failure only if it lasts. */
export class SteadyAuthHealth {
  readonly #startedAt: number;
  #current: AuthServerHealth | undefined;
  #changedAt = Number.NEGATIVE_INFINITY;
  /**
   * When the findings began to differ in kind from the published health, in monotonic time (`at`) and wall time
   * (`since`).
   */
  #differing: { readonly at: number; readonly since: UnixMillis } | undefined;

  /**
   * @param known what the agent published before its restart
   * @param startedAt monotonic time
   */
  constructor(known: AuthServerHealth | undefined, startedAt: number) {
    this.#current = known;
    this.#startedAt = startedAt;
  }

  /** Whether the auth server may still be starting, so that no failure is published yet. */
  isStarting(at: number): boolean {
    return at - this.#startedAt < START_MS;
  }

  /**
   * @param found undefined if the state is unknown
   * @param at monotonic time
   */
  take(found: AuthFinding | undefined, at: number, wall: UnixMillis): AuthServerHealth | undefined {
    const current = this.#current;
    if (found?.status === current?.status && found?.message === current?.message) {
      this.#differing = undefined;
      return current;
    }
    const isSameKind = kindOf(found) === kindOf(current);
    // A finding of the same kind restarts the hold time, so that time in which only the message differed does not count
    // towards a failure.
    if (isSameKind) this.#differing = undefined;
    const differing = isSameKind ? undefined : (this.#differing ??= { at, since: wall });
    const isDue =
      differing === undefined
        ? at - this.#changedAt >= (found?.status === 'READY' ? HOLD_MS : REWORD_MS)
        : found?.status === 'READY' || (at - differing.at >= HOLD_MS && !this.isStarting(at));
    if (!isDue) return current;
    this.#current = found && { ...found, since: differing?.since ?? current?.since ?? wall };
    this.#changedAt = at;
    this.#differing = undefined;
    return this.#current;
  }
}

/**
 * Classifies a finding. All failures are of one kind, because an auth server that keeps crashing alternates between not
 * ready and unreachable.
 */
function kindOf(finding: AuthFinding | undefined): 'unknown' | 'working' | 'failing' {
  if (finding === undefined) return 'unknown';
  return finding.status === 'READY' ? 'working' : 'failing';
}

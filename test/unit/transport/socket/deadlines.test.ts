import { describe, expect, it, vi } from 'vitest';
import { Deadlines } from '../../../../src/transport/socket/deadlines.ts';
import { freeze } from '../../../helpers/general/fake-time.ts';

const TIMEOUT_MS = 900;

/** A connection that has begun to open. The clock stands still. */
function opening(): Deadlines {
  freeze('setTimeout', 'clearTimeout', 'performance');
  return new Deadlines();
}

function opened(roundTripMs: number): Deadlines {
  const deadlines = opening();
  vi.advanceTimersByTime(roundTripMs);
  deadlines.noteOpen();
  return deadlines;
}

/** When a call fails that starts now, if the connection makes steps of these lengths and then falls silent. */
function failsAfter(deadlines: Deadlines, steps: readonly number[] = []): number {
  const startedAt = performance.now();
  let failedAt = Number.NaN;
  deadlines.start(TIMEOUT_MS, () => (failedAt = performance.now()));
  for (const ms of steps) {
    vi.advanceTimersByTime(ms);
    deadlines.noteStep();
  }
  vi.runAllTimers();
  return failedAt - startedAt;
}

describe('the deadline of a call', () => {
  it.each([
    ['a silent host', [], 900],
    ['a near host whose agent hangs', [80], 900],
    ['a far peer', [650, 650, 650], 3_900],
    ['a far peer behind a near proxy', [1, 650, 650], 3_251],
  ])('over a new connection to %s', (_what, steps, expected) => {
    expect(failsAfter(opening(), steps)).toBe(expected);
  });

  it.each([
    [1, 900],
    [300, 900],
    [650, 1_950],
    [60_000, 2_700],
  ])('over an open connection with a round trip of %i ms is %i ms', (roundTripMs, expected) => {
    expect(failsAfter(opened(roundTripMs))).toBe(expected);
  });

  it('follows the fastest response, so a near peer that was busy is not taken for a far one', () => {
    const deadlines = opened(2_000);
    for (const tookMs of [5, 2_000]) deadlines.noteResponse(tookMs);
    expect(failsAfter(deadlines)).toBe(TIMEOUT_MS);
  });

  it('can be cancelled after it was postponed', () => {
    const expired = vi.fn<() => void>();
    const cancel = opened(650).start(TIMEOUT_MS, expired);
    vi.advanceTimersByTime(TIMEOUT_MS);
    cancel();
    vi.runAllTimers();
    expect(expired).not.toHaveBeenCalled();
  });
});

import { expect, test, vi } from 'vitest';
import { millis, unixMillis } from '../../../../src/base/brands.ts';
import type { PodTime } from '../../../../src/checks/pod/contract.ts';
import { ServerChecks } from '../../../../src/checks/pod/server-checks.ts';
import { Timers } from '../../../../src/checks/pod/timers.ts';
import { freeze } from '../../../helpers/general/fake-time.ts';

const time: PodTime = {
  now: () => ({ monotonic: millis(Date.now()), wall: unixMillis(Date.now()) }),
  after: (ms, run) => {
    const timer = setTimeout(run, ms);
    return () => clearTimeout(timer);
  },
};

/** Runs 200 checks that pass, and returns the numbers of those that have raised a doubt. */
function doubtedChecks(durationMs: (check: number) => number): readonly number[] {
  freeze('setTimeout', 'clearTimeout', 'Date');
  const doubted: number[] = [];
  let started = 0;
  const checks = new ServerChecks(
    time,
    new Timers(time),
    { isReplica: false, drainTimeoutMs: 25_000 },
    ({ health }) => {
      if (health !== undefined && health.message !== '') doubted.push(started);
    },
  );
  checks.configure((_, done) => {
    started += 1;
    if (started <= 200) setTimeout(done, durationMs(started), { status: 'READY', message: '' });
  }, 10_000);
  vi.runAllTimers();
  return doubted.filter((check) => check <= 200);
}

test.each([1, 2, 6])('overdue check: one slow check does not raise the limit for a hang %i checks later', (later) => {
  const durations = new Map([
    [20, 4_500],
    [20 + later, 600],
  ]);
  expect(doubtedChecks((check) => durations.get(check) ?? 2)).toEqual([20, 20 + later]);
});

test.each<[string, number[], (check: number) => number]>([
  ['is slow from its start', [], () => 3_000],
  ['becomes slow', [20, 21], (check) => (check < 20 ? 2 : 3_000)],
  ['is slow in every fifth check', [5, 10], (check) => (check % 5 === 0 ? 1_500 : 2)],
  ['was slow long ago, and hangs', [40], (check) => (check < 20 || check === 40 ? 3_000 : 2)],
])('overdue check: a server that %s raises doubts in the checks %j', (_, doubted, durationMs) => {
  expect(doubtedChecks(durationMs)).toEqual(doubted);
});

test.each([
  ['between two checks', 500, 'NOT_READY', ['READY', 'doubted', 'none']],
  ['while a passed check is on its way', 1_015, 'NOT_READY', ['READY', 'doubted', 'none']],
  ['between two checks', 500, 'READY', ['READY', 'doubted', 'READY']],
] as const)(
  'freeze: a single agent that stops %s, at %i ms, publishes its next result, %s',
  (_, at, next, expected) => {
    freeze('setTimeout', 'clearTimeout', 'Date');
    const published: string[] = [];
    const checks = new ServerChecks(
      time,
      new Timers(time),
      { isReplica: false, drainTimeoutMs: 25_000 },
      ({ health }) => {
        const shown = health?.message ? 'doubted' : (health?.status ?? 'none');
        if (shown !== published.at(-1)) published.push(shown);
      },
    );
    let status: 'READY' | 'NOT_READY' = 'READY';
    checks.configure((_timeoutMs, done) => void setTimeout(done, 10, { status, message: '' }), 10_000);
    vi.advanceTimersByTime(at);
    status = next;
    vi.setSystemTime(Date.now() + 30_000);
    vi.advanceTimersByTime(600);
    expect(published).toEqual(expected);
  },
);

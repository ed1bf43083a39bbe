import { beforeEach, describe, expect, it, vi } from 'vitest';
import { PassLoop } from '../../../../src/platform/timers/pass-loop.ts';
import { freeze } from '../../../helpers/general/fake-time.ts';

const PASS_MS = 10;

beforeEach(() => freeze('setTimeout', 'clearTimeout', 'performance'));

/** A loop whose passes take {@link PASS_MS}, and return the given pauses in turn. */
function loopWith(...pauses: number[]) {
  const start = performance.now();
  const now = (): number => performance.now() - start;
  /** When each pass began, and what asked for it. */
  const passes: string[] = [];
  const loop = new PassLoop(async (isTimed) => {
    passes.push(`${isTimed ? 'timer' : 'wake'} ${now()}`);
    await new Promise((resolve) => void setTimeout(resolve, PASS_MS));
    return pauses.shift();
  });
  return { loop, passes, timeOf: async (work: Promise<void>) => work.then(now) };
}

/** A loop in the middle of its first pass. */
async function busyLoopWith(...pauses: number[]) {
  const rig = loopWith(...pauses);
  rig.loop.wake();
  await wait(PASS_MS / 2);
  return rig;
}

async function wait(ms = 10_000): Promise<void> {
  await vi.advanceTimersByTimeAsync(ms);
}

describe('wakes', () => {
  it('start a pass before they return', async () => {
    const { loop, passes } = loopWith();
    loop.wake();
    expect(passes).toEqual(['wake 0']);
    await wait();
    expect(passes).toEqual(['wake 0']);
  });

  it('during a pass share one more pass, which alone decides the pause', async () => {
    const { loop, passes } = await busyLoopWith(100, 500);
    expect(loop.isWoken).toBe(false);
    loop.wake();
    loop.wake();
    expect(loop.isWoken).toBe(true);
    await wait();
    expect(passes).toEqual(['wake 0', 'wake 10', 'timer 520']);
  });

  it('from the first line of a pass start no second pass beside it', async () => {
    const steps: string[] = [];
    const loop: PassLoop = new PassLoop(async () => {
      if (steps.push('begin') === 1) loop.wake();
      await Promise.resolve();
      steps.push('end');
    });
    loop.wake();
    await loop.idle();
    expect(steps).toEqual(['begin', 'end', 'begin', 'end']);
  });

  it.each([0, 1, 2, 3, 4, 5, 6])('are not lost %i microtasks after a pass has returned', async (ticks) => {
    let count = 0;
    const wakeLater = async (): Promise<void> => {
      for (let tick = 0; tick < ticks; tick += 1) await Promise.resolve();
      loop.wake();
    };
    const loop: PassLoop = new PassLoop(async () => {
      await Promise.resolve();
      count += 1;
      if (count === 1) void wakeLater();
      return count === 1 ? 100 : undefined;
    });
    loop.wake();
    await wait(0);
    expect([count, vi.getTimerCount()]).toEqual([2, 0]);
  });
});

describe('the timer', () => {
  it('counts each pause from the end of its pass', async () => {
    const { passes } = await busyLoopWith(100, 200);
    await wait();
    expect(passes).toEqual(['wake 0', 'timer 110', 'timer 320']);
  });

  it('is replaced by a wake', async () => {
    const { loop, passes } = await busyLoopWith(100, 500);
    await wait(45);
    loop.wake();
    await wait();
    expect(passes).toEqual(['wake 0', 'wake 50', 'timer 560']);
  });

  it('keeps the earliest time, also if that was set during a pass', async () => {
    const { loop, passes } = await busyLoopWith(400);
    for (const delayMs of [300, 100, 200]) loop.wakeIn(delayMs);
    await wait();
    expect(passes).toEqual(['wake 0', 'timer 105']);
  });

  it('waits for the present pass, and stays the cause if a wake joins it', async () => {
    const { loop, passes } = await busyLoopWith();
    loop.wakeIn(1);
    await wait(2);
    loop.wake();
    await wait();
    expect(passes).toEqual(['wake 0', 'timer 10']);
  });
});

it('"passed" waits for the wakes so far, and "idle" also for later ones', async () => {
  const { loop, timeOf } = await busyLoopWith(100);
  loop.wake();
  const times = Promise.all([timeOf(loop.passed), timeOf(loop.idle())]);
  await wait(PASS_MS);
  loop.wake();
  await wait();
  expect(await times).toEqual([20, 30]);
});

describe('at a shutdown', () => {
  it.each([
    ['finish', ['wake 0', 'wake 10'], 20],
    ['stop', ['wake 0'], 10],
  ] as const)('%s with a waiting pass runs %j', async (end, expected, endsAt) => {
    const { loop, passes, timeOf } = await busyLoopWith(100, 100);
    loop.wake();
    const ended = Promise.all([timeOf(loop.passed), timeOf(loop[end]())]);
    await wait();
    expect([passes, await ended]).toEqual([expected, [endsAt, endsAt]]);
  });

  describe.each(['finish', 'stop'] as const)('%s', (end) => {
    it('during a pass ignores its pause and later wakes, and leaves no timer', async () => {
      const { loop, passes } = await busyLoopWith(100);
      void loop[end]();
      loop.wake();
      loop.wakeIn(50);
      await wait(PASS_MS);
      expect([passes, loop.isStopped, vi.getTimerCount()]).toEqual([['wake 0'], true, 0]);
    });

    it('during a pause clears the timer', async () => {
      const { loop } = await busyLoopWith(100);
      await wait(PASS_MS);
      expect(vi.getTimerCount()).toBe(1);
      await loop[end]();
      expect(vi.getTimerCount()).toBe(0);
    });
  });
});

it('a problem is a change when it begins, differs and ends', () => {
  const { loop } = loopWith();
  const problems = [undefined, 'full', 'full', 'gone', undefined, undefined, 'gone'];
  expect(problems.map((each) => loop.noteProblem(each))).toEqual([false, true, false, true, true, false, true]);
  expect(loop.problem).toBe('gone');
});

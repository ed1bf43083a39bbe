import { setTimeout as delay } from 'node:timers/promises';
import { expect, test, vi } from 'vitest';
import { timersForStart } from '../../../../src/checks/probes/service/start-timers.ts';
import { freeze } from '../../../helpers/general/fake-time.ts';

test('start timers: a stall of the process does not use up a time limit', async () => {
  const order: string[] = [];
  timersForStart(600_000)(200, () => order.push('starting'));
  timersForStart(0)(200, () => order.push('started'));
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 300);
  while (order.length < 2) await delay(10);
  expect(order).toEqual(['started', 'starting']);
});

test('start timers: without a stall they are on time, and can be cancelled in any step', () => {
  freeze('setTimeout', 'clearTimeout', 'performance');
  const [after, run] = [timersForStart(500), vi.fn<() => void>()];
  after(1_020, run);
  after(120, after(300, run));
  vi.advanceTimersByTime(1_019);
  expect(run).not.toHaveBeenCalled();
  vi.advanceTimersByTime(1);
  expect(run).toHaveBeenCalledOnce();
});

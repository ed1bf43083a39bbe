// @module-tag long
import { describe, expect, it } from 'vitest';
import { EPOCH, NodeClock } from '../../../../sim/engine/node-clock.ts';

const HOUR = 3_600_000;

describe('the clocks of a host', () => {
  it('run at the rate of the host', () => {
    const fast = new NodeClock(0.0001);
    expect(fast.read(0).monotonic).toBe(0);
    expect(fast.read(1_000_000).monotonic).toBeCloseTo(1_000_100, 6);
    expect(fast.read(1_000_000).wall).toBe(EPOCH + 1_000_100);
  });

  it('have a wall time that can be set without changing the monotonic one', () => {
    const clock = new NodeClock(0, -HOUR);
    expect(clock.read(1_500.7)).toEqual({ monotonic: 1_500.7, wall: EPOCH + 1_500 - HOUR });
    clock.ahead = HOUR;
    expect(clock.read(1_500.7)).toEqual({ monotonic: 1_500.7, wall: EPOCH + 1_500 + HOUR });
  });

  // Rounding down would wake a node again and again just before the wake is due.
  it('never schedule a wake before it is due', () => {
    for (const drift of [0, 0.0001, -0.0001, 0.00003, -0.0002, 1 / 3_000]) {
      const clock = new NodeClock(drift);
      const late = Array.from({ length: 20_000 }, (_, step) => {
        const due = step * 43_199.123_456_789;
        return clock.read(clock.virtualAt(due)).monotonic - due;
      });
      expect(Math.min(...late), `drift ${drift}`).toBeGreaterThanOrEqual(0);
      expect(Math.max(...late), `drift ${drift}`).toBeLessThan(1e-5);
    }
  });
});

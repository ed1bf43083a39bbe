import * as fc from 'fast-check';
import { afterAll, vi } from 'vitest';
import { stopEverySecond } from '../../../src/platform/timers/every-second.ts';
import { SEED } from './seed.ts';

fc.configureGlobal({ seed: SEED });

// A connection that is still closing would keep the real timer, which the fake clock of the next file cannot move.
afterAll(stopEverySecond);

// Files share a process, so the next one would hang or fail far from the cause.
afterAll(() => {
  if (!vi.isFakeTimers()) return;
  vi.useRealTimers();
  throw new Error('this file has left fake timers installed');
});

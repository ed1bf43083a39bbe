import { setFlagsFromString } from 'node:v8';

/**
 * For a process that makes much short-lived garbage, for which V8 would enlarge both generations of its heap. The young one keeps its
 * present size, and the old one is collected at 1.5 times its live size instead of four times.
 */
export function keepHeapSmall(): void {
  setFlagsFromString('--semi-space-growth-factor=1');
  setFlagsFromString('--heap-growing-percent=50');
}

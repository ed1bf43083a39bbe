import { setFlagsFromString } from 'node:v8';

/**
 * Keeps the heap small in a process that makes much short-lived garbage, for which V8 would enlarge both generations.
 * The young generation keeps its present size, and the old generation is collected at 1.5 times its live size instead
 * of four times. These flags work at run time because V8 reads them at every collection, whereas a maximum heap size
 * can only be set when Node.js starts.
 *
 * The JIT stays on: turning it off saves some memory, but costs proportionally more CPU time. Further V8 flags and a
 * start-up snapshot save too little to be worth their code.
 */
export function keepHeapSmall(): void {
  setFlagsFromString('--semi-space-growth-factor=1');
  setFlagsFromString('--heap-growing-percent=50');
}

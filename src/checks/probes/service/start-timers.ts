import type { PodTime } from '../../pod/contract.ts';

const STEP_MS = 50;

/**
 * Returns a timer function that, for `startMs`, does not count time in which the process gets no CPU. A starting agent
 * with a small CPU share can stall for seconds. With plain timers it would mistake its own delay for the silence of
 * others, and a restored copy of a member would publish its status.
 *
 * @param startMs how long timers count in short steps. This is limited, because the steps cost an idle agent CPU time
 */
export function timersForStart(startMs: number): PodTime['after'] {
  const until = performance.now() + startMs;
  return (ms, run) => {
    let timer: NodeJS.Timeout;
    const wait = (left: number): void => {
      const isLast = left <= STEP_MS || performance.now() >= until;
      timer = (isLast ? setTimeout(run, left) : setTimeout(wait, STEP_MS, left - STEP_MS)).unref();
    };
    wait(ms);
    return () => clearTimeout(timer);
  };
}

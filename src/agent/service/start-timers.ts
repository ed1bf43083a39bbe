import type { PodTime } from '../../pod/contract.ts';

const STEP_MS = 50;

/**
 * Timers that at first leave out the time in which the process gets no CPU. A starting agent with a small share can
 * stall for seconds. It would then take its own delay for the silence of others, and a copy would publish.
 *
 * @param startMs for how long timers count in steps, which would cost an idle agent CPU time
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

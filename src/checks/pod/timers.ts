import type { PodTime } from './contract.ts';

/** The timers of a pod, which all end when it stops. */
export class Timers {
  readonly #time: PodTime;
  readonly #running = new Set<() => void>();
  #isStopped = false;

  constructor(time: PodTime) {
    this.#time = time;
  }

  /** The monotonic time in milliseconds. */
  get now(): number {
    return this.#time.now().monotonic;
  }

  /** The Unix time in ms, from which versions are made. */
  get wall(): number {
    return this.#time.now().wall;
  }

  /** @returns a function that cancels the timer */
  after(ms: number, run: () => void): () => void {
    if (this.#isStopped) return () => undefined;
    const cancel = this.#time.after(ms, () => {
      if (this.#running.delete(cancel)) run();
    });
    this.#running.add(cancel);
    return () => {
      if (this.#running.delete(cancel)) cancel();
    };
  }

  /** Wraps a callback so that it runs once: with the first result, or without one after the time limit. */
  within<Result>(ms: number, done: (result?: Result) => void): (result?: Result) => void {
    let isDone = false;
    const end = (result?: Result): void => {
      if (isDone || this.#isStopped) return;
      isDone = true;
      cancel();
      done(result);
    };
    const cancel = this.after(ms, end);
    return end;
  }

  stop(): void {
    this.#isStopped = true;
    for (const cancel of this.#running) cancel();
    this.#running.clear();
  }
}

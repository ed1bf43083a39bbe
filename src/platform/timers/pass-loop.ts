/**
 * One round of a loop's work. It must not reject.
 *
 * @param isTimed whether the loop's timer has asked for this pass
 * @returns the pause before the next pass in milliseconds, or undefined to wait for a wake. It is ignored if the loop
 *   was woken meanwhile, because the next pass then decides.
 */
type Pass = (isTimed: boolean) => Promise<number | undefined>;

/** A pass that has been asked for. */
interface Turn {
  isTimed: boolean;
  readonly ended: PromiseWithResolvers<void>;
}

/**
 * Runs background work in passes, one at a time: when it is woken, and after the pause that the last pass has asked
 * for. All wakes during a pass share one further pass. The timer does not keep the process alive.
 */
export class PassLoop {
  readonly #pass: Pass;
  #timer: NodeJS.Timeout | undefined;
  /** The monotonic time at which the timer fires. */
  #dueAt = Number.POSITIVE_INFINITY;
  #present: Turn | undefined;
  #waiting: Turn | undefined;
  #isStopped = false;
  #problem: string | undefined;

  constructor(pass: Pass) {
    this.#pass = pass;
  }

  /** Whether another pass waits, so that a long pass can cut short what is not urgent. */
  get isWoken(): boolean {
    return this.#waiting !== undefined;
  }

  get isStopped(): boolean {
    return this.#isStopped;
  }

  /** Resolves when the passes that run or wait now have ended. Later wakes do not delay it. */
  get passed(): Promise<void> {
    return (this.#waiting ?? this.#present)?.ended.promise ?? Promise.resolve();
  }

  /** The problem that was last noted. */
  get problem(): string | undefined {
    return this.#problem;
  }

  /** Notes a problem, or with undefined its end. Returns whether that is a change, so that each is logged once. */
  noteProblem(problem: string | undefined): boolean {
    const hasChanged = problem !== this.#problem;
    this.#problem = problem;
    return hasChanged;
  }

  /** Starts a pass now, or after the present one, and clears the timer. */
  wake(): void {
    this.#ask(false);
  }

  /** Asks for a pass after a delay, unless the timer is set to an earlier time. */
  wakeIn(delayMs: number): void {
    const dueAt = performance.now() + delayMs;
    if (this.#isStopped || dueAt >= this.#dueAt) return;
    clearTimeout(this.#timer);
    this.#dueAt = dueAt;
    this.#timer = setTimeout(() => this.#ask(true), delayMs).unref();
  }

  /** Resolves when no pass runs or waits. Unlike {@link passed}, it also waits for the passes of later wakes. */
  async idle(): Promise<void> {
    while (this.#present !== undefined) await this.passed;
  }

  /** Ends the loop after the pass that waits, if one does. Resolves when the last pass has ended. */
  async finish(): Promise<void> {
    this.#isStopped = true;
    this.#clearTimer();
    return this.passed;
  }

  /** Ends the loop, and drops the pass that waits. Resolves when the present pass has ended. */
  async stop(): Promise<void> {
    this.#waiting?.ended.resolve(this.#present?.ended.promise);
    this.#waiting = undefined;
    return this.finish();
  }

  #ask(isTimed: boolean): void {
    if (this.#isStopped) return;
    this.#clearTimer();
    this.#waiting ??= { isTimed, ended: Promise.withResolvers() };
    this.#waiting.isTimed ||= isTimed;
    if (this.#present === undefined) void this.#run();
  }

  async #run(): Promise<void> {
    while (this.#waiting !== undefined) {
      const turn = this.#waiting;
      this.#present = turn;
      this.#waiting = undefined;
      const pauseMs = await this.#pass(turn.isTimed);
      this.#present = undefined;
      if (pauseMs !== undefined && !this.isWoken) this.wakeIn(pauseMs);
      turn.ended.resolve();
    }
  }

  #clearTimer(): void {
    clearTimeout(this.#timer);
    this.#dueAt = Number.POSITIVE_INFINITY;
  }
}

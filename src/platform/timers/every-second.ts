const EVERY_MS = 1_000;

const actions = new Set<() => void>();
let timer: NodeJS.Timeout | undefined;

/**
 * Runs an action once a second, without keeping the process alive. All actions share one timer, because waking an idle
 * process costs more than most actions do.
 *
 * @returns a function that stops it
 */
export function everySecond(action: () => void): () => void {
  // The wrapper gives each registration its own entry in the set, even if the same function is registered twice.
  const own = (): void => action();
  actions.add(own);
  timer ??= setInterval(() => {
    for (const each of actions) each();
  }, EVERY_MS).unref();
  return () => {
    actions.delete(own);
    if (actions.size === 0) stopEverySecond();
  };
}

/** Stops all actions and the timer. */
export function stopEverySecond(): void {
  actions.clear();
  clearInterval(timer);
  timer = undefined;
}

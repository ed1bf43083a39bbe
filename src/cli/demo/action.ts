/** What can be done to a cluster, as messages name it: `4.9 s after the kill`. */
export type ActionName =
  'failure' | 'repair' | 'kill' | 'end' | 'pause' | 'resume' | 'cut' | 'reconnect' | 'start' | 'restart' | 'relabel';

/** An action on a cluster, and its monotonic time in milliseconds. */
export interface Action {
  readonly name: ActionName;
  readonly at: number;
}

/** Returns the beginning of a message about the time `at`, such as `4.9 s after the kill: `. */
export function afterText(action: Action, at: number): string {
  return `${((at - action.at) / 1_000).toFixed(1)} s after the ${action.name}: `;
}

/** The longest delay that a timer of Node.js accepts. */
export const MAX_TIMER_MS = 2 ** 31 - 1;

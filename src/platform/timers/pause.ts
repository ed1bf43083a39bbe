import { setTimeout as delay } from 'node:timers/promises';

/**
 * Waits for the given time, or until the signal is aborted. It never rejects.
 *
 * @param options `ref: false` lets the process end meanwhile
 */
export async function pause(ms: number, signal: AbortSignal | undefined, options?: { ref: false }): Promise<void> {
  await delay(ms, undefined, { signal, ...options }).catch(() => undefined);
}

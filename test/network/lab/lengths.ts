import { setTimeout as delay } from 'node:timers/promises';

const FULL = process.env['E2E_LENGTH'] === 'full';

/** Late suspicions would appear within this time after a fault, ms. */
export const AFTERMATH_MS = 3_000;

/** A number of repetitions, which is smaller in CI unless `E2E_LENGTH=full` is set. */
export function times(counts: { readonly ci: number; readonly full: number }): number {
  return FULL ? counts.full : counts.ci;
}

/** The duration of a fault, ms, which is shorter in CI unless `E2E_LENGTH=full` is set. */
export function lasting(seconds: { readonly ci: number; readonly full: number }): number {
  return times(seconds) * 1_000;
}

/** Waits while a fault lasts. To wait for a condition, use `eventually`. */
export async function keepUp(ms: number): Promise<void> {
  await delay(ms);
}

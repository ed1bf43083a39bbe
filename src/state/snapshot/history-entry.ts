import type { EffectiveConfig } from '../../platform/config/effective.ts';
import { MAX_SECRET_BYTES, readSecretEntry } from '../../platform/kubernetes/secret-entry.ts';
import { HISTORY_KEY, MAX_BYTES_BESIDE_HISTORY } from './state-rules.ts';

/**
 * Reads the entry of the state Secret that holds the outage history, and says whether the other entries leave room for
 * it. Returns undefined if no Secret is configured or it cannot be read; `StateKeeper` reports such a failure.
 */
export async function readHistoryEntry(
  { stateSecret: name, stateTokenFile: tokenFile }: EffectiveConfig,
  ended: AbortSignal,
) {
  if (name === undefined || tokenFile === undefined) return undefined;
  const found = await readSecretEntry({ name, key: HISTORY_KEY, tokenFile, env: process.env }, ended);
  const entry = found.ok ? found.value : undefined;
  return entry && { entry, hasRoom: MAX_SECRET_BYTES - entry.room <= MAX_BYTES_BESIDE_HISTORY };
}

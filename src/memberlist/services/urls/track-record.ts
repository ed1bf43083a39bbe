/**
 * Whether a URL has ever worked for this cluster, as one named state. The state decides which failures count, because
 * at a URL that has never worked they may come from a firewall, a private name or a root without a route.
 *
 * ```text
 * untried ─► missedOnce ─► missing ─► doubted ─► broken ─► worked
 *                                        successor ────────┘
 * ```
 *
 * Invariants:
 *
 * - A URL is in `worked` exactly if it has a baseline. It gets there from any state, and never leaves.
 * - A URL is a `successor` only from its first moment, and only until it works or its member begins a maintenance.
 * - `doubted` and `broken` last as long as the URL's fault. The misses then decide again.
 * - The first three states have no fault, so such a URL keeps its place.
 */
import type { Usual } from './findings.ts';
import type { Fault } from './url-health.ts';

export type TrackRecord =
  /** No request has missed it since the last one that succeeded, if there was any. */
  | 'untried'
  /** One request may have been lost, so it soon gets another. */
  | 'missedOnce'
  /** It keeps its place only because it has never worked, which is worth a warning. */
  | 'missing'
  /** It has a fault that counts only beside a doubt or a hint. */
  | 'doubted'
  /** It has a fault that counts by itself, such as a 502. */
  | 'broken'
  /** It has replaced a URL that has worked from here. Its failures count, or a typing error would go on leading. */
  | 'successor'
  /** It has worked for a pod of this cluster. */
  | 'worked';

export interface Past {
  readonly usual: Usual | undefined;
  readonly fault: Fault | undefined;
  readonly isSuccessor: boolean;
  /** How many probes in a row have not succeeded although the member vouched for its server. */
  readonly misses: number;
}

/** The first line that applies decides. */
export function trackRecordOf({ usual, fault, isSuccessor, misses }: Past): TrackRecord {
  if (usual !== undefined) return 'worked';
  if (isSuccessor) return 'successor';
  if (fault !== undefined) return fault.isFirm ? 'broken' : 'doubted';
  if (misses > 1) return 'missing';
  return misses === 1 ? 'missedOnce' : 'untried';
}

/** Whether the URL is expected to work, so that its failures count without any doubt. */
export function isExpected(record: TrackRecord): boolean {
  return record === 'worked' || record === 'successor' || record === 'broken';
}

/** Whether the next reply can move the URL's entry, so that a member that returns must wait for it. */
export function isTestable(record: TrackRecord): boolean {
  return isExpected(record) || record === 'doubted';
}

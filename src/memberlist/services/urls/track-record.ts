/**
 * Whether a URL has ever worked for this cluster, as one named state. The state decides which failures count, because
 * at a URL that has never worked they may come from a firewall, a private name or a root without a route.
 *
 * Invariants:
 *
 * - `untried`, `missedOnce` and `missing` have neither a baseline nor a fault, so such a URL keeps its place.
 * - `doubted` and `broken` have no baseline, and last as long as the fault. The misses then decide again.
 * - A URL is a `successor` only until it works, or its member begins a maintenance.
 * - Any state leads to `worked` with the first reply of the server, and no failure ends that.
 */
import { isDefaultBackend, needsPast, type Usual } from './findings.ts';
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
  /** Its usual response may be that of an ingress's default backend. It is judged by that, but is worth a warning. */
  | 'defaultBackend'
  /** It has worked for a pod of this cluster. */
  | 'worked';

/** The URL that a successor has replaced. */
export interface Predecessor {
  readonly hadGoodCertificate: boolean;
}

interface Past {
  readonly usual: Usual | undefined;
  readonly fault: Fault | undefined;
  readonly predecessor: Predecessor | undefined;
  /** How many probes in a row have not succeeded although the member vouched for its server. */
  readonly misses: number;
}

/** The first line that applies decides. */
export function trackRecordOf({ usual, fault, predecessor, misses }: Past): TrackRecord {
  if (usual !== undefined && usual.isDefaultBackend !== true) return 'worked';
  // A new pod may have taken the default backend for the usual response, before it knew of the predecessor.
  if (usual !== undefined) return predecessor?.hadGoodCertificate === true ? 'successor' : 'defaultBackend';
  if (predecessor !== undefined) return 'successor';
  if (fault !== undefined) return fault.isFirm ? 'broken' : 'doubted';
  if (misses > 1) return 'missing';
  return misses === 1 ? 'missedOnce' : 'untried';
}

/** Returns the predecessor to which another pod's fault testifies, if no other URL could have got that fault. */
export function predecessorBehind(fault: Fault | undefined, usual: Usual | undefined): Predecessor | undefined {
  if (fault?.isFirm !== true || !needsPast(fault.reply)) return undefined;
  if (!isDefaultBackend(fault.reply)) return usual === undefined ? { hadGoodCertificate: false } : undefined;
  return usual === undefined || usual.isDefaultBackend === true ? { hadGoodCertificate: true } : undefined;
}

/** Whether nothing suggests that the URL leads to its server, so that somebody may have mistyped it. */
export function isUnproven(record: TrackRecord): boolean {
  return record === 'missing' || record === 'defaultBackend';
}

/** Whether the URL is expected to work, so that its failures count without any doubt. */
export function isExpected(record: TrackRecord): boolean {
  return record === 'worked' || record === 'defaultBackend' || record === 'successor' || record === 'broken';
}

/** Whether the next reply can move the URL's entry, so that a member that returns must wait for it. */
export function isTestable(record: TrackRecord): boolean {
  return isExpected(record) || record === 'doubted';
}

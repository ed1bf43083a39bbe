import { causesOf, joined, MIN_RECOVERY_MS, type Timeline } from './timeline.ts';

/**
 * Returns when a member's ongoing maintenance began, if it has one. This agent may have been away since then, or may
 * have missed the start.
 *
 * @param signedAt when an administrator signed it. The signer's clock may be wrong, so an observed start wins
 */
export function maintenanceStart({ since, periods }: Timeline, signedAt?: number): number | undefined {
  const ongoing = periods.findLast(({ kind }) => kind !== 'unobserved');
  if (ongoing?.kind !== 'maintenance' || ongoing.end !== undefined) return undefined;
  // The same reason before and after an unobserved time is taken for one maintenance, however long that time was.
  const otherAt = periods.findLastIndex(
    ({ kind, cause }) => kind !== 'unobserved' && !causesOf(ongoing).includes(cause),
  );
  const { start } = joined(periods.slice(otherAt + 1), Number.POSITIVE_INFINITY).at(-1) ?? ongoing;
  const seenFrom = periods.findLast((each) => each.kind === 'unobserved' && each.start < start)?.end ?? since;
  const hasSeenStart = start - seenFrom >= MIN_RECOVERY_MS;
  return hasSeenStart ? start : Math.min(start, signedAt ?? start);
}

import { isWorking } from '../verdict/listing.ts';
import type { JudgedMember } from '../verdict/member-facts.ts';
import { needsLastResort } from './usable-services.ts';

/**
 * Returns the ids of the members that a client without a selector gets as a last resort. They are read from the
 * memberlist, because a view that uses a login cannot read `/services`.
 *
 * @param all the memberlist without filters
 */
export function lastResortIds(all: readonly JudgedMember[]): readonly string[] {
  const serving = all.filter(({ service }) => service?.url !== undefined);
  if (!needsLastResort(serving, ({ listing }) => isWorking(listing))) return [];
  return all.filter(({ listing }) => listing === 'lastResort').map(({ id }) => id);
}

/** Follows the names of the servers that clients get. */
export const AS_LAST_RESORT = 'as a last resort, because no other works';

import type { JudgedMember } from '../verdict/member-facts.ts';
import { mayServe } from '../verdict/service.ts';
import { needsLastResort } from './usable-services.ts';

/**
 * Returns the ids of the members that a client without a selector gets as a last resort. They are read from the
 * memberlist, because a view that uses a login cannot read `/services`.
 *
 * @param all the memberlist without filters
 */
export function lastResortIds(all: readonly JudgedMember[]): readonly string[] {
  const services = all.flatMap(({ service }) => (service?.url === undefined ? [] : [service]));
  if (!needsLastResort(services, mayServe)) return [];
  return all.filter(({ service }) => service?.lastResort === true).map(({ id }) => id);
}

/** Follows the names of the servers that clients get. */
export const AS_LAST_RESORT = 'as a last resort, because no other works';

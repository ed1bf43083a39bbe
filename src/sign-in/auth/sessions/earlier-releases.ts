import type { Answered } from '../../../platform/kubernetes/client.ts';
import { isElevation, unavailableGrant } from '../identity/requested-access.ts';
import { type Draft, MAX_REFUSALS, REMEDY, refusalOf } from './draft.ts';
import type { SignIn } from './sign-in.ts';

const OUTDATED_DEFINITION = `this cluster defines SignIn as an earlier release did; ${REMEDY}`;

/**
 * Saves a session. If the cluster refuses a field because it has the definition of the second release (deddb0c), this
 * saves what that definition can hold.
 */
export async function saveForAnyDefinition(draft: Draft, save: (draft: Draft) => Answered<SignIn>): Answered<SignIn> {
  const saved = await save(draft);
  const isOutdated = !saved.ok && saved.error.status === 400 && saved.error.message.includes('unknown field');
  return isOutdated ? save(withOneGrant(draft)) : saved;
}

/**
 * Reduces a draft to what the `SignIn` of the second release (deddb0c) can hold: one ordinary grant.
 *
 * @throws {HttpError} GRANT_UNAVAILABLE if the draft has an elevation, whose reason would be lost, or has no role
 */
function withOneGrant({ grants, refused, impersonation }: Draft): Draft {
  const elevation = grants.find(isElevation);
  const [main, ...others] = grants.filter(({ role }) => role !== undefined);
  if (main === undefined || elevation !== undefined) {
    throw unavailableGrant({ role: elevation?.role, message: OUTDATED_DEFINITION });
  }
  const lost = [...(impersonation === undefined ? [] : [{}]), ...others];
  const refusals = lost.map((grant) => refusalOf(grant, OUTDATED_DEFINITION));
  return { grants: [main], refused: [...refusals, ...refused].slice(0, MAX_REFUSALS) };
}

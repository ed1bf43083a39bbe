/** Explains what an auth server of the second release (deddb0c) cannot do for a login. */
import type { Result } from '../../base/result.ts';
import { isUnknownField } from '../../memberlist/json/earlier-sentences.ts';
import type { RequestError } from '../../platform/net/json-client.ts';
import type { RequestedAccess } from './requested-access.ts';

const NOT_FOUND = 404;

/**
 * Returns an explanation if an older auth server has refused a field of the requested access as unknown. Returns
 * undefined for all other errors.
 */
export function whyAccessIsUnknown(access: RequestedAccess, error: RequestError): string | undefined {
  if (!isUnknownField(error)) return undefined;
  const flags = [
    ...(access.roles === undefined ? [] : ['more than one --role']),
    ...(access.reason === undefined ? [] : ['--reason']),
  ];
  if (flags.length === 0) return undefined;
  return `its sign-in server is of an earlier release, which does not take ${flags.join(' or ')}; have it upgraded, or log in without that`;
}

/**
 * Returns an explanation if a logout has failed to end the session of a single login, and otherwise undefined. This
 * happens after a rollback to the second release (deddb0c), whose auth server ends only the shared session, and
 * responds with 404 or without the number of ended sessions.
 */
export function whyOwnSessionGoesOn(response: Result<unknown, RequestError>): string | undefined {
  if (response.ok ? response.value !== undefined : response.error.status !== NOT_FOUND) return undefined;
  return 'its sign-in server is of an earlier release, which cannot end the sessions of single logins. An administrator can, with "kubectl delete signin"';
}

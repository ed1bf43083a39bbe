/**
 * This is the only code that decides by the wording of a Muster server's response. Servers of earlier releases send no
 * code for these causes, and their wording cannot change any more. The sentences in members' records are read by
 * base/service-causes.ts.
 */
import type { RequestError } from '../../platform/net/json-client.ts';
import type { WarningsByCode } from '../port/port.ts';
import type { ListWarning } from '../port/readiness.ts';

const BAD_REQUEST = 400;
const PREVENTS_SIGN_IN = /^(?:no link to a relay|this cluster is revoked|the identity provider )/i;

interface Readiness {
  readonly warnings?: readonly string[] | undefined;
  readonly revoked?: boolean | undefined;
  readonly signInError?: string | undefined;
}

/**
 * Whether a server has refused a field of the body that it does not know. An auth server from before 0.2.0 may do so
 * for `roles` and `reason`.
 */
export function isUnknownField({ status, message }: RequestError): boolean {
  return status === BAD_REQUEST && /unrecognized key|unknown (?:field|key)/i.test(message);
}

/**
 * Returns why a server has refused a request that was signed with a policy key. A server from before 0.2.0 has no
 * `error` in its challenge.
 */
export function proofRefusalOf({ challengeError, detail = '' }: RequestError): string | undefined {
  return challengeError ?? (detail.includes('policy.keys') ? 'untrusted' : undefined);
}

/**
 * Whether the `/readyz` of an agent or auth server says that its cluster is revoked. Releases before 0.2.0 do not send
 * `revoked`.
 */
export function saysRevoked({ revoked, warnings = [] }: Readiness): boolean {
  return revoked ?? warnings.some((warning) => /this (?:cluster|node, because it) is revoked/.test(warning));
}

/**
 * Returns why nobody can sign in at an auth server that is ready. An auth server from before 0.2.0 has no
 * `signInError`, and says so only in a warning.
 */
export function signInErrorOf({ signInError, warnings = [] }: Readiness): string | undefined {
  return signInError ?? warnings.find((warning) => PREVENTS_SIGN_IN.test(warning));
}

/** Whether the warning of a list says that the list may lack members. */
export function saysIncomplete({ warningCode, warning = '' }: ListWarning): boolean {
  return warningCode === undefined ? warning.endsWith('may lack members') : warningCode === 'INCOMPLETE';
}

/** Whether the warning of a list says that its agent has left the mesh or is stopping. */
export function saysLeft({ warningCode, warning = '' }: ListWarning): boolean {
  return warningCode === undefined ? warning.startsWith('this agent has left its mesh') : warningCode === 'LEFT';
}

/**
 * Whether the responding agent is a copy of this member, such as a restored backup. An agent of 0.5.0 does not send
 * `isCopy`.
 */
export function saysCopy(member: {
  readonly isCopy?: boolean | undefined;
  readonly problems?: readonly { readonly summary: string }[] | undefined;
}): boolean {
  return member.isCopy ?? member.problems?.some(({ summary }) => summary === 'agent is a copy') === true;
}

/**
 * Returns an agent's warnings by their codes. Agents up to 0.5.0 send no `warningsByCode`, so their warnings are
 * recognized by their first words.
 */
export function warningsByCodeOf(info: {
  readonly warningsByCode?: WarningsByCode | undefined;
  readonly readiness: Readiness;
}): WarningsByCode {
  if (info.warningsByCode !== undefined) return info.warningsByCode;
  const find = (start: string): string | undefined => info.readiness.warnings?.find((text) => text.startsWith(start));
  return {
    copy: find('This agent is a copy'),
    overridesRefused: find('The overrides are invalid'),
    siblingsUnlisted: find('DNS does not list this pod'),
  };
}

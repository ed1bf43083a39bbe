/** Recognises a user by any name that Muster prints. docs/sign-in/offboarding.md lists the forms. */

import { shortKey } from '../../base/metadata.ts';
import { comparableName, namesOfUser, plainName } from '../../directives/block.ts';
import { parsePublicKey } from '../../platform/security/user-key.ts';
import type { ListedSession } from '../protocol/listing.ts';

/** Matches the name of a `SignIn`, or of its service account or group, and captures the hash that makes it unique. */
const NAME_OF_SESSION = /(?:^|[:/])signin-(?:[a-z0-9.-]+-)?([0-9a-f]{32})$/;

/** Whether a text names a session, or its service account or group. No sign-in server knows a user by such a name. */
export function isNameOfSession(text: string): boolean {
  return hashIn(text) !== undefined;
}

function hashIn(text: string): string | undefined {
  return NAME_OF_SESSION.exec(comparableName(text))?.[1];
}

/** Whether a session belongs to the user whom an administrator has typed or pasted. */
export function isSessionOf(session: ListedSession, typed: string): boolean {
  const { id, account, aliases = [], impersonation } = session;
  const hash = hashIn(typed);
  if (hash !== undefined && [id, account].some((each) => hashIn(each) === hash)) return true;
  const shortKeys = aliases.filter(isPublicKey).map(shortKey);
  const others = [...shortKeys, ...(impersonation === undefined ? [] : [impersonation.user])].map(comparableName);
  const names = new Set([...namesOfUser(session), ...others]);
  return [typed, plainName(typed)].some((each) => names.has(comparableName(each)));
}

export function isPublicKey(text: string): boolean {
  return parsePublicKey(text).ok;
}

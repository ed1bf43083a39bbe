import { printable } from '../../base/text.ts';
import type { User } from '../../login/credentials/user.ts';
import type { LeftOut } from '../../login/sign-in.ts';
import { warn } from '../../terminal/complain.ts';
import { escapedJson } from '../../terminal/text.ts';

/** Claims that describe the id token, not the person. */
const OF_TOKEN = new Set(['at_hash', 'auth_time', 'c_hash', 'exp', 'iat', 'jti', 'nbf', 'nonce', 'sid']);

/**
 * Shows what clusters have said against a login, in one line for each text.
 *
 * @param hasSession whether the person has a session in a cluster from an earlier login
 */
export function showRefusals(leftOut: readonly LeftOut[], hasSession: (id: string) => boolean): void {
  const groups = new Map<string, string[]>();
  for (const { id, why } of leftOut) {
    const text = hasSession(id) ? `${why} (your earlier session there goes on)` : why;
    groups.set(text, [...(groups.get(text) ?? []), id]);
  }
  for (const [text, ids] of groups) warn('muster login', `refused by ${printable(ids.join(', '))}: ${text}`);
}

/** Shows what the rules of the clusters had to go by. A refused login is not stored, so `muster whoami --claims` can not. */
export async function showClaims(user: User): Promise<void> {
  if (user.type !== 'oidc') return;
  const { decodeJwt } = await import('jose');
  const claims = Object.entries(decodeJwt(user.idToken)).filter(([name]) => !OF_TOKEN.has(name));
  warn('muster login', `your provider has sent the claims ${escapedJson(JSON.stringify(Object.fromEntries(claims)))}`);
}

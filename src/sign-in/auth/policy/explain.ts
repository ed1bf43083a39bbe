/**
 * Explains which grants a policy gives to a person. It calls the same code as a sign-in, so the two cannot disagree.
 */

import { shortKey } from '../../../base/metadata.ts';
import { err, ok, type Result } from '../../../base/result.ts';
import { nearest, quote } from '../../../base/text.ts';
import { comparableName, plainName } from '../../../directives/block.ts';
import { HttpError } from '../../../http/middleware/errors.ts';
import { type Grant, isForSessions } from '../identity/grants.ts';
import type { Identity } from '../identity/identity.ts';
import { allGrantsOf } from '../identity/listed-users.ts';
import { OidcSource } from '../identity/oidc.ts';
import { type AccessRequest, chooseGrants } from '../identity/requested-access.ts';
import { accessAt, type LocatedGrant } from './effective-access.ts';
import type { Policy } from './file.ts';
import type { Place } from './file-scope.ts';

/** A user of the policy, or the claims of an id token. */
export type Person = { readonly user: string } | { readonly claims: Readonly<Record<string, unknown>> };

export interface ExplainedGrant extends LocatedGrant {
  /**
   * How a login gets the grant: without flags, with `--role`, with `--role` and `--reason`, or never, because another
   * grant has the same role and a higher priority or a longer period. The field is absent if the grant has `only`.
   */
  readonly given?: 'default' | 'role' | 'reason' | 'outranked';
}

export interface Explanation extends Pick<Identity, 'username' | 'subject' | 'basis' | 'whyNotMore'> {
  readonly grants: readonly ExplainedGrant[];
}

/** @returns an error, safe to print, if an auth server would not identify the person */
export function explain(policy: Policy, person: Person, place: Place): Result<Explanation, string> {
  const identity = identify(policy, person, place);
  if (!identity.ok) return identity;
  const grants = identity.value.grants.map((grant, index) => ({ ...(grant as LocatedGrant), index }));
  const isChosen = (index: number, requested: AccessRequest): boolean =>
    chosen(grants, requested).some((grant) => 'index' in grant && grant.index === index);
  const explained = ({ index, ...grant }: (typeof grants)[number]): ExplainedGrant => {
    const { role } = grant;
    if (!isForSessions(grant)) return grant;
    if (isChosen(index, {})) return { ...grant, given: 'default' };
    if (isChosen(index, { role })) return { ...grant, given: 'role' };
    return { ...grant, given: isChosen(index, { role, reason: 'any' }) ? 'reason' : 'outranked' };
  };
  return ok({ ...identity.value, grants: grants.map(explained) });
}

/** Returns the users of a policy who have this name or public key, in any form that Muster prints. */
export function usersNamed({ users }: Policy, typed: string): Policy['users'] {
  const forms = new Set([typed, plainName(typed)].map(comparableName));
  return users.filter(({ name, keys }) =>
    [name, ...keys, ...keys.map(shortKey)].some((each) => forms.has(comparableName(each))),
  );
}

type Identified = Omit<Explanation, 'grants'> & Pick<Identity, 'grants'>;

function identify(policy: Policy, person: Person, place: Place): Result<Identified, string> {
  const access = accessAt(policy, place);
  if ('user' in person) {
    const user = access.byName.get(person.user) ?? access.byName.get(usersNamed(policy, person.user)[0]?.name ?? '');
    if (user !== undefined) return ok({ username: user.name, subject: user.name, grants: allGrantsOf(user, access) });
    const similar = nearest(plainName(person.user), access.byName.keys());
    const advice = similar === undefined ? 'for a person of the provider, give the claims' : `try ${quote(similar)}`;
    return err(`the policy has no user ${quote(person.user)}: ${advice}`);
  }
  // Placeholder settings suffice, because the source contacts its provider only to verify a token.
  const settings = policy.oidc ?? { issuer: '', clientId: '' };
  const source = new OidcSource({ ...settings, server: '', rules: () => access.rules, now: Date.now });
  try {
    return ok(source.identityOf(person.claims));
  } catch (error) {
    if (error instanceof HttpError) return err(error.message);
    throw error;
  }
}

function chosen(grants: readonly Grant[], requested: AccessRequest): readonly Grant[] {
  try {
    return chooseGrants(grants, requested).grants;
  } catch (error) {
    if (error instanceof HttpError) return [];
    throw error;
  }
}

/** Compares blocks with the people whom the policy in force names. */

import { policyIn } from '../../admin/directives/contents.ts';
import { nearest } from '../../base/text.ts';
import { comparableName, isProviderSubject } from '../../directives/block.ts';
import type { Directives } from '../../store/directive-set.ts';
import { PERSONAL_CLAIMS } from '../auth/identity/aliases.ts';
import { parseSignedPolicy } from '../auth/policy/effective-policy.ts';
import { usersNamed } from '../auth/policy/explain.ts';
import type { Policy } from '../auth/policy/file.ts';

const NOBODY: Policy = { oidc: undefined, users: [], rules: [] };

/** What the policy says about a name. */
export interface Mentions {
  /** Whether the name belongs to a user, or is the value of a claim that a block matches. */
  readonly isMatched: boolean;
  /**
   * The subjects to add to a block: the user's public keys, and the name as spelt in each rule that uses it as a
   * subject.
   */
  readonly subjects: readonly string[];
  /** The claims that have the name as a value in a rule, but which a block does not match. */
  readonly otherClaims: readonly string[];
}

export function mentionsOf(directives: Directives, name: string): Mentions {
  const policy = usablePolicy(directives);
  const { nameClaim, subjectClaim = 'sub' } = policy.oidc ?? {};
  const isName = (text: string): boolean => comparableName(text) === comparableName(name);
  const users = usersNamed(policy, name);
  const conditions = conditionsOf(policy).filter(({ value }) => isName(value));
  const matched = new Set([...PERSONAL_CLAIMS, nameClaim, subjectClaim]);
  return {
    isMatched: users.length > 0 || conditions.some(({ claim }) => matched.has(claim)),
    subjects: [
      ...users.flatMap(({ keys }) => keys),
      ...conditions.filter(({ claim }) => claim === subjectClaim).map(({ value }) => value),
    ],
    otherClaims: [...new Set(conditions.map(({ claim }) => claim))].filter((claim) => !matched.has(claim)),
  };
}

const letters = (text: string): string => text.split('').toSorted().join('');

/**
 * Guesses which user was meant by an unknown name that has a typo or a prefix, or lacks the domain of an address.
 *
 * @param signedIn the names of the users who have a session
 */
export function similarUser(directives: Directives, name: string, signedIn: Iterable<string>): string | undefined {
  // The ids of different people often differ in only one digit.
  if (isProviderSubject(name)) return undefined;
  const policy = usablePolicy(directives);
  const claims = new Set([...PERSONAL_CLAIMS, policy.oidc?.nameClaim]);
  const inRules = conditionsOf(policy).flatMap(({ claim, value }) => (claims.has(claim) ? [value] : []));
  const known = [...policy.users.map((user) => user.name), ...inRules, ...signedIn].map(comparableName);
  const typed = comparableName(name);
  // Also try names with the same letters in another order. `nearest` counts a swap of two letters as two edits, which
  // is more than it allows for a short name.
  const isMeant = (each: string): boolean =>
    each.startsWith(`${typed}@`) || typed.endsWith(`:${each}`) || letters(each) === letters(typed);
  return nearest(typed, known) ?? known.find(isMeant);
}

function usablePolicy(directives: Directives): Policy {
  const directive = policyIn(directives);
  const policy = directive && parseSignedPolicy(directive);
  return policy?.ok === true ? policy.value : NOBODY;
}

function conditionsOf({ rules }: Policy): readonly { readonly claim: string; readonly value: string }[] {
  return rules.flatMap(({ when }) =>
    when.flatMap(({ name: claim, values }) => Array.from(values, (value) => ({ claim, value }))),
  );
}

import * as z from 'zod';
import type { Grant } from './grants.ts';
import { WRITTEN_GRANTS, writtenList } from './written-lists.ts';

const MAX_VALUES = 100_000;
/** The largest basis (the claims that a user's grants rest on) that fits in a cookie beside the user's names. */
const MAX_BASIS_BYTES = 2_400;
/** The ways in which YAML spells booleans. */
const TRUE = ['true', 'True', 'TRUE'];
const FALSE = ['false', 'False', 'FALSE'];

/**
 * A rule that gives its grants to every user who has all claims in `when`, each with one of the listed values. A claim
 * that is a list, such as `groups`, must contain one of the values.
 */
export const CLAIM_RULE = z.strictObject({
  when: z
    .record(z.string(), writtenList(z.string(), MAX_VALUES))
    .refine((claims) => Object.keys(claims).length > 0, 'must name a claim: otherwise everybody would get the grants')
    .transform((claims) =>
      Object.entries(claims).map(([name, values]) => ({
        name,
        values: new Set(name === 'email' ? values.map(lowerCase) : values),
      })),
    ),
  grants: WRITTEN_GRANTS,
});

export type ClaimRule = z.infer<typeof CLAIM_RULE>;

export type Claims = Readonly<Record<string, unknown>>;

/**
 * The claims that rules may rely on. At some providers anybody can enter the address of somebody else, so `email` stays
 * only if it is verified.
 *
 * @param assumesVerified whether an address counts as verified if the provider does not say
 */
export function reliableClaims(claims: Claims, assumesVerified: boolean): Claims {
  const { email: _email, ...others } = claims;
  return isEmailVerified(claims, assumesVerified) ? claims : others;
}

/** Whether the provider has verified the email address. Some providers send `email_verified` as a string. */
export function isEmailVerified({ email_verified: said }: Claims, assumesVerified: boolean): boolean {
  return said === undefined ? assumesVerified : said === true || said === 'true';
}

/** The grants of all rules that fit the {@link reliableClaims} of a user. */
export function grantsFor(rules: readonly ClaimRule[], claims: Claims): readonly Grant[] {
  return rules.flatMap(({ when, grants }) => (fits(when, claims) ? grants : []));
}

/** Returns only the claim values that matching rules need, because a user's full claims would not fit in a cookie. */
export function basisOf(rules: readonly ClaimRule[], claims: Claims): Claims {
  const whole = fittingClaims(rules, claims);
  // If that is too long, keep one value per condition. A rule may name hundreds of a user's groups, but needs only one.
  return Buffer.byteLength(JSON.stringify(whole)) <= MAX_BASIS_BYTES ? whole : fittingClaims(rules, claims, 1);
}

/** @param most how many values to keep for each condition of a rule; by default all are kept */
function fittingClaims(rules: readonly ClaimRule[], claims: Claims, most?: number): Claims {
  const basis = new Map<string, Set<unknown>>();
  for (const { when } of rules) {
    if (!fits(when, claims)) continue;
    for (const condition of when) {
      const values = basis.getOrInsert(condition.name, new Set());
      for (const value of fitting(condition, claims).slice(0, most)) values.add(value);
    }
  }
  return Object.fromEntries([...basis].map(([name, values]) => [name, [...values]]));
}

/** Whether the name of a claim is probably a misspelling of `groups`. */
export function resemblesGroups(name: string): boolean {
  return name !== 'groups' && /^groups?$/i.test(name);
}

export function fits(when: ClaimRule['when'], claims: Claims): boolean {
  return when.every((condition) => fitting(condition, claims).length > 0);
}

/**
 * Returns the values of a user's claim that a condition lists. Conditions contain only strings, but a provider may also
 * send numbers and booleans.
 */
function fitting({ name, values }: ClaimRule['when'][number], claims: Claims): readonly unknown[] {
  const claim = Object.hasOwn(claims, name) ? claims[name] : [];
  return (Array.isArray(claim) ? claim : [claim]).filter((value: unknown) => {
    if (typeof value === 'string') return values.has(name === 'email' ? lowerCase(value) : value);
    if (typeof value === 'boolean') return (value ? TRUE : FALSE).some((spelling) => values.has(spelling));
    // Only safe integers match, because a larger id may have been rounded to the id of another user.
    return Number.isSafeInteger(value) && values.has(String(value));
  });
}

/**
 * Converts only ASCII letters to lower case. Unicode would turn the Kelvin sign into `k`, so that another user's
 * address could match.
 */
function lowerCase(value: string): string {
  return value.replaceAll(/[A-Z]/g, (letter) => letter.toLowerCase());
}

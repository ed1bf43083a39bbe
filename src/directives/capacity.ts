import { MAX_DIRECTIVES } from '../store/directive.ts';

/** The alert `MusterDirectivesNearLimit` has the same number. */
const WARNING_FROM = 8_000;

/** The warning that a node with this many directives will soon take no more; undefined while it has room. */
export function fullnessWarning(count: number): string | undefined {
  if (count < WARNING_FROM) return undefined;
  return `The mesh holds ${count} of at most ${MAX_DIRECTIVES} signed entries, and at the limit no further user can be blocked and no further cluster revoked. Use the names of removed clusters again; see docs/sign-in/policy.md#the-limit-on-blocks-and-revocations.`;
}

/** What {@link policyStatusOf} reads of a member's metadata. */
export interface Published {
  readonly authUrl?: string | undefined;
  readonly hasAuthServer?: boolean | undefined;
  readonly policy?:
    | {
        readonly keys: readonly string[];
        readonly held: string;
        readonly enforced?: string | undefined;
        readonly problem?: string | undefined;
      }
    | undefined;
}

interface PolicyStatus {
  /** It may contain text of the member. */
  readonly text: string;
  readonly isLagging: boolean;
}

/** Whether a checksum is that of no directives. */
export function isEmptyChecksum(checksum: string): boolean {
  return /^0+$/.test(checksum);
}

/** Whether a member enforces the directives that it holds, in words. Undefined if it has no policy keys. */
export function policyStatusOf({ policy, authUrl, hasAuthServer }: Published): PolicyStatus | undefined {
  if (policy === undefined) return undefined;
  const { keys, held, enforced, problem } = policy;
  const facts = `${isEmptyChecksum(held) ? 'no directives' : `directives ${held}`}, ${keys.length === 1 ? 'key' : 'keys'} ${keys.join(' ')}`;
  const status = (words: string, isLagging: boolean): PolicyStatus => ({ text: `${words} (${facts})`, isLagging });
  if (problem !== undefined) return status(`its auth server reports: ${problem}`, true);
  if (enforced === held) return status('enforced', false);
  if (enforced !== undefined) return status('its auth server enforces other directives than its agent holds', true);
  if (authUrl === undefined && hasAuthServer !== true) return status('held by its agent', false);
  return status('not enforced: its auth server does not report', true);
}

import type { Verdict } from './verdict.ts';

/** What tables show for the status of a policy. The filter accepts these words. */
export const POLICY_WORDS: Readonly<Record<Verdict['policy']['status'], string>> = {
  IN_FORCE: 'in force',
  BEHIND: 'behind',
  NONE: 'none',
  UNKNOWN: 'unknown',
};

const SIGN_IN_WORDS = {
  READY: 'works',
  NOT_READY: 'down',
  UNREACHABLE: 'down',
  NONE: 'none',
  UNKNOWN: 'unknown',
} as const satisfies Record<Verdict['authServer']['status'], string>;

export type SignInWord = (typeof SIGN_IN_WORDS)[keyof typeof SIGN_IN_WORDS];

/** Whether people can sign in, as tables show it and the filter accepts it. Nobody reaches an outbound auth server without a control link. */
export function signInWord({ authServer, brokenLinks }: Verdict): SignInWord {
  const isCutOff = brokenLinks.some(({ traffic, severity }) => traffic === 'tunnels' && severity === 'error');
  return isCutOff ? 'down' : SIGN_IN_WORDS[authServer.status];
}

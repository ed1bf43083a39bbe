import type { FieldChange } from '../../../observability/field-changes.ts';

/** The checksum of no directives, or no checksum. */
const NO_POLICY = /^0*$/;

const API_SERVER: Readonly<Record<string, string>> = {
  READY: 'Its API server is ready.',
  NOT_READY: 'Its API server is not ready.',
  UNREACHABLE: 'Its API server is unreachable.',
};

const SIGN_IN: Readonly<Record<string, string>> = {
  READY: 'Sign-in works.',
  NOT_READY: 'Sign-in is down: its auth server is not ready.',
  UNREACHABLE: 'Sign-in is down.',
};

/** By the new value, which is empty if there is none. Checksums are as short as in the column "Policy". */
const SENTENCES: { readonly [Field in FieldChange['field']]?: (to: string) => string } = {
  apiServer: (to) => API_SERVER[to] ?? 'The state of its API server is unknown.',
  apiServerMessage: problem('Its API server'),
  authServer: (to) => SIGN_IN[to] ?? 'It no longer says whether sign-in works.',
  authServerMessage: problem('Its auth server'),
  hasAuthServer: (to) =>
    to === ''
      ? 'It no longer says whether it has an auth server.'
      : `It has ${to === 'true' ? 'an' : 'no'} auth server.`,
  certificateAuthority: () => 'The CA of its API server changed.',
  certificateExpiresAt: (to) =>
    to === '' ? 'It shows no certificate.' : `Its certificate now expires on ${to.slice(0, 10)}.`,
  policyHeld: (to) => (NO_POLICY.test(to) ? 'Its agent has no policy.' : `Its agent has the policy ${to.slice(0, 8)}.`),
  policyEnforced: (to) => {
    if (to === '') return 'Its auth server no longer says which policy it enforces.';
    return `Its auth server enforces ${NO_POLICY.test(to) ? 'no policy' : `the policy ${to.slice(0, 8)}`}.`;
  },
  policyProblem: problem('Its policy'),
  relaysGossip: (to) => `It ${to === 'true' ? 'now' : 'no longer'} relays gossip for outbound clusters.`,
  relaysTunnels: (to) => `It ${to === 'true' ? 'now' : 'no longer'} relays sign-in and kubectl for outbound clusters.`,
};

function problem(subject: string): (to: string) => string {
  return (to) =>
    to === '' ? `${subject} no longer reports a problem.` : `${subject} has a problem: ${to.replace(/\.$/, '')}.`;
}

/** Undefined for a field whose old and new value speak for themselves. */
export function changeSentence({ field, to = '' }: FieldChange): string | undefined {
  return SENTENCES[field]?.(to);
}

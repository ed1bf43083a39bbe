/**
 * The only code that decides by the sentence of a Muster server. Servers of earlier releases send no code for these causes, and their
 * sentences cannot change any more.
 */
import type { RequestError } from '../net/json-client.ts';

const BAD_REQUEST = 400;

/** Whether a server has refused a field of the body that it does not know. An auth server of deddb0c does so for `roles` and `reason`. */
export function isUnknownField({ status, message }: RequestError): boolean {
  return status === BAD_REQUEST && /unrecognized key|unknown (?:field|key)/i.test(message);
}

/** Why a server has refused the proof by a policy key. One of ae4f214 has no `error` in its challenge. */
export function proofRefusalOf({ challengeError, detail = '' }: RequestError): string | undefined {
  return challengeError ?? (detail.includes('policy.keys') ? 'untrusted' : undefined);
}

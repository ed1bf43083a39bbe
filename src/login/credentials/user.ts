import * as z from 'zod';
import { KEY_SCHEME } from '../../security/key-assertion.ts';
import { createProof, type ProofKey, type ProvenRequest } from '../../security/request-proof.ts';

const KEY = z.object({ kty: z.literal('EC'), crv: z.string(), x: z.string(), y: z.string(), d: z.string() });

/** The credentials of a login. */
export const USER = z.discriminatedUnion('type', [
  /** tailscaled tells the auth servers who sends a request. */
  z.object({ type: z.literal('tailscale') }),
  /** A user of a users file. The token is sent only to the auth server that the person has named. */
  z.object({ type: z.literal('token'), token: z.string() }),
  /** A user of an OpenID Connect provider, with the private key of the sign-in. */
  z.object({ type: z.literal('oidc'), idToken: z.string(), key: KEY satisfies z.ZodType<ProofKey> }),
  /** A user with a `publicKey`. `key` is that of the sign-in: the user's own is never stored. */
  z.object({ type: z.literal('key'), assertion: z.string(), key: KEY }),
]);

export type User = z.infer<typeof USER>;

/** Tells the users of a mesh apart. */
export async function nameOf(user: User): Promise<string> {
  if (user.type === 'tailscale') return user.type;
  if (user.type === 'token') return user.token;
  const { decodeJwt } = await import('jose');
  if (user.type === 'key') return `key ${decodeJwt(user.assertion).iss}`;
  const { iss, sub } = decodeJwt(user.idToken);
  return `${iss}#${sub}`;
}

/** Whether credentials may go to every auth server of the mesh. The one that gets a static token could use it at the others. */
export function isForAllClusters(user: User): boolean {
  return user.type !== 'token';
}

/** The header fields that identify a user in one request. */
export async function credentialsOf(
  user: User,
  request: Omit<ProvenRequest, 'token'>,
): Promise<Record<string, string>> {
  if (user.type === 'tailscale') return {};
  if (user.type === 'token') return { authorization: `Bearer ${user.token}` };
  const [scheme, token] = user.type === 'key' ? [KEY_SCHEME, user.assertion] : ['DPoP', user.idToken];
  return { authorization: `${scheme} ${token}`, dpop: await createProof(user.key, { ...request, token }, Date.now()) };
}

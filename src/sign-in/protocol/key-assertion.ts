import type { KeyObject } from 'node:crypto';
import * as z from 'zod';
import { importPublicKey, parsePublicKey, publicKeyOf } from '../../platform/security/user-key.ts';

/** The `Authorization` scheme for an assertion. It is not `DPoP`, which marks an id token. */
export const KEY_SCHEME = 'MusterKey';
/** How long after it was issued an assertion can be used to begin sessions. */
export const ASSERTION_MS = 300_000;

const ALGORITHM = 'EdDSA';
const TYPE = 'muster-key+jwt';

/**
 * The claims of an assertion: `iss` is the user's public key, `aud` the mesh, and `cnf.jkt` the thumbprint of the proof
 * key.
 */
const CLAIMS = z.object({ iss: z.string(), aud: z.string(), iat: z.number(), cnf: z.object({ jkt: z.string() }) });

/**
 * A statement, signed with a user's key, that a proof key may act for the user in a mesh. It takes the place of an id
 * token.
 */
export interface Assertion {
  /** The user's public key, in the format of a users file. */
  readonly publicKey: string;
  readonly mesh: string;
  /** The thumbprint of the key that signs each request (`request-proof.ts`). */
  readonly proofKey: string;
  /** When the assertion was issued, by the client's wall clock in milliseconds. */
  readonly issuedAt: number;
}

/** Signs an assertion as a JWT, which names the proof key in `cnf.jkt` (RFC 9449, section 6.1). */
export async function signAssertion(
  userKey: KeyObject,
  { mesh, proofKey, issuedAt }: Omit<Assertion, 'publicKey'>,
): Promise<string> {
  const { SignJWT } = await import('jose');
  const iat = Math.floor(issuedAt / 1_000);
  const claims = { iss: publicKeyOf(userKey), aud: mesh, iat, cnf: { jkt: proofKey } } satisfies z.infer<typeof CLAIMS>;
  return new SignJWT(claims).setProtectedHeader({ typ: TYPE, alg: ALGORITHM }).sign(userKey);
}

/**
 * Checks that an assertion is signed by the key that it names. The caller checks whose key that is, the mesh and the
 * time. Never rejects.
 *
 * @returns undefined if it is not valid
 */
export async function verifyAssertion(token: string): Promise<Assertion | undefined> {
  const { decodeJwt, jwtVerify } = await import('jose');
  try {
    const { iss, aud, iat, cnf } = CLAIMS.parse(decodeJwt(token));
    const publicKey = parsePublicKey(iss);
    if (!publicKey.ok) return undefined;
    await jwtVerify(token, importPublicKey(publicKey.value), { algorithms: [ALGORITHM], typ: TYPE });
    return { publicKey: publicKey.value, mesh: aud, proofKey: cnf.jkt, issuedAt: iat * 1_000 };
  } catch {
    return undefined;
  }
}

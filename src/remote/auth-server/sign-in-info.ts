/** What an auth server tells anybody about itself. All strings are untrusted. */

import type { PeerCertificate } from 'node:tls';
import * as z from 'zod';

const NAME = /^[A-Za-z0-9](?:[A-Za-z0-9._-]{0,251}[A-Za-z0-9])?$/;

export const REPORTED_REVOCATION = z.object({
  id: z.string().regex(NAME),
  from: z.number().optional(),
  removed: z.literal(true).optional(),
  version: z.number(),
});

/**
 * The response to `GET /sign-in`, in which an auth server names its mesh, its cluster and its ways to sign in.
 *
 * In `sources`, the entry for `oidc` tells a client how to log in: `issuer`, `clientId` and, if set, `clientSecret`,
 * `redirectHost`, `redirectPorts`, `scopes` and `certificateAuthority`.
 */
export const SIGN_IN_INFO = z.object({
  mesh: z.string().regex(NAME),
  cluster: z.string().regex(NAME),
  /** The URLs at which the server may present its mesh certificate, the most likely first. */
  urls: z.array(z.string()).optional(),
  certificateAuthority: z.string().optional(),
  /** The revoked clusters. The field is absent if the server obeys no policy key. */
  revoked: z.array(REPORTED_REVOCATION).optional().catch(undefined),
  sources: z.array(
    z.union([
      // `readProvider` validates the other fields of the provider when a sign-in needs them.
      z.looseObject({ type: z.literal('oidc'), issuer: z.url(), clientId: z.string() }),
      z.object({ type: z.literal('key') }),
      z.object({ type: z.literal('tailscale') }),
      z.object({ type: z.string() }).transform(() => ({ type: 'other' }) as const),
    ]),
  ),
});

export interface SignInInfo extends z.infer<typeof SIGN_IN_INFO> {
  /** The server's certificate, if a given CA has verified it. */
  readonly certificate?: PeerCertificate | undefined;
  /** How far the server's clock is ahead of this machine's, in milliseconds; 0 if they agree. */
  readonly clockOffset?: number;
}

/** Finds out whether an API server accepts the token of a session. A front with a login of its own, as that of Rancher or GKE, may not. */
import type { Entry } from '../../kubernetes/kubeconfig/document.ts';
import { addressOf, formatHostPort } from '../../net/address.ts';
import type { Route } from '../../net/dial.ts';
import { sendRequest } from '../../net/http-client.ts';
import { kubectlTls } from '../../security/api-server-tls.ts';

const TIMEOUT_MS = 3_000;

/** A front that takes an unknown token for none responds with 403. */
export const REFUSALS: ReadonlySet<unknown> = new Set([401, 403]);

/**
 * Sends the first request of kubectl, which every account may make. Only a server with a valid certificate gets the token.
 *
 * @returns the HTTP status; undefined without a response
 */
export async function statusForToken(
  { server, authority, tlsServerName }: Entry,
  token: string,
  route: (target: string) => Omit<Route, 'tls'>,
  ended: AbortSignal,
): Promise<number | undefined> {
  try {
    const url = new URL(server);
    url.pathname = url.pathname.replace(/\/*$/, '/api');
    if (url.protocol !== 'https:') return undefined;
    const ca = authority === undefined ? undefined : Buffer.from(authority, 'base64').toString();
    const tls = { ...kubectlTls({ ca, tlsServerName }), rejectUnauthorized: true };
    const request = {
      headers: { authorization: `Bearer ${token}` },
      maxBytes: 0,
      timeoutMs: TIMEOUT_MS,
      signal: ended,
    };
    return (await sendRequest(url, request, { ...route(formatHostPort(addressOf(url))), tls })).status;
  } catch {
    return undefined;
  }
}

/** Tunnels to a cluster through a gateway, which is the auth server of another cluster. */

import { type HttpProxy, ProxyError, parseProxyUrl, proxyFor } from '../../platform/net/proxy.ts';
import { pause } from '../../platform/timers/pause.ts';

/**
 * The most tunnels that are opened without a pause. A gateway asks its agent for each tunnel, and by default the agent
 * serves it 200 requests at once and 100 a second.
 */
const TUNNEL_BURST = 120;
const TUNNEL_INTERVAL_MS = 12.5;

/** The monotonic time at which the most recently requested tunnel may open. */
let lastTurn = Number.NEGATIVE_INFINITY;

/**
 * Returns the URL of a tunnel: the gateway's URL, with the target cluster as its user name and the ticket as its
 * password.
 */
export function proxyTo(cluster: string, gateway: string, ticket: string): string {
  const url = new URL(gateway);
  url.username = encodeURIComponent(cluster);
  url.password = ticket;
  return url.href;
}

/** The origin of the gateway in the URL of a tunnel, without the ticket. */
export function gatewayOf(proxy: string): string {
  return new URL(proxy).origin;
}

/** The URL of a tunnel through another gateway. A ticket is valid at all of them. */
export function withGateway(proxy: string, gateway: string): string {
  const { username, password } = new URL(proxy);
  return Object.assign(new URL(gateway), { username, password }).href;
}

/**
 * Converts the URL of a tunnel into the proxy settings for the dialer.
 *
 * @param target the name by which the gateway knows the destination server
 * @throws {ProxyError}
 */
export function gatewayTo(target: string, proxy: string, tls: HttpProxy['tls']): HttpProxy {
  const gateway = parseProxyUrl(proxy);
  if (!gateway.ok) throw new ProxyError(`the URL of its gateway ${gateway.error}`);
  return { ...gateway.value, tls, target, via: proxyFor(new URL(proxy)) };
}

/**
 * Waits until this process may open the next tunnel, so that a command that asks all clusters stays below a gateway's
 * rate limit.
 */
export async function tunnelTurn(ended: AbortSignal): Promise<void> {
  const now = performance.now();
  lastTurn = Math.max(lastTurn + TUNNEL_INTERVAL_MS, now - TUNNEL_BURST * TUNNEL_INTERVAL_MS);
  if (lastTurn > now) await pause(lastTurn - now, ended);
}

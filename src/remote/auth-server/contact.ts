/** Finds the route to the auth server of a cluster. The direct one and the tunnel are tried side by side, so their timeouts do not add up. */

import { setTimeout as delay } from 'node:timers/promises';
import type { Result } from '../../base/result.ts';
import { credentialsOf, type User } from '../../login/credentials/user.ts';
import type { RequestError } from '../../net/json-client.ts';
import { AuthApi, type KnownAuthServer } from './auth-api.ts';
import type { Session } from './responses.ts';

/** How long the direct route is tried alone. */
const ALONE_MS = 1_000;
/** A server that takes longer to answer is reached through the tunnel. */
const DIRECT_MS = 3_000;

export interface Contact {
  readonly server: AuthApi;
  /** Undefined for the direct route. */
  readonly proxy: string | undefined;
  /** The response to `GET /login`. */
  readonly before: Result<Session, RequestError>;
}

/**
 * Asks an auth server for the session of a login, directly or through `place.proxy`.
 *
 * @param isTunnelOnly whether the URL is a placeholder
 */
export async function contact(
  place: KnownAuthServer,
  user: User,
  isTunnelOnly: boolean,
  ended: AbortSignal,
): Promise<Contact> {
  const by = async (proxy: string | undefined, signal: AbortSignal): Promise<Contact> => {
    const server = new AuthApi({ ...place, proxy }, credentialsOf(user), signal, { isPaced: true });
    return { server, proxy, before: await server.session() };
  };
  if (place.proxy === undefined || isTunnelOnly) return by(place.proxy, ended);

  const [notDirect, notTunnelled] = [new AbortController(), new AbortController()];
  const direct = by(undefined, AbortSignal.any([ended, notDirect.signal]));
  const overdue = setTimeout(() => notDirect.abort(), DIRECT_MS);
  const forTunnel = AbortSignal.any([ended, notTunnelled.signal]);
  const early = await Promise.race([direct, delay(ALONE_MS, undefined, { signal: forTunnel }).catch(() => undefined)]);
  const tunnelled = early === undefined ? by(place.proxy, forTunnel) : undefined;
  const near = await direct;
  clearTimeout(overdue);
  if (!near.before.ok && near.before.error.respondent !== 'server') return tunnelled ?? by(place.proxy, forTunnel);
  notTunnelled.abort();
  return near;
}

/** Whether an auth server answers on either route before `ended`. */
export async function isThere(place: KnownAuthServer, user: User, ended: AbortSignal): Promise<boolean> {
  const found = new AbortController();
  const signal = AbortSignal.any([ended, found.signal]);
  await Promise.all(
    [...new Set([undefined, place.proxy])].map(async (proxy) => {
      const answer = await new AuthApi({ ...place, proxy }, credentialsOf(user), signal, {
        isPaced: true,
      }).signInInfo();
      if (answer.ok) found.abort();
    }),
  );
  const hasAnswered = found.signal.aborted;
  found.abort();
  return hasAnswered;
}

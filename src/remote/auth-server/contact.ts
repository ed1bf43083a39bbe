/** Finds the route to the auth server of a cluster. The direct one and the tunnel are tried side by side, so their timeouts do not add up. */
import { setTimeout as delay } from 'node:timers/promises';
import type { Result } from '../../base/result.ts';
import type { User } from '../../login/credentials/user.ts';
import type { JsonAnswer, JsonProblem } from '../../net/json-client.ts';
import type { AuthApi, AuthServerPlace } from './auth-api.ts';
import { PacedApi } from './paced-api.ts';

/** How long the direct route is tried alone. */
const ALONE_MS = 1_000;
/** A server that takes longer to answer is reached through the tunnel. */
const DIRECT_MS = 3_000;

export interface Contact {
  readonly server: AuthApi;
  /** Undefined for the direct route. */
  readonly proxy: string | undefined;
  /** The response to `GET /login`. */
  readonly before: Result<JsonAnswer, JsonProblem>;
}

/** Whether a request has not reached the auth server. A gateway's refusal has a status too. */
export function isUnreached(answer: Result<JsonAnswer, JsonProblem>): boolean {
  return !answer.ok && !answer.error.message.includes(` answers ${answer.error.status}: `);
}

/**
 * Asks an auth server for the session of a login, directly or through `place.proxy`.
 *
 * @param isTunnelOnly whether the URL is a placeholder
 */
export async function contact(
  place: AuthServerPlace,
  user: User,
  isTunnelOnly: boolean,
  ended: AbortSignal,
): Promise<Contact> {
  const by = async (proxy: string | undefined, signal: AbortSignal): Promise<Contact> => {
    const server = new PacedApi({ ...place, proxy }, user, signal);
    return { server, proxy, before: await server.send({ method: 'GET', path: '/login' }) };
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
  if (isUnreached(near.before)) return tunnelled ?? by(place.proxy, forTunnel);
  notTunnelled.abort();
  return near;
}

/** Whether an auth server answers on either route before `ended`. */
export async function isThere(place: AuthServerPlace, user: User, ended: AbortSignal): Promise<boolean> {
  const found = new AbortController();
  const signal = AbortSignal.any([ended, found.signal]);
  await Promise.all(
    [...new Set([undefined, place.proxy])].map(async (proxy) => {
      const answer = await new PacedApi({ ...place, proxy }, user, signal).send({ method: 'GET', path: '/sign-in' });
      if (answer.ok) found.abort();
    }),
  );
  const hasAnswered = found.signal.aborted;
  found.abort();
  return hasAnswered;
}

/** Reaches the auth servers of all clusters, through tunnels of the server that the command has opened. */

import type { KeyObject } from 'node:crypto';
import { setMaxListeners } from 'node:events';
import pLimit from 'p-limit';
import { err, type Result } from '../../base/result.ts';
import { isRevoked } from '../../directives/revocation.ts';
import { authServerPresence } from '../../memberlist/verdict/auth-server.ts';
import { pause } from '../../platform/timers/pause.ts';
import type { ListedMember } from '../../remote/agent-api.ts';
import { authUrlOf } from '../../remote/auth-server/auth-url.ts';
import { PolicyServer } from '../../remote/auth-server/policy-server.ts';
import { proxyTo } from '../../remote/auth-server/tunnel.ts';
import type { Connected, Opened } from './open-server.ts';

const AT_ONCE = 32;
/**
 * How long a command waits for other clusters to respond before it sends its change. The time is short, because in an
 * incident a block must go out quickly.
 */
export const BRIEF_MS = 3_000;

/** Sends a request to the auth server of one cluster. It never rejects, and its error is safe to print. */
type Ask<Value> = (server: PolicyServer, id: string) => Promise<Result<Value, string>>;

/** An open connection to a server, with the policy key that authenticates the requests. */
export interface Asking extends Opened, Connected {
  readonly key: KeyObject;
}

/**
 * Sends a request to the opened server and to each member with an auth server, except members that have left or are
 * revoked.
 *
 * @returns the results by cluster id
 */
export async function askAll<Value>(
  context: Asking,
  ask: Ask<Value>,
): Promise<ReadonlyMap<string, Result<Value, string>>> {
  const { authServer, mesh, key, ended } = context;
  const others = context.members
    .filter(({ id }) => !isRevoked(context.directives, id))
    .filter((member) => member.id !== context.id && member.left !== true && authServerPresence(member) !== 'none');
  const issued = authServer && others.length > 0 ? await context.server.ticket() : undefined;
  const ticket = issued?.ok === true ? issued.value : undefined;
  const askMember = async (member: ListedMember): Promise<Result<Value, string>> => {
    const { id, outbound, peerState } = member;
    const url = authUrlOf(member);
    if (authServer === undefined) return err('with --http, only that agent is asked');
    if (peerState === 'DEAD') return err('it is down or cut off');
    if (!URL.canParse(url)) return err('the address of its sign-in server is invalid');
    const by = async (proxy?: string) =>
      ask(PolicyServer.ofAuthServer({ url, mesh, id, ca: authServer.ca, proxy }, key, ended, context.directives), id);
    const tunnelled = ticket === undefined ? undefined : await by(proxyTo(id, authServer.url, ticket));
    if (tunnelled?.ok === true) return tunnelled;
    if (outbound === true) return tunnelled ?? err(`${context.id} opens no tunnel to it`);
    return by();
  };
  const inTurn = pLimit(AT_ONCE);
  const results = others.map(async (member) => [member.id, await inTurn(askMember, member)] as const);
  const own = ask(context.server, context.id).then((result) => [context.id, result] as const);
  return new Map(await context.awaitClusters('Asking', [own, ...results], ended));
}

/**
 * Asks the clusters as {@link askAll} does, but gives up after {@link BRIEF_MS}, or when `enough` is aborted.
 *
 * @returns whether all clusters have responded successfully
 */
export async function askBriefly(context: Asking, ask: Ask<unknown>, enough = new AbortController()): Promise<boolean> {
  const ended = AbortSignal.any([context.ended, enough.signal]);
  setMaxListeners(0, ended);
  const limit = pause(BRIEF_MS, ended);
  const all = await Promise.race([askAll({ ...context, ended }, ask), limit]);
  enough.abort();
  return all !== undefined && all.values().every((each) => each.ok);
}

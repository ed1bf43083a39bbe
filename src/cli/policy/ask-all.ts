/** Reaches the auth servers of all clusters, through tunnels of the way in. */
import pLimit from 'p-limit';
import { err, type Result } from '../../base/result.ts';
import { authUrlOf } from '../../gateway/tunnel/auth-url.ts';
import { proxyTo } from '../../login/routes/tunnel.ts';
import { isRevoked } from '../../policy/revocation.ts';
import { PolicyServer } from '../../remote/auth-server/policy-server.ts';
import { type Member, signsUsersIn } from './member.ts';
import type { WayIn } from './way-in.ts';

const AT_ONCE = 32;

/**
 * Asks the way in and each member with an auth server, except those that have left or are revoked.
 *
 * @param ask never rejects; its error is safe to print
 * @returns by the id of the cluster
 */
export async function askAll<Value>(
  way: WayIn,
  ask: (server: PolicyServer) => Promise<Result<Value, string>>,
): Promise<ReadonlyMap<string, Result<Value, string>>> {
  const { place, mesh, key, ended } = way;
  const others = way.members
    .filter(({ id }) => !isRevoked(way.directives, id))
    .filter((member) => member.id !== way.id && member.left !== true && signsUsersIn(member));
  const issued = place && others.length > 0 ? await way.server.ticket() : undefined;
  const ticket = issued?.ok === true ? issued.value : undefined;
  const askMember = async (member: Member): Promise<Result<Value, string>> => {
    const { id, outbound, peerState } = member;
    const url = authUrlOf(member);
    if (place === undefined) return err('with --http, only that agent is asked');
    if (peerState === 'DEAD') return err('it is down or cut off');
    if (!URL.canParse(url)) return err('the address of its auth server is invalid');
    const by = async (proxy?: string) =>
      ask(PolicyServer.ofAuthServer({ url, mesh, id, ca: place.ca, proxy }, key, ended, way.directives));
    const tunnelled = ticket === undefined ? undefined : await by(proxyTo(id, place.url, ticket));
    if (tunnelled?.ok === true) return tunnelled;
    if (outbound === true) return tunnelled ?? err(`${way.id} opens no tunnel to it`);
    return by();
  };
  const inTurn = pLimit(AT_ONCE);
  const results = others.map(async (member) => [member.id, await inTurn(askMember, member)] as const);
  return new Map([[way.id, await ask(way.server)], ...(await Promise.all(results))]);
}

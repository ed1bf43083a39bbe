/** Asks the auth servers of a mesh for their sessions, with the policy key or with the login of an auditor. */

import pLimit from 'p-limit';
import type * as z from 'zod';
import type { SESSION_LIST } from '../../auth/sessions/listing.ts';
import { err, ok, type Result } from '../../base/result.ts';
import { ExplainedError } from '../../base/text.ts';
import { authUrlOf } from '../../gateway/tunnel/auth-url.ts';
import { credentialsOf, isForAllClusters } from '../../login/credentials/user.ts';
import type { Profile } from '../../login/profile/profile.ts';
import { firstServing } from '../../login/routes/first-serving.ts';
import { knownGateways } from '../../login/routes/gateways.ts';
import { type Gateway, placeOf } from '../../login/sign-in.ts';
import type { RequestError } from '../../net/json-client.ts';
import { isRevoked } from '../../policy/revocation.ts';
import { AuthApi } from '../../remote/auth-server/auth-api.ts';
import { contact } from '../../remote/auth-server/contact.ts';
import type { PolicyServer } from '../../remote/auth-server/policy-server.ts';
import { askAll } from './ask-all.ts';
import { type Member, signsUsersIn } from './member.ts';
import type { WayIn } from './way-in.ts';

const AT_ONCE = 16;
const UNAUTHENTICATED = 401;
const NOT_FOUND = 404;

/** The sessions of a cluster, whose strings are untrusted, or why they are not known, safe to print. */
type Listed = Result<z.infer<typeof SESSION_LIST>, string>;

/** By the id of the cluster. */
export type SessionLists = ReadonlyMap<string, Listed>;

/** @param labels undefined for a cluster that is not in the memberlist */
export type ClusterFilter = (id: string, labels: Readonly<Record<string, string>> | undefined) => boolean;

export async function sessionsAt(server: PolicyServer): Promise<Listed> {
  const listed = await server.sessions();
  return listed.ok ? listed : err(causeOf(listed.error));
}

export async function listWithKey(way: WayIn, isWanted: ClusterFilter): Promise<SessionLists> {
  const byId = new Map(way.members.map((member) => [member.id, member]));
  const wants = (id: string): boolean => isWanted(id, byId.get(id)?.state.labels);
  const lists = await askAll({ ...way, members: way.members.filter(({ id }) => wants(id)) }, sessionsAt);
  // Tokens of their sessions still work.
  const missing = [...way.invited, ...way.members.filter(signsUsersIn)]
    .filter(({ id }) => (byId.get(id) ?? { left: true }).left === true && !isRevoked(way.directives, id))
    .map(({ id }) => [id, err('it is stopped, or has not started yet')] as const);
  return new Map([...missing, ...lists].filter(([id]) => wants(id)));
}

/** @throws {ExplainedError} if no auth server lists the members */
export async function listWithLogin(
  profile: Profile,
  isWanted: ClusterFilter,
  ended: AbortSignal,
): Promise<SessionLists> {
  const { gateway, members } = await findGateway(profile, ended);
  const ask = async (member: Member): Promise<Listed> => {
    const { id, outbound = false, state } = member;
    const signedIn = profile.clusters.find((cluster) => cluster.id === id);
    const user = signedIn?.user ?? profile.user;
    if (signedIn === undefined && !isForAllClusters(user))
      return err('your token is only for the cluster of your login');
    if (id !== gateway.id && (member.peerState === 'DEAD' || member.left === true)) return err('it is down or cut off');
    const url = id === gateway.id ? gateway.url : (signedIn?.url ?? authUrlOf(member));
    if (!URL.canParse(url)) return err('the address of its auth server is invalid');
    const place = placeOf({ id, url, labels: state.labels }, { ...gateway, login: signedIn?.login });
    if (outbound && id !== gateway.id && place.proxy === undefined) return err(`${gateway.id} opens no tunnel to it`);
    const { server, before } = await contact(place, user, outbound, ended);
    const listed = !before.ok && before.error.respondent !== 'server' ? before : await server.sessions();
    if (listed.ok) return listed;
    if (listed.error.failure === 'invalid_response') return err('its list of sessions is invalid');
    return err(causeOf(listed.error) + (listed.error.status === UNAUTHENTICATED ? ' Run "muster login".' : ''));
  };
  const wanted = members.filter(
    (member) => (member.id === gateway.id || signsUsersIn(member)) && isWanted(member.id, member.state.labels),
  );
  return new Map(await pLimit(AT_ONCE).map(wanted, async (member) => [member.id, await ask(member)] as const));
}

async function findGateway(profile: Profile, ended: AbortSignal) {
  const { mesh, ca, revoked, user, clusters } = profile;
  const signedIn = new Map(clusters.map((cluster) => [cluster.id, cluster]));
  const direct = clusters.filter(({ proxy }) => proxy === undefined);
  const others = isForAllClusters(user) ? knownGateways(profile) : [];
  const candidates = [...direct, ...others.filter(({ id }) => !direct.some((cluster) => cluster.id === id))];
  const open = async ({ id, url }: { readonly id: string; readonly url: string }, signal: AbortSignal) => {
    const place: Gateway = { id, url, mesh, ca, revoked, login: signedIn.get(id)?.login };
    const server = new AuthApi(place, credentialsOf(signedIn.get(id)?.user ?? user), signal);
    const members = await server.members();
    if (!members.ok) return err(members.error.message);
    const issued = await server.ticket();
    return ok({ gateway: { ...place, ticket: issued.ok ? issued.value : undefined }, members: members.value });
  };
  const { winner, failures } = await firstServing(candidates, open, ended);
  if (winner !== undefined) return winner.value;
  const [problem = 'none responds in time'] = failures.values();
  throw new ExplainedError(`no auth server of your login lists the clusters: ${problem}`);
}

/** A server's refusal comes without its address, so that clusters with the same cause share a line. */
function causeOf({ respondent, status, message, detail = message }: RequestError): string {
  if (respondent !== 'server') return message;
  return status === NOT_FOUND ? 'it runs an earlier release, which lists no sessions' : detail;
}

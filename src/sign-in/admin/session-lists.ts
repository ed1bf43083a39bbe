/** Asks the auth servers of a mesh for their sessions, with the policy key or with the login of an auditor. */

import pLimit from 'p-limit';
import type * as z from 'zod';
import { askAll } from '../../admin/directives/ask-all.ts';
import { type MeshResult, type MeshTarget, type PolicyContext, withMesh } from '../../admin/directives/context.ts';
import type { Connected } from '../../admin/directives/open-server.ts';
import type { AdminInvocation } from '../../admin/invocation.ts';
import { err, ok, type Result } from '../../base/result.ts';
import { ExplainedError } from '../../base/text.ts';
import { isRevoked } from '../../directives/revocation.ts';
import { authServerPresence } from '../../memberlist/verdict/auth-server.ts';
import type { RequestError } from '../../platform/net/json-client.ts';
import type { ListedMember } from '../../remote/agent-api.ts';
import { authUrlOf } from '../../remote/auth-server/auth-url.ts';
import type { AuthServerClient } from '../../remote/auth-server/client.ts';
import type { PolicyServer } from '../../remote/auth-server/policy-server.ts';
import { searchServers } from '../../remote/auth-server/search.ts';
import type { Directives } from '../../store/directive-set.ts';
import type { KnownAuthServer } from '../api-client/auth-api.ts';
import { isAboutClock } from '../api-client/refusals.ts';
import { isForAllClusters } from '../login/credentials/user.ts';
import type { Profile } from '../login/profile/profile.ts';
import { contact, serverBehind } from '../login/routes/contact.ts';
import { LoginRoutes } from '../login/routes/login-routes.ts';
import { SESSION_LIST } from '../protocol/listing.ts';

const AT_ONCE = 16;
const UNAUTHENTICATED = 401;

/**
 * The sessions of a cluster, or an error message. The strings in the sessions are untrusted, and the message is safe to
 * print.
 */
type Listed = Result<z.infer<typeof SESSION_LIST>, string>;

/** Each cluster's list of sessions, or the cause of its absence, by the id of the cluster. */
export type SessionLists = ReadonlyMap<string, Listed>;

/** @param labels undefined for a cluster that is not in the memberlist */
export type ClusterFilter = (id: string, labels: Readonly<Record<string, string>> | undefined) => boolean;

async function fetchSessions(server: AuthServerClient) {
  return server.request({ method: 'GET', path: '/sessions' }, SESSION_LIST);
}

export async function sessionsAt(server: PolicyServer): Promise<Listed> {
  const listed = await fetchSessions(server);
  return listed.ok ? listed : err(causeOfFailedListing(listed.error));
}

/**
 * Lists the sessions of the clusters, authenticating with the policy key. It also returns the directives, which show
 * the blocked users and the revoked clusters.
 */
export async function listSessions(
  target: MeshTarget,
  isWanted: ClusterFilter,
  invocation: AdminInvocation,
): Promise<MeshResult<{ readonly lists: SessionLists; readonly directives: Directives }>> {
  return withMesh(target, invocation, async (context) => ({
    lists: await listWithKey(context, isWanted),
    directives: context.directives,
  }));
}

async function listWithKey(context: PolicyContext, isWanted: ClusterFilter): Promise<SessionLists> {
  const byId = new Map(context.members.map((member) => [member.id, member]));
  const wants = (id: string): boolean => isWanted(id, byId.get(id)?.state.labels);
  const lists = await askAll({ ...context, members: context.members.filter(({ id }) => wants(id)) }, sessionsAt);
  // Report stopped and absent clusters as errors, because the tokens of their sessions still work.
  const missing = [...context.invited, ...context.members.filter((member) => authServerPresence(member) !== 'none')]
    .filter(({ id }) => (byId.get(id) ?? { left: true }).left === true && !isRevoked(context.directives, id))
    .map(({ id }) => [id, err('it is stopped, or has not started yet')] as const);
  return new Map([...missing, ...lists].filter(([id]) => wants(id)));
}

/** @throws {ExplainedError} if no auth server lists the members */
export async function listWithLogin(
  profile: Profile,
  isWanted: ClusterFilter,
  { ended, awaitClusters }: Connected,
): Promise<SessionLists> {
  const { gateway, members } = await findGateway(profile, ended);
  const ask = async (member: ListedMember): Promise<Listed> => {
    const { id, outbound = false } = member;
    const signedIn = profile.clusters.find((cluster) => cluster.id === id);
    const user = signedIn?.user ?? profile.user;
    if (signedIn === undefined && !isForAllClusters(user))
      return err('your token is only for the cluster of your login');
    if (id !== gateway.id && (member.peerState === 'DEAD' || member.left === true)) return err('it is down or cut off');
    const url = id === gateway.id ? gateway.url : (signedIn?.url ?? authUrlOf(member));
    if (!URL.canParse(url)) return err('the address of its sign-in server is invalid');
    const target = serverBehind({ ...gateway, login: signedIn?.login }, { id, url });
    if (outbound && id !== gateway.id && target.proxy === undefined) return err(`${gateway.id} opens no tunnel to it`);
    const { server, before } = await contact(target, user, outbound, ended);
    const listed = !before.ok && before.error.respondent !== 'server' ? before : await fetchSessions(server);
    if (listed.ok) return listed;
    if (listed.error.failure === 'invalid_response') return err('its list of sessions is invalid');
    if (isAboutClock(listed.error)) return err(listed.error.message);
    return err(
      causeOfFailedListing(listed.error) + (listed.error.status === UNAUTHENTICATED ? ' Run "muster login".' : ''),
    );
  };
  const wanted = members.filter(
    (member) =>
      (member.id === gateway.id || authServerPresence(member) !== 'none') && isWanted(member.id, member.state.labels),
  );
  const inTurn = pLimit(AT_ONCE);
  const lists = wanted.map(async (member) => [member.id, await inTurn(ask, member)] as const);
  return new Map(await awaitClusters('Asking', lists));
}

async function findGateway(profile: Profile, ended: AbortSignal) {
  const routes = new LoginRoutes(profile);
  const open = async (server: KnownAuthServer, signal: AbortSignal) => {
    const client = routes.clientOf(server, signal);
    const members = await client.members();
    if (!members.ok) return err(members.error.message);
    const issued = await client.ticket();
    return ok({ gateway: { ...server, ticket: issued.ok ? issued.value : undefined }, members: members.value });
  };
  const candidates = routes.serversForTicket().map(({ id, url }) => ({ id, url }));
  const { winner, failures } = await searchServers({ candidates, trust: profile, ended }, open);
  if (winner !== undefined) return winner.value;
  const [problem = 'none responds in time'] = failures.values();
  throw new ExplainedError(`no sign-in server of your login lists the clusters: ${problem}`);
}

/**
 * Explains why a cluster's sessions could not be listed. An error response is reported without the server's address, so
 * that clusters with the same cause share one line of output.
 */
function causeOfFailedListing({ respondent, message, detail = message }: RequestError): string {
  return respondent === 'server' ? detail : message;
}

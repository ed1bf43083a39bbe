/** Finds the clusters to sign in to, and the gateway that leads to them. */

import { type LabelSelector, selects } from '../../base/label-selector.ts';
import { err, ok } from '../../base/result.ts';
import { ExplainedError, printable, short } from '../../base/text.ts';
import { offersSignIn } from '../../memberlist/verdict/auth-server.ts';
import type { RequestError, Requested } from '../../platform/net/json-client.ts';
import type { ListedMember } from '../../remote/agent-api.ts';
import { authUrlOf } from '../../remote/auth-server/auth-url.ts';
import { originOf } from '../../remote/auth-server/identify.ts';
import { whyRevoked } from '../../remote/auth-server/revocations.ts';
import { searchServers } from '../../remote/auth-server/search.ts';
import { isOutboundAddress } from '../../store/outbound-address.ts';
import { AuthApi, type KnownAuthServer } from '../api-client/auth-api.ts';
import { isBlocked } from '../api-client/refusals.ts';
import { credentialsOf, isForAllClusters, type User } from './credentials/user.ts';
import type { Invocation } from './invocation.ts';
import type { KnownMesh, Profile, SignedInCluster } from './profile/profile.ts';
import type { Gateway } from './routes/contact.ts';
import { LoginRoutes, otherGatewayWarning } from './routes/login-routes.ts';

const UNAUTHENTICATED = 401;
const TOKEN_REMEDY =
  'one login for all clusters needs a key (see "muster key new --help") or an OpenID Connect provider';

/** A cluster to sign in to. */
export interface FoundCluster extends Pick<SignedInCluster, 'id' | 'url' | 'labels'> {
  readonly outbound?: boolean;
  /** Whether the host of `url` is only a placeholder, so that the cluster can be reached only through a tunnel. */
  readonly hasPlaceholder?: boolean;
  /** Whether the cluster's record says that it has no auth server. */
  readonly isUnannounced?: boolean;
}

interface Found {
  /** The auth server that has listed the members, with a ticket for tunnels to the others. */
  readonly gateway: Gateway;
  readonly clusters: readonly FoundCluster[];
  /**
   * Whether the scope matches any member at which the credentials may be used, even one that is dead or has no auth
   * server.
   */
  readonly hasMatch: boolean;
  /** Ids of all clusters in the mesh; undefined if the whole memberlist is not known. */
  readonly members?: ReadonlySet<string>;
  readonly gateways?: Profile['gateways'];
}

export interface Scope {
  /** Selects the clusters to ask. Without a selector, only the clusters of `including` are asked. */
  readonly selector: LabelSelector | undefined;
  /** Ids of clusters that are asked whatever their labels. */
  readonly including?: ReadonlySet<string>;
  /** Ids of clusters that are not asked. */
  readonly excluding?: ReadonlySet<string>;
}

interface ClusterSearch {
  readonly user: User;
  readonly scope: Scope;
  /** What earlier logins have stored of the mesh. */
  readonly previous?: KnownMesh | undefined;
}

interface Listing {
  readonly gateway: Gateway;
  readonly members: readonly ListedMember[];
  /** The agent's warning that its memberlist may lack members, if it has given one. */
  readonly whyIncomplete: string | undefined;
  /** Why the auth server has issued no ticket, if that request has failed. */
  readonly problem?: string;
}

/**
 * Lists the clusters in the scope. A static token is sent only to the auth server that the person has named.
 *
 * @param server the auth server at which the login has begun
 * @throws {Error} if that server refuses the credentials, and no other known server accepts them
 */
export async function findClusters(
  server: KnownAuthServer,
  search: ClusterSearch,
  invocation: Invocation,
): Promise<Found> {
  const { user, scope, previous } = search;
  const { warn } = invocation;
  const mayAskOthers = server.ca !== undefined && isForAllClusters(user);
  const listing = await listAnywhere(server, mayAskOthers ? previous : undefined, user, invocation);
  if (!listing.ok) return onlyOwnCluster(server, listing.error, search, invocation);
  const { gateway, members, whyIncomplete } = listing.value;
  if (whyIncomplete !== undefined) warn(`${gateway.id}: ${whyIncomplete}; log in again if a cluster is missing`);
  const selected = members.filter(({ id, state }) => isIn(scope, id, state.labels));
  const now = Date.now();
  const inUse = new Set(previous?.clusters.filter(({ until = now }) => until >= now).map(({ id }) => id));
  const down: string[] = [];
  const clusters = selected.flatMap((member): FoundCluster[] => {
    const { id, state } = member;
    const why = whyRevoked(server.revoked, id);
    if (why !== undefined) {
      warn(leftOut(id, why));
      return [];
    }
    const outbound = isOutboundAddress(member.address);
    const cluster = { id, labels: state.labels, outbound };
    // Keep the clusters whose auth servers have just responded, even if their agents are listed as dead.
    const reached = [gateway, server].find((each) => each.id === id);
    if (reached !== undefined) return [{ ...cluster, url: reached.url }];
    const isUnannounced = !offersSignIn({ ...member, outbound }) && !inUse.has(id);
    if (!mayAskOthers || (outbound && isUnannounced)) return [];
    if (member.peerState !== 'DEAD')
      return [{ ...cluster, url: authUrlOf(member), hasPlaceholder: outbound, isUnannounced }];
    // Give an outbound member whose relays are down its own warning, because unlike other dead members it is probably
    // still running.
    if (member.orphaned === true) warn(leftOut(id, relaysAreDown(state.relays)));
    else if (!isUnannounced) down.push(id);
    return [];
  });
  if (down.length > 0) warn(areDown(down));
  const isOffered = (member: ListedMember): boolean =>
    member.id !== server.id && member.peerState !== 'DEAD' && offersSignIn(member);
  if (!isForAllClusters(user) && server.ca !== undefined && selected.some(isOffered)) {
    warn(`a token signs in to ${server.id} only; ${TOKEN_REMEDY}`);
  }
  const gateways = server.ca === undefined ? [] : gatewaysAmong(members);
  const hasMatch = (mayAskOthers ? selected : clusters).length > 0;
  if (whyIncomplete !== undefined) return { gateway, clusters, hasMatch, gateways: previous?.gateways ?? gateways };
  return { gateway, clusters, hasMatch, members: new Set(members.map(({ id }) => id)), gateways };
}

function isIn({ selector, including, excluding }: Scope, id: string, labels: FoundCluster['labels']): boolean {
  return (
    excluding?.has(id) !== true &&
    (including?.has(id) === true || (selector !== undefined && selects(selector, labels)))
  );
}

/**
 * Falls back to the server's own cluster when the memberlist cannot be read. The scope is checked against the labels
 * stored at the last login. Even a server that has refused the memberlist is asked for a sign-in, so that the person
 * sees its reason.
 */
function onlyOwnCluster(
  server: KnownAuthServer,
  error: RequestError,
  { scope, previous }: ClusterSearch,
  { warn }: Invocation,
): Found {
  const { status, code, message } = error;
  if (status === UNAUTHENTICATED || isBlocked(error)) throw new ExplainedError(message);
  const { id, url } = server;
  const labels = previous?.clusters.find((cluster) => cluster.id === id)?.labels;
  if (labels !== undefined && !isIn(scope, id, labels)) throw new ExplainedError(`no cluster is asked: ${message}`);
  const problem =
    code === 'NO_GRANT' ? 'it knows of no grant for you, so it does not list the other clusters' : message;
  warn(`only ${id} is asked: ${problem}`);
  return { gateway: server, clusters: [{ id, url, labels: labels ?? {} }], hasMatch: true };
}

/** Gets the memberlist and a ticket from an auth server or, if it does not give both, from another known one. */
async function listAnywhere(
  server: KnownAuthServer,
  previous: KnownMesh | undefined,
  user: User,
  { ended, warn }: Invocation,
): Requested<Listing> {
  const others = previous === undefined ? [] : new LoginRoutes(previous).alternativesTo({ id: server.id });
  const attempt = async (candidate: KnownAuthServer, signal: AbortSignal) => {
    const listing = await list(candidate, user, signal);
    return listing.ok && listing.value.problem === undefined ? listing : err(listing);
  };
  // Verify all candidates with the CA that the person has just trusted, which may differ from the stored CA.
  const { winner, failures } = await searchServers({ candidates: [server, ...others], trust: server, ended }, attempt);
  const first = failures.get(server) ?? err({ message: `${server.id} does not list the members of the mesh in time` });
  if (winner === undefined) return first;
  const problem = first.ok ? (first.value.problem ?? '') : first.error.message;
  if (winner.candidate !== server) warn(otherGatewayWarning(problem, winner.candidate));
  return ok(winner.value);
}

async function list(server: KnownAuthServer, user: User, ended: AbortSignal): Requested<Listing> {
  const client = new AuthApi(server, credentialsOf(user), ended);
  const members = await client.memberlist();
  if (!members.ok) {
    const message = `${server.id} has a memberlist that this version of muster cannot read`;
    return members.error.failure === 'invalid_response' ? err({ message }) : members;
  }
  const ticket = await client.ticket();
  if (!ticket.ok) return ok({ gateway: server, ...members.value, problem: ticket.error.message });
  return ok({ gateway: { ...server, ticket: ticket.value }, ...members.value });
}

/**
 * Returns the auth servers that can serve as gateways, with the healthy ones first. Outbound members and members that
 * have left are excluded.
 */
export function gatewaysAmong(members: readonly ListedMember[]): Profile['gateways'] {
  return members
    .filter((member) => offersSignIn(member) && !isOutboundAddress(member.address) && member.left !== true)
    .toSorted((a, b) => Number(b.peerState === 'HEALTHY') - Number(a.peerState === 'HEALTHY'))
    .map((member) => ({ id: member.id, url: authUrlOf(member), publicUrl: originOf(member.state.authPublicUrl ?? '') }))
    .filter(({ url }) => URL.canParse(url));
}

export function leftOut(id: string, why: string): string {
  return `${printable(id)} is left out: ${why}`;
}

function areDown(ids: readonly string[]): string {
  const names = ids.toSorted().join(', ');
  return ids.length === 1 ? leftOut(names, 'it is down') : `${printable(names)} are left out: they are down`;
}

function relaysAreDown(relays: readonly string[] = []): string {
  const names = relays.length === 0 ? '' : ` (${short(relays.join(', '))})`;
  return `its relays are down${names}; log in again when it has reconnected`;
}

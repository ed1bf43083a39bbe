/** Finds the clusters to sign in to, and the gateway that leads to them. */

import type * as z from 'zod';
import { type LabelSelector, selects } from '../base/label-selector.ts';
import { err, ok, type Result } from '../base/result.ts';
import { ExplainedError, printable, short } from '../base/text.ts';
import { warnOfLogin } from '../cli/login/progress.ts';
import { authUrlOf, hasAuthServer } from '../gateway/tunnel/auth-url.ts';
import type { RequestError } from '../net/json-client.ts';
import type { RECEIVED_MEMBER } from '../remote/agent/shapes.ts';
import { AuthApi, type KnownAuthServer } from '../remote/auth-server/auth-api.ts';
import { isBlocked } from '../remote/auth-server/client.ts';
import { whyRevoked } from '../remote/auth-server/revocations.ts';
import { isOutboundAddress } from '../store/outbound-address.ts';
import { credentialsOf, isForAllClusters, type User } from './credentials/user.ts';
import type { KnownMesh, Profile, SignedInCluster } from './profile/profile.ts';
import { instead } from './routes/choose-server.ts';
import { firstServing } from './routes/first-serving.ts';
import { knownGateways } from './routes/gateways.ts';
import { originOf } from './trust/trust.ts';

const UNAUTHENTICATED = 401;
const FORBIDDEN = 403;
const TOKEN_REMEDY =
  'one login for all clusters needs a key (see "muster key new --help") or an OpenID Connect provider';

type Member = z.infer<typeof RECEIVED_MEMBER>;

/** A cluster to sign in to. */
export interface FoundCluster extends Pick<SignedInCluster, 'id' | 'url' | 'labels'> {
  readonly outbound?: boolean;
  /** The host of `url` is a placeholder: only a tunnel leads to it. */
  readonly hasPlaceholder?: boolean;
  /** Its record says that it has no auth server. */
  readonly isUnannounced?: boolean;
}

interface Found {
  /** The auth server that has listed the members, with a ticket for tunnels to the others. */
  readonly gateway: KnownAuthServer & { readonly ticket?: string | undefined };
  readonly clusters: readonly FoundCluster[];
  /** Whether the scope has a member that the credentials are for, perhaps one that is dead or has no auth server. */
  readonly hasMatch: boolean;
  /** Ids of all clusters in the mesh; undefined if the memberlist is not known. */
  readonly members?: ReadonlySet<string>;
  readonly gateways?: Profile['gateways'];
}

export interface Scope {
  /** Undefined selects none. */
  readonly selector: LabelSelector | undefined;
  /** Ids of clusters that are asked whatever their labels. */
  readonly including?: ReadonlySet<string>;
  /** Ids of clusters that are not asked. */
  readonly excluding?: ReadonlySet<string>;
}

interface Listing {
  readonly gateway: Found['gateway'];
  readonly members: readonly Member[];
  /** Why it has issued no ticket. */
  readonly problem?: string;
}

/**
 * A token is only for the auth server that the person has named.
 *
 * @param place the auth server at which the login has begun
 * @throws {Error} if it does not accept the credentials, and no other known one does
 */
export async function findClusters(
  place: KnownAuthServer,
  user: User,
  scope: Scope,
  former: KnownMesh | undefined,
  ended: AbortSignal,
): Promise<Found> {
  const isSecured = place.ca !== undefined && isForAllClusters(user);
  const listing = await listAnywhere(place, isSecured ? former : undefined, user, ended);
  if (!listing.ok) return alone(place, listing.error, scope, former);
  const { gateway, members } = listing.value;
  const selected = members.filter(({ id, state }) => isIn(scope, id, state.labels));
  const now = Date.now();
  const inUse = new Set(former?.clusters.filter(({ until = now }) => until >= now).map(({ id }) => id));
  const clusters = selected.flatMap((member): FoundCluster[] => {
    const { id, state } = member;
    const why = whyRevoked(place.revoked, id);
    if (why !== undefined) {
      warnOfLogin(leftOut(id, why));
      return [];
    }
    // A released agent does not say so.
    const outbound = isOutboundAddress(member.address);
    const cluster = { id, labels: state.labels, outbound };
    // These have answered, also if their agents are dead.
    const reached = [gateway, place].find((each) => each.id === id);
    if (reached !== undefined) return [{ ...cluster, url: reached.url }];
    const isUnannounced = !hasAuthServer({ ...member, outbound }) && !inUse.has(id);
    if (!isSecured || (outbound && isUnannounced)) return [];
    if (member.peerState !== 'DEAD')
      return [{ ...cluster, url: authUrlOf(member), hasPlaceholder: outbound, isUnannounced }];
    // Unlike a dead cluster, it probably runs.
    if (member.orphaned === true) warnOfLogin(leftOut(id, relaysAreDown(state.relays)));
    return [];
  });
  const isOffered = (member: Member): boolean =>
    member.id !== place.id && member.peerState !== 'DEAD' && hasAuthServer(member);
  if (user.type === 'token' && place.ca !== undefined && selected.some(isOffered)) {
    warnOfLogin(`a token signs in to ${place.id} only; ${TOKEN_REMEDY}`);
  }
  const gateways = place.ca === undefined ? [] : gatewaysAmong(members);
  const hasMatch = (isSecured ? selected : clusters).length > 0;
  return { gateway, clusters, hasMatch, members: new Set(members.map(({ id }) => id)), gateways };
}

function isIn({ selector, including, excluding }: Scope, id: string, labels: FoundCluster['labels']): boolean {
  return (
    excluding?.has(id) !== true &&
    (including?.has(id) === true || (selector !== undefined && selects(selector, labels)))
  );
}

/** Without a memberlist, the labels of the last login count. An auth server that grants nothing is asked to hear its reason. */
function alone(place: KnownAuthServer, error: RequestError, scope: Scope, former?: KnownMesh): Found {
  const { status, message } = error;
  if (status === UNAUTHENTICATED || isBlocked(error)) throw new ExplainedError(message);
  const { id, url } = place;
  const labels = former?.clusters.find((cluster) => cluster.id === id)?.labels;
  if (labels !== undefined && !isIn(scope, id, labels)) throw new ExplainedError(`no cluster is asked: ${message}`);
  const problem = status === FORBIDDEN ? 'it lists the other clusters only to those who have a role there' : message;
  warnOfLogin(`only ${id} is asked: ${problem}`);
  return { gateway: place, clusters: [{ id, url, labels: labels ?? {} }], hasMatch: true };
}

/** Gets the memberlist and a ticket from an auth server or, if it does not give both, from another known one. */
async function listAnywhere(
  place: KnownAuthServer,
  former: KnownMesh | undefined,
  user: User,
  ended: AbortSignal,
): Promise<Result<Listing, RequestError>> {
  const others = (former === undefined ? [] : knownGateways(former))
    .filter(({ id, url }) => id !== place.id && url.startsWith('https:'))
    .map(({ id, url }) => ({ id, url: originOf(url) ?? url, mesh: place.mesh, ca: place.ca, revoked: place.revoked }));
  const attempt = async (candidate: KnownAuthServer, signal: AbortSignal) => {
    const listing = await list(candidate, user, signal);
    return listing.ok && listing.value.problem === undefined ? listing : err(listing);
  };
  const { winner, failures } = await firstServing([place, ...others], attempt, ended);
  if (winner?.candidate === place) return ok(winner.value);
  const first = failures.get(place) ?? err({ message: `${place.id} does not list the members of the mesh in time` });
  if (winner === undefined) return first;
  warnOfLogin(instead(first.ok ? (first.value.problem ?? '') : first.error.message, winner.candidate));
  return ok(winner.value);
}

async function list(place: KnownAuthServer, user: User, ended: AbortSignal): Promise<Result<Listing, RequestError>> {
  const server = new AuthApi(place, credentialsOf(user), ended);
  const members = await server.members();
  if (!members.ok) {
    if (members.error.failure !== 'invalid_response') return members;
    return err({ message: `${place.id} has a memberlist that this version of muster can not read` });
  }
  const ticket = await server.ticket();
  if (!ticket.ok) return ok({ gateway: place, members: members.value, problem: ticket.error.message });
  return ok({ gateway: { ...place, ticket: ticket.value }, members: members.value });
}

/** The auth servers that announce an address, the healthy ones first. */
function gatewaysAmong(members: readonly Member[]): Profile['gateways'] {
  return members
    .filter((member) => hasAuthServer(member) && !isOutboundAddress(member.address) && member.left !== true)
    .toSorted((a, b) => Number(b.peerState === 'HEALTHY') - Number(a.peerState === 'HEALTHY'))
    .map((member) => ({ id: member.id, url: authUrlOf(member), publicUrl: originOf(member.state.authPublicUrl ?? '') }))
    .filter(({ url }) => URL.canParse(url));
}

export function leftOut(id: string, why: string): string {
  return `${printable(id)} is left out: ${why}`;
}

function relaysAreDown(relays: readonly string[] = []): string {
  const names = relays.length === 0 ? '' : ` (${short(relays.join(', '))})`;
  return `its relays are down${names}; log in again when it has reconnected`;
}

/** Asks auth servers which clusters are revoked, and stores that with the trust in their mesh. */
import { isDeepStrictEqual } from 'node:util';
import { printable } from '../../../base/text.ts';
import { gatherReports } from '../../../remote/auth-server/gather-reports.ts';
import { checkServer } from '../../../remote/auth-server/identify.ts';
import { byCredibility, type Revocations, whyRevoked, withReport } from '../../../remote/auth-server/revocations.ts';
import type { SignInInfo } from '../../../remote/auth-server/sign-in-info.ts';
import { gatewayOf } from '../../../remote/auth-server/tunnel.ts';
import type { Invocation } from '../invocation.ts';
import { type KnownMesh, Profiles, type SignedInCluster } from '../profile/profile.ts';
import { type ReplacedSession, selectReplaced } from '../profile/replaced-logins.ts';
import { type KnownGateways, LoginRoutes } from '../routes/login-routes.ts';

/** A revoked gateway would not report itself, so this many other gateways are asked too. */
const OTHER_GATEWAYS = 3;

interface Reported {
  /** The ids of the clusters that have sent their revocations. It is absent if no server was asked. */
  readonly reporters?: readonly string[] | undefined;
}

/**
 * Adds the revocations that a server reports to the known ones, if it has proven to be an auth server of the mesh and
 * is not revoked.
 */
export function withReportOf(info: SignInInfo, mesh: string, revoked: Revocations): Revocations {
  const { cluster, revoked: report } = info;
  const isCredible = checkServer(info, { mesh, revoked }).ok;
  return report !== undefined && isCredible ? withReport(revoked, cluster, report) : revoked;
}

/**
 * Asks some known gateways for revocations, and stores them.
 *
 * @param origin the address at which the login is to begin
 * @throws {Error} if the sign-in cannot be changed, or as {@link askForRevocations}
 */
export async function learnRevocations(
  known: KnownMesh,
  origin: string,
  invocation: Invocation,
): Promise<Reported & { readonly known: KnownMesh }> {
  const { revoked, reporters } = await askForRevocations(known, origin, invocation.ended);
  return { known: await storeRevocations(known, revoked, invocation), reporters };
}

/**
 * Warns if no other cluster has reported whether the cluster `id` is revoked, although this machine knows the auth
 * servers of other clusters.
 */
export function warnIfUnconfirmed(
  id: string,
  { known, reporters }: Reported & { readonly known: KnownGateways },
  { warn }: Invocation,
): void {
  if (reporters === undefined || reporters.some((each) => each !== id)) return;
  if (new LoginRoutes(known).alternativesTo({ id }).length === 0) return;
  warn(`no other sign-in server has reported whether ${printable(id)} is revoked; continuing without that check`);
}

/**
 * Adds the reports of `origin` and some other gateways to the known revocations, if the mesh has a policy key. No
 * credentials are sent.
 *
 * @throws {Error} if the reports leave it open which cluster is revoked
 */
export async function askForRevocations(
  known: KnownGateways,
  origin: string,
  ended: AbortSignal,
): Promise<Reported & { readonly revoked: Revocations }> {
  const routes = new LoginRoutes(known);
  const others = routes.alternativesTo({ origin }).slice(0, OTHER_GATEWAYS);
  if (known.revoked === undefined || others.length === 0) return { revoked: known.revoked };
  const reports = await gatherReports(
    [origin, ...others.map(({ url }) => url)],
    async (url, signal) => routes.identify(url, signal),
    // Enough once two clusters have reported, or no server but `origin` is still to respond. Any of these servers may
    // become the gateway, and a revoked one would not report its own revocation.
    (reporters, pending) => reporters.size > 1 || pending.every((url) => url === origin),
    ended,
  );
  let revoked: Revocations = known.revoked;
  for (const info of byCredibility(reports, known.mesh)) revoked = withReportOf(info, known.mesh, revoked);
  return { revoked, reporters: reports.filter((info) => info.revoked !== undefined).map(({ cluster }) => cluster) };
}

/**
 * Stores revocations at once, since the login may still fail. Forgets the sessions at revoked clusters and behind them.
 *
 * @throws {Error} if the sign-in cannot be changed
 */
export async function storeRevocations(
  known: KnownMesh,
  revoked: Revocations,
  { warn }: Invocation,
): Promise<KnownMesh> {
  if (isDeepStrictEqual(revoked, known.revoked)) return known;
  for (const id of new Set([...known.clusters, ...new LoginRoutes(known).gateways].map((each) => each.id))) {
    const why = whyRevoked(revoked, id);
    if (why !== undefined) warn(`${why}, so it is no longer used`);
  }
  await new Profiles().changeKnown(known.mesh, (present) => withRevocations(present, revoked));
  return withRevocations(known, revoked);
}

function withRevocations<Known extends KnownMesh>(known: Known, revoked: Revocations): Known {
  const isRevoked = ({ id }: { readonly id: string }): boolean => whyRevoked(revoked, id) !== undefined;
  const urls = new Set(
    [...known.clusters, ...(known.gateways ?? [])].filter(isRevoked).map(({ url }) => gatewayOf(url)),
  );
  const isUsable = (cluster: SignedInCluster): boolean =>
    !isRevoked(cluster) && (cluster.proxy === undefined || !urls.has(gatewayOf(cluster.proxy)));
  const clusters = known.clusters.filter(isUsable);
  // A replaced session behind a revoked gateway can still be ended over the route of the present session.
  const withUsableRoute = (session: ReplacedSession): ReplacedSession => {
    const { url, proxy } = (isUsable(session) ? undefined : clusters.find(({ id }) => id === session.id)) ?? session;
    return { ...session, url, proxy };
  };
  const rerouted = known.replaced?.map((login) => ({ ...login, clusters: login.clusters.map(withUsableRoute) }));
  const replaced = selectReplaced({ replaced: rerouted }, isUsable);
  return { ...known, revoked, clusters, replaced };
}

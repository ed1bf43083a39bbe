/** Asks auth servers which clusters are revoked, and stores that with the trust in their mesh. */
import { isDeepStrictEqual } from 'node:util';
import type { SignInInfo } from '../../remote/auth-server/responses.ts';
import { byCredibility, type Revocations, whyRevoked, withReport } from '../../remote/auth-server/revocations.ts';
import type { Invocation } from '../invocation.ts';
import { type KnownMesh, Profiles } from '../profile/profile.ts';
import { type KnownGateways, LoginRoutes } from '../routes/login-routes.ts';
import { gatewayOf } from '../routes/tunnel.ts';
import { isCredible } from './trust.ts';

/** A revoked gateway would not report itself, so this many other gateways are asked too. */
const OTHER_GATEWAYS = 3;
/** The time for all reports is short, because this machine may reach none of the other gateways. */
const REPORTS_MS = 1_000;

/** Adds the report of a server, if that is credible. */
export function withReportOf(info: SignInInfo, mesh: string, revoked: Revocations): Revocations {
  const { cluster, revoked: report } = info;
  return report !== undefined && isCredible(info, mesh, revoked) ? withReport(revoked, cluster, report) : revoked;
}

/**
 * Asks some known gateways for revocations, and stores them.
 *
 * @param origin the address at which the login is to begin
 * @throws {Error} if the sign-in can not be changed, or as {@link askForRevocations}
 */
export async function learnRevocations(known: KnownMesh, origin: string, invocation: Invocation): Promise<KnownMesh> {
  return storeRevocations(known, await askForRevocations(known, origin, invocation.ended), invocation);
}

/**
 * Adds the reports of `origin` and some other gateways to the known revocations, if the mesh has a policy key. No credentials are sent.
 *
 * @throws {Error} if the reports leave it open which cluster is revoked
 */
export async function askForRevocations(
  known: KnownGateways,
  origin: string,
  ended: AbortSignal,
): Promise<Revocations> {
  const routes = new LoginRoutes(known);
  const others = routes.alternativesTo({ origin }).slice(0, OTHER_GATEWAYS);
  if (known.revoked === undefined || others.length === 0) return known.revoked;
  const over = new AbortController();
  const timer = setTimeout(() => over.abort(), REPORTS_MS);
  const signal = AbortSignal.any([ended, over.signal]);
  const urls = [origin, ...others.map(({ url }) => url)];
  const responses = await Promise.all(urls.map(async (url) => routes.identify(url, signal)));
  clearTimeout(timer);
  over.abort();
  const reports = responses.filter((info) => info !== undefined);
  let revoked: Revocations = known.revoked;
  for (const info of byCredibility(reports, known.mesh)) revoked = withReportOf(info, known.mesh, revoked);
  return revoked;
}

/**
 * Stores revocations at once, since the login may still fail. Forgets the sessions at revoked clusters and behind them.
 *
 * @throws {Error} if the sign-in can not be changed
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
  const clusters = known.clusters.filter(
    (cluster) => !isRevoked(cluster) && (cluster.proxy === undefined || !urls.has(gatewayOf(cluster.proxy))),
  );
  return { ...known, revoked, clusters };
}

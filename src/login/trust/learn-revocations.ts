/** Asks auth servers which clusters are revoked, and stores that with the trust in their mesh. */

import { isDeepStrictEqual } from 'node:util';
import { warnOfLogin } from '../../cli/login/progress.ts';
import { fetchSignInInfo } from '../../remote/auth-server/auth-api.ts';
import type { SignInInfo } from '../../remote/auth-server/responses.ts';
import { byCredibility, type Revocations, whyRevoked, withReport } from '../../remote/auth-server/revocations.ts';
import { type KnownMesh, Profiles } from '../profile/profile.ts';
import { knownGateways } from '../routes/gateways.ts';
import { gatewayOf } from '../routes/tunnel.ts';
import { isAuthServerOf } from './trust.ts';

/** A revoked gateway would not say so, so others are asked too. */
const WITNESSES = 3;
/** This machine may reach none of them. */
const WITNESS_MS = 1_000;

/** Why the verified server that has sent this is refused; undefined if it is not revoked. */
export function whyServerRevoked(revoked: Revocations, { cluster, certificate }: SignInInfo): string | undefined {
  return whyRevoked(revoked, cluster, certificate && { from: Date.parse(certificate.valid_from) });
}

/** Whether a server has proven to be an auth server of the mesh that is not revoked. */
function isCredible(info: SignInInfo, mesh: string, revoked: Revocations): boolean {
  return isAuthServerOf(mesh, info) && whyServerRevoked(revoked, info) === undefined;
}

/** Adds the report of a server, if that is credible. */
export function withReportOf(info: SignInInfo, mesh: string, revoked: Revocations): Revocations {
  const { cluster, revoked: report } = info;
  return report !== undefined && isCredible(info, mesh, revoked) ? withReport(revoked, cluster, report) : revoked;
}

/**
 * Asks some known gateways for revocations, if the mesh has a policy key. No credentials are sent.
 *
 * @param meant the address at which the login is to begin
 * @throws {Error} if the sign-in can not be changed, or the reports leave it open which cluster is revoked
 */
export async function askWitnesses(known: KnownMesh, meant: string, ended: AbortSignal): Promise<KnownMesh> {
  const { mesh, ca } = known;
  if (ca === undefined || known.revoked === undefined) return known;
  const others = knownGateways(known).filter(({ url }) => url.startsWith('https:') && gatewayOf(url) !== meant);
  if (others.length === 0) return known;
  const urls = [meant, ...others.slice(0, WITNESSES).map(({ url }) => url)];
  const over = new AbortController();
  const timer = setTimeout(() => over.abort(), WITNESS_MS);
  const signal = AbortSignal.any([ended, over.signal]);
  const responses = await Promise.all(urls.map(async (url) => fetchSignInInfo(url, { ca }, signal)));
  clearTimeout(timer);
  over.abort();
  const reports = responses.flatMap((response) =>
    response.ok && isCredible(response.value, mesh, known.revoked) ? [response.value] : [],
  );
  let revoked: Revocations = known.revoked;
  for (const info of byCredibility(reports, mesh)) revoked = withReportOf(info, mesh, revoked);
  return storeRevocations(known, revoked);
}

/**
 * Stores revocations at once, since the login may still fail. Forgets the sessions at revoked clusters and behind them.
 *
 * @throws {Error} if the sign-in can not be changed
 */
export async function storeRevocations(known: KnownMesh, revoked: Revocations): Promise<KnownMesh> {
  if (isDeepStrictEqual(revoked, known.revoked)) return known;
  for (const id of new Set([...known.clusters, ...knownGateways(known)].map((each) => each.id))) {
    const why = whyRevoked(revoked, id);
    if (why !== undefined) warnOfLogin(`${why}, so it is no longer used`);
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

/** Chooses the auth server at which a login begins: the one that the person means or, if that is down, another known one. */
import { err, ok, type Result } from '../../base/result.ts';
import { ExplainedError, printable } from '../../base/text.ts';
import { fetchSignInInfo } from '../../remote/auth-server/auth-api.ts';
import { whyRevoked } from '../../remote/auth-server/revocations.ts';
import { parseCertificates } from '../../security/credentials.ts';
import { warn } from '../../terminal/complain.ts';
import { type CredentialFlags, keyProblem } from '../credentials/authenticate.ts';
import type { KnownMesh, NamedServer } from '../profile/profile.ts';
import { askWitnesses, storeRevocations, whyServerRevoked, withReportOf } from '../trust/learn-revocations.ts';
import { checkProvider, pinnedProvider, providerChange } from '../trust/provider-pin.ts';
import { authoritiesOfFile, type FoundServer, findServer, isAuthServerOf, originOf } from '../trust/trust.ts';
import { firstServing } from './first-serving.ts';
import { knownGateways } from './gateways.ts';

const COMMAND = 'muster login';

interface ServerFlags extends Omit<CredentialFlags, 'browser'> {
  readonly ca?: string;
}

interface ChosenServer extends FoundServer {
  /** Where the next login without an address begins. */
  readonly named: NamedServer;
  /** What is known of its mesh, with the revocations that were just learnt. */
  readonly former: KnownMesh | undefined;
}

interface Search {
  readonly given: string | undefined;
  readonly flags: ServerFlags;
  /** Whether the login sends a static token. */
  readonly hasToken: boolean;
  /** The last one first. */
  readonly known: readonly KnownMesh[];
}

/** @throws {Error} */
export async function chooseServer(search: Search, ended: AbortSignal): Promise<ChosenServer> {
  const { given, flags, hasToken, known } = search;
  const usesProvider = !hasToken && flags.key === undefined;
  const fromFile = await authoritiesOfFile(flags.ca);
  const [stored, meant] = meantBy(given, known) ?? [];
  const former = stored && meant && (await askWitnesses(stored, meant.url, ended));
  const atKnown =
    former === undefined || meant === undefined || hasToken
      ? undefined
      : await amongGateways(former, meant, { given, fromFile, usesProvider }, ended);
  const server = atKnown ?? (await findServer(given, fromFile, known, ended));
  const { id, url, mesh } = server.place;
  if (hasToken && given === undefined && id !== (meant?.id ?? id)) {
    throw new ExplainedError(
      `${id} answers at ${url} now, not ${meant?.id}, so the token was not sent; if it is for ${id}, give that address`,
    );
  }
  const other = known.find((each) => each.mesh === mesh);
  const pinning = former?.mesh === mesh ? former : other && (await askWitnesses(other, url, ended));
  // Revocations are about the certificates of one CA, and the person may have trusted another one.
  const sameCa = sharesAuthority(pinning?.ca, server.place.ca) ? pinning : undefined;
  const heard = sameCa?.revoked;
  const why = whyServerRevoked(heard, server.info);
  if (why !== undefined) {
    throw new ExplainedError(`${why}, so nothing was sent to it; give the address of another auth server`);
  }
  if (usesProvider && pinning !== undefined) await checkProvider(server, pinning, given !== undefined);
  const revoked = withReportOf(server.info, mesh, heard);
  const keepsName = atKnown !== undefined && meant !== undefined && meant.url !== url;
  return {
    info: server.info,
    place: { ...server.place, revoked },
    named: keepsName && whyRevoked(revoked, meant.id ?? '') === undefined ? meant : { id, url },
    former: sameCa === undefined ? pinning : await storeRevocations(sameCa, revoked),
  };
}

/** @param one CAs in PEM, like `other` */
function sharesAuthority(one = '', other = ''): boolean {
  const fingerprints = new Set(parseCertificates(one)?.map(({ fingerprint256 }) => fingerprint256));
  return parseCertificates(other)?.some(({ fingerprint256 }) => fingerprints.has(fingerprint256)) === true;
}

/** The known mesh with an address, and the auth server there. A public address leads to that with the certificate of the mesh. */
function meantBy(
  given: string | undefined,
  known: readonly KnownMesh[],
): readonly [KnownMesh, NamedServer] | undefined {
  const wanted = given === undefined ? undefined : originOf(given);
  for (const mesh of known) {
    const { url, named, gateways = [] } = mesh;
    const places = knownGateways(mesh);
    const last = named ?? { url, id: places.find((place) => place.url === url)?.id };
    if (given === undefined) return [mesh, { id: last.id, url: originOf(last.url) ?? last.url }];
    if (wanted === undefined) return undefined;
    const found =
      [last, ...places, ...gateways].find((place) => originOf(place.url) === wanted) ??
      gateways.find(({ publicUrl }) => publicUrl === wanted);
    if (found !== undefined) return [mesh, { id: found.id, url: originOf(found.url) ?? found.url }];
  }
  return undefined;
}

/**
 * Finds a gateway that proves to be of a known mesh. The one that is meant may be of any cluster, as behind a load balancer.
 *
 * @returns undefined if `findServer` must look at the address: something else answers there, or there is no choice
 * @throws {Error} if none serves
 */
async function amongGateways(
  former: KnownMesh,
  meant: NamedServer,
  {
    given,
    fromFile,
    usesProvider,
  }: Pick<Search, 'given'> & { readonly fromFile: string | undefined; readonly usesProvider: boolean },
  ended: AbortSignal,
): Promise<FoundServer | undefined> {
  const { mesh } = former;
  const others = knownGateways(former).filter(({ url }) => url.startsWith('https:') && originOf(url) !== meant.url);
  const ca = fromFile ?? former.ca;
  if (ca === undefined || !meant.url.startsWith('https:') || others.length === 0) return undefined;
  const pinned = await pinnedProvider(former);

  const askMeant = async (signal: AbortSignal): Promise<Result<FoundServer | undefined, Rejection>> => {
    const asked = await fetchSignInInfo(meant.url, { ca }, signal);
    const hasResponded = asked.ok || asked.error.failure === 'other_authority';
    // The person may mean another mesh, which has that address now.
    const unexpected = (problem: string) =>
      hasResponded && given !== undefined ? ok(undefined) : err({ problem, hasResponded });
    if (!asked.ok) return unexpected(asked.error.message);
    const info = asked.value;
    if (!isAuthServerOf(mesh, info)) return unexpected(`${meant.url} is not an auth server of ${mesh}`);
    const change = usesProvider && given === undefined && pinned !== undefined && providerChange(info, pinned);
    const problem = whyServerRevoked(former.revoked, info) ?? (change ? `${info.cluster} ${change}` : undefined);
    if (problem !== undefined) return err({ problem, hasResponded });
    return ok({ place: { url: meant.url, mesh, id: info.cluster, ca }, info });
  };
  const askOther = async ({ id, url }: (typeof others)[number], signal: AbortSignal) => {
    const asked = await fetchSignInInfo(url, { ca }, signal);
    if (!asked.ok || asked.value.cluster !== id || !isAuthServerOf(mesh, asked.value)) return err(undefined);
    if (whyServerRevoked(former.revoked, asked.value) !== undefined) return err(undefined);
    // Without a provider and a token, the login has a key.
    if (!usesProvider && keyProblem(asked.value) !== undefined) return err(undefined);
    const change = usesProvider ? providerChange(asked.value, pinned) : undefined;
    if (change === undefined) return ok({ place: { url: originOf(url) ?? url, mesh, id, ca }, info: asked.value });
    warn(COMMAND, `${id} is skipped as a gateway: it ${change}`);
    return err(undefined);
  };
  const attempt = async (
    other: (typeof others)[number] | undefined,
    signal: AbortSignal,
  ): Promise<Result<FoundServer | undefined, Rejection | undefined>> =>
    other === undefined ? askMeant(signal) : askOther(other, signal);
  const { winner, failures } = await firstServing([undefined, ...others], attempt, ended);
  const first = failures.get(undefined) ?? { problem: `${meant.url} does not answer`, hasResponded: false };
  if (winner === undefined) {
    const isPublic = given !== undefined && originOf(given) !== meant.url;
    if (first.hasResponded || isPublic) return undefined;
    throw new ExplainedError(`${first.problem}; no other known auth server of ${mesh} serves either`);
  }
  const server = winner.value;
  if (server !== undefined && server.place.url !== meant.url) warn(COMMAND, instead(first.problem, server.place));
  return server;
}

interface Rejection {
  readonly problem: string;
  readonly hasResponded: boolean;
}

/** Says that another gateway is used. */
export function instead(problem: string, { id, url }: { readonly id: string; readonly url: string }): string {
  return `${problem.replace(/\.$/, '')}; using ${printable(id)} at ${printable(url)} as the gateway instead`;
}

/**
 * Chooses the auth server at which a login begins: the one that the person means or, if that is down, another known
 * one.
 */

import { err, ok, type Result } from '../../../base/result.ts';
import { ExplainedError } from '../../../base/text.ts';
import { parseCertificates } from '../../../platform/security/credentials.ts';
import {
  authoritiesOfFile,
  type Identified,
  originOf,
  whyServerRevoked,
} from '../../../remote/auth-server/identify.ts';
import { whyRevoked } from '../../../remote/auth-server/revocations.ts';
import { searchAddresses } from '../../../remote/auth-server/search.ts';
import type { CredentialFlags } from '../credentials/authenticate.ts';
import { keyProblem } from '../credentials/user.ts';
import type { Invocation } from '../invocation.ts';
import type { KnownMesh, NamedServer } from '../profile/profile.ts';
import { learnRevocations, storeRevocations, warnIfUnconfirmed, withReportOf } from '../trust/learn-revocations.ts';
import { checkProvider, pinnedProvider, providerChange } from '../trust/provider-pin.ts';
import { type FoundServer, findServer, foundAt } from '../trust/trust.ts';
import { LoginRoutes, otherGatewayWarning } from './login-routes.ts';

export interface ChosenServer extends FoundServer {
  /** The server at which the next login without an address begins. */
  readonly named: NamedServer;
  /** What earlier logins have stored about the server's mesh, including the revocations that were just learnt. */
  readonly previous: KnownMesh | undefined;
}

interface ServerSearch {
  /** The address that the person has typed. */
  readonly given: string | undefined;
  readonly flags: Pick<CredentialFlags, 'key'> & { readonly ca?: string };
  /** Whether the login sends a static token. */
  readonly hasToken: boolean;
  /**
   * Whether this is an automatic renewal. A renewal does not repeat the warnings of its login, because cron would mail
   * them each time.
   */
  readonly isRenewal?: boolean;
  /** The meshes that this machine knows, with the mesh of the last login first. */
  readonly known: readonly KnownMesh[];
}

/** @throws {Error} */
export async function chooseServer(search: ServerSearch, invocation: Invocation): Promise<ChosenServer> {
  const { given, flags, hasToken, known } = search;
  const usesProvider = !hasToken && flags.key === undefined;
  const fromFile = await authoritiesOfFile(flags.ca);
  const stored = known.find((each) => new LoginRoutes(each).serverAt(given) !== undefined);
  const meant = stored && new LoginRoutes(stored).serverAt(given);
  const expected = stored && meant && (await learnRevocations(stored, meant.url, invocation));
  const gateway =
    expected === undefined || meant === undefined || hasToken
      ? undefined
      : await findGateway(
          { ...expected.known, ca: fromFile ?? expected.known.ca },
          { meant, given, usesProvider },
          invocation,
        );
  const found = gateway ?? (await findServer(given, fromFile, known, invocation));
  const { id, url, mesh, ca } = found.server;
  if (hasToken && given === undefined && id !== (meant?.id ?? id)) {
    throw new ExplainedError(
      `${id} answers at ${url} now, not ${meant?.id}, so the token was not sent; if it is for ${id}, give that address`,
    );
  }
  const other = known.find((each) => each.mesh === mesh);
  const learnt = expected?.known.mesh === mesh ? expected : other && (await learnRevocations(other, url, invocation));
  const previous = learnt?.known;
  // Apply the stored revocations only if the CA is still the same, because they refer to the certificates of that CA.
  const withSameCa = sharesAuthority(previous?.ca, ca) ? previous : undefined;
  const why = whyServerRevoked(withSameCa?.revoked, found.info);
  if (why !== undefined) {
    throw new ExplainedError(`${why}, so nothing was sent to it; give the address of another sign-in server`);
  }
  if (learnt !== undefined && withSameCa !== undefined && search.isRenewal !== true)
    warnIfUnconfirmed(id, learnt, invocation);
  if (usesProvider && previous !== undefined) await checkProvider(found, previous, given !== undefined, invocation);
  const revoked = withReportOf(found.info, mesh, withSameCa?.revoked);
  const keepsName = gateway !== undefined && meant !== undefined && meant.url !== url;
  return {
    info: found.info,
    server: { ...found.server, revoked },
    named: keepsName && whyRevoked(revoked, meant.id ?? '') === undefined ? meant : { id, url },
    previous: withSameCa === undefined ? previous : await storeRevocations(withSameCa, revoked, invocation),
  };
}

/** Whether two lists of CAs in PEM have a certificate in common. */
function sharesAuthority(one = '', other = ''): boolean {
  const fingerprints = new Set(parseCertificates(one)?.map(({ fingerprint256 }) => fingerprint256));
  return parseCertificates(other)?.some(({ fingerprint256 }) => fingerprints.has(fingerprint256)) === true;
}

interface GatewaySearch extends Pick<ServerSearch, 'given'> {
  /** The server that the person means. It may belong to any cluster, as behind a load balancer. */
  readonly meant: NamedServer;
  readonly usesProvider: boolean;
}

/** The result of asking one gateway. Only a failure of the server that the person means has a cause to show. */
type GatewayAttempt = Result<FoundServer | undefined, { problem: string; hasResponded: boolean } | undefined>;

/**
 * Finds a gateway that proves to belong to a known mesh, preferring the server that the person means.
 *
 * @returns undefined if `findServer` must examine the address instead, because something else responds there or no
 *   alternative is known
 * @throws {Error} if no known gateway can be used
 */
async function findGateway(
  known: KnownMesh,
  { meant, given, usesProvider }: GatewaySearch,
  { ended, warn }: Invocation,
): Promise<FoundServer | undefined> {
  const { mesh, ca, revoked } = known;
  const others = new LoginRoutes(known).alternativesTo({ origin: meant.url });
  if (ca === undefined || !meant.url.startsWith('https:') || others.length === 0) return undefined;
  const pinned = await pinnedProvider(known);

  const judgeMeant = (info: Identified): GatewayAttempt => {
    if (!info.ok) {
      const refusal = info.error;
      const hasResponded = refusal.kind !== 'request' || refusal.error.failure === 'other_authority';
      // If something else responds at an address that the person has typed, leave it to `findServer`. The person may
      // mean another mesh that has this address now.
      const isSomethingElse = hasResponded && refusal.kind !== 'revoked';
      return isSomethingElse && given !== undefined ? ok(undefined) : err({ problem: refusal.message, hasResponded });
    }
    const change = usesProvider && given === undefined ? pinned && providerChange(info.value, pinned) : undefined;
    if (change === undefined) return ok(foundAt(meant.url, ca, info.value));
    return err({ problem: `${info.value.cluster} ${change}`, hasResponded: true });
  };
  const judgeOther = ({ id, url }: NamedServer, identified: Identified): GatewayAttempt => {
    if (!identified.ok || identified.value.cluster !== id) return err(undefined);
    const info = identified.value;
    // A login that uses neither a provider nor a token has a key, which the server must accept.
    if (!usesProvider && keyProblem(info) !== undefined) return err(undefined);
    const change = usesProvider ? providerChange(info, pinned) : undefined;
    if (change === undefined) return ok(foundAt(url, ca, info));
    warn(`${id} is skipped as a gateway: it ${change}`);
    return err(undefined);
  };
  const { winner, failures } = await searchAddresses(
    { candidates: [meant, ...others], trust: { mesh, ca, revoked }, ended },
    async ({ candidate, info }) => (candidate === meant ? judgeMeant(info) : judgeOther(candidate, info)),
  );
  const { problem = `${meant.url} does not answer`, hasResponded = false } = failures.get(meant) ?? {};
  if (winner === undefined) {
    const isPublicAddress = given !== undefined && originOf(given) !== meant.url;
    if (hasResponded || isPublicAddress) return undefined;
    throw new ExplainedError(
      `${problem}; no other known sign-in server of ${mesh} serves either; check your network, or give the address of another one`,
    );
  }
  const { candidate, value: found } = winner;
  if (found !== undefined && candidate !== meant) warn(otherGatewayWarning(problem, found.server));
  return found;
}

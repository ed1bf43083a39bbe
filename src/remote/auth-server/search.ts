/**
 * Searches a list of auth servers for the first one that belongs to the mesh, is not revoked, and serves the caller.
 * The caller ranks the list, and words the failures.
 */

import type { Result } from '../../base/result.ts';
import { type Schedule, type StaggeredOutcome, staggered } from '../../platform/net/staggered.ts';
import { type Demands, type Identified, identifyServer } from './identify.ts';
import type { Revocations } from './revocations.ts';

/**
 * The schedule on which a command tries auth servers. After the first server's head start, the others start in quick
 * succession, because this machine may not reach most of them. The time limit is slightly longer than that of a
 * request, so that the first server fails with its own reason.
 */
const SCHEDULE = { headStartMs: 2_000, stepMs: 100, timeoutMs: 10_500 } as const;

/** What this machine knows of a mesh, and checks the certificate of each of its auth servers against. */
interface KnownTrust {
  readonly mesh: string;
  /** The CA of the mesh, in PEM. It is absent for an auth server on loopback without a certificate. */
  readonly ca?: string | undefined;
  readonly revoked?: Revocations;
}

export interface Search<Candidate, Trust = KnownTrust> {
  /** The servers, the best first. */
  readonly candidates: readonly Candidate[];
  readonly trust: Trust;
  readonly ended: AbortSignal | undefined;
  /** The default is {@link SCHEDULE}. */
  readonly schedule?: Omit<Schedule, 'signal'>;
}

/** Uses one server. The signal aborts when the search ends, also for the winner. */
type Use<Server, Value, Failure> = (server: Server, signal: AbortSignal) => Promise<Result<Value, Failure>>;

/**
 * Searches among servers whose clusters are known. That needs no request of its own: `use` gets the server's address
 * with the trust, and a client for that address refuses a wrong or revoked certificate before it sends anything.
 *
 * @throws the error with which `use` rejects
 */
export async function searchServers<Candidate extends { readonly id: string; readonly url: string }, Value, Failure>(
  search: Search<Candidate>,
  use: Use<Candidate & KnownTrust, Value, Failure>,
): Promise<StaggeredOutcome<Candidate, Value, Failure>> {
  const { mesh, ca, revoked } = search.trust;
  return race(search, async (candidate, signal) => use({ ...candidate, mesh, ca, revoked }, signal));
}

/**
 * Searches among addresses at which any cluster may respond, as behind a load balancer. Each is first asked who it is,
 * without credentials. `use` gets what the server says of itself only if that is proven, and else the refusal.
 *
 * @throws the error with which `use` rejects
 */
export async function searchAddresses<Candidate extends { readonly url: string }, Value, Failure>(
  search: Search<Candidate, Demands>,
  use: Use<{ readonly candidate: Candidate; readonly info: Identified }, Value, Failure>,
): Promise<StaggeredOutcome<Candidate, Value, Failure>> {
  return race(search, async (candidate, signal) =>
    use({ candidate, info: await identifyServer(candidate.url, search.trust, signal) }, signal),
  );
}

async function race<Candidate, Value, Failure>(
  { candidates, ended, schedule = SCHEDULE }: Search<Candidate, unknown>,
  use: Use<Candidate, Value, Failure>,
): Promise<StaggeredOutcome<Candidate, Value, Failure>> {
  return staggered(candidates, use, { ...schedule, signal: ended });
}

import { setTimeout as delay } from 'node:timers/promises';
import { err, ok, type Result } from '../../base/result.ts';
import type { RequestError } from '../../net/json-client.ts';
import type { ExecCredential } from '../../remote/auth-server/responses.ts';
import type { Profile, SignedInCluster } from '../profile/profile.ts';
import { LoginRoutes } from '../routes/login-routes.ts';

/** After a sign-in, the account is ready within a moment. */
const ATTEMPTS = 20;
const RETRY_MS = 500;

/** A new token. Its times are those of this machine, with whose clock kubectl compares them. */
interface Token {
  readonly credential: ExecCredential;
  /** The end of the session, in milliseconds since 1970. */
  readonly until: number | undefined;
}

/** Asks the auth server of a cluster for a token, and waits for the account of a new session. */
export async function requestToken(
  profile: Profile,
  cluster: SignedInCluster,
  ended: AbortSignal,
): Promise<Result<Token, RequestError>> {
  const api = new LoginRoutes(profile).clientOf(cluster, ended);
  const localTime = (text: string): number => Date.parse(text) - api.clockLead;
  for (let attempt = 1; attempt <= ATTEMPTS; attempt += 1) {
    const answer = await api.credential(cluster.login !== undefined);
    if (!answer.ok) return answer;
    if (answer.value !== undefined) {
      const { status, ...rest } = answer.value;
      const expirationTimestamp = new Date(localTime(status.expirationTimestamp)).toISOString();
      const credential = { ...rest, status: { ...status, expirationTimestamp } };
      if (cluster.until !== undefined && cluster.login !== undefined) return ok({ credential, until: cluster.until });
      // Released versions do not store the end, and another machine may have extended a shared session.
      const session = await api.session();
      const end = session.ok ? localTime(session.value.until) : Number.NaN;
      return ok({ credential, until: Number.isNaN(end) ? cluster.until : end });
    }
    await delay(RETRY_MS);
  }
  return err({ status: 202, message: `${cluster.id} has not provided your account yet; try again` });
}

import { setTimeout as delay } from 'node:timers/promises';
import * as z from 'zod';
import { OWN_SESSION } from '../../auth/paths.ts';
import { err, ok, type Result } from '../../base/result.ts';
import type { JsonProblem } from '../../net/json-client.ts';
import { AuthApi } from '../../remote/auth-server/auth-api.ts';
import type { Profile, SignedInCluster } from '../profile/profile.ts';

/** After a sign-in, the account is ready within a moment. */
const ATTEMPTS = 20;
const RETRY_MS = 500;
const READY = 200;

const CREDENTIAL = z.object({
  apiVersion: z.literal('client.authentication.k8s.io/v1'),
  kind: z.literal('ExecCredential'),
  status: z.object({ token: z.string(), expirationTimestamp: z.string() }),
});
const END = z.object({ until: z.iso.datetime() });

/** A new token. Its times are those of this machine, with whose clock kubectl compares them. */
interface Token {
  readonly credential: z.infer<typeof CREDENTIAL>;
  /** The end of the session, in milliseconds since 1970. */
  readonly until: number | undefined;
}

/** Asks the auth server of a cluster for a token, and waits for the account of a new session. */
export async function requestToken(
  { mesh, ca, revoked, user }: Profile,
  cluster: SignedInCluster,
  ended: AbortSignal,
): Promise<Result<Token, JsonProblem>> {
  const api = new AuthApi({ ...cluster, mesh, ca, revoked }, cluster.user ?? user, ended);
  const localTime = (text: string): number => Date.parse(text) - (api.serverTime - Date.now());
  const path = cluster.login === undefined ? '/credential' : OWN_SESSION.credential;
  for (let attempt = 1; attempt <= ATTEMPTS; attempt += 1) {
    const answer = await api.send({ method: 'POST', path });
    if (!answer.ok) return answer;
    if (answer.value.status === READY) {
      const { status, ...rest } = CREDENTIAL.parse(answer.value.body);
      const expirationTimestamp = new Date(localTime(status.expirationTimestamp)).toISOString();
      const credential = { ...rest, status: { ...status, expirationTimestamp } };
      if (cluster.until !== undefined && cluster.login !== undefined) return ok({ credential, until: cluster.until });
      // Released versions do not store the end, and another machine may have extended a shared session.
      const session = await api.send({ method: 'GET', path: '/login' });
      const end = END.safeParse(session.ok && session.value.body).data?.until;
      return ok({ credential, until: end === undefined ? cluster.until : localTime(end) });
    }
    await delay(RETRY_MS);
  }
  return err({ status: 202, message: `${cluster.id} has not provided your account yet; try again` });
}

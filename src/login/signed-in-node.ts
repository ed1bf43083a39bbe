import { BLOCKED_MESSAGE } from '../auth/paths.ts';
import { err, ok, type Result } from '../base/result.ts';
import type { RequestError } from '../net/json-client.ts';
import { type JsonAnswer, unreachable } from '../net/json-client.ts';
import { staggered } from '../net/staggered.ts';
import type { NodeAccess } from '../remote/agent/node-access.ts';
import { AuthApi, type KnownAuthServer } from '../remote/auth-server/auth-api.ts';
import { isBlocked } from '../remote/auth-server/client.ts';
import { credentialsOf, isForAllClusters, type User } from './credentials/user.ts';
import { loginCommand } from './profile/last-key.ts';
import type { Profile } from './profile/profile.ts';
import { knownGateways } from './routes/gateways.ts';

/** A silent auth server delays the next one by this time. */
const NEXT_SERVER_MS = 1_000;
/** Of each kind. A machine without a network should not try hundreds. */
const MAX_SERVERS = 4;
const BAD_REQUEST = 400;
const UNAUTHENTICATED = 401;
const FORBIDDEN = 403;
const LOGIN_IS_OVER: ReadonlySet<number | undefined> = new Set([UNAUTHENTICATED, FORBIDDEN, 407]);

type ReadResult = Result<JsonAnswer, RequestError>;

interface Server extends KnownAuthServer {
  readonly user: User;
}

/** Reads from an agent through the auth servers of a login. It stays with the one that has responded last. */
export class SignedInNode implements NodeAccess {
  readonly #profile: Profile;
  #servers: readonly Server[];

  constructor(profile: Profile) {
    this.#profile = profile;
    this.#servers = serversOf(profile);
  }

  get url(): URL {
    const [server] = this.#servers;
    return new URL(new URL(server?.proxy ?? server?.url ?? this.#profile.url).origin);
  }

  get cluster(): string | undefined {
    return this.#servers[0]?.id;
  }

  readonly read = async (path: string, signal?: AbortSignal): Promise<ReadResult> => {
    const servers = this.#servers;
    const attempt = async (server: Server, ended: AbortSignal): Promise<Result<ReadResult, RequestError>> => {
      const api = new AuthApi(server, credentialsOf(server.user), ended);
      const answer = await api.readFromAgent(path);
      return answer.ok || answer.error.status === BAD_REQUEST ? ok(answer) : answer;
    };
    const { winner, failures } = await staggered(
      servers,
      async (server, ended) => attempt(server, ended).catch(() => err(undefined)),
      { headStartMs: NEXT_SERVER_MS, signal },
    );
    if (winner !== undefined) {
      this.#servers = [winner.candidate, ...servers.filter((other) => other !== winner.candidate)];
      return winner.value;
    }
    if (signal?.aborted === true) return err(unreachable(signal.reason, this.url, false));
    return err(this.#problemOf(servers.flatMap((server) => failures.get(server) ?? [])));
  };

  #problemOf(problems: readonly RequestError[]): RequestError {
    if (problems.some(isBlocked)) return { status: FORBIDDEN, message: BLOCKED_MESSAGE };
    const other = problems.find(({ status }) => !LOGIN_IS_OVER.has(status));
    if (other === undefined)
      return {
        status: UNAUTHENTICATED,
        message: `your login to ${this.#profile.mesh} has ended; run ${loginCommand(this.#profile)}`,
      };
    const rest = problems.length === 1 ? '' : '; nor does another auth server of your login respond';
    return { message: other.message.replace(/\.$/, '') + rest };
  }
}

/** First those with a session, which accept the login for as long as that lasts. */
function serversOf(profile: Profile): readonly Server[] {
  const { mesh, ca, revoked, user, clusters } = profile;
  const gateways = knownGateways(profile);
  const sessions = new Map(
    clusters.map((cluster) => [cluster.id, { ...cluster, mesh, ca, revoked, user: cluster.user ?? user }]),
  );
  const direct = gateways.flatMap((gateway) => {
    const session = sessions.get(gateway.id);
    return session === undefined ? [] : [{ ...session, ...gateway, proxy: undefined }];
  });
  const tunnelled = [...sessions.values()].filter(({ proxy }) => proxy !== undefined);
  const others = isForAllClusters(user) ? gateways.filter(({ id }) => !sessions.has(id)) : [];
  const kinds = [direct, tunnelled, others.map(({ id, url }) => ({ id, url, mesh, ca, revoked, user }))];
  return kinds.flatMap((servers: readonly Server[]) => servers.slice(0, MAX_SERVERS));
}

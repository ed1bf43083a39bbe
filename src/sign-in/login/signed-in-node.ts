import { err, ok, type Result } from '../../base/result.ts';
import { type JsonResponse, type RequestError, unreachable } from '../../platform/net/json-client.ts';
import { searchServers } from '../../remote/auth-server/search.ts';
import type { NodeAccess } from '../../remote/node-access.ts';
import { isAboutClock, isBlocked } from '../api-client/refusals.ts';
import { BLOCKED_MESSAGE } from '../protocol/paths.ts';
import { loginCommand, type Profile } from './profile/profile.ts';
import { LoginRoutes, type ServerRoute } from './routes/login-routes.ts';

/** How long an auth server may be silent before the next server is asked as well. */
const NEXT_SERVER_MS = 1_000;
const BAD_REQUEST = 400;
const UNAUTHENTICATED = 401;
const FORBIDDEN = 403;
const LOGIN_IS_OVER: ReadonlySet<number | undefined> = new Set([UNAUTHENTICATED, FORBIDDEN, 407]);

type ReadResult = Result<JsonResponse, RequestError>;

/** Reads from an agent through the auth servers of a login. The server that has responded last is tried first. */
export class SignedInNode implements NodeAccess {
  readonly #profile: Profile;
  readonly #routes: LoginRoutes<Profile>;
  #servers: readonly ServerRoute[];

  constructor(profile: Profile) {
    this.#profile = profile;
    this.#routes = new LoginRoutes(profile);
    this.#servers = this.#routes.serversToRead();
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
    const attempt = async (server: ServerRoute, ended: AbortSignal): Promise<Result<ReadResult, RequestError>> => {
      const response = await this.#routes.clientOf(server, ended).readFromAgent(path);
      // Every server would refuse an invalid request, so that ends the search too.
      return response.ok || response.error.status === BAD_REQUEST ? ok(response) : response;
    };
    const { winner, failures } = await searchServers(
      { candidates: servers, trust: this.#profile, ended: signal, schedule: { headStartMs: NEXT_SERVER_MS } },
      // Stored credentials that cannot sign a request count as a login that has ended.
      async (server, ended) => attempt(server, ended).catch(() => err(undefined)),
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
    const other = problems.find((error) => !LOGIN_IS_OVER.has(error.status) || isAboutClock(error));
    if (other === undefined)
      return {
        status: UNAUTHENTICATED,
        message: `your login to ${this.#profile.mesh} has ended; run ${loginCommand(this.#profile)}`,
      };
    const rest = problems.length === 1 ? '' : '; nor does another sign-in server of your login respond';
    return { message: other.message.replace(/\.$/, '') + rest };
  }
}

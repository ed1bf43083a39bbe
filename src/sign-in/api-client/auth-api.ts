import { err, ok } from '../../base/result.ts';
import { printable } from '../../base/text.ts';
import { OTHER_AUTHORITY } from '../../platform/net/failure-reason.ts';
import {
  JsonClient,
  type JsonRequest,
  type JsonResponse,
  type RequestError,
  type Requested,
} from '../../platform/net/json-client.ts';
import { pause } from '../../platform/timers/pause.ts';
import {
  type AuthServerAddress,
  AuthServerClient,
  checked,
  identityOf,
  routeToAuthServer,
} from '../../remote/auth-server/client.ts';
import { MAX_RESPONSE_BYTES } from '../../remote/auth-server/identify.ts';
import { type Revocations, whyRevoked } from '../../remote/auth-server/revocations.ts';
import { tunnelTurn } from '../../remote/auth-server/tunnel.ts';
import { LOGIN_HEADER, OWN_SESSION } from '../protocol/paths.ts';
import type { ProvenRequest } from '../protocol/request-proof.ts';
import { EXEC_CREDENTIAL, type ExecCredential, KUBECONFIG, NEW_SESSION, SESSION } from './responses.ts';

const OK = 200;
const MAX_PAUSE_S = 5;
const HEADERS_TOO_LARGE = 431;

/** The address of an auth server, with the revocations and the login id that the client has stored. */
export interface KnownAuthServer extends AuthServerAddress {
  readonly revoked?: Revocations;
  /** The id of the login whose session the requests refer to. Without it, they refer to the user's shared session. */
  readonly login?: string | undefined;
}

/** What identifies a user to an auth server. */
export interface Credentials {
  /** Whether the credentials contain a timestamp, so that a server may refuse them if a clock is wrong. */
  readonly isDated?: boolean;
  /**
   * The header fields for one request.
   *
   * @param now the time by the clock of the server, as far as that is known
   */
  headers(request: Omit<ProvenRequest, 'token'>, now: number): Promise<Record<string, string>>;
  /** The error message to show if a server refuses these header fields as too large. */
  readonly tooLarge?: string | undefined;
}

/** Sends the requests of a user to an auth server. */
export class AuthApi extends AuthServerClient {
  readonly #server: KnownAuthServer;
  readonly #credentials: Credentials;
  readonly #ended: AbortSignal;
  readonly #isPaced: boolean;

  /** @param isPaced whether each request through a gateway waits for its {@link tunnelTurn} */
  constructor(server: KnownAuthServer, credentials: Credentials, ended: AbortSignal, { isPaced = false } = {}) {
    const { id, revoked, proxy } = server;
    const route = routeToAuthServer(server, (validity) => whyRevoked(revoked, id, validity));
    // Error messages name the cluster and the gateway, because behind a gateway the server's URL may be a placeholder.
    const name = proxy === undefined ? undefined : `${printable(id)} (through ${new URL(proxy).origin})`;
    super(new JsonClient({ ...route, name, maxResponseBytes: MAX_RESPONSE_BYTES }, ended));
    this.#server = server;
    this.#credentials = credentials;
    this.#ended = ended;
    this.#isPaced = isPaced && proxy !== undefined;
  }

  async session() {
    return this.request({ method: 'GET', path: '/login' }, SESSION);
  }

  /** @param access the roles and the time that the user asks for */
  async beginSession(access: object) {
    return this.request({ method: 'POST', path: '/login', body: access }, NEW_SESSION);
  }

  /**
   * Gets a token for the API server; undefined while the account of the session is not ready.
   *
   * @param isOwn whether the login has a session of its own, and not the shared one of the user
   */
  async credential(isOwn: boolean): Requested<ExecCredential | undefined> {
    const path = isOwn ? OWN_SESSION.credential : '/credential';
    const response = await this.sendToApi({ method: 'POST', path });
    if (!response.ok) return response;
    return response.value.status === OK ? checked(path, response.value, EXEC_CREDENTIAL) : ok(undefined);
  }

  /**
   * Gets a token that lasts as long as the session and the API server allow; undefined while the account of the session
   * is not ready.
   */
  async sessionToken(): Requested<string | undefined> {
    const path = '/kubeconfig';
    const response = await this.sendToApi({ method: 'GET', path });
    if (!response.ok) return response;
    if (response.value.status !== OK) return ok(undefined);
    const kubeconfig = checked(path, response.value, KUBECONFIG);
    return kubeconfig.ok ? ok(kubeconfig.value.users[0].user.token) : kubeconfig;
  }

  /** Ends the session of this login, the shared session of the user, or all sessions of the user. */
  async endSessions(which: 'own' | 'shared' | 'all'): Requested<undefined> {
    const path = which === 'own' ? OWN_SESSION.end : '/logout';
    const response = await this.sendToApi({ method: 'POST', path, ...(which === 'all' && { body: { all: true } }) });
    return response.ok ? ok(undefined) : response;
  }

  protected async send(request: JsonRequest): Requested<JsonResponse> {
    const { mesh, id, login } = this.#server;
    const { isDated = false } = this.#credentials;
    const [path = ''] = request.path.split('?');
    const sendAt = async (now: number): Requested<JsonResponse> => {
      if (this.#isPaced) await tunnelTurn(this.#ended);
      const prove = async () => ({
        ...(login === undefined ? {} : { [LOGIN_HEADER]: login }),
        ...(await this.#credentials.headers({ method: request.method, path, server: identityOf(mesh, id) }, now)),
      });
      return this.client.send({ ...request, headers: await prove() }, prove);
    };
    const sendOnce = async () => (isDated ? this.sendDated(sendAt) : sendAt(Date.now()));
    let response = await sendOnce();
    // Retry once if the server asks for a short pause, after which it may fetch a new key of the identity provider.
    const pauseS = !response.ok && response.error.code === 'UNAUTHENTICATED' ? Number(response.error.retryAfter) : 0;
    if (pauseS > 0 && pauseS <= MAX_PAUSE_S) {
      await pause(pauseS * 1_000, this.#ended);
      response = await sendOnce();
    }
    if (response.ok) return response;
    const { error } = response;
    // Mention a wrong clock as a likely cause. The proof was dated by the server's clock, but the id token or the
    // assertion still has the time of the login.
    const clock = isDated && error.code === 'UNAUTHENTICATED' ? this.clockProblem(id) : undefined;
    if (clock !== undefined)
      return err({ ...error, challengeError: 'clock', message: `${clock}, and ${error.message}` });
    const tooLarge = error.status === HEADERS_TOO_LARGE ? this.#credentials.tooLarge : undefined;
    return err({ ...error, message: tooLarge ?? withCaRemedy(error), ...(tooLarge && { detail: tooLarge }) });
  }
}

/** Returns the message of an error, with a hint at the usual port if the URL has no port and nothing listens there. */
export function withPortHint(url: string, { detail = '', message }: RequestError): string {
  const isClosed = detail === 'connection refused' || detail.includes('connection timed out');
  if (!isClosed || new URL(url).port !== '') return message;
  return `${message}; if you left out the port, add it: sign-in servers usually listen on 8443`;
}

/** Returns the message of an error. If the server's certificate is from another CA, it adds how to trust the new CA. */
export function withCaRemedy({ failure, message }: RequestError): string {
  const remedy = 'if the mesh has a new one, run "muster login URL --ca FILE" with its certificate';
  return failure === 'other_authority' ? message.replace(OTHER_AUTHORITY, `$&; ${remedy}`) : message;
}

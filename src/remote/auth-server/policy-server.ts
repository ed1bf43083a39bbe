import type { KeyObject } from 'node:crypto';
import { err, type Result } from '../../base/result.ts';
import { policyProofHeaders } from '../../directives/proof.ts';
import { isRevoked } from '../../directives/revocation.ts';
import {
  JsonClient,
  type JsonRequest,
  type JsonResponse,
  type JsonServer,
  type RequestError,
  type Requested,
} from '../../platform/net/json-client.ts';
import { pause } from '../../platform/timers/pause.ts';
import type { Directives } from '../../store/directive-set.ts';
import { bearerHeader, type NodeAccess } from '../node-access.ts';
import { type AuthServerAddress, AuthServerClient, routeToAuthServer } from './client.ts';
import type { Held } from './held.ts';
import { READINESS } from './probes.ts';
import { tunnelTurn } from './tunnel.ts';

const MAX_RESPONSE_BYTES = 32 << 20;
const UNAUTHENTICATED = 401;
const NO_KEYS = 409;
const TOO_MANY_REQUESTS = 429;
const RETRIES = 3;
const RETRY_MS = 1_000;

export const NOT_OBEYED = 'it does not obey this key';

type Route = 'direct' | 'tunnel' | 'agent';
type HeadersFor = (request: JsonRequest, now: number) => Record<string, string>;

/**
 * Sends the requests of a policy key's holder to an auth server, or to an agent, which has the same routes for members
 * and directives.
 */
export class PolicyServer extends AuthServerClient {
  readonly #headersFor: HeadersFor;
  readonly #route: Route;
  readonly #ended: AbortSignal;
  #certificate: { readonly from: number } | undefined;

  private constructor(server: JsonServer, headersFor: HeadersFor, route: Route, ended: AbortSignal) {
    super(new JsonClient({ ...server, maxResponseBytes: MAX_RESPONSE_BYTES }, ended));
    this.#headersFor = headersFor;
    this.#route = route;
    this.#ended = ended;
  }

  /** @param directives the directives with the revocations that the certificate is checked against */
  static ofAuthServer(
    address: AuthServerAddress & { readonly ca: string },
    key: KeyObject,
    ended: AbortSignal,
    directives?: Directives,
  ): PolicyServer {
    const { mesh, id, proxy } = address;
    const route = routeToAuthServer(address, (validity) => {
      server.#certificate = validity;
      return directives && isRevoked(directives, id, validity) ? 'its certificate is revoked' : undefined;
    });
    const prove: HeadersFor = ({ method, path }, now) =>
      policyProofHeaders(key, { mesh, server: id, method, path }, now);
    const server: PolicyServer = new PolicyServer(route, prove, proxy === undefined ? 'direct' : 'tunnel', ended);
    return server;
  }

  /**
   * Creates a client for an agent. It sends no proof by the policy key: an agent cannot prove which cluster it belongs
   * to, so it could obtain a proof that is valid in another cluster.
   */
  static ofAgent(agent: NodeAccess, ended: AbortSignal): PolicyServer {
    // A supervised agent with an expired certificate lists its members only with this header.
    const headers = { ...bearerHeader(agent), 'cache-control': 'max-stale' };
    return new PolicyServer({ server: agent.url }, () => headers, 'agent', ended);
  }

  /** The validity of the certificate that an auth server has last presented. */
  get certificate(): { readonly from: number } | undefined {
    return this.#certificate;
  }

  /** Returns the content of `/readyz`, or an empty object if the server is not ready. */
  async readiness() {
    const response = await this.client.send({ method: 'GET', path: '/readyz' });
    return (response.ok ? READINESS.safeParse(response.value.body).data : undefined) ?? {};
  }

  /** @returns the directives, or the cause, safe to print */
  async held(): Promise<Result<Held, string>> {
    const held = await this.directives();
    if (held.ok) return held;
    const { respondent, status, message } = held.error;
    if (respondent !== 'server') return err(message);
    if (status === NO_KEYS) return err('it has no policy.keys');
    if (status !== UNAUTHENTICATED) return err(message);
    if (this.#route === 'agent') return err(`${message} Set MUSTER_TOKEN to a valid one.`);
    return err(held.error.challengeError === 'untrusted' ? NOT_OBEYED : message);
  }

  /** Sends a request, and retries it a few times while the server is busy. */
  protected async send(request: JsonRequest): Requested<JsonResponse> {
    let response = await this.#sendOnce(request);
    for (let count = 0; count < RETRIES && !response.ok && isBusy(response.error); count += 1) {
      await pause(RETRY_MS, this.#ended);
      response = await this.#sendOnce(request);
    }
    return response;
  }

  async #sendOnce(request: JsonRequest): Requested<JsonResponse> {
    return this.sendDated(async (now) => {
      if (this.#route === 'tunnel') await tunnelTurn(this.#ended);
      return this.client.send({ ...request, headers: this.#headersFor(request, now) });
    });
  }
}

/** Whether a server is only busy. One that asks for a pause of more than 1 s without the status 429 counts as down. */
function isBusy({ status, retryAfter }: RequestError): boolean {
  return status === TOO_MANY_REQUESTS || retryAfter === '1';
}

/** Requests to one auth server or agent, with a proof by the policy key. */
import type { KeyObject } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import * as z from 'zod';
import { AUTH_SERVER } from '../../auth/paths.ts';
import { MAX_POLICY_KEYS } from '../../base/metadata.ts';
import { err, ok, type Result } from '../../base/result.ts';
import { short } from '../../base/text.ts';
import { type JsonAnswer, JsonClient, type JsonProblem, type JsonRequest } from '../../net/json-client.ts';
import { HELD_DIRECTIVES } from '../../policy/api.ts';
import { policyProofHeaders } from '../../policy/proof.ts';
import { isRevoked } from '../../policy/revocation.ts';
import type { NodeAccess } from '../../remote/agent/node-access.ts';
import { type AuthServerPlace, identityOf } from '../../remote/auth-server/auth-api.ts';
import { tunnelTurn } from '../../remote/auth-server/paced-api.ts';
import { tlsTo } from '../../security/certificate.ts';
import { parsePublicKey } from '../../security/user-key.ts';
import { MAX_DIRECTIVES } from '../../store/directive.ts';
import type { Directives } from '../../store/directive-set.ts';
import { pause } from '../../terminal/poll.ts';

const API = '/api/v1alpha1';
const MAX_ANSWER_BYTES = 32 << 20;
const UNAUTHENTICATED = 401;
const NOT_FOUND = 404;
const NO_KEYS = 409;
const TOO_MANY_REQUESTS = 429;
const RETRIES = 3;
const RETRY_MS = 1_000;
/** Less is put down to latency, and to `Date` having whole seconds. */
const CLOCK_TOLERANCE_MS = 30_000;

export const NOT_OBEYED = 'it does not obey this key';

const HELD = HELD_DIRECTIVES.extend({
  keys: z.array(z.string().refine((key) => isDeepStrictEqual(parsePublicKey(key), ok(key)))).max(MAX_POLICY_KEYS),
  directives: HELD_DIRECTIVES.shape.directives.max(MAX_DIRECTIVES),
});

/** What a server says that it holds. Nothing of it is verified. */
export type Held = z.infer<typeof HELD>;

type Route = 'direct' | 'tunnel' | 'agent';
type Credentials = (request: JsonRequest, now: number) => Record<string, string>;

export class PolicyServer {
  readonly #client: JsonClient;
  readonly #credentials: Credentials;
  readonly #route: Route;
  readonly #ended: AbortSignal;
  /** How far the server's clock is ahead of this one, in milliseconds; 0 if they agree. */
  clockOffset = 0;

  private constructor(client: JsonClient, credentials: Credentials, route: Route, ended: AbortSignal) {
    this.#client = client;
    this.#credentials = credentials;
    this.#route = route;
    this.#ended = ended;
  }

  /** The certificate must be that of the cluster's auth server, whatever the address. */
  static ofAuthServer(
    { url, mesh, id, ca, proxy }: AuthServerPlace & { readonly ca: string },
    key: KeyObject,
    ended: AbortSignal,
    directives?: Directives,
  ): PolicyServer {
    const refusal = (validity: { readonly from: number }): string | undefined =>
      directives && isRevoked(directives, id, validity) ? 'its certificate is revoked' : undefined;
    const route = {
      tls: tlsTo(identityOf(mesh, id), ca, refusal),
      ...(proxy && { proxy: { url: proxy, target: AUTH_SERVER } }),
    };
    const client = new JsonClient({ server: new URL(url), ...route, maxAnswerBytes: MAX_ANSWER_BYTES }, ended);
    const prove: Credentials = ({ method, path }, now) =>
      policyProofHeaders(key, { mesh, server: id, method, path }, now);
    return new PolicyServer(client, prove, proxy === undefined ? 'direct' : 'tunnel', ended);
  }

  /** An agent gets no proof: nothing shows which cluster it belongs to, so it could ask for one that opens another. */
  static ofAgent({ url, token }: NodeAccess, ended: AbortSignal): PolicyServer {
    const client = new JsonClient({ server: url, maxAnswerBytes: MAX_ANSWER_BYTES }, ended);
    return new PolicyServer(
      client,
      () => (token === undefined ? {} : { authorization: `Bearer ${token}` }),
      'agent',
      ended,
    );
  }

  /**
   * Never rejects.
   *
   * @param request with the path below that of the API
   * @param shape of a valid response, whose strings are untrusted
   */
  async send<Value>(request: JsonRequest, shape: z.ZodType<Value>): Promise<Result<Value, JsonProblem>> {
    const offset = this.clockOffset;
    let response = await this.#send(request);
    const isForClock = Math.abs(this.clockOffset - offset) > CLOCK_TOLERANCE_MS;
    if (!response.ok && response.error.status === UNAUTHENTICATED && isForClock) response = await this.#send(request);
    for (let count = 0; count < RETRIES && !response.ok && isBusy(response.error); count += 1) {
      await pause(RETRY_MS, this.#ended);
      response = await this.#send(request);
    }
    if (!response.ok) return response;
    const parsed = shape.safeParse(response.value.body);
    if (parsed.success) return ok(parsed.data);
    const where = short(parsed.error.issues[0]?.path.join('.') ?? '');
    return err({ message: `its response to ${request.path} is invalid${where === '' ? '' : ` at ${where}`}` });
  }

  /** @returns else the cause, safe to print */
  async held(): Promise<Result<Held, string>> {
    const held = await this.send({ method: 'GET', path: '/directives' }, HELD);
    if (held.ok) return held;
    const { status, message } = held.error;
    // A gateway's refusal has a status too.
    if (!message.includes(` answers ${status}: `)) return err(message);
    if (status === NO_KEYS) return err('it has no policy.keys');
    if (status === NOT_FOUND) return err('it runs an earlier release, which has no policy');
    if (status !== UNAUTHENTICATED) return err(message);
    if (this.#route === 'agent') return err(`${message} Set MUSTER_TOKEN to a valid one.`);
    return err(message.includes('policy.keys') ? NOT_OBEYED : message);
  }

  async #send(request: JsonRequest): Promise<Result<JsonAnswer, JsonProblem>> {
    if (this.#route === 'tunnel') await tunnelTurn(this.#ended);
    const full = { ...request, path: API + request.path };
    const headers = this.#credentials(full, Date.now() + this.clockOffset);
    const response = await this.#client.send({ ...full, headers });
    try {
      const offset = this.#client.serverTime - Date.now();
      this.clockOffset = Math.abs(offset) > CLOCK_TOLERANCE_MS ? offset : 0;
    } catch {
      // No response has had a date yet.
    }
    return response;
  }
}

/** A server that asks for a longer pause is down rather than busy. */
function isBusy({ status, retryAfter }: JsonProblem): boolean {
  return status === TOO_MANY_REQUESTS || retryAfter === '1';
}

import type { PeerCertificate } from 'node:tls';
import * as z from 'zod';
import { AUTH_SERVER, LOGIN_HEADER } from '../../auth/paths.ts';
import { nodeId } from '../../base/brands.ts';
import { AUTH_IDENTITY, nodeIdentity } from '../../base/node-identity.ts';
import { err, ok, type Result } from '../../base/result.ts';
import { printable } from '../../base/text.ts';
import { credentialsOf, type User } from '../../login/credentials/user.ts';
import { type Revocations, whyRevoked } from '../../login/trust/revoked.ts';
import { NOT_HTTP, OTHER_AUTHORITY } from '../../net/failure-reason.ts';
import { type JsonAnswer, JsonClient, type JsonProblem, type JsonRequest } from '../../net/json-client.ts';
import { tlsTo } from '../../security/certificate.ts';

const API = '/api/v1alpha1';
/** Enough for the memberlist of 1,000 clusters with the longest certificate authorities. Parsing a hostile answer takes 50 times its memory. */
const MAX_ANSWER_BYTES = 8 << 20;
const NOT_FOUND = 404;
const HEADERS_TOO_LARGE = 431;

const NAME = /^[A-Za-z0-9](?:[A-Za-z0-9._-]{0,251}[A-Za-z0-9])?$/;

export const REPORTED_REVOCATION = z.object({
  id: z.string().regex(NAME),
  from: z.number().optional(),
  version: z.number(),
});

/** What an auth server says of itself. */
export const SIGN_IN_INFO = z.object({
  mesh: z.string().regex(NAME),
  cluster: z.string().regex(NAME),
  /** Where it may have the certificate of the mesh, the most likely one first. */
  urls: z.array(z.string()).optional(),
  certificateAuthority: z.string().optional(),
  /** Absent if it obeys no policy key. */
  revoked: z.array(REPORTED_REVOCATION).optional().catch(undefined),
  sources: z.array(
    z.union([
      // `readProvider` checks the rest, when a sign-in needs it.
      z.looseObject({ type: z.literal('oidc'), issuer: z.url(), clientId: z.string() }),
      z.object({ type: z.literal('key') }),
      z.object({ type: z.literal('tailscale') }),
      z.object({ type: z.string() }).transform(() => ({ type: 'other' }) as const),
    ]),
  ),
});

export interface SignInInfo extends z.infer<typeof SIGN_IN_INFO> {
  /** That of the server, if a given CA has verified it. */
  readonly certificate?: PeerCertificate | undefined;
}

/** An auth server, and the proof that it is the one of its cluster. */
export interface AuthServerPlace {
  readonly url: string;
  readonly mesh: string;
  readonly id: string;
  /** In PEM; absent for an auth server on loopback without a certificate. */
  readonly ca?: string | undefined;
  readonly revoked?: Revocations;
  /** The proxy that leads to it, with credentials. Absent if this machine reaches it directly. */
  readonly proxy?: string | undefined;
  /** Names the login whose session requests are about. Default: the shared session of the user. */
  readonly login?: string | undefined;
}

/**
 * Asks an auth server who it is. Nothing is sent that others may not know, so this also works without a CA. Whatever the answer says is
 * certain only after {@link AuthApi} has checked it by the certificate.
 *
 * @param trust who must have issued the certificate: the CA of a mesh in PEM, a public authority for this name, or anybody
 */
export async function askWho(
  url: string,
  trust: { readonly ca: string } | 'public' | 'anybody',
  ended: AbortSignal,
): Promise<Result<SignInInfo, string>> {
  let certificate: PeerCertificate | undefined;
  const keep = (_host: string, verified: PeerCertificate): undefined => {
    certificate = verified;
  };
  const tls =
    typeof trust === 'string'
      ? { rejectUnauthorized: trust === 'public' }
      : { ca: trust.ca, checkServerIdentity: keep };
  const answer = await new JsonClient({ server: new URL(url), tls, maxAnswerBytes: MAX_ANSWER_BYTES }, ended).send({
    method: 'GET',
    path: `${API}/sign-in`,
  });
  if (!answer.ok) {
    const { status, message } = answer.error;
    const remedy = 'a login needs the address of the auth server';
    if (status === NOT_FOUND)
      return err(`${message.replace(/\.$/, '')}; this may be the HTTP port of an agent, and ${remedy}`);
    return err(message.endsWith(NOT_HTTP) ? `${message}; this may be the gossip port, and ${remedy}` : message);
  }
  const info = SIGN_IN_INFO.safeParse(answer.value.body);
  return info.success ? ok({ ...info.data, certificate }) : err(`${url} is not the address of a Muster auth server`);
}

/** Whether a request has failed because the server has no certificate of the mesh's CA. */
export function isOtherAuthority(message: string): boolean {
  return message.includes(OTHER_AUTHORITY);
}

/** Says what to do if the mesh has replaced its CA since the last sign-in. */
export function withRemedy(message: string): string {
  const remedy = 'if the mesh has a new one, run "muster login URL --ca FILE" with its certificate';
  return message.replace(OTHER_AUTHORITY, `$&; ${remedy}`);
}

/** The identity in the certificate of a cluster's auth server. */
export function identityOf(mesh: string, id: string): string {
  return nodeIdentity(AUTH_IDENTITY, mesh, nodeId(id));
}

/** Sends the requests of a user to an auth server. */
export class AuthApi {
  readonly #client: JsonClient;
  readonly #identity: string;
  readonly #user: User;
  readonly #login: Readonly<Record<string, string>>;
  /** For messages. Behind a gateway, the URL of the server may be a placeholder. */
  readonly #name: string | undefined;

  constructor({ url, mesh, id, ca, revoked, proxy, login }: AuthServerPlace, user: User, ended: AbortSignal) {
    const identity = identityOf(mesh, id);
    this.#identity = identity;
    this.#user = user;
    this.#name = proxy === undefined ? undefined : `${printable(id)} (through ${new URL(proxy).origin})`;
    this.#login = login === undefined ? {} : { [LOGIN_HEADER]: login };
    const tls = ca === undefined ? {} : tlsTo(identity, ca, (validity) => whyRevoked(revoked, id, validity));
    const by = proxy === undefined ? {} : { proxy: { url: proxy, target: AUTH_SERVER } };
    this.#client = new JsonClient({ server: new URL(url), tls, ...by, maxAnswerBytes: MAX_ANSWER_BYTES }, ended);
  }

  /** The time by the clock of the auth server, after its first answer. */
  get serverTime(): number {
    return this.#client.serverTime;
  }

  /** @param request with the path below that of the API */
  async send({ method, path, body }: JsonRequest): Promise<Result<JsonAnswer, JsonProblem>> {
    const full = API + path;
    const [place = ''] = full.split('?');
    const headers = {
      ...this.#login,
      ...(await credentialsOf(this.#user, { method, path: place, server: this.#identity })),
    };
    const answer = await this.#client.send({ method, path: full, ...(body === undefined ? {} : { body }), headers });
    if (answer.ok) return answer;
    if (answer.error.status === HEADERS_TOO_LARGE && this.#user.type === 'oidc') {
      const size = `your id token has ${Math.ceil(this.#user.idToken.length / 1_024)} KiB`;
      const remedy = 'have the provider send fewer groups, or upgrade an auth server that allows only 16 KiB';
      return err({ ...answer.error, message: `${size}, which is too much for the auth server; ${remedy}` });
    }
    const message = answer.error.message.replace(this.#client.place, (url) => this.#name ?? url);
    return err({ ...answer.error, message: withRemedy(message) });
  }
}

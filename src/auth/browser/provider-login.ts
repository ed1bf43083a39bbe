import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import { errorMessage } from '../../base/text.ts';
import { CookieSessions, cookieName, cookieOptions } from '../../http/middleware/cookie-sessions.ts';
import { HttpError } from '../../http/middleware/errors.ts';
import { CodeFlow, isWrongGuess, type PendingFlow } from '../../security/code-flow.ts';
import type { Identity } from '../identity/identity.ts';
import type { OidcSource } from '../identity/oidc.ts';
import { readPageSecret } from '../identity/provider-check.ts';
import type { CookieSecret } from './cookie-secret.ts';

const CALLBACK = '/login/callback';
/** How long a person may take at the provider. */
const PATIENCE_MS = 10 * 60_000;

/** The OpenID Connect provider at which people log in with their browser. */
export interface PageProvider {
  readonly source: OidcSource;
  /**
   * Not that of `muster login`. An auth server gets the id tokens that were issued for its page, and could have them bound to a key of its own.
   */
  readonly clientId: string;
}

/** Returns the present provider, which the policy may add, change or remove. */
export type PageProviderSetting = (() => PageProvider | undefined) | undefined;

interface PendingLogin extends PendingFlow {
  readonly page: string;
  /** Absent if an auth server of deddb0c has begun the login. */
  readonly issuer?: string;
}

type Begin = (identity: Identity, request: FastifyRequest, reply: FastifyReply, page: string) => Promise<FastifyReply>;

/**
 * Lets people log in at the OpenID Connect provider.
 *
 * @param begin begins the session of a user and opens a page
 * @returns sends a browser to the provider; it comes back to `page`, which must be a path of this server
 */
export function registerProviderLogin(
  app: FastifyInstance,
  setting: PageProviderSetting,
  { secure, secret }: { readonly secure: boolean; readonly secret: CookieSecret },
  begin: Begin,
): (request: FastifyRequest, reply: FastifyReply, page: string) => Promise<FastifyReply> {
  const flows = new WeakMap<OidcSource, CodeFlow>();
  const present = (): { readonly source: OidcSource; readonly flow: CodeFlow } => {
    const provider = setting?.();
    if (provider === undefined)
      throw new HttpError('NOT_FOUND', 'This auth server has no identity provider for its page.');
    const flow = flows.get(provider.source) ?? flowOf(provider);
    flows.set(provider.source, flow);
    return { source: provider.source, flow };
  };
  const logins = new CookieSessions<PendingLogin>(PATIENCE_MS, Date.now, () => `pending ${secret()}`);
  const scope = { secure, basePath: CALLBACK };
  const cookieFields = { ...cookieOptions(scope), sameSite: 'lax' } as const;
  /** Each tab has a login of its own. */
  const nameOf = (state: unknown): string => cookieName(`muster-login-${String(state).slice(0, 8)}`, scope);

  app.get<{ Querystring: { state?: unknown } }>(CALLBACK, async (request, reply) => {
    const { source, flow } = present();
    const name = nameOf(request.query.state);
    const login = logins.read(request.cookies[name]);
    // The code of a former provider must not go to the present one.
    if (login === undefined || (login.issuer ?? source.info.issuer) !== source.info.issuer) {
      throw new HttpError('BAD_REQUEST', 'This login has ended, or another browser has begun it. Open the page again.');
    }
    logins.end(login);
    // The description of a refusal may contain a question mark.
    const query = request.url.slice(request.url.indexOf('?') + 1);
    const returned = new URL(`${callbackOf(request)}?${query}`);
    reply.clearCookie(name, cookieFields);
    if (isWrongGuess(returned, login)) return toProvider(request, reply, login.page, false);
    const { claims } = await flow.finish(returned, login).catch((error: unknown) => {
      throw new HttpError('FORBIDDEN', `You are not logged in: ${errorMessage(error)}`);
    });
    return begin(source.admit(claims, request), request, reply, login.page);
  });

  async function toProvider(request: FastifyRequest, reply: FastifyReply, page: string, mayGuess = true) {
    const { source, flow } = present();
    const { address, pending } = await flow.begin(callbackOf(request), { mayGuess }).catch((error: unknown) => {
      throw new HttpError('ISSUER_UNREACHABLE', `Nobody can log in now: ${errorMessage(error)}`, {
        'retry-after': '5',
      });
    });
    const { cookie, maxAge } = logins.begin({
      ...pending,
      issuer: source.info.issuer,
      page,
    });
    return reply.setCookie(nameOf(pending.state), cookie, { ...cookieFields, maxAge }).redirect(address.href);
  }

  return toProvider;
}

function flowOf({ source, clientId }: PageProvider): CodeFlow {
  const { issuer, scopes, caFile, pageClientSecretFile: path } = source.settings;
  const secret = path === undefined ? undefined : async () => readPageSecret(path);
  return new CodeFlow({ issuer, clientId, scopes, caFile, secret });
}

/** The redirect address. The provider accepts only registered ones, so a forged `Host` leads nowhere. */
function callbackOf({ protocol, host }: FastifyRequest): string {
  return `${protocol}://${host}${CALLBACK}`;
}

import cookie from '@fastify/cookie';
import csrf from '@fastify/csrf-protection';
import formbody from '@fastify/formbody';
import type { FastifyInstance, FastifyRequest } from 'fastify';
import * as z from 'zod';
import { MEMBERLIST_PATH } from '../../memberlist/json/paths.ts';
import type { Metrics } from '../../metrics/metrics.ts';
import { type CookieScope, cookieName, cookieOptions, secureBehindProxy } from '../middleware/cookie-sessions.ts';
import { freeCookieName } from '../middleware/cookie-slots.ts';
import { askedPage, withBasePath } from '../middleware/return-page.ts';
import { sendPage } from '../ui/page.ts';
import { type Authentication, checkToken, ownSession, refused } from './authenticator.ts';
import type { OpenRequests } from './open-requests.ts';

const LOGIN_PATH = '/login';
export const LOGOUT_PATH = '/logout';

interface LoginOptions extends CookieScope {
  readonly authentication: Authentication;
  readonly metrics: Metrics;
  readonly requests: OpenRequests;
}

/** Registers session and CSRF cookies. Must come before the guard, which reads them. */
export function registerCookies(app: FastifyInstance, { sessions }: Authentication, scope: CookieScope): void {
  app.register(cookie);
  app.register(csrf, {
    sessionPlugin: '@fastify/cookie',
    cookieKey: cookieName('muster-csrf', scope),
    cookieOpts: cookieOptions(scope),
    // Key rotation does not change this key, so CSRF tokens of open pages stay valid.
    csrfOpts: { userInfo: true, hmacKey: sessions.secret.toString('base64') },
    getUserInfo: (request) => request.principal?.id ?? '',
  });
}

/** Registers the login and logout routes for browsers. Programs send their token with each request instead. */
export function registerLogin(app: FastifyInstance, options: LoginOptions): void {
  const { authentication, metrics, requests, ...scope } = options;
  const baseName = cookieName('muster-session', scope);
  /** Ends the browser's session at this server, if it has one, and returns the name of its cookie. */
  const endSession = (request: FastifyRequest): string | undefined => {
    const own = ownSession(request.cookies, baseName, authentication);
    if (own === undefined) return undefined;
    authentication.sessions.end(own.session);
    requests.endSession(own.session.id, request);
    return own.name;
  };
  app.register(formbody);
  app.get(LOGIN_PATH, { schema: { hide: true } }, async (request, reply) => {
    reply.header('cache-control', 'no-store');
    return sendPage(reply, 'login', { problem: undefined, page: askedPage(request) });
  });
  app.post<{ Body: z.infer<typeof LOGIN_FORM> }>(
    LOGIN_PATH,
    { schema: { hide: true, body: LOGIN_FORM } },
    async (request, reply) => {
      const { token } = request.body;
      const outcome = await checkToken(token.trim(), authentication);
      metrics.httpAuthentications.inc({ kind: 'login', result: outcome.refusal ?? 'ok' });
      if (outcome.refusal !== undefined) throw refused(outcome.refusal);
      const name = endSession(request) ?? freeCookieName(request, baseName);
      const { cookie: value, maxAge } = authentication.sessions.begin(outcome.principal);
      return reply
        .setCookie(name, value, { ...cookieOptions(scope), ...secureBehindProxy(request), maxAge })
        .redirect(withBasePath(askedPage(request) ?? MEMBERLIST_PATH, scope.basePath), 303);
    },
  );
  app.post(LOGOUT_PATH, { config: { access: 'read' }, schema: { hide: true } }, async (request, reply) => {
    const name = endSession(request);
    if (name !== undefined) reply.clearCookie(name, cookieOptions(scope));
    return reply.redirect(`${scope.basePath}${LOGIN_PATH}`, 303);
  });
}

const LOGIN_FORM = z.object({ token: z.string().max(16_384) });

import { setTimeout as delay } from 'node:timers/promises';
import cookie from '@fastify/cookie';
import formbody from '@fastify/formbody';
import type { FastifyInstance, FastifyReply, FastifyRequest, onRequestAsyncHookHandler } from 'fastify';
import type { Logger } from 'pino';
import * as z from 'zod';
import { invariant } from '../../../base/invariant.ts';
import { Listeners } from '../../../base/listeners.ts';
import {
  CookieSessions,
  cookieName,
  cookieOptions,
  type SessionCookie,
  type SessionEnd,
} from '../../../http/middleware/cookie-sessions.ts';
import { findSession, freeCookieName } from '../../../http/middleware/cookie-slots.ts';
import { answerError } from '../../../http/middleware/error-answers.ts';
import { HttpError } from '../../../http/middleware/errors.ts';
import { preferredRepresentation } from '../../../http/middleware/negotiation.ts';
import { isOfEventSource } from '../../../http/middleware/reconnection.ts';
import { askedPage, withBasePath } from '../../../http/middleware/return-page.ts';
import { writeAudit } from '../../../platform/observability/audit.ts';
import {
  checkGrants,
  hasLoginEnded,
  type Identity,
  type IdentitySources,
  type KnownUser,
  type LoggedInUser,
  type Person,
} from '../identity/identity.ts';
import { boundedPerson } from '../impersonation/names.ts';
import { type RequestOrigin, requestOrigin } from '../request-origin.ts';
import { userFields } from '../sessions/audit-fields.ts';
import { LoginQuota } from '../sessions/login-quota.ts';
import type { CookieSecret } from './cookie-secret.ts';
import { loginPage } from './login-page.ts';
import type { Logouts } from './logouts.ts';
import { type PageProviderSetting, registerProviderLogin } from './provider-login.ts';
import type { StoredPersons } from './stored-persons.ts';

const LOGIN = '/login';
const LIFETIME_MS = 8 * 60 * 60_000;
/** The maximum length of the cookie's value. Browsers ignore a cookie with more than 4,096 characters in all. */
const MAX_COOKIE = 3_900;
/**
 * The largest size of a user's name and groups in the cookie, as JSON. Proxies such as nginx accept only 4 KB for all
 * headers of a response.
 */
const MAX_PERSON_BYTES = 1_000;
/** How long a login or logout waits for its writes to the clusters. Slower writes go on in the background. */
const CLUSTERS_MS = 3_000;
/** How often a long-running request checks that its login is still valid. WebSockets use the same interval. */
const LOGIN_CHECK_MS = 15_000;
const FORM = z.object({ token: z.string().max(1_024) });

interface LoginCookie extends KnownUser {
  /**
   * The user's name and groups, or `stored` if they are in {@link StoredPersons}. The field is absent if the identity
   * source can look them up at any time, or has none.
   */
  readonly person?: Person | 'stored' | undefined;
}

interface LoginOptions {
  readonly sources: IdentitySources;
  readonly provider?: PageProviderSetting;
  /** Whether the server uses TLS. */
  readonly secure: boolean;
  readonly secret: CookieSecret;
  /** The path below which a proxy serves this server; empty for none. */
  readonly basePath: string;
  readonly logouts: Logouts;
  readonly persons: StoredPersons;
  /** Ends the sessions of a login in all other clusters. Never rejects. */
  readonly signIns: { signOutElsewhere(user: KnownUser, origin: RequestOrigin): Promise<void> };
  readonly logger: Logger;
}

export interface Login {
  /** A hook for the routes that any user with a grant may read. It redirects browsers without a login to the login. */
  readonly admit: onRequestAsyncHookHandler;
  /**
   * Returns the login session in a request's cookie; undefined if there is none, or if it has ended or lost all grants.
   *
   * @throws {HttpError} as {@link IdentitySources.recall}
   */
  readonly sessionOf: (request: FastifyRequest) => (LoginCookie & LoggedInUser & SessionEnd) | undefined;
  /** Makes the next page that the browser opens begin a new login, because a cluster refuses this one. */
  readonly askAgain: (request: FastifyRequest, reply: FastifyReply) => void;
  /**
   * Returns who has sent a request, by the session of the browser or by other credentials.
   *
   * @throws {HttpError} as {@link IdentitySources.identify}, and NO_GRANT
   */
  readonly identify: (request: FastifyRequest) => Promise<Identity>;
  /**
   * Calls `end` as soon as the sender of a request is blocked, is refused by changed users or rules, or logs out at
   * this replica, unless `closed` has aborted before.
   */
  readonly follow: (request: FastifyRequest, closed: AbortSignal, end: () => void) => void;
}

/** Lets people log in with their browser. */
export function registerLogin(app: FastifyInstance, options: LoginOptions): Login {
  const { sources, provider, secure, secret, basePath, logouts, persons, signIns, logger } = options;
  const sessions = new CookieSessions<LoginCookie>(LIFETIME_MS, Date.now, () => `page ${secret()}`);
  const quota = new LoginQuota();
  /** Its event is the id of a login that has logged out at this replica. */
  const loggedOut = new Listeners<string>();
  const scope = { secure, basePath: '' };
  const baseName = cookieName('muster-page', scope);
  const againName = cookieName('muster-again', scope);
  // Use `lax`, because with `strict` browsers omit the cookie after a link from another site or the provider's
  // redirect.
  const cookieFields = { ...cookieOptions(scope), sameSite: 'lax' } as const;

  const loginIn = (value: string | undefined): ReturnType<Login['sessionOf']> => {
    const session = sessions.read(value);
    return session && { ...session, login: { id: `browser:${session.id}`, until: session.expiresAt } };
  };
  const readCookie: Login['sessionOf'] = ({ cookies }) => findSession(cookies, baseName, loginIn)?.session;
  /** The name of the browser's cookie for this server, even if its login has logged out. */
  const ownName = ({ cookies }: FastifyRequest): string | undefined =>
    findSession(cookies, baseName, (value) => (sessions.wasEnded(value) ? value : sessions.read(value)))?.name;

  const sessionOf: Login['sessionOf'] = (request) => {
    const session = readCookie(request);
    if (session === undefined) return undefined;
    const begunAt = session.expiresAt - LIFETIME_MS;
    if (logouts.has(session, begunAt)) return undefined;
    if (sources.blocks.has(session)) request.requester = session;
    return sources.recall(session) === undefined || sources.blocks.hasEnded(session, begunAt) ? undefined : session;
  };

  /** Whether a browser still sends the cookie of a login that has logged out, at any replica. */
  const hasLoggedOut = (request: FastifyRequest): boolean => {
    const session = readCookie(request);
    return session === undefined ? ownName(request) !== undefined : logouts.lists(session);
  };

  const follow: Login['follow'] = (request, closed, end) => {
    if (closed.aborted) return;
    const session = readCookie(request);
    const stopLogouts = loggedOut.add((id) => {
      if (id === session?.id) end();
    });
    const stopChanges = sources.onChange?.(() => void endIfRefused(identify, request, closed, end));
    closed.addEventListener('abort', () => {
      stopLogouts();
      stopChanges?.();
    });
    const user = request.requester ?? session;
    if (user !== undefined) sources.blocks.follow(user, closed, end);
  };

  const refreshLogouts = async ({ headers }: FastifyRequest): Promise<void> => {
    if (headers.cookie?.includes(baseName) === true) await logouts.refresh();
  };

  /**
   * Ends the login of a browser and its sessions. It does so even if the user has no grant now, because a later grant
   * would make the login usable again.
   */
  const logOut = async (request: FastifyRequest): Promise<void> => {
    const session = readCookie(request);
    if (session === undefined) return;
    sessions.end(session);
    const origin = requestOrigin(request);
    const record = { audit: 'browser-logout', code: 'LOGGED_OUT', ...userFields(session), ...origin } as const;
    writeAudit(logger, record, 'logout in a browser');
    const removed = session.person === 'stored' ? persons.remove(session) : undefined;
    await waitBriefly(Promise.all([logouts.add(session, origin), signIns.signOutElsewhere(session, origin), removed]));
    // End the watches last, because a page that loses its watch may reload, and so abandon the request for the logout.
    loggedOut.notify(session.id);
  };

  const askAgain: Login['askAgain'] = (request, reply) => {
    const session = sessionOf(request);
    if (session !== undefined) reply.setCookie(againName, session.id, cookieFields);
  };

  const recall = (session: LoginCookie & LoggedInUser): Identity | undefined => {
    const { person } = session;
    const identity = sources.recall(session);
    if (identity === undefined || person === undefined) return identity;
    return { ...identity, findPerson: async () => (person === 'stored' ? persons.find(session) : person) };
  };

  const identify: Login['identify'] = async (request) => {
    await refreshLogouts(request);
    const session = sessionOf(request);
    const identity = (session && recall(session)) ?? (await sources.identify(request));
    checkGrants(identity);
    return identity;
  };

  /**
   * Creates the cookie of a new login. The login keeps the user's name and groups even if this cluster does not
   * impersonate, because other clusters may.
   */
  const newCookie = async ({ source, subject, username, basis = {}, person }: Identity): Promise<SessionCookie> => {
    const user = { source, subject, username, basis };
    if (person === undefined || sources.recall(user)?.person !== undefined) return checkSize(sessions.begin(user));
    if (Buffer.byteLength(JSON.stringify(person)) <= MAX_PERSON_BYTES) {
      const whole = sessions.begin({ ...user, person });
      if (whole.cookie.length <= MAX_COOKIE) return whole;
    }
    const begun = checkSize(sessions.begin({ ...user, person: 'stored' }));
    const login = loginIn(begun.cookie);
    invariant(login !== undefined, 'the login has just begun');
    await waitBriefly(persons.add(login, boundedPerson(person)));
    return begun;
  };

  /** Begins a login that replaces this browser's previous login, and redirects to `page`. */
  const begin = async (
    identity: Identity,
    request: FastifyRequest,
    reply: FastifyReply,
    page = '/',
  ): Promise<FastifyReply> => {
    request.requester = identity;
    sources.blocks.check(identity);
    checkGrants(identity);
    quota.take(identity, performance.now());
    const who = { ...userFields(identity), ...requestOrigin(request) };
    writeAudit(logger, { audit: 'browser-login', code: 'LOGGED_IN', ...who }, 'login in a browser');
    const { cookie: value, maxAge } = await newCookie(identity);
    await logOut(request);
    const name = ownName(request) ?? freeCookieName(request, baseName);
    return reply.setCookie(name, value, { ...cookieFields, maxAge }).redirect(withBasePath(page, basePath), 303);
  };

  app.register(cookie);
  app.addHook('onRequest', refreshLogouts);
  const { toProvider, askForAccount } = registerProviderLogin(app, provider, options, begin);
  const toForm = async (request: FastifyRequest, reply: FastifyReply): Promise<FastifyReply> => {
    const page = askedPage(request);
    return reply.redirect(`${basePath}${LOGIN}${page === undefined ? '' : `?page=${encodeURIComponent(page)}`}`);
  };
  const toLogin = async (request: FastifyRequest, reply: FastifyReply): Promise<FastifyReply> =>
    provider?.() === undefined ? toForm(request, reply) : toProvider(request, reply, askedPage(request) ?? '/');
  const { sendForm, sendError } = loginPage(sources, provider);
  app.get(`${LOGIN}/new`, toLogin);
  app.register(async (forms) => {
    forms.register(formbody);
    forms.setErrorHandler(async (thrown, request, reply) =>
      answerError(thrown, request, reply, { logger, sendErrorPage: sendError }),
    );
    forms.get(LOGIN, async (_request, reply) => sendForm(reply));
    forms.post<{ Body: z.infer<typeof FORM> }>(LOGIN, { schema: { body: FORM } }, async (request, reply) => {
      request.headers.authorization = `Bearer ${request.body.token.trim()}`;
      return begin(await sources.identify(request), request, reply, askedPage(request));
    });
    forms.post('/logout', async (request, reply) => {
      await logOut(request);
      askForAccount(reply);
      const name = ownName(request);
      if (name !== undefined) reply.clearCookie(name, cookieFields);
      return reply.redirect(basePath + LOGIN, 303);
    });
  });

  const admit: onRequestAsyncHookHandler = async (request, reply) => {
    const session = sessionOf(request);
    if (session !== undefined) {
      if (request.cookies[againName] !== session.id || !isNavigation(request)) return undefined;
      // The browser is sent to the login only once, so that the other clusters stay in reach while the provider is
      // down.
      return toLogin(request, reply.clearCookie(againName, cookieFields));
    }
    // A login that is only waiting for the list of logouts is not refused, or its EventSource would give up for good.
    if (!logouts.isKnown && isOfEventSource(request.url, request.headers.accept) && readCookie(request) !== undefined) {
      throw new HttpError('API_SERVER_UNAVAILABLE', 'This sign-in server has not read the logouts yet.');
    }
    const identity = isNavigation(request) ? await sources.find(request) : await sources.identify(request);
    if (identity === undefined) {
      if (!hasLoggedOut(request)) return toLogin(request, reply);
      // Show the form, because the provider would log the browser in again without asking. This happens when an open
      // page reloads while its logout waits for the clusters, and so misses the response to the logout.
      askForAccount(reply);
      return toForm(request, reply);
    }
    checkGrants(identity);
    request.identity = identity;
    return undefined;
  };
  return { admit, sessionOf, askAgain, identify, follow };
}

/**
 * Calls `end` when the sender of a request has logged out, lost all grants or been blocked, unless `closed` has aborted
 * before.
 */
export function endWithLogin(login: Login, request: FastifyRequest, closed: AbortSignal, end: () => void): void {
  if (closed.aborted) return;
  const checking = setInterval(() => void endIfRefused(login.identify, request, closed, end), LOGIN_CHECK_MS).unref();
  closed.addEventListener('abort', () => clearInterval(checking));
  login.follow(request, closed, end);
}

async function endIfRefused(
  identify: Login['identify'],
  request: FastifyRequest,
  closed: AbortSignal,
  end: () => void,
): Promise<void> {
  if ((await hasLoginEnded(async () => identify(request))) && !closed.aborted) end();
}

async function waitBriefly(work: Promise<unknown>): Promise<void> {
  await Promise.race([work, delay(CLUSTERS_MS, undefined, { ref: false })]);
}

/** @throws {HttpError} BAD_GRANT */
function checkSize(begun: SessionCookie): SessionCookie {
  if (begun.cookie.length <= MAX_COOKIE) return begun;
  throw new HttpError('BAD_GRANT', 'More rules give you grants than a cookie can hold.');
}

/**
 * Whether a request opens a page, rather than coming from a script. Scripts must get an error, because they cannot
 * follow a redirect to the provider.
 */
function isNavigation(request: FastifyRequest): boolean {
  const mode = request.headers['sec-fetch-mode'] ?? 'navigate';
  return mode === 'navigate' && preferredRepresentation(request) === 'html';
}

import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import view from '@fastify/view';
import { Eta } from 'eta';
import type { FastifyInstance, FastifyReply } from 'fastify';
import { EVENTS_PATH, MEMBERLIST_PATH } from '../../memberlist/json/paths.ts';
import { type SharedResponse, sendShared } from '../api/shared-responses.ts';
import { bearerToken, SESSION_HIDDEN, VISITOR_HEADER } from '../middleware/access.ts';
import { CompressibleBody } from '../middleware/compression.ts';
import { secureBehindProxy } from '../middleware/cookie-sessions.ts';
import type { ErrorBody } from '../middleware/errors.ts';
import { askedPage } from '../middleware/return-page.ts';
import { policyOfPage } from '../middleware/security-headers.ts';
import { ASSETS_PATH, RECOVERY_SCRIPT } from './asset-routes.ts';

/** The folder of the templates. It is next to this file, both in the sources and in the build. */
const VIEWS = fileURLToPath(new URL('./views', import.meta.url));

/** Files in `views` that are whole pages, without their extension. */
type Template = 'memberlist' | 'member' | 'unlisted' | 'changes' | 'error' | 'login' | 'try';

/**
 * Placeholder for the logout form. It is the only part of a page that depends on the user, so all clients can share the
 * rest.
 */
const SESSION_PLACE = '<!--session-->';

/**
 * The source of the templates' function `inView`. It adds the query string `view` of a page's data to a path, so that
 * the order, the groups and the preferences of the list last from page to page.
 */
const IN_VIEW = "(path) => path.replace(/#|$/, (hash) => (it.view ?? '') + hash)";

class FixedEta extends Eta {
  override configure(): void {
    // @fastify/view sets the same options before each page, and Eta would drop its compiled templates each time.
  }
}

/**
 * Registers the templates in `views`. They escape interpolated values, and each is compiled once.
 *
 * @param base path below which browsers reach the server; empty for none
 * @param options `isOnLaptop` leaves out the links to the pages of auth servers, because a user who views the page on a
 *   laptop has no login there
 */
export function registerViews(app: FastifyInstance, base = '', { isOnLaptop = false } = {}): void {
  const paths = {
    base,
    assets: `${base}${ASSETS_PATH}`,
    memberlist: `${base}${MEMBERLIST_PATH}`,
    events: `${base}${EVENTS_PATH}`,
  };
  const eta = new FixedEta({
    views: VIEWS,
    cache: true,
    autoEscape: true,
    functionHeader: `const paths = ${JSON.stringify(paths)}, isOnLaptop = ${isOnLaptop}, inView = ${IN_VIEW};`,
    plugins: [{ processTemplate: withIncludes }],
  });
  app.register(view, { engine: { eta }, root: VIEWS, production: true });
}

/**
 * Inlines included templates before a template is compiled. Eta's own `include` sets up each call anew, which took
 * three quarters of the time to render a page with 1,000 members.
 */
function withIncludes(template: string): string {
  return template.replaceAll(
    /<%~ include\('\.\/([\w-]+)'(?:, (.+?))?\) %>/g,
    (_include, name: string, data = 'it') =>
      `<% ;((it) => { %>${withIncludes(readFileSync(`${VIEWS}/${name}.eta`, 'utf8'))}<% })(${data}); %>`,
  );
}

/**
 * Renders a page that all clients with the same request can share. Its scripts and styles carry the nonces of its
 * Content-Security-Policy.
 *
 * @param data the values that the template reads as `it`
 */
export async function makePage(app: FastifyInstance, template: Template, data: object): Promise<SharedResponse> {
  const { nonces, policy } = policyOfPage();
  const html = await app.view(`${template}.eta`, { ...data, nonces, recoveryScript: RECOVERY_SCRIPT });
  return {
    headers: { 'content-type': 'text/html; charset=utf-8', ...policy },
    body: new CompressibleBody(Buffer.from(html)),
  };
}

/** Renders and sends a page for this request only. */
export async function sendPage(reply: FastifyReply, template: Template, data: object): Promise<FastifyReply> {
  return sendMadePage(reply, makePage(reply.server, template, data));
}

/** Sends an error as a page. For UNAUTHENTICATED this is the login page. */
export async function sendErrorPage(reply: FastifyReply, body: ErrorBody): Promise<FastifyReply> {
  if (body.code !== 'UNAUTHENTICATED') return sendPage(reply, 'error', body);
  const { headers, method, routeOptions } = reply.request;
  // Send 403 to a browser that uses a proxy's basic auth. After a 401, Chromium forgets that password and asks the user
  // for it again.
  if (bearerToken(headers.authorization ?? '', 'Basic') !== undefined) reply.code(403);
  // Warn only of a token that the person has entered, or of a login that a proxy's header defeats.
  const isAttempt = method === 'POST' && routeOptions.url === '/login';
  const problem = isAttempt || body.message === SESSION_HIDDEN ? body.message : undefined;
  // Browsers send `Sec-Fetch-Site` only over TLS and to localhost.
  const mayLackCookie = method === 'GET' && (headers['sec-fetch-site'] ?? 'cross-site') === 'cross-site';
  return sendPage(reply, 'login', { problem, page: askedPage(reply.request), mayLackCookie });
}

/**
 * Sends a rendered page, and inserts the parts that depend on the user: the logout form if the request has a session,
 * and a placeholder for the user's name if an auth server has forwarded the request.
 */
export async function sendMadePage(
  reply: FastifyReply,
  making: SharedResponse | Promise<SharedResponse>,
): Promise<FastifyReply> {
  const { request, server } = reply;
  const page = await making;
  const { plain } = page.body;
  const { principal } = request;
  const visitor = request.headers[VISITOR_HEADER];
  const place = visitor !== undefined || principal?.kind === 'session' ? plain.indexOf(SESSION_PLACE) : -1;
  if (place === -1) return sendShared(request, reply, page);
  // A page behind an auth server needs no CSRF token, because that server relies on `Origin` and SameSite cookies
  // instead.
  const csrfToken =
    visitor === undefined ? reply.generateCsrf({ ...secureBehindProxy(request), userInfo: principal?.id ?? '' }) : '';
  const form = await server.view('logout.eta', { csrfToken, visitor });
  const own = Buffer.concat([plain.subarray(0, place), Buffer.from(form), plain.subarray(place)]);
  return sendShared(request, reply, { ...page, body: new CompressibleBody(own) });
}

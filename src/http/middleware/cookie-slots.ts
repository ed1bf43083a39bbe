/**
 * Lets a browser be logged in to several servers on one host, as with two port-forwards. Browsers send a cookie to all
 * ports of a host, so each server needs a cookie of its own. The names are `NAME`, `NAME-2`, `NAME-3` and so on, and a
 * server recognises its cookie by the content.
 */
import type { FastifyRequest } from 'fastify';

const SUFFIXES = ['', '-2', '-3', '-4', '-5', '-6', '-7', '-8'];
/** A browser that sends this many characters of cookies gets no further cookie, because servers limit the headers. */
const MAX_COOKIE_CHARACTERS = 6_000;

type Cookies = Readonly<Record<string, string | undefined>>;

/** Returns the first of a request's cookies in which `read` finds a session, with the name of that cookie. */
export function findSession<Session>(
  cookies: Cookies,
  baseName: string,
  read: (cookie: string) => Session | undefined,
): { readonly name: string; readonly session: Session } | undefined {
  for (const name of SUFFIXES.map((suffix) => baseName + suffix)) {
    const cookie = cookies[name];
    const session = cookie === undefined ? undefined : read(cookie);
    if (session !== undefined) return { name, session };
  }
  return undefined;
}

/**
 * Returns the cookie name for a login at a server where the browser has no session. That is the first free name if the
 * browser's URL has a port. A server on the default port is usually alone on its host, so there an unreadable cookie
 * is its own outdated one, and is replaced.
 */
export function freeCookieName({ cookies, headers: { origin = '', cookie = '' } }: FastifyRequest, baseName: string) {
  if (!/:\d+$/.test(origin) || cookie.length > MAX_COOKIE_CHARACTERS) return baseName;
  return baseName + (SUFFIXES.find((suffix) => cookies[baseName + suffix] === undefined) ?? '');
}

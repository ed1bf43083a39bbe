import * as z from 'zod';
import type { Authentication } from '../access/authenticator.ts';
import { SESSION_LIFETIME_MS } from '../access/sessions.ts';
import { CookieSessions } from '../middleware/cookie-sessions.ts';

const SESSION = z.object({ id: z.uuid(), expiresAt: z.number() });

/**
 * Sessions that every pod with their token accepts. A cookie has the token's digest, and the session encrypted with the
 * token. Its holder can therefore write any content, and so neither identity nor rights come from there.
 */
export function readerSessions(
  now: () => number,
  secretOf: (digest: string) => string | undefined,
): Authentication['sessions'] {
  const cookiesOf = (digest: string): CookieSessions<object> | undefined => {
    const secret = secretOf(digest);
    return secret === undefined ? undefined : new CookieSessions(SESSION_LIFETIME_MS, now, () => `reader ${secret}`);
  };
  return {
    // All pods need the same CSRF key. It guards only the logout, together with a random secret in a cookie.
    secret: Buffer.from('readers'),
    begin({ token = '' }) {
      const { cookie = '', maxAge = 0 } = cookiesOf(token)?.begin({}) ?? {};
      return { cookie: `${token}.${cookie}`, maxAge };
    },
    read(cookie) {
      const [token = '', sealed] = cookie.split('.', 2);
      try {
        const { id, expiresAt } = SESSION.parse(cookiesOf(token)?.read(sealed));
        const latest = now() + SESSION_LIFETIME_MS;
        return { kind: 'session', rights: 'read', token, id, expiresAt: Math.min(expiresAt, latest) };
      } catch {
        return undefined;
      }
    },
    // Other pods would not learn of a logout, so it only clears the cookie.
    end: () => undefined,
  };
}

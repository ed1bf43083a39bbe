import * as z from 'zod';
import type { Authentication } from '../access/authenticator.ts';
import { SESSION_LIFETIME_MS } from '../access/sessions.ts';
import { CookieSessions, ENDED_ENTRIES } from '../middleware/cookie-sessions.ts';
import { ExpiringMap } from '../middleware/expiring-map.ts';

const SESSION = z.object({ id: z.uuid(), expiresAt: z.number() });

/**
 * Creates the sessions of the readers' port, which every pod with the same reader's token accepts. A cookie contains
 * the token's digest, and the session encrypted with the token. Anybody who has the token can therefore forge the
 * encrypted content, so neither the identity nor the rights are taken from it.
 */
export function readerSessions(
  now: () => number,
  secretOf: (digest: string) => string | undefined,
): Authentication['sessions'] {
  const ended = new ExpiringMap<true>(ENDED_ENTRIES);
  const cookiesOf = (digest: string): CookieSessions<object> | undefined => {
    const secret = secretOf(digest);
    return secret === undefined ? undefined : new CookieSessions(SESSION_LIFETIME_MS, now, () => `reader ${secret}`);
  };
  return {
    // The CSRF key is a constant, because all pods need the same key. That is enough, because it protects only the
    // logout, and is combined with a random secret in a cookie.
    secret: Buffer.from('readers'),
    begin({ token = '' }) {
      const { cookie = '', maxAge = 0 } = cookiesOf(token)?.begin({}) ?? {};
      return { cookie: `${token}.${cookie}`, maxAge };
    },
    read(cookie) {
      const [token = '', sealed] = cookie.split('.', 2);
      try {
        const session = SESSION.parse(cookiesOf(token)?.read(sealed));
        // The ID includes the token's digest, so that a forged cookie cannot end the session of another token.
        const id = `${token}.${session.id}`;
        if (ended.get(id, now()) === true) return undefined;
        const expiresAt = Math.min(session.expiresAt, now() + SESSION_LIFETIME_MS);
        return { kind: 'session', rights: 'read', token, id, expiresAt };
      } catch {
        return undefined;
      }
    },
    end: ({ id, expiresAt }) => ended.set(id, true, expiresAt),
  };
}

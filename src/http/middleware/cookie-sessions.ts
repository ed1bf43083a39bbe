import { createCipheriv, createDecipheriv, hkdfSync, randomBytes, randomUUID } from 'node:crypto';
import type { CookieSerializeOptions } from '@fastify/cookie';
import type { FastifyRequest } from 'fastify';
import { ExpiringMap } from './expiring-map.ts';

/** The most sessions that are remembered as ended before their expiry. */
export const ENDED_ENTRIES = 100_000;

const CIPHER = 'aes-256-gcm';
const KEY_BYTES = 32;
const NONCE_BYTES = 12;
const TAG_BYTES = 16;

/** One secret, or several: the first one encrypts new sessions, and all are accepted. */
type Secrets = string | readonly [string, ...string[]];

export interface SessionEnd {
  readonly id: string;
  /** Wall time in milliseconds. */
  readonly expiresAt: number;
}

export interface SessionCookie {
  readonly cookie: string;
  /** The lifetime of the cookie, in seconds. */
  readonly maxAge: number;
}

/**
 * Sessions of browsers. Encrypted cookies hold their data; this class holds only the sessions that ended early.
 */
export class CookieSessions<Data extends object> {
  readonly #secrets: () => Secrets;
  readonly #lifetimeMs: number;
  readonly #now: () => number;
  readonly #ended = new ExpiringMap<true>(ENDED_ENTRIES);

  /**
   * @param now wall time in milliseconds
   * @param secrets returns the encryption secrets, which may have any length. Processes with the same secret can read
   *   each other's cookies. A session ends when its secret is no longer returned.
   */
  constructor(lifetimeMs: number, now: () => number, secrets: () => Secrets) {
    this.#secrets = secrets;
    this.#lifetimeMs = lifetimeMs;
    this.#now = now;
  }

  /** @param latestEnd wall time in milliseconds */
  begin(data: Data, latestEnd = Number.POSITIVE_INFINITY): SessionCookie {
    const now = this.#now();
    const expiresAt = Math.min(now + this.#lifetimeMs, latestEnd);
    const session: Data & SessionEnd = { ...data, id: randomUUID(), expiresAt };
    const secrets = this.#secrets();
    return {
      cookie: seal(JSON.stringify(session), typeof secrets === 'string' ? secrets : secrets[0]),
      maxAge: Math.max(0, Math.floor((expiresAt - now) / 1_000)),
    };
  }

  /** Reads a cookie; undefined if it is missing or invalid, or the session has ended. */
  read(cookie: string | undefined): (Data & SessionEnd) | undefined {
    const session = this.#decrypt(cookie);
    if (session === undefined) return undefined;
    const now = this.#now();
    return session.expiresAt <= now || this.#ended.get(session.id, now) === true ? undefined : session;
  }

  /** Ends a session before it expires. */
  end({ id, expiresAt }: SessionEnd): void {
    this.#ended.set(id, true, expiresAt);
  }

  /** Whether {@link end} has ended the session of a cookie that would still be valid. */
  wasEnded(cookie: string | undefined): boolean {
    const session = this.#decrypt(cookie);
    return session !== undefined && this.#ended.get(session.id, this.#now()) === true;
  }

  #decrypt(cookie: string | undefined): (Data & SessionEnd) | undefined {
    const [text] = [this.#secrets()].flat().flatMap((secret) => unseal(cookie ?? '', secret) ?? []);
    // {@link begin} encrypted the text, so the content is valid unless the client has the secret.
    return text === undefined ? undefined : (JSON.parse(text) as Data & SessionEnd);
  }
}

function keyOf(secret: string): Buffer {
  return Buffer.from(hkdfSync('sha256', secret, '', 'muster session cookie', KEY_BYTES));
}

/** Encrypts and authenticates a text. Replicas of other releases read the result, so its format must stay. */
function seal(text: string, secret: string): string {
  const nonce = randomBytes(NONCE_BYTES);
  const cipher = createCipheriv(CIPHER, keyOf(secret), nonce);
  return Buffer.concat([nonce, cipher.update(text), cipher.final(), cipher.getAuthTag()]).toString('base64url');
}

/** Decrypts a text that {@link seal} encrypted with this secret; undefined for anything else. */
function unseal(sealed: string, secret: string): string | undefined {
  const bytes = Buffer.from(sealed, 'base64url');
  if (bytes.length < NONCE_BYTES + TAG_BYTES) return undefined;
  const decipher = createDecipheriv(CIPHER, keyOf(secret), bytes.subarray(0, NONCE_BYTES));
  decipher.setAuthTag(bytes.subarray(-TAG_BYTES));
  try {
    return decipher.update(bytes.subarray(NONCE_BYTES, -TAG_BYTES), undefined, 'utf8') + decipher.final('utf8');
  } catch {
    return undefined;
  }
}

/** Determines with which requests a browser sends the cookies of a server. */
export interface CookieScope {
  /** Whether the server uses TLS. */
  readonly secure: boolean;
  /** The path below which browsers reach the server; empty for none. */
  readonly basePath: string;
  /** With `lax`, a link from another site carries the cookies too. Default: `strict`. */
  readonly sameSite?: 'strict' | 'lax';
}

/**
 * Returns a cookie's name with the strictest prefix that the scope allows. Browsers accept a cookie with the prefix
 * `__Host-` only over TLS, only for this exact host, and only for all of its paths. `__Secure-` needs only TLS.
 */
export function cookieName(name: `muster-${string}`, { secure, basePath }: CookieScope): string {
  if (!secure) return name;
  return `${basePath === '' ? '__Host-' : '__Secure-'}${name}`;
}

/**
 * Returns the cookie option `secure` if the headers show that the browser uses HTTPS, as it may behind a proxy that
 * terminates TLS. A forged header is harmless, because it only restricts the sender's own cookie.
 */
export function secureBehindProxy({ headers }: FastifyRequest): { readonly secure?: true } {
  return /^https\b/i.test(String(headers.origin ?? headers['x-forwarded-proto'])) ? { secure: true } : {};
}

/** Returns the options of a cookie that scripts cannot read, and that browsers send only within `scope`. */
export function cookieOptions({ secure, basePath, sameSite = 'strict' }: CookieScope): CookieSerializeOptions {
  return { path: basePath || '/', httpOnly: true, sameSite, secure };
}

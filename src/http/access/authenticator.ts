import type { FastifyRequest } from 'fastify';
import { ISSUER_RETRY_S } from '../../platform/security/jwt.ts';
import { bearerToken } from '../middleware/access.ts';
import { findSession } from '../middleware/cookie-slots.ts';
import { HttpError } from '../middleware/errors.ts';
import type { JwtPrincipals } from './jwt-principals.ts';
import type { Principal } from './principal.ts';
import type { Sessions } from './sessions.ts';
import type { TokenSet } from './tokens.ts';

/** The accepted credentials. */
export interface Authentication {
  /** Tokens of the token file, which may be reloaded. */
  readonly tokens?: { readonly current: TokenSet } | undefined;
  readonly jwt?: JwtPrincipals | undefined;
  readonly sessions: Pick<Sessions, 'secret' | 'begin' | 'read' | 'end'>;
  /** The files whose reload can withdraw a token or a session key. */
  readonly files?: readonly { onReload(listener: () => void): unknown }[];
  /**
   * Whether these are the credentials of the readers' port: the read-only port for other pods, which is usually behind
   * an ingress.
   */
  readonly isForReaders?: boolean;
}

export type CredentialKind = 'bearer' | 'session' | 'none';

/** Why authentication failed. `unreachable`: the issuer's keys are not available. */
export type Refusal = 'missing' | 'invalid' | 'expired' | 'unreachable';

type Outcome = { readonly principal: Principal; readonly refusal?: never } | { readonly refusal: Refusal };

export type Identity = Outcome & { readonly kind: CredentialKind };

const REALM = 'Bearer realm="muster"';

/**
 * Authenticates a request by its bearer token or, without one, by its session cookie. Returns a promise only for a
 * bearer token.
 */
export function identify(
  request: FastifyRequest,
  accepted: Authentication,
  cookieName: string,
): Identity | Promise<Identity> {
  const { authorization } = request.headers;
  const hasCookie = findSession(request.cookies, cookieName, String) !== undefined;
  if (authorization !== undefined && (!hasCookie || !isOfProxy(authorization, accepted))) {
    const token = bearerToken(authorization);
    if (token === undefined) return { kind: 'bearer', refusal: 'invalid' };
    return checkToken(token, accepted).then((outcome) => ({ kind: 'bearer', ...outcome }));
  }
  if (!hasCookie) return { kind: 'none', refusal: 'missing' };
  const session = ownSession(request.cookies, cookieName, accepted)?.session;
  return session === undefined ? { kind: 'session', refusal: 'expired' } : { kind: 'session', principal: session };
}

/** Returns the valid session of this server among a request's cookies, and the name of its cookie. */
export function ownSession(cookies: FastifyRequest['cookies'], cookieName: string, accepted: Authentication) {
  return findSession(cookies, cookieName, (cookie) => accepted.sessions.read(cookie, accepted.tokens?.current));
}

/**
 * Whether the `Authorization` header seems to come from a proxy with a login of its own. Such a header is ignored in
 * favour of the user's session cookie.
 */
function isOfProxy(authorization: string, { isForReaders = false, tokens }: Authentication): boolean {
  if (isForReaders) return tokens?.current.find(bearerToken(authorization) ?? '') === undefined;
  return bearerToken(authorization, 'Basic') !== undefined;
}

/** Checks a bearer token, first against the token file, which needs no signature check. */
export async function checkToken(token: string, { tokens, jwt }: Authentication): Promise<Outcome> {
  const known = tokens?.current.find(token);
  if (known !== undefined) {
    return { principal: { kind: 'token', rights: known.rights, token: known.digest.toString('base64url') } };
  }
  if (jwt === undefined || token.split('.').length !== 3) return { refusal: 'invalid' };
  const found = await jwt.find(token);
  return typeof found === 'string' ? { refusal: found } : { principal: found };
}

/**
 * Returns the error for a failed authentication. It says why a token was refused only if the token was once valid and
 * has expired.
 */
export function refused(refusal: Refusal): HttpError {
  switch (refusal) {
    case 'missing':
      return new HttpError('UNAUTHENTICATED', 'A bearer token is needed here.', { 'www-authenticate': REALM });
    case 'unreachable':
      return new HttpError('ISSUER_UNREACHABLE', 'The keys of the token issuer are unavailable.', {
        'retry-after': String(ISSUER_RETRY_S),
      });
    case 'invalid':
    case 'expired': {
      const message = refusal === 'expired' ? 'The login has expired.' : 'The bearer token is not valid.';
      const challenge = `${REALM}, error="invalid_token", error_description="${message}"`;
      return new HttpError('UNAUTHENTICATED', message, { 'www-authenticate': challenge });
    }
  }
}

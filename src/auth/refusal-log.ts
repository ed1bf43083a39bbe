import type { FastifyInstance } from 'fastify';
import type { Logger } from 'pino';
import { HttpError, type HttpErrorCode } from '../http/middleware/errors.ts';
import { LineLimiter, logAdmitted } from '../observability/line-limiter.ts';
import type { Identity } from './identity/identity.ts';

declare module 'fastify' {
  interface FastifyRequest {
    /** Who has sent the request, as soon as that is known, and also if it is then refused. */
    requester: Pick<Identity, 'source' | 'subject' | 'username' | 'whyNotMore'> | null;
  }
}

/** Refusals that have neither the status 401 nor 403. */
const OTHER_REFUSALS: ReadonlySet<HttpErrorCode> = new Set([
  'AMBIGUOUS_GRANT',
  'BAD_GRANT',
  'PERIOD_TOO_SHORT',
  'REASON_REQUIRED',
  'GRANT_UNAVAILABLE',
]);
const MAX_DETAIL = 500;

/** Logs who was refused and why. Unauthenticated clients have a quota of lines of their own, so a flood hides no user. */
export function logRefusals(app: FastifyInstance, logger: Logger): void {
  const limiter = new LineLimiter();
  app.decorateRequest('requester', null);
  app.addHook('onError', async ({ requester, ip: client, id: requestId }, _reply, error: unknown) => {
    if (!(error instanceof HttpError) || !isRefusal(error)) return;
    const suppressed = limiter.admitEach(requester === null ? 'clients' : 'users');
    const { source, subject, username, whyNotMore } = requester ?? {};
    const detail = error.code === 'NO_GRANT' ? whyNotMore?.slice(0, MAX_DETAIL) : undefined;
    const why = { reason: error.code, problem: error.message, detail };
    const who = { source, subject, username, client };
    logAdmitted(logger, 'warn', suppressed, { code: 'ACCESS_REFUSED', ...who, ...why, requestId }, 'refused');
  });
}

function isRefusal({ code, statusCode }: HttpError): boolean {
  return statusCode === 401 || statusCode === 403 || OTHER_REFUSALS.has(code);
}

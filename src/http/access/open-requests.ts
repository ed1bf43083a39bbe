import type { FastifyInstance, FastifyRequest } from 'fastify';
import { MAX_TIMER_MS } from '../../platform/timers/limits.ts';
import { type Authentication, ownSession } from './authenticator.ts';

/**
 * Closes the connection of a request in progress when its credential is withdrawn or expires, or its session ends. A
 * watch would otherwise go on, because it is authenticated only when it begins.
 */
export class OpenRequests {
  readonly #open = new Set<FastifyRequest>();

  /**
   * Must come after the guard, which authenticates the requests.
   *
   * @param cookieName the name of the session cookie
   * @param now wall time in milliseconds
   */
  constructor(app: FastifyInstance, authentication: Authentication, cookieName: string, now: () => number) {
    app.addHook('onRequest', (request, reply, done) => {
      const { principal, raw } = request;
      if (principal !== null && !raw.socket.destroyed) {
        const left = (principal.expiresAt ?? Number.POSITIVE_INFINITY) - now();
        const expiry = left > MAX_TIMER_MS ? undefined : setTimeout(() => raw.socket.destroy(), left).unref();
        const forget = (): void => {
          clearTimeout(expiry);
          this.#open.delete(request);
        };
        this.#open.add(request);
        reply.raw.once('finish', forget).once('close', forget);
      }
      done();
    });
    const isWithdrawn = ({ principal, cookies }: FastifyRequest): boolean => {
      if (principal?.kind === 'session') {
        return ownSession(cookies, cookieName, authentication)?.session.id !== principal.id;
      }
      if (principal?.token === undefined) return false;
      return authentication.tokens?.current.findDigest(Buffer.from(principal.token, 'base64url')) === undefined;
    };
    for (const file of authentication.files ?? []) file.onReload(() => this.#close(isWithdrawn));
  }

  /** Closes the requests of a session that has logged out, except for the request that has ended it. */
  endSession(id: string, logout: FastifyRequest): void {
    this.#close((request) => request.principal?.id === id && request !== logout);
  }

  #close(hasEnded: (request: FastifyRequest) => boolean): void {
    for (const request of this.#open) if (hasEnded(request)) request.raw.socket.destroy();
  }
}

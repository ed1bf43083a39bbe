/**
 * Keeps a browser's EventSource reconnecting, which it stops for good after an error status. The supervisor shares this
 * module with the servers, so it must load nothing heavy.
 */
import type { FastifyInstance } from 'fastify';

/**
 * Shortest time until a disconnected client reconnects. The server adds up to as much again at random, so that clients
 * do not reconnect all at once.
 */
const RETRY_MS = 1_000;

export const EVENT_STREAM = 'text/event-stream; charset=utf-8';

/** Returns the field with which every watch begins. */
export function retryField(): string {
  return `retry: ${Math.round(RETRY_MS * (1 + Math.random()))}\n\n`;
}

/**
 * Whether a request is a watch that accepts nothing but events, as that of an EventSource does.
 *
 * @param target the path and query
 */
export function isOfEventSource(target: string, accept = ''): boolean {
  if (!/^text\/event-stream *(?:;[^,]*)?$/i.test(accept)) return false;
  return URL.parse(target, 'http://server')?.searchParams.get('watch') === 'true';
}

/** Returns the events that an EventSource gets with the status 200, in place of an error that may pass. */
export function unavailableEvents(): string {
  return `${retryField()}event: ENDED\ndata: {"type":"ENDED","reason":"unavailable"}\n\n`;
}

/** Turns every passing error for an EventSource into an event, whichever hook or route has caused it. */
export function registerReconnection(app: FastifyInstance): void {
  app.addHook('onSend', ({ url, headers }, reply, payload, done) => {
    const { statusCode } = reply;
    const mayPass = statusCode >= 500 || statusCode === 429 || statusCode === 408;
    if (!mayPass || !isOfEventSource(url, headers.accept)) {
      done(null, payload);
      return;
    }
    for (const name of ['retry-after', 'content-length', 'content-encoding']) reply.removeHeader(name);
    reply.code(200).type(EVENT_STREAM).header('cache-control', 'no-store');
    done(null, unavailableEvents());
  });
}

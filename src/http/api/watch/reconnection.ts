/**
 * Keeps a browser's EventSource reconnecting, which it stops for good after an error status. The supervisor shares this
 * module with the agent, so it must load nothing heavy.
 */
import { MEMBERLIST_PATH, SERVICES_PATH } from '../../../memberlist/json/paths.ts';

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
 * Returns the events that a request gets with the status 200 in place of a 503, if it is a watch that accepts nothing
 * but events.
 *
 * @param target the path and query. The path may begin with a base path
 */
export function eventsInPlaceOf503(target: string, accept = ''): string | undefined {
  const { pathname = '', searchParams } = URL.parse(target, 'http://agent') ?? {};
  const isList = [MEMBERLIST_PATH, SERVICES_PATH].some((path) => pathname.replace(/\/$/, '').endsWith(path));
  if (!isList || searchParams?.get('watch') !== 'true' || !/^text\/event-stream *(?:;[^,]*)?$/i.test(accept))
    return undefined;
  return `${retryField()}event: ENDED\ndata: {"type":"ENDED","reason":"unavailable"}\n\n`;
}

/**
 * The HTTP client. Its requests are bounded in time and size, and follow no redirect, which could send credentials
 * anywhere.
 */
import type { ClientRequest, IncomingHttpHeaders, IncomingMessage } from 'node:http';
import type { Socket } from 'node:net';
import { pipeline, type Readable } from 'node:stream';
import { urlToHttpOptions } from 'node:url';
import { createGunzip } from 'node:zlib';
import { addressOf } from './address.ts';
import { bytesOf } from './bounded-bytes.ts';
import { type DialOptions, dialProxy, dialUrl, proxyOn, type Route, withinLimits } from './dial.ts';
import type { DialStep } from './dial-step.ts';
import { withDirectFallback } from './direct-fallback.ts';
import { connectionFailure, failureReason, NO_FINAL_STATUS } from './failure-reason.ts';
import { namingStalls } from './limits.ts';
import type { HttpProxy } from './proxy.ts';
import { ProxyRefusal, proxyFailure } from './proxy-handshake.ts';
import { ConnectionPool, rawRequest } from './raw-http.ts';

/** Keys, tokens and discovery documents have a few KB. */
const MAX_FETCHED_BYTES = 1 << 20;
/**
 * The time limit of {@link boundedFetch}. It is just below the limit of openid-client, whose own timeout error would
 * not name the proxy.
 */
const FETCH_TIMEOUT_MS = 9_500;
/** The statuses with which a proxy refuses a request, or reports that it does not reach the server. */
const PROXY_STATUSES: ReadonlySet<number> = new Set([401, 403, 500, 502, 503, 504]);
/** Node.js limits the headers of each response, but not the number of interim responses. */
const MAX_BYTES_BEFORE_STATUS = 64 << 10;
/** The first status line, after any interim responses such as 103. */
const FINAL_STATUS = /^(?=HTTP\/)(?:[^]*?\n\r?\n)??HTTP\/\d\.\d +([2-9]\d\d)\s/;

export interface HttpRequest {
  /** Default: `GET`. */
  readonly method?: string | undefined;
  /** The names of the headers are in lower case. */
  readonly headers?: Readonly<Record<string, string | string[]>>;
  readonly body?: string | undefined;
  /**
   * The largest size of the response's body, after decompression. With 0, the response is complete with its headers.
   */
  readonly maxBytes: number;
  /**
   * Whether the response is parsed leniently, for a caller that reads only the status: see {@link lenientStatus}. It
   * has no effect with a pool.
   */
  readonly isLenient?: boolean;
  /** The time limit for the connection and the whole response together. */
  readonly timeoutMs: number;
  readonly signal?: AbortSignal | undefined;
}

export interface HttpResponse {
  readonly status: number;
  readonly statusText: string;
  readonly headers: IncomingHttpHeaders;
  /** The body of the response, or undefined if it is longer than `maxBytes` or that limit is 0. */
  readonly body: Buffer | undefined;
}

/**
 * A connection of a pool has ended before the first byte of the response. A server or load balancer may close an idle
 * one at any time.
 */
export class StaleConnection extends Error {}

/**
 * Sends a request and receives its response, whatever the status.
 *
 * @param over a pool of connections to the server of `url`, or the route for a connection that serves this request
 *   alone
 * @throws {Error} as `dial` does, also if the connection breaks or the response is not HTTP
 */
export async function sendRequest(
  url: URL,
  request: HttpRequest,
  over: ConnectionPool | Omit<DialOptions, 'signal'> = {},
): Promise<HttpResponse> {
  if (over instanceof ConnectionPool)
    return withinLimits(request, async (signal) => exchange(url, request, over, signal));
  const proxy = proxyOn(over, url);
  const server = addressOf(url);
  const tunnelled = async (by: HttpProxy | undefined, signal: AbortSignal) =>
    exchange(url, request, await dialUrl(url, { ...over, proxy: by, isDirect: true, signal }), signal);
  const forwarded = async (by: HttpProxy | undefined, signal: AbortSignal) =>
    by === undefined ? tunnelled(by, signal) : exchange(url, request, await dialProxy(by, server, signal), signal, by);
  return withinLimits({ ...request, proxy }, async (signal) => {
    if (forwarderOf(url, proxy) === undefined) return tunnelled(proxy, signal);
    // Only GET and HEAD fall back to a direct connection. The proxy may already have forwarded the request, so
    // repeating it must be harmless.
    const isSafe = ['GET', 'HEAD'].includes(request.method ?? 'GET');
    return isSafe ? withDirectFallback(proxy, server, forwarded, signal) : forwarded(proxy, signal);
  });
}

/**
 * Sends one request over a connection or a pool, and reads the response.
 *
 * @param forwarder the proxy at the other end of the connection, if that is not the server
 */
async function exchange(
  url: URL,
  request: HttpRequest,
  connection: ConnectionPool | Socket,
  signal: AbortSignal,
  forwarder?: HttpProxy,
): Promise<HttpResponse> {
  const { method, body, maxBytes, isLenient = false } = request;
  const headers = {
    host: url.host,
    'user-agent': 'muster',
    ...(body === undefined ? {} : { 'content-length': Buffer.byteLength(body) }),
    ...(forwarder?.authorization === undefined ? {} : { 'proxy-authorization': forwarder.authorization }),
    ...request.headers,
  };
  const { path: ownPath, auth } = urlToHttpOptions(url);
  const path = forwarder === undefined ? ownPath : `${url.origin}${ownPath}`;
  const asked = rawRequest(connection, { method, path, auth, headers, signal });
  const step = (): DialStep | undefined =>
    connection instanceof ConnectionPool && !asked.socket
      ? connection.step
      : { kind: 'response', hop: forwarder && 'proxy' };
  let bytesBefore: number | undefined;
  asked.on('socket', ({ bytesRead }) => (bytesBefore = bytesRead));
  const statusDespite = isLenient && !(connection instanceof ConnectionPool) ? lenientStatus(connection) : undefined;
  const receive = async (): Promise<HttpResponse> => {
    // The body is passed as bytes, so that Node.js always writes the headers in Latin-1. With a string body, it would
    // write them in UTF-8.
    asked.end(body === undefined ? undefined : Buffer.from(body));
    const response = await responseTo(asked, signal).catch((error: unknown) => {
      const status = statusDespite?.(error);
      if (status !== undefined) return status;
      if (asked.reusedSocket && asked.socket?.bytesRead === bytesBefore && !signal.aborted)
        throw new StaleConnection('the connection was closed', { cause: error });
      throw forwarder === undefined ? error : proxyFailure(error, forwarder, addressOf(url), true);
    });
    if (typeof response === 'number') return { status: response, statusText: '', headers: {}, body: undefined };
    if (forwarder !== undefined && isFromProxy(response)) throw new ProxyRefusal(forwarder, addressOf(url), response);
    const { statusCode: status = 0, statusMessage: statusText = '' } = response;
    return { status, statusText, headers: response.headers, body: await readBody(response, maxBytes) };
  };
  try {
    return await namingStalls(signal, step, receive);
  } finally {
    // Close the connection. This has no effect if the connection has already returned to its pool.
    asked.destroy();
  }
}

/**
 * Records the first 16 KiB of a response, so that its status can be read even if Node.js refuses its headers. Node.js
 * refuses some headers that Go and browsers accept, even with `insecureHTTPParser`. They do no harm on a connection
 * that is used once and only for the status.
 *
 * @returns a function that gets the error of the request, and returns the status if only the parser has objected
 */
export function lenientStatus(socket: Socket): (error: unknown) => number | undefined {
  let start = '';
  socket.on('data', (chunk: Buffer) => (start += chunk.toString('latin1', 0, 16_384 - start.length)));
  return (error) => {
    const [, status] = FINAL_STATUS.exec(start) ?? [];
    return status !== undefined && connectionFailure(error, false) === 'not_http' ? Number(status) : undefined;
  };
}

/**
 * Returns the proxy if it is to forward the request itself, without a tunnel. As in curl and Go, that applies to
 * `http:` URLs through an HTTP proxy, because most proxies allow `CONNECT` only to port 443.
 */
export function forwarderOf(url: URL, proxy: HttpProxy | undefined): HttpProxy | undefined {
  return url.protocol === 'http:' && proxy?.socks === undefined && proxy?.target === undefined ? proxy : undefined;
}

/**
 * Guesses whether a response comes from the proxy and not from the server, which HTTP does not indicate. Proxies send
 * their errors as HTML pages, and the APIs that Muster calls do not.
 */
function isFromProxy({ statusCode = 0, headers }: IncomingMessage): boolean {
  return statusCode === 407 || (PROXY_STATUSES.has(statusCode) && /^text\/html/i.test(headers['content-type'] ?? ''));
}

/**
 * `fetch` for the libraries that talk to an identity provider.
 *
 * @param tls default: trusts the authorities of the system
 */
export async function boundedFetch(
  url: string,
  init: Pick<RequestInit, 'method' | 'headers' | 'signal'> & { readonly body?: unknown } = {},
  tls?: Route['tls'],
): Promise<Response> {
  const { method, headers, body, signal } = init;
  try {
    const response = await sendRequest(
      new URL(url),
      {
        method,
        headers: Object.fromEntries(new Headers(headers)),
        body: typeof body === 'string' || body instanceof URLSearchParams ? body.toString() : undefined,
        maxBytes: MAX_FETCHED_BYTES,
        timeoutMs: FETCH_TIMEOUT_MS,
        signal: signal ?? undefined,
      },
      { tls },
    );
    if (response.body === undefined) throw new Error(`its response is larger than ${MAX_FETCHED_BYTES >> 20} MiB`);
    const fields = Object.entries(response.headers).map(([name, value]): [string, string] => [name, String(value)]);
    return new Response(response.body.length === 0 ? null : response.body, { ...response, headers: fields });
  } catch (error) {
    // The error is a TypeError, because openid-client hides the message of any other class.
    throw new TypeError(failureReason(error, url, tls?.ca !== undefined), { cause: error });
  }
}

/** Waits for the status and headers of a response. `signal` must be the signal with which the request was made. */
export async function responseTo(asked: ClientRequest, signal: AbortSignal): Promise<IncomingMessage> {
  return new Promise((resolve, reject) => {
    const fail = (error: Error): void => reject(Object.assign(error, { bytesRead: asked.socket?.bytesRead }));
    asked.on('response', resolve).on('error', fail);
    asked.on('socket', (socket) => limitInterimBytes(asked, socket));
    asked.on('upgrade', (_response, socket) => {
      socket.destroy();
      fail(Object.assign(new Error('it has switched protocols'), { code: 'ECONNRESET' }));
    });
    // Listen to the signal directly, because a request that still waits for a pooled connection does not report an
    // abort.
    signal.addEventListener('abort', () => reject(signal.reason));
  });
}

function limitInterimBytes(asked: ClientRequest, socket: Socket): void {
  let bytes = 0;
  let hasStatus = false;
  // This listener runs after the parser's, which may have found the status in the same chunk.
  const count = (chunk: Buffer): void => {
    bytes += chunk.length;
    if (hasStatus) socket.off('data', count);
    else if (bytes >= MAX_BYTES_BEFORE_STATUS)
      asked.destroy(Object.assign(new Error('no final status'), { code: NO_FINAL_STATUS }));
  };
  asked.on('response', () => (hasStatus = true));
  socket.on('data', count);
}

/** Reads the body of a response. Returns undefined if it has more than `maxBytes` after decompression. */
export async function readBody(response: IncomingMessage, maxBytes: number): Promise<Buffer | undefined> {
  if (maxBytes === 0) return undefined;
  const isCompressed = response.headers['content-encoding'] === 'gzip';
  // An error of either stream ends the loop.
  const body: Readable = isCompressed ? pipeline(response, createGunzip(), () => undefined) : response;
  return bytesOf(body, maxBytes);
}

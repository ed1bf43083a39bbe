import type { IncomingMessage } from 'node:http';
import { dialUrl, type TlsOptions } from '../../../platform/net/dial.ts';
import { connectionFailure } from '../../../platform/net/failure-reason.ts';
import { lenientStatus, responseTo } from '../../../platform/net/http-client.ts';
import { namingStalls } from '../../../platform/net/limits.ts';
import { rawRequest } from '../../../platform/net/raw-http.ts';

/** The suffix of the error code when a TLS server accepts none of the ALPN protocols that the client has offered. */
export const NO_PROTOCOL = '_NO_APPLICATION_PROTOCOL';
const MAX_BODY_BYTES = 64 << 10;
const MAX_BODY_MS = 1_000;

interface StatusOptions {
  readonly host: string;
  readonly extraHeaders?: Readonly<Record<string, string>> | undefined;
  /** The TLS options, which are used only for `https:`. */
  readonly tls: TlsOptions;
  readonly signal: AbortSignal;
}

/**
 * Requests a URL, and returns the status as soon as it arrives. So no body can change or delay the result.
 *
 * @throws {Error} as `dial` does, also if the connection breaks or the response is not HTTP
 */
export async function askHttpStatus(url: URL, options: StatusOptions): Promise<number> {
  const status = requestStatus(url, options);
  const isSuspect = await status.then(
    (code) => code === 403,
    (error) => connectionFailure(error, false) === 'not_http',
  );
  if (isSuspect && url.protocol === 'https:') {
    // A server that speaks only HTTP/2 responds with 403 or with something that is not HTTP/1. Confirm that with a TLS
    // handshake that offers only HTTP/1.1, which such a server rejects. The first request does not make this offer,
    // because some working servers would reject it too.
    const tls = { ...options.tls, ALPNProtocols: ['http/1.1'] };
    const offer = await dialUrl(url, { isDirect: true, tls, signal: options.signal }).then(
      (socket) => void socket.destroy(),
      (error: NodeJS.ErrnoException) => error,
    );
    if (offer?.code?.endsWith(NO_PROTOCOL)) throw offer;
  }
  return status;
}

async function requestStatus(url: URL, { host, extraHeaders, tls, signal }: StatusOptions): Promise<number> {
  const socket = await dialUrl(url, { isDirect: true, tls, signal });
  const statusDespite = lenientStatus(socket);
  try {
    const headers = { host, 'user-agent': 'muster', accept: '*/*', ...extraHeaders };
    const asked = rawRequest(socket, { path: url.pathname + url.search, headers }).end();
    const response = await namingStalls(
      signal,
      () => ({ kind: 'response' }),
      async () => responseTo(asked, signal),
    );
    discardBody(response, () => void socket.destroy());
    return response.statusCode ?? 0;
  } catch (error) {
    socket.destroy();
    const status = statusDespite(error);
    if (status === undefined) throw error;
    return status;
  }
}

/**
 * Reads and discards the body, within limits of size and time, before closing the connection. A server that is cut off
 * while it writes would log a broken pipe for every check.
 */
function discardBody(response: IncomingMessage, hangUp: () => void): void {
  const timer = setTimeout(hangUp, MAX_BODY_MS).unref();
  let bytes = 0;
  response.on('data', (chunk: Buffer) => {
    bytes += chunk.length;
    if (bytes > MAX_BODY_BYTES) hangUp();
  });
  response.on('error', hangUp).on('close', () => {
    clearTimeout(timer);
    hangUp();
  });
}

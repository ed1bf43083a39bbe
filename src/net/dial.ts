/**
 * The only place that opens connections; the lint rules refuse it anywhere else. Whatever decides the way to a server belongs here, so that
 * it holds for all clients. `failureReason` puts the errors of this module into words.
 */
import { once } from 'node:events';
import { connect, isIP, type LookupFunction, type Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { type ConnectionOptions, connect as connectTls, type TLSSocket } from 'node:tls';
import { addressOf, type HostPort } from './address.ts';
import { usableProxyFor, withDirectFallback } from './direct-fallback.ts';
import { inTlsHandshake } from './failure-reason.ts';
import { KEEP_ALIVE_MS } from './keep-alive.ts';
import { Overdue, withinLimits } from './limits.ts';
import { forwardProxyOf, type HttpProxy } from './proxy.ts';
import { connectHandshake, proxyFailure, socksHandshake } from './proxy-handshake.ts';
import { trustedAuthorities, trustingContext } from './system-authorities.ts';

export { addressOf, type HttpProxy, Overdue, withinLimits };

const TCP = { autoSelectFamily: true, noDelay: true, keepAlive: true } as const;

/**
 * An absent option has the default of Node.js, with two exceptions: `servername` is the host, unless that is an IP address, and without `ca`
 * the authorities of the system are trusted too.
 */
export type TlsOptions = Omit<ConnectionOptions, 'host' | 'port' | 'path' | 'socket' | 'lookup' | 'timeout'>;

/** How a server is reached. */
export interface Route {
  /** Absent: plaintext. */
  readonly tls?: TlsOptions | undefined;
  /** Default for a URL: the proxy that the environment names for it. */
  readonly proxy?: HttpProxy | undefined;
  /** Ignores the proxies of the environment. */
  readonly isDirect?: boolean | undefined;
  /** A Unix socket to connect to, in place of the address. */
  readonly socketPath?: string | undefined;
  /** Resolves the name of the first hop. It is asked for all addresses, which are tried in turn. Default: the resolver of the system. */
  readonly lookup?: LookupFunction | undefined;
  /** Idle time until TCP keepalive probes the first hop. Default: {@link KEEP_ALIVE_MS}. */
  readonly keepAliveMs?: number | undefined;
}

/** Both limits cover all steps up to the end of the TLS handshake, and have no effect on the connection afterwards. */
export interface DialOptions extends Route {
  readonly timeoutMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
}

/**
 * Connects to a server. The socket has TCP keepalive on and Nagle's algorithm off, and an error on it ends no process. After a failure
 * nothing stays open.
 *
 * @throws {Overdue | ProxyError | Error} the reason of `signal`, or an error of the system or of OpenSSL with its `code`
 */
export async function dial(address: HostPort, options: DialOptions = {}): Promise<Socket> {
  const run = async (proxy: HttpProxy | undefined, signal: AbortSignal) => open(address, { ...options, proxy }, signal);
  return withinLimits(options, async (signal) => withDirectFallback(options.proxy, address, run, signal));
}

/** Connects to the server of an `http:` or `https:` URL, as {@link dial} does. `tls` is ignored for `http:`. */
export async function dialUrl(url: URL, options: DialOptions = {}): Promise<Socket> {
  const tls = url.protocol === 'https:' ? (options.tls ?? {}) : undefined;
  return dial(addressOf(url), { ...options, tls, proxy: proxyOn(options, url) });
}

/** Connects to an HTTP proxy, for a request that it is to forward to `server`. */
export async function dialProxy(proxy: HttpProxy, server: HostPort, signal: AbortSignal): Promise<Socket> {
  return open(proxy.address, { tls: proxy.tls, proxy: proxy.via }, signal).catch((error: unknown) => {
    throw proxyFailure(error, proxy, server);
  });
}

/**
 * The proxy that a route to a URL takes.
 *
 * @throws {ProxyError} if an environment variable is not valid
 */
export function proxyOn({ proxy, isDirect, socketPath }: Route, url: URL): HttpProxy | undefined {
  if (socketPath !== undefined) return undefined;
  return proxy ?? (isDirect === true ? undefined : usableProxyFor(url, addressOf(url)));
}

/** The name that a TLS client asks for. An IP address is none, and it has no final dot (RFC 6066, section 3). */
export function serverNameOf(host: string): string {
  return isIP(host) === 0 ? host.replace(/\.$/, '') : '';
}

/** Begins a TLS handshake on a connection, for a client that puts a stream of its own beneath TLS or follows the handshake. */
export function startTls(connection: Duplex, host: string, options: TlsOptions): TLSSocket {
  try {
    const servername = options.servername ?? serverNameOf(host);
    return connectTls({ ...options, ...defaultTrust(options), host, servername, socket: connection });
  } catch (error) {
    // A key or certificate that OpenSSL cannot read.
    connection.destroy();
    throw error;
  }
}

function defaultTrust({ ca, secureContext, rejectUnauthorized, cert, pfx }: TlsOptions): TlsOptions {
  if (ca !== undefined || secureContext !== undefined || rejectUnauthorized === false) return {};
  if (cert === undefined && pfx === undefined) return { secureContext: trustingContext() };
  return { ca: trustedAuthorities(), allowPartialTrustChain: true };
}

async function ready(socket: Socket, event: 'connect' | 'secureConnect', signal: AbortSignal): Promise<Socket> {
  socket.on('error', () => undefined);
  try {
    await once(socket, event, { signal });
    return socket;
  } catch (error) {
    socket.destroy();
    throw error;
  }
}

async function open(address: HostPort, route: Route, signal: AbortSignal): Promise<Socket> {
  const { tls, socketPath, lookup, keepAliveMs = KEEP_ALIVE_MS } = route;
  const proxy = socketPath === undefined ? route.proxy : undefined;
  const place = socketPath === undefined ? address : { path: socketPath };
  const socket = await (proxy === undefined
    ? ready(
        connect({ ...place, ...(lookup && { lookup }), ...TCP, keepAliveInitialDelay: keepAliveMs }),
        'connect',
        signal,
      )
    : tunnel(proxy, address, route, signal));
  if (tls === undefined) return socket;
  return ready(startTls(socket, address.host, tls), 'secureConnect', signal).catch((error: Error) => {
    throw inTlsHandshake(error, forwardProxyOf(proxy));
  });
}

async function tunnel(
  proxy: HttpProxy,
  server: HostPort,
  { lookup, keepAliveMs }: Route,
  signal: AbortSignal,
): Promise<Socket> {
  let socket: Socket | undefined;
  try {
    socket = await open(proxy.address, { tls: proxy.tls, proxy: proxy.via, lookup, keepAliveMs }, signal);
    await (proxy.socks === undefined ? connectHandshake : socksHandshake)(socket, proxy, server, signal);
    return socket;
  } catch (error) {
    socket?.destroy();
    throw proxyFailure(error, proxy, server, socket !== undefined);
  }
}

/**
 * Opens Muster's outgoing connections. Lint rules keep other modules from connecting on their own, so that the handling
 * of proxies, DNS and TLS is the same for all clients. `failureReason` puts the errors of this module into words.
 */
import type { X509Certificate } from 'node:crypto';
import dns, { type LookupAddress } from 'node:dns';
import { once } from 'node:events';
import { connect, isIP, type LookupFunction, type Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { type ConnectionOptions, connect as connectTls, type TLSSocket } from 'node:tls';
import { callbackify } from 'node:util';
import { err, ok } from '../../base/result.ts';
import { addressOf, type HostPort } from './address.ts';
import type { DialStep } from './dial-step.ts';
import { usableProxyFor, withDirectFallback } from './direct-fallback.ts';
import { beforeCertificate, inTlsHandshake } from './failure-reason.ts';
import { KEEP_ALIVE_MS } from './keep-alive.ts';
import { namingStalls, Overdue, withinLimits } from './limits.ts';
import { sharedLookups } from './lookups.ts';
import { hasPeerCertificate, peerCertificateOf } from './peer-certificate.ts';
import { forwardProxyOf, type HttpProxy } from './proxy.ts';
import { connectHandshake, proxyFailure, socksHandshake } from './proxy-handshake.ts';
import { staggered } from './staggered.ts';
import { trustedAuthorities, trustingContext } from './system-authorities.ts';

export { addressOf, type HttpProxy, Overdue, withinLimits };

const TCP = { noDelay: true, keepAlive: true } as const;
/**
 * How long one address of a host name is tried before an attempt at the next address starts in parallel (RFC 8305,
 * section 5).
 */
const NEXT_ADDRESS_MS = 250;
/** The most addresses of a name that are tried. */
const MAX_ADDRESSES = 32;
/** The options that `node:net` uses for its own lookups. */
const LOOKUP = { all: true, hints: process.platform === 'win32' ? 0 : dns.ADDRCONFIG } as const;
/**
 * The errors which mean that this host cannot use an address at all, for example because it has no IPv6. They say
 * nothing about the server.
 */
const UNUSABLE: ReadonlySet<unknown> = new Set(['ENETUNREACH', 'EADDRNOTAVAIL', 'EAFNOSUPPORT']);

const lookUpUsable = sharedLookups(async (name) => resolveName(name, dns.lookup));
const systemLookup: LookupFunction = callbackify(async (name: string, _options: object) => [
  ...(await lookUpUsable(name)),
]);

/**
 * The TLS options of a connection. They have the defaults of Node.js, with these exceptions: `servername` is the host,
 * unless that is an IP address. Without `ca`, the system's authorities are trusted too. As in Go and curl, a trusted
 * intermediate authority is enough without its root.
 */
export type TlsOptions = Omit<ConnectionOptions, 'host' | 'port' | 'path' | 'socket' | 'lookup' | 'timeout'> & {
  /**
   * Decides whether to accept a server's expired certificate, and replaces all other checks of that certificate. By
   * default, an expired certificate is refused.
   */
  readonly acceptsExpired?: ((certificate: X509Certificate) => boolean) | undefined;
  /**
   * Is called with the server's certificate after the TLS handshake, even if verification is off. It may throw to
   * refuse the certificate.
   */
  readonly inspect?: (certificate: X509Certificate, socket: TLSSocket) => void;
};

/** How a server is reached. */
export interface Route {
  /** If this is absent, the connection is in plaintext. */
  readonly tls?: TlsOptions | undefined;
  /** The proxy to connect through. For a URL, the default is the proxy that the environment names. */
  readonly proxy?: HttpProxy | undefined;
  /** Ignores the proxies of the environment. */
  readonly isDirect?: boolean | undefined;
  /** A Unix socket to connect to, in place of the address. */
  readonly socketPath?: string | undefined;
  /**
   * Resolves the name of the proxy or, without a proxy, of the server. It is asked for all addresses, which are then
   * raced. Default: the resolver of the system.
   */
  readonly lookup?: LookupFunction | undefined;
  /** Idle time until TCP keepalive probes the first hop. Default: {@link KEEP_ALIVE_MS}. */
  readonly keepAliveMs?: number | undefined;
  /** Called at the start of each step. */
  readonly onStep?: ((step: DialStep) => void) | undefined;
}

/**
 * A route with a time limit and an abort signal. Both cover all steps up to the end of the TLS handshake, and have no
 * effect on the connection afterwards.
 */
export interface DialOptions extends Route {
  readonly timeoutMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
}

/**
 * Connects to a server. The socket has TCP keepalive on and Nagle's algorithm off, and an error on it ends no process.
 * After a failure nothing stays open.
 *
 * @throws {Overdue | ProxyError | Error} the reason of `signal`, or an error of the system or of OpenSSL with its
 *   `code`
 */
export async function dial(address: HostPort, options: DialOptions = {}): Promise<Socket> {
  const run = async (proxy: HttpProxy | undefined, signal: AbortSignal) =>
    // Only the attempt on the requested route reports its steps. The direct fallback does not, so that a timeout names
    // the step at the proxy.
    proxy === options.proxy
      ? openNamingStalls(address, options, signal)
      : open(address, { ...options, proxy, onStep: undefined }, signal);
  return withinLimits(options, async (signal) => withDirectFallback(options.proxy, address, run, signal));
}

/** Connects to the server of an `http:` or `https:` URL, as {@link dial} does. `tls` is ignored for `http:`. */
export async function dialUrl(url: URL, options: DialOptions = {}): Promise<Socket> {
  const tls = url.protocol === 'https:' ? (options.tls ?? {}) : undefined;
  return dial(addressOf(url), { ...options, tls, proxy: proxyOn(options, url) });
}

/** Connects to an HTTP proxy, for a request that it is to forward to `server`. */
export async function dialProxy(proxy: HttpProxy, server: HostPort, signal: AbortSignal): Promise<Socket> {
  return openNamingStalls(proxy.address, { tls: proxy.tls, proxy: proxy.via }, signal, 'proxy').catch(
    (error: unknown) => {
      throw proxyFailure(error, proxy, server);
    },
  );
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

/**
 * Returns the server name (SNI) for a host. It is empty for an IP address, and has no final dot (RFC 6066, section 3).
 */
export function serverNameOf(host: string): string {
  return isIP(host) === 0 ? host.replace(/\.$/, '') : '';
}

/**
 * Starts a TLS handshake on an open connection. It is exported for clients that put their own stream beneath TLS, or
 * that observe the handshake.
 */
export function startTls(connection: Duplex, host: string, options: TlsOptions): TLSSocket {
  try {
    const servername = options.servername ?? serverNameOf(host);
    return connectTls({ ...options, ...defaultTrust(options), host, servername, socket: connection });
  } catch (error) {
    // `connectTls` throws at once if OpenSSL cannot read the key or the certificate.
    connection.destroy();
    throw error;
  }
}

function defaultTrust({ ca, secureContext, rejectUnauthorized, cert, pfx }: TlsOptions): TlsOptions {
  if (ca !== undefined) return { allowPartialTrustChain: true };
  if (secureContext !== undefined || rejectUnauthorized === false) return {};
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

async function openNamingStalls(
  address: HostPort,
  route: Route,
  signal: AbortSignal,
  hop?: DialStep['hop'],
): Promise<Socket> {
  let current: DialStep | undefined;
  const onStep = (step: DialStep): void => {
    current = step;
    route.onStep?.(step);
  };
  return namingStalls(
    signal,
    () => current,
    async () => open(address, { ...route, onStep }, signal, hop),
  );
}

/**
 * Connects directly or through a proxy, and completes the TLS handshake if the route has TLS.
 *
 * @param hop says that the address belongs to a proxy or a gateway, and not to the server
 */
async function open(address: HostPort, route: Route, signal: AbortSignal, hop?: DialStep['hop']): Promise<Socket> {
  const { tls, socketPath, onStep } = route;
  const proxy = socketPath === undefined ? route.proxy : undefined;
  const socket = await (proxy === undefined
    ? connectDirectly(address, route, signal, hop)
    : tunnel(proxy, address, route, signal));
  if (tls === undefined) return socket;
  onStep?.({ kind: 'tls', hop });
  return secured(socket, address.host, tls, signal).catch((error: Error) => {
    throw inTlsHandshake(error, forwardProxyOf(proxy));
  });
}

async function secured(connection: Socket, host: string, tls: TlsOptions, signal: AbortSignal): Promise<Socket> {
  const { acceptsExpired, inspect } = tls;
  // With `acceptsExpired`, the verification result is checked below instead, because Node.js calls no hook for a
  // certificate that OpenSSL refuses. No data is sent before that check.
  const socket = startTls(connection, host, acceptsExpired === undefined ? tls : { ...tls, rejectUnauthorized: false });
  // Node.js shows the certificate of a failed handshake only while it reports the error.
  const noteProgress = (error: Error): void => {
    if (!hasPeerCertificate(socket)) beforeCertificate(error);
  };
  await ready(socket.once('error', noteProgress), 'secureConnect', signal);
  socket.off('error', noteProgress);
  if (inspect === undefined && (acceptsExpired === undefined || socket.authorized)) return socket;
  const code = String(socket.authorizationError);
  try {
    const certificate = peerCertificateOf(socket);
    const isAccepted = acceptsExpired === undefined || socket.authorized;
    if (certificate === undefined || !(isAccepted || (code === 'CERT_HAS_EXPIRED' && acceptsExpired(certificate))))
      throw Object.assign(new Error(code), { code });
    inspect?.(certificate, socket);
    return socket;
  } catch (error) {
    socket.destroy();
    throw error;
  }
}

/**
 * Connects without a proxy, and races the addresses of a host name. The option `autoSelectFamily` of Node.js is
 * unsuitable, because it ends each attempt when the next one begins, and so can fail to reach a distant server.
 */
async function connectDirectly(
  { host, port }: HostPort,
  { socketPath, lookup = systemLookup, keepAliveMs = KEEP_ALIVE_MS, onStep }: Route,
  signal: AbortSignal,
  hop: DialStep['hop'],
): Promise<Socket> {
  const connectTo = async (place: HostPort | { readonly path: string }, cancelled: AbortSignal): Promise<Socket> =>
    ready(connect({ ...place, ...TCP, keepAliveInitialDelay: keepAliveMs }), 'connect', cancelled);
  if (socketPath !== undefined || isIP(host) !== 0) {
    onStep?.({ kind: 'connecting', hop });
    return connectTo(socketPath === undefined ? { host, port } : { path: socketPath }, signal);
  }
  onStep?.({ kind: 'resolving', hop });
  const addresses = alternating(await resolveName(host, lookup, signal));
  onStep?.({ kind: 'connecting', hop });
  const { winner, failures } = await staggered(
    addresses,
    async (ip, cancelled) => connectTo({ host: ip, port }, cancelled).then(ok, err<NodeJS.ErrnoException>),
    { headStartMs: NEXT_ADDRESS_MS, signal },
  );
  if (winner !== undefined) return winner.value;
  signal.throwIfAborted();
  const errors = addresses.flatMap((ip) => failures.get(ip) ?? []);
  throw errors.find(({ code }) => !UNUSABLE.has(code)) ?? errors[0] ?? new Error('the name has no address');
}

/**
 * Resolves a name to all its addresses. An abort rejects at once, but the lookup itself continues, because it cannot be
 * cancelled.
 */
async function resolveName(
  name: string,
  lookup: LookupFunction,
  signal?: AbortSignal,
): Promise<readonly LookupAddress[]> {
  signal?.throwIfAborted();
  return new Promise((resolve, reject) => {
    const cancel = (): void => reject(signal?.reason);
    signal?.addEventListener('abort', cancel);
    lookup(name, LOOKUP, (error, found) => {
      signal?.removeEventListener('abort', cancel);
      if (error) reject(error);
      else resolve(typeof found === 'string' ? [{ address: found, family: isIP(found) }] : found);
    });
  });
}

/**
 * Alternates between IPv6 and IPv4, beginning as the resolver does, so that a broken family costs one delay (RFC 8305,
 * section 4).
 */
function alternating(found: readonly LookupAddress[]): readonly string[] {
  const first = found.filter(({ family }) => family === found[0]?.family);
  const second = found.filter(({ family }) => family !== found[0]?.family);
  const ordered = found.flatMap((_, at) => [first[at], second[at]].flatMap((each) => each?.address ?? []));
  return [...new Set(ordered)].slice(0, MAX_ADDRESSES);
}

async function tunnel(
  proxy: HttpProxy,
  server: HostPort,
  { lookup, keepAliveMs, onStep }: Route,
  signal: AbortSignal,
): Promise<Socket> {
  const hop = proxy.target === undefined ? 'proxy' : 'gateway';
  let socket: Socket | undefined;
  try {
    socket = await open(proxy.address, { tls: proxy.tls, proxy: proxy.via, lookup, keepAliveMs, onStep }, signal, hop);
    onStep?.({ kind: 'tunnel', hop });
    await (proxy.socks === undefined ? connectHandshake : socksHandshake)(socket, proxy, server, signal);
    return socket;
  } catch (error) {
    socket?.destroy();
    throw proxyFailure(error, proxy, server, socket !== undefined);
  }
}

import { lookup, resolveSrv } from 'node:dns/promises';
import { isIP, type LookupFunction } from 'node:net';
import { callbackify } from 'node:util';
import pLimit from 'p-limit';
import { formatHostPort, type HostPort, parseHostPort } from '../../platform/net/address.ts';
import { Overdue } from '../../platform/net/limits.ts';
import { sharedLookups } from '../../platform/net/lookups.ts';
import { endpointOf, formatPeerAddress, type PeerAddress } from './peer-address.ts';
import { searchDomains, searchSettings } from './search-domains.ts';

/** Addresses taken from one target, at most. */
const MAX_ADDRESSES = 256;
/** DNS timeout for one target. */
const RESOLVE_TIMEOUT_MS = 5_000;

/**
 * Concurrent DNS lookups. Each blocks one of libuv's four threads while the name server is silent, and file I/O needs a
 * free one.
 */
const lookups = pLimit(2);
/** The most names that may wait for a lookup. */
const MAX_WAITING = 64;
const lookUpAll = sharedLookups(async (name) => lookups(async () => lookup(name, { all: true })), MAX_WAITING);

/** The DNS queries that a node makes. */
export interface Dns {
  /** All A and AAAA records of a name, and its entries in the hosts file. */
  lookup(name: string): Promise<readonly string[]>;
  /** The SRV records of a service. */
  srv(name: string): Promise<readonly { readonly name: string; readonly port: number }[]>;
}

/** The resolver of this host. */
export const systemDns: Dns = {
  lookup: async (name) => (await lookUpAll(name)).map(({ address }) => address),
  srv: async (name) => searchDomains(name, await searchSettings(), resolveSrv),
};

/** The `lookup` function for the dialer. It always returns all addresses of a name, as the dialer expects. */
export const lookUp: LookupFunction = callbackify(async (name: string, _options: object) => [
  ...(await lookUpAll(name)),
]);

export interface ResolveOptions {
  /** Default: {@link systemDns}. */
  readonly dns?: Dns | undefined;
  /**
   * Whether connections go through a proxy. Host names are then left for the proxy to resolve, but SRV records are
   * still looked up locally.
   */
  readonly isProxied?: boolean;
  /** Whether a known member advertises this `host:port`. */
  readonly isAdvertised?: (address: string) => boolean;
}

/**
 * Resolves a bootstrap target: `host:port`, `dns://name:port` or `dns+srv://_service._proto.name`. Nothing is cached,
 * so changes in DNS take effect.
 *
 * @returns distinct addresses for `parsePeerAddress`. A known member gets the address that it advertises
 * @throws {Overdue | Error} from DNS when no name can be resolved
 */
export async function resolveTarget(target: string, options: ResolveOptions = {}): Promise<readonly string[]> {
  // A lookup cannot be aborted, so it keeps running after the timeout, and its result is ignored.
  return new Promise((resolve, reject) => {
    const giveUp = (): void => reject(new Overdue(RESOLVE_TIMEOUT_MS).stalledIn({ kind: 'resolving' }));
    const timer = setTimeout(giveUp, RESOLVE_TIMEOUT_MS).unref();
    void addressesOf(target, options)
      .then(resolve, reject)
      .finally(() => clearTimeout(timer));
  });
}

async function addressesOf(target: string, options: ResolveOptions): Promise<readonly string[]> {
  const { dns = systemDns, isProxied = false, isAdvertised = () => false } = options;
  const found = await Promise.allSettled(
    (await placesOf(target, dns)).map(async (place): Promise<readonly PeerAddress[]> => {
      if (isProxied || isIP(place.host) !== 0 || isAdvertised(formatHostPort(place))) return [{ place }];
      return (await dns.lookup(place.host)).map((ip) => ({ place, ip }));
    }),
  );
  const addresses = found.flatMap((outcome) => (outcome.status === 'fulfilled' ? outcome.value : []));
  const failed = found.find((outcome) => outcome.status === 'rejected');
  if (addresses.length === 0 && failed !== undefined) throw failed.reason;
  // If a target has several IP addresses and a known member advertises one, use the plain `ip:port`. That is the case
  // for the pods of a headless Service, which then need no extra handshake each. A single IP address keeps its name,
  // because it may belong to a router whose default backend is another node.
  const endpoints = new Set(addresses.map((address) => formatHostPort(endpointOf(address))));
  const texts = addresses.map((address) => {
    const endpoint = formatHostPort(endpointOf(address));
    return endpoints.size > 1 && isAdvertised(endpoint) ? endpoint : formatPeerAddress(address);
  });
  return [...new Set(texts)].slice(0, MAX_ADDRESSES);
}

async function placesOf(target: string, dns: Dns): Promise<readonly HostPort[]> {
  const service = /^dns\+srv:\/\/(.+)$/.exec(target)?.[1];
  const texts =
    service === undefined
      ? [target.replace(/^dns:\/\//, '')]
      : (await dns.srv(service)).map(({ name, port }) => formatHostPort({ host: name, port }));
  return texts.flatMap((text) => parseHostPort(text) ?? []);
}

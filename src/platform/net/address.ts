import { isIPv4, isIPv6 } from 'node:net';
import { isPort } from '../../base/metadata.ts';
import { err, ok, type Result } from '../../base/result.ts';

/**
 * An address to listen on or to connect to. `host` is an IPv4 address, an IPv6 address without brackets, or a DNS name.
 */
export interface HostPort {
  readonly host: string;
  /** 0 to 65535. Port 0 means any free port. */
  readonly port: number;
}

const LABEL = '[a-z0-9_](?:[a-z0-9_-]{0,61}[a-z0-9_])?';
const NAME = new RegExp(`^${LABEL}(?:\\.${LABEL})*\\.?$`);

/**
 * Whether lower-case text may be a DNS name. Underscores are allowed because container networks use them. A name whose
 * last label is a number is refused: it is probably a mistyped IPv4 address.
 */
function isDnsName(text: string): boolean {
  return text.length <= 253 && NAME.test(text) && !/(?:^|\.)\d+\.?$/.test(text);
}

/**
 * Parses `host:port`. The host is normalized (lower case, shortest form of IPv6), so that equal addresses are equal
 * strings.
 *
 * @returns undefined when the text is not a valid address
 */
export function parseHostPort(text: string): HostPort | undefined {
  const parts = /^(?:\[([0-9a-f:.]+)\]|([^[\]:]+)):(\d{1,5})$/i.exec(text);
  const port = Number(parts?.[3]);
  if (parts === null || port > 65_535) return undefined;
  const [, six, other] = parts;
  if (six !== undefined) return isIPv6(six) ? { host: shortIPv6(six), port } : undefined;
  const host = (other ?? '').toLowerCase();
  return isIPv4(host) || isDnsName(host) ? { host, port } : undefined;
}

/** Parses an address to listen on. As in Go, `:port` means all addresses of both families. */
export function parseBind(text: string): HostPort | undefined {
  return parseHostPort(text.startsWith(':') ? `[::]${text}` : text);
}

/** Adds the default port of gossip to a host. IPv6 needs its brackets, because `::1:7946` could be meant either way. */
export function withGossipPort(target: string): string {
  const completed = `${target}:7946`;
  return parseHostPort(completed) === undefined ? target : completed;
}

/** Formats `host:port`, with an IPv6 address in brackets. */
export function formatHostPort({ host, port }: HostPort): string {
  return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`;
}

/** Host and port of an `http:` or `https:` URL. */
export function addressOf({ protocol, hostname, port }: URL): HostPort {
  return { host: hostname.replaceAll(/[[\]]/g, ''), port: Number(port || (protocol === 'https:' ? 443 : 80)) };
}

/** Whether a host is the wildcard address, which a server can listen on but no client can connect to. */
export function isUnspecified(host: string): boolean {
  return host === '0.0.0.0' || host === '::';
}

/** Whether a host is reachable from this machine only: 127.0.0.0/8, `::1` or `localhost`. */
export function isLoopback(host: string): boolean {
  return /^(?:127(?:\.\d{1,3}){3}|::1|(?:.+\.)?localhost\.?)$/.test(host.replace(/^::ffff:/, ''));
}

function shortIPv6(address: string): string {
  return new URL(`http://[${address}]/`).hostname.slice(1, -1);
}

/**
 * Parses a bootstrap address: `host:port`, `dns://name:port` or `dns+srv://_service._proto.name`.
 *
 * @returns the address in lower case, or an error message that continues the name of the setting
 */
export function parseTarget(text: string): Result<string, string> {
  const [, scheme = '', rest = text] = /^([a-z+]+):\/\/(.*)$/i.exec(text) ?? [];
  if (scheme.toLowerCase() === 'dns+srv') {
    const name = rest.toLowerCase();
    if (/^_[a-z0-9-]+\._[a-z0-9-]+\.[^.]/.test(name) && isDnsName(name)) return ok(`dns+srv://${name}`);
    return err('must be dns+srv://_SERVICE._PROTO.NAME, such as dns+srv://_gossip._tcp.example.com');
  }
  const place = parseHostPort(rest);
  const isValid = place !== undefined && isPort(place.port);
  if (scheme.toLowerCase() === 'dns') {
    if (isValid && isDnsName(place.host)) return ok(`dns://${formatHostPort(place)}`);
    return err('must be dns://NAME:PORT with a DNS name and a port from 1 to 65535');
  }
  if (scheme === '' && isValid) return ok(formatHostPort(place));
  return err('must be HOST:PORT, dns://NAME:PORT or dns+srv://_SERVICE._PROTO.NAME with a port from 1 to 65535');
}

/** Returns the same text for URLs that differ only in the case of the host, a default port or a final slash. */
export function comparableUrl(url: string): string {
  return (URL.parse(url)?.href ?? url).replace(/\/$/, '');
}

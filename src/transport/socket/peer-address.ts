/**
 * The addresses that a node dials: `host:port` as members advertise it, or `name@ip:port` for a bootstrap name at one
 * of its addresses. The name stays in it because an SNI router has one IP address for many nodes. The core and the pool
 * treat an address as an opaque key, and the second form is never sent to a peer.
 */
import { formatHostPort, type HostPort, parseHostPort } from '../../platform/net/address.ts';

export interface PeerAddress {
  /** The host and port as they are given to TLS, `:authority` and a proxy. */
  readonly place: HostPort;
  /** The IP address to connect to, if the name was resolved already. */
  readonly ip?: string | undefined;
}

export function formatPeerAddress(address: PeerAddress): string {
  const endpoint = formatHostPort(endpointOf(address));
  return address.ip === undefined ? endpoint : `${address.place.host}@${endpoint}`;
}

/** @returns undefined when the text is not a valid address */
export function parsePeerAddress(text: string): PeerAddress | undefined {
  const at = text.indexOf('@');
  const endpoint = parseHostPort(text.slice(at + 1));
  if (endpoint === undefined) return undefined;
  return at < 0 ? { place: endpoint } : { place: { host: text.slice(0, at), port: endpoint.port }, ip: endpoint.host };
}

/** Where the connection goes. */
export function endpointOf({ place, ip = place.host }: PeerAddress): HostPort {
  return { host: ip, port: place.port };
}

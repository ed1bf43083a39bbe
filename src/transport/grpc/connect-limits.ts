import { isIP } from 'node:net';
import { LRUCache } from 'lru-cache';
import type { Millis } from '../../base/brands.ts';
import { entriesUpTo } from '../../base/cache-limit.ts';
import { type HostPort, isLoopback } from '../../platform/net/address.ts';

/** The most connections to one host that may be opening or have failed recently. */
const BURST = 16;
/**
 * Time after which one failed connection is forgotten. So a node sends one attempt per interval to a host that never
 * answers.
 */
const FORGOTTEN_AFTER_MS = 2_000;
/** How long the node does not connect to a peer after a protocol violation. */
const AVOIDED_FOR_MS = 30_000;
/** How many addresses that have responded are remembered, which is as many as a mesh can have members. */
const MAX_ANSWERED = 10_000;

/**
 * The key under which all DNS names that have not responded share one limit, since each of them costs a query to the
 * same name server. Names that the operator has configured are exempt.
 */
const NAMES = 'names';

interface Host {
  /** Connections that count towards the limit. */
  used: number;
  /** Start of the current interval in which one connection is forgotten, monotonic ms. */
  since: number;
}

/**
 * Limits the connections that a node opens. Members announce their own addresses, which may belong to any host: without
 * limits a mesh could be made to flood a host, scan its ports or query its name servers. An address at which a member
 * has responded is exempt until it violates the protocol, so that invented members cannot keep a node from reaching
 * real ones.
 *
 * On loopback each port has its own limit, because many nodes may run there and no other host is affected. Each name
 * that the operator has configured also has its own limit, so that a name that is down cannot use up the attempts of
 * other names behind the same SNI router or proxy.
 */
export class ConnectLimits {
  readonly #monotonic: () => Millis;
  readonly #isConfigured: (address: string) => boolean;
  /** The recent connection attempts of each host, with the least recently used host first. */
  readonly #hosts = new Map<string, Host>();
  readonly #answered = new LRUCache<string, true>(entriesUpTo(MAX_ANSWERED));
  /**
   * For each address that has violated the protocol, the monotonic time in ms at which it may be dialled again. The
   * earliest time comes first.
   */
  readonly #avoided = new Map<string, number>();

  /** @param isConfigured whether an address is from a bootstrap target of the operator, and not from a member */
  constructor(monotonic: () => Millis, isConfigured: (address: string) => boolean = () => false) {
    this.#monotonic = monotonic;
    this.#isConfigured = isConfigured;
  }

  /** Returns whether a connection may be opened now, and counts it. */
  admit(address: string, place: HostPort): boolean {
    const now = this.#monotonic();
    for (const [avoided, until] of this.#avoided) {
      if (until > now) break;
      this.#avoided.delete(avoided);
    }
    if (this.#avoided.has(address)) return false;
    if (this.#answered.has(address)) return true;
    const key = this.#keyOf(address, place);
    const host = this.#refreshed(key, now);
    if (host.used >= BURST) return false;
    host.used += 1;
    return true;
  }

  /** Called when the peer has answered over an admitted connection. */
  answered(address: string, place: HostPort): void {
    if (!this.#answered.has(address)) {
      const host = this.#hosts.get(this.#keyOf(address, place));
      if (host !== undefined) host.used = Math.max(0, host.used - 1);
    }
    this.#answered.set(address, true);
  }

  /** Called after a protocol violation by the peer. */
  avoid(address: string): void {
    this.#answered.delete(address);
    this.#avoided.delete(address);
    this.#avoided.set(address, this.#monotonic() + AVOIDED_FOR_MS);
  }

  /** Returns a host with its current count, and removes hosts whose count has fallen to 0. */
  #refreshed(key: string, now: number): Host {
    const host = this.#hosts.get(key) ?? { used: 0, since: now };
    this.#hosts.delete(key);
    this.#hosts.set(key, host);
    const forgotten = Math.floor((now - host.since) / FORGOTTEN_AFTER_MS);
    host.used = Math.max(0, host.used - forgotten);
    host.since = host.used === 0 ? now : host.since + forgotten * FORGOTTEN_AFTER_MS;
    for (const [other, { used, since }] of this.#hosts) {
      if (other === key || now - since < used * FORGOTTEN_AFTER_MS) break;
      this.#hosts.delete(other);
    }
    return host;
  }

  #keyOf(address: string, { host }: HostPort): string {
    if (isLoopback(host)) return address;
    if (this.#isConfigured(address)) return address.slice(0, address.lastIndexOf(':'));
    return isIP(host) === 0 ? NAMES : host;
  }
}

import type { Socket } from 'node:net';
import { LRUCache } from 'lru-cache';
import { everySecond } from '../timers/every-second.ts';
import { subscriberOf } from './client-network.ts';
import { KEEP_ALIVE_MS } from './keep-alive.ts';

/**
 * How long a connection may stay open without having sent a complete request. The HTTP server responds with 408 before
 * this time is over.
 */
const UNPROVEN_MS = 15_000;
/**
 * The shortest time between two checks of the limits that arriving bytes trigger. A timer also checks them once a
 * second. A sender on the same host can deliver about 100 MB in this time.
 */
const CHECK_MS = 250;

/**
 * How many flooding connections a client network may have, at most {@link FLOODS_MS} apart, before its other
 * connections are closed too, except those with a stream. See {@link Connections.closeFlooding}.
 */
const MAX_FLOODS = 4;
const FLOODS_MS = 10_000;
/**
 * How long new connections from a client network are refused once it reaches {@link MAX_FLOODS}. This is long enough to
 * empty the accept queue, where other clients wait behind the flood.
 */
export const REFUSAL_MS = 1_000;
const MAX_FLOODING_NETWORKS = 1_024;

/** Why a connection was closed. */
export type ConnectionEnd = 'silent_connection' | 'too_many_connections' | 'too_much_memory';

/** The limits for the connections of one port. They are read at each use, so the caller may change them later. */
export interface ConnectionLimits {
  /** The most connections that may be open. */
  readonly connections: number;
  /**
   * How many connections of one client network may be open without having sent a complete request. Above that, the
   * oldest of them is closed. Default: `connections`.
   */
  readonly unproven?: number;
  /**
   * While no more than this many connections are still without a complete request, a full port closes an established
   * connection instead of one of them. Otherwise a flood could close each new connection before its first request is
   * read. Default: 0.
   */
  readonly spared?: number;
  /**
   * The most bytes that may be buffered for all connections together, in incomplete requests and in responses that the
   * clients have not read.
   */
  readonly heldBytes: number;
  /** Idle time until TCP keepalive probes a connection. Default: {@link KEEP_ALIVE_MS}. */
  readonly keepAliveMs?: number;
}

interface Connection {
  readonly socket: Socket;
  readonly remote: string;
  readonly localAddress: string | undefined;
  readonly subscriber: string;
  /** Whose quota the connection counts against: the account of its latest request, or else its client network. */
  holder: string;
  readonly openedAt: number;
  readonly heldBytes: () => number;
  /** Whether a complete request has arrived over the connection. */
  isProven: boolean;
  /** Whether the connection carries another protocol, after an upgrade or a `CONNECT`. */
  isUpgraded: boolean;
}

/** Connections by holder, least recently used first. */
type Ranked = Map<string, Set<Connection>>;

/**
 * Tracks the connections that a port has accepted, and enforces limits on their number and memory. At a limit, the
 * account or client network with the largest share loses a connection, which makes room for other clients. At the limit
 * on the number, connections without a complete request are closed first.
 */
export class Connections {
  readonly #limits: ConnectionLimits;
  readonly #closed: (reason: ConnectionEnd, remote: string, socket: Socket) => void;
  readonly #keyOf: (socket: Socket) => string;
  /** The open connections, by their keys. */
  readonly #open = new Map<string, Connection>();
  readonly #unproven: Ranked = new Map();
  readonly #proven: Ranked = new Map();
  readonly #floods = new LRUCache<string, number>({ max: MAX_FLOODING_NETWORKS, ttl: FLOODS_MS });
  #stopChecks: (() => void) | undefined;
  #checkedAt = 0;

  /**
   * @param closed is called just before a connection is closed because of a limit
   * @param keyOf identifies a connection, also in `used` and `closed`; the same for a TLS socket and the one beneath it
   */
  constructor(
    limits: ConnectionLimits,
    closed: (reason: ConnectionEnd, remote: string, socket: Socket) => void,
    keyOf: (socket: Socket) => string = remoteOf,
  ) {
    this.#keyOf = keyOf;
    this.#limits = limits;
    this.#closed = closed;
  }

  /**
   * Registers an accepted connection, and turns on TCP keepalive. A TLS socket replaces the entry of the socket beneath
   * it. A plain socket is refused if the same client address and port already have a connection to another address of
   * this host, because both would share one entry and the first would escape the limits.
   *
   * @param heldBytes returns the memory held for the connection; default: the bytes that wait in the socket in both
   *   directions
   */
  add(socket: Socket, heldBytes: () => number = () => socket.writableLength + socket.readableLength): void {
    const remote = this.#keyOf(socket);
    if (!('encrypted' in socket)) this.#closePredecessor(remote, socket);
    const known = this.#open.get(remote);
    const subscriber = subscriberOf(socket.remoteAddress ?? '');
    if ((known !== undefined && !('encrypted' in socket)) || this.#floods.get(subscriber) === MAX_FLOODS) {
      socket.destroy();
      return;
    }
    if (known === undefined) socket.setKeepAlive(true, this.#limits.keepAliveMs ?? KEEP_ALIVE_MS);
    else this.#remove(known);
    if (this.#open.size >= this.#limits.connections) {
      let excess = -(this.#limits.spared ?? 0);
      for (const { size } of this.#unproven.values()) excess += size;
      const least = (excess > 0 ? leastOf(this.#unproven) : undefined) ?? leastOf(this.#proven);
      if (least !== undefined) this.#close(least, 'too_many_connections');
    }
    const connection: Connection = {
      socket,
      remote,
      localAddress: known?.localAddress ?? socket.localAddress,
      subscriber,
      holder: subscriber,
      openedAt: performance.now(),
      heldBytes,
      isProven: false,
      isUpgraded: known?.isUpgraded ?? false,
    };
    this.#open.set(remote, connection);
    rank(this.#unproven, connection);
    const { unproven = this.#limits.connections } = this.#limits;
    const waiting = this.#unproven.get(subscriber) ?? new Set();
    const [oldest] = waiting;
    if (oldest !== undefined && waiting.size > unproven) this.#close(oldest, 'too_many_connections');
    socket.once('close', () => this.#remove(connection));
    this.#stopChecks ??= everySecond(() => this.#check());
  }

  /** Called when a complete request has arrived over a connection. */
  used(
    remote: string,
    { isUpgrade = false, account }: { isUpgrade?: boolean; account?: string | undefined } = {},
  ): void {
    const connection = this.#open.get(remote);
    if (connection === undefined) return;
    unrank(connection.isProven ? this.#proven : this.#unproven, connection);
    connection.isProven = true;
    connection.holder = account ?? connection.subscriber;
    connection.isUpgraded ||= isUpgrade;
    rank(this.#proven, connection);
    this.received();
  }

  /** Stops tracking a connection without closing it, because its new owner applies limits of its own. */
  release(remote: string): void {
    const connection = this.#open.get(remote);
    if (connection !== undefined) this.#remove(connection);
  }

  /**
   * Checks the limits, at most once in {@link CHECK_MS}. Call it whenever bytes arrive over a connection, because that
   * is when buffered memory grows.
   */
  received(): void {
    if (performance.now() - this.#checkedAt >= CHECK_MS) this.#check();
  }

  /**
   * Closes a flooding connection, which is one that has sent more at once than any ordinary client does. Its bytes have
   * already been parsed, so thousands of such connections would block the event loop. After {@link MAX_FLOODS} of them,
   * the other connections of that client network are therefore closed before they are read. Streams stay open, because
   * all users behind a load balancer share one address, and clients do not retry a stream as they retry a request.
   *
   * @param keep is called for the other connections, except upgraded ones; returns true to keep one open
   */
  closeFlooding(socket: Socket, keep: (other: Socket) => boolean): void {
    const subscriber = subscriberOf(socket.remoteAddress ?? '');
    socket.destroy();
    const floods = (this.#floods.get(subscriber) ?? 0) + 1;
    this.#floods.set(subscriber, Math.min(floods, MAX_FLOODS), { ttl: floods < MAX_FLOODS ? FLOODS_MS : REFUSAL_MS });
    if (floods < MAX_FLOODS) return;
    for (const connection of this.#open.values()) {
      if (connection.subscriber !== subscriber || connection.isUpgraded) continue;
      if (!keep(connection.socket)) this.#close(connection, 'too_many_connections');
    }
  }

  /** Closes all connections. */
  destroy(): void {
    for (const { socket } of this.#open.values()) socket.destroy();
  }

  /**
   * Closes a registered connection that has the same addresses and ports as a new one. The kernel accepts the new
   * connection only after the old one has ended, but a socket that is not being read does not notice its end. Helm
   * leaves hundreds of such half-closed tunnels when it exits.
   */
  #closePredecessor(remote: string, { localAddress }: Socket): void {
    const previous = this.#open.get(remote);
    if (previous === undefined || previous.localAddress !== localAddress) return;
    this.#remove(previous);
    previous.socket.destroy();
  }

  #check(): void {
    const now = performance.now();
    this.#checkedAt = now;
    let held = 0;
    for (const connection of this.#open.values()) {
      if (!connection.isProven && now - connection.openedAt > UNPROVEN_MS) this.#close(connection, 'silent_connection');
      else held += connection.heldBytes();
    }
    if (held > this.#limits.heldBytes) this.#relieve(held - this.#limits.heldBytes);
  }

  /**
   * Closes the largest connections of the accounts or client networks that hold the most memory, until `excess` bytes
   * are free.
   */
  #relieve(excess: number): void {
    const byHolder = new Map<string, number>();
    const holders = [...this.#open.values()]
      .map((connection) => ({ connection, bytes: connection.heldBytes() }))
      .filter(({ bytes }) => bytes > 0);
    for (const { connection, bytes } of holders) {
      byHolder.set(connection.holder, (byHolder.get(connection.holder) ?? 0) + bytes);
    }
    const share = ({ connection }: (typeof holders)[number]): number => byHolder.get(connection.holder) ?? 0;
    let left = excess;
    for (const holder of holders.toSorted((a, b) => share(b) - share(a) || b.bytes - a.bytes)) {
      if (left <= 0) return;
      left -= holder.bytes;
      this.#close(holder.connection, 'too_much_memory');
    }
  }

  #close(connection: Connection, reason: ConnectionEnd): void {
    this.#closed(reason, connection.remote, connection.socket);
    this.#remove(connection);
    connection.socket.destroy();
  }

  #remove(connection: Connection): void {
    if (this.#open.get(connection.remote) !== connection) return;
    this.#open.delete(connection.remote);
    unrank(connection.isProven ? this.#proven : this.#unproven, connection);
    if (this.#open.size > 0) return;
    this.#stopChecks?.();
    this.#stopChecks = undefined;
  }
}

/** Identifies a connection by the peer's address and port, in the notation of gRPC. */
export function remoteOf({ remoteAddress, remotePort }: Pick<Socket, 'remoteAddress' | 'remotePort'>): string {
  return `${remoteAddress}:${remotePort}`;
}

function rank(ranked: Ranked, connection: Connection): void {
  const same = ranked.get(connection.holder);
  if (same === undefined) ranked.set(connection.holder, new Set([connection]));
  else same.add(connection);
}

function unrank(ranked: Ranked, connection: Connection): void {
  const same = ranked.get(connection.holder);
  same?.delete(connection);
  if (same?.size === 0) ranked.delete(connection.holder);
}

/** Returns the least recently used connection of the account or client network with the most connections. */
function leastOf(ranked: Ranked): Connection | undefined {
  let most: ReadonlySet<Connection> = new Set();
  for (const connections of ranked.values()) if (connections.size > most.size) most = connections;
  const [least] = most;
  return least;
}

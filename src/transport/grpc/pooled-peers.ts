import type { Millis, NodeId } from '../../base/brands.ts';
import { MAX_CONNECTIONS } from '../../gossip/contract/config.ts';
import { everySecond } from '../../platform/timers/every-second.ts';
import type { MeshTls } from '../tls/mesh-tls.ts';
import type { Sender } from '../turns.ts';
import type { CallStream } from './call-stream.ts';
import type { GrpcConnection } from './connection.ts';
import { Connector, type ConnectorOptions } from './connector.ts';

/** An estimate of the CPU time that Node.js spends on cleaning up a closed connection. */
const CLOSING_MS = 0.5;

export interface PooledPeersOptions extends ConnectorOptions {
  /**
   * Called when the open stream to a peer has broken, or its connection was closed to make room or for new
   * certificates.
   */
  readonly disconnected?: (address: string) => void;
  /**
   * Whether the calls to a peer go over a link, the connection that an outbound member keeps to its relay. The pool
   * closes its idle connection to such a peer.
   */
  readonly isLinked?: (peer: NodeId) => boolean;
}

/** A connection to a peer, and what the calls over it have shown. */
export interface Peer {
  readonly connection: GrpcConnection;
  missed: number;
  /** The open stream for heartbeats and diffs. */
  stream?: CallStream | undefined;
  /**
   * Set once the peer has refused the stream as unknown and has responded to a unary call instead. A new connection
   * tries the stream again.
   */
  lacksStream?: true;
}

/**
 * Keeps one connection for each address. It closes those that are least recently used, that a link has replaced, or
 * that use an outdated certificate.
 */
export class PooledPeers {
  /** The peers by address, least recently used first. */
  readonly #peers = new Map<string, Peer>();
  readonly #connector: Connector;
  readonly #stopChecks: () => void;
  readonly #options: PooledPeersOptions;

  constructor(connectTimeout: Millis, options: PooledPeersOptions) {
    this.#options = options;
    this.#connector = new Connector(connectTimeout, options);
    const { tls, isLinked } = options;
    tls?.onChange(() => this.#renew(tls));
    this.#stopChecks = everySecond(() => {
      this.#connector.checkPeers();
      for (const [address, { connection }] of this.#peers) {
        if (connection.peer !== undefined && isLinked?.(connection.peer) === true && connection.isIdle)
          this.drop(address);
      }
    });
  }

  get isClosed(): boolean {
    return this.#connector.isClosed;
  }

  /** Whether the peer has answered over the connection that the next call would use. */
  isConnected(address: string): boolean {
    const connection = this.#peers.get(address)?.connection;
    return connection?.isOpen === true && connection.isUp;
  }

  /** Whether `peer` is the one in the pool. Another may have replaced it meanwhile. */
  holds(address: string, peer: Peer | undefined): boolean {
    return this.#peers.get(address) === peer;
  }

  /** Returns the pooled connection to an address, and opens one if there is none. */
  take(address: string): Peer | undefined {
    // Drop a pooled connection that accepts no more calls, such as after the GOAWAY of a peer that shuts down.
    if (this.#peers.get(address)?.connection.isOpen === false) this.drop(address);
    const peer = this.#peers.get(address) ?? this.connect(address);
    this.#peers.delete(address);
    if (peer !== undefined) this.keep(address, peer);
    return peer;
  }

  /** Opens a connection that is not pooled yet. Returns undefined if the {@link Connector} opens none. */
  connect(address: string): Peer | undefined {
    // Evict connections only after this one has started its waiting calls. The core may react to an eviction with a new
    // call, which would otherwise be started twice.
    const connection = this.#connector.connect(address, () => queueMicrotask(() => this.#makeRoom()));
    return connection && { connection, missed: 0 };
  }

  /** Stores a connection as the most recently used one. */
  keep(address: string, peer: Peer): void {
    this.#peers.set(address, peer);
    this.#makeRoom();
  }

  /** Removes a connection from the pool and closes it after its running calls. */
  drop(address: string): void {
    const peer = this.#peers.get(address);
    this.#peers.delete(address);
    peer?.stream?.close();
    peer?.connection.close();
  }

  /** Aborts the running calls and closes all connections. */
  close(): void {
    this.#stopChecks();
    this.#connector.close();
  }

  /**
   * Closes the least recently used connections above the limit. Those that are not up yet count separately: silent
   * addresses must not displace members, and connections that open together must not displace each other.
   */
  #makeRoom(): void {
    if (this.#peers.size <= MAX_CONNECTIONS) return;
    const up: string[] = [];
    const opening: string[] = [];
    for (const [address, { connection }] of this.#peers) (connection.isUp ? up : opening).push(address);
    const evicted = up.slice(0, -MAX_CONNECTIONS);
    for (const address of [...evicted, ...opening.slice(0, -MAX_CONNECTIONS)]) this.drop(address);
    for (const address of evicted) this.#options.disconnected?.(address);
  }

  /** Closes all connections after their running calls, so that the next ones use the new certificates. */
  #renew({ id, turns }: MeshTls): void {
    const peers = new Map(this.#peers);
    this.#peers.clear();
    this.#connector.closeAllBut(new Set([...peers.values()].map(({ connection }) => connection)));
    const sender: Sender = { node: id, untakenBytes: 0, waiting: new Set() };
    for (const [address, { stream, connection }] of peers) {
      this.#options.disconnected?.(address);
      turns.take(sender, () => {
        stream?.close();
        connection.close();
        turns.addLater(CLOSING_MS);
      });
    }
  }
}

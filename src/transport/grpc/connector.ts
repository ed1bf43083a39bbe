import { type Millis, millis } from '../../base/brands.ts';
import type { HttpProxy, ProxyError } from '../../platform/net/proxy.ts';
import { endpointOf, parsePeerAddress } from '../socket/peer-address.ts';
import type { PeerRefusal } from '../socket/peer-socket.ts';
import type { MeshTls } from '../tls/mesh-tls.ts';
import { ConnectLimits } from './connect-limits.ts';
import { GrpcConnection } from './connection.ts';

export interface ConnectorOptions {
  /** The proxy for all connections. Absent: direct connections. */
  readonly proxy?: HttpProxy | undefined;
  /**
   * Whether an address comes from the operator's bootstrap peers. Each such name gets its own limit in
   * {@link ConnectLimits}.
   */
  readonly isConfigured?: (address: string) => boolean;
  /** The certificates of the mesh; absent: plaintext. */
  readonly tls?: MeshTls | undefined;
  /** Called when the certificate of a peer is not valid, or when the peer refuses this node's certificate. */
  readonly distrusted?: (reason: PeerRefusal, address: string, detail: string) => void;
  /** Called when the proxy has failed to open a tunnel to an address. */
  readonly proxyFailed?: (address: string, error: ProxyError) => void;
}

/** Opens connections to peers within the {@link ConnectLimits}, and knows all that are open, pooled or not. */
export class Connector {
  readonly #connections = new Set<GrpcConnection>();
  readonly #limits: ConnectLimits;
  readonly #connectTimeout: Millis;
  readonly #options: ConnectorOptions;
  #isClosed = false;

  constructor(connectTimeout: Millis, options: ConnectorOptions) {
    this.#connectTimeout = connectTimeout;
    this.#options = options;
    this.#limits = new ConnectLimits(() => millis(performance.now()), options.isConfigured);
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  /**
   * Opens a new connection. Returns undefined if the address is invalid, the limits forbid a connection or the
   * connector is closed.
   *
   * @param up called when the connection is up, before it starts its waiting calls
   */
  connect(address: string, up: () => void): GrpcConnection | undefined {
    const parsed = parsePeerAddress(address);
    if (this.#isClosed || parsed === undefined) return undefined;
    const endpoint = endpointOf(parsed);
    if (!this.#limits.admit(address, endpoint)) return undefined;
    const { proxy, tls, distrusted } = this.#options;
    const connection = new GrpcConnection(parsed.place, {
      ip: parsed.ip,
      proxy,
      tls,
      distrusted: (reason, detail) => distrusted?.(reason, address, detail),
      proxyFailed: (error) => this.#options.proxyFailed?.(address, error),
      connectTimeout: this.#connectTimeout,
      up: () => {
        this.#limits.answered(address, endpoint);
        up();
      },
      misbehaved: () => this.#limits.avoid(address),
      ended: () => this.#connections.delete(connection),
    });
    this.#connections.add(connection);
    return connection;
  }

  /** Checks the certificate at the other end of each connection again. */
  checkPeers(): void {
    for (const connection of this.#connections) connection.checkPeer();
  }

  /** Closes all other connections after their running calls. */
  closeAllBut(kept: ReadonlySet<GrpcConnection>): void {
    for (const connection of this.#connections) if (!kept.has(connection)) connection.close();
  }

  /** Aborts the running calls and closes all connections. No further one is opened. */
  close(): void {
    this.#isClosed = true;
    for (const connection of this.#connections) connection.destroy();
  }
}

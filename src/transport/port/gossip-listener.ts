import { once } from 'node:events';
import { createServer, type Server, type Socket } from 'node:net';
import type { NodeId } from '../../base/brands.ts';
import type { HostPort } from '../../platform/net/address.ts';
import { type ConnectionEnd, Connections, remoteOf } from '../../platform/net/connections.ts';
import {
  type FirstBytesVerdict,
  isProxyHeader,
  judgeFirstBytes,
  PROXY_HEADER_SENT,
} from '../../platform/net/first-bytes.ts';
import { bindServer, unmapClient } from '../../platform/net/listen.ts';
import type { LinkRefusal } from '../alpn/link.ts';
import type { SiblingAcceptor } from '../alpn/sibling.ts';
import type { AcceptedSocket } from '../socket/peer-socket.ts';
import { PROXY_PROTOCOL, signalBusy, turnAway } from '../socket/turn-away.ts';
import type { MeshTls } from '../tls/mesh-tls.ts';
import { MAX_CONNECTIONS, portLimits, type RelayLoad } from './port-limits.ts';
import { isHandshake, NOBODY, NOT_GOSSIP, TlsGate, type TlsRefusal } from './tls-gate.ts';

/** The connection preface of HTTP/2 (RFC 9113, section 3.4). */
const PREFACE = Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n', 'latin1');

/** Why a connection was closed. `unexpected_tls`: the peer uses TLS, and this node has no certificate. */
export type ConnectionRefusal = ConnectionEnd | TlsRefusal | 'not_http2' | 'unexpected_tls';

/** The part of a relay that takes links. */
export interface LinkAcceptor extends RelayLoad {
  /** Takes a link, or returns why it is refused. */
  readonly accept: (link: AcceptedSocket) => LinkRefusal | undefined;
}

export interface GossipListenerOptions {
  /** If this is absent, the listener offers no links. */
  readonly relay?: LinkAcceptor | undefined;
  readonly siblings?: SiblingAcceptor | undefined;
  /** If this is absent, connections are in plaintext. */
  readonly tls?: MeshTls | undefined;
  /** Called with a connection that has sent the HTTP/2 preface, which can still be read from the socket. */
  readonly accept: (socket: Socket) => void;
  /** Returns a function that measures the memory held for a connection, in bytes. */
  readonly measure: (socket: Socket) => () => number;
  readonly refused: (reason: ConnectionRefusal, remote: string, detail: string) => void;
}

/**
 * The listening socket of the gossip port. It checks the first bytes of each connection and closes those that are not
 * HTTP/2, so that they are counted and cost no HTTP/2 session.
 */
export class GossipListener {
  readonly connections: Connections;
  readonly #server: Server;
  readonly #options: GossipListenerOptions;
  #gate: TlsGate | undefined;
  /** The relay of each link that this node has opened, by {@link remoteOf}. */
  readonly #relays = new Map<string, NodeId>();
  #adopted = 0;

  constructor(options: GossipListenerOptions) {
    this.#options = options;
    this.#server = createServer((socket) => this.#take(socket));
    // Ignore errors of `accept`, such as too many open files, because they are temporary.
    this.#server.on('error', () => undefined);
    this.connections = new Connections(portLimits(options.relay), (reason, remote, socket) => {
      options.refused(reason, remote, 'the connection was closed');
      if (options.tls !== undefined) signalBusy(socket);
    });
  }

  /**
   * @returns the bound port, also when port 0 was requested
   * @throws {Error} from `node:net` when the address is in use or does not belong to this host
   */
  async listen(bind: HostPort): Promise<number> {
    const { tls, refused, relay, siblings } = this.#options;
    const acceptLink = relay && ((link: AcceptedSocket) => this.#acceptLink(relay, link));
    this.#gate =
      tls && new TlsGate({ tls, accept: (socket) => this.#checkPreface(socket), acceptLink, siblings, refused });
    // Use a long backlog. With a shorter one, the system drops connections of members during a flood.
    const { port } = await bindServer(this.#server, bind, async (address) =>
      once(this.#server.listen({ ...address, backlog: MAX_CONNECTIONS }), 'listening'),
    );
    return port;
  }

  /** The node whose certificate a connection uses; undefined without TLS. */
  ownerOf(remote: string): NodeId | undefined {
    if (this.#options.tls === undefined) return undefined;
    return this.#relays.get(remote) ?? this.#gate?.ownerOf(remote) ?? NOBODY;
  }

  /** Takes a link that this node has opened to a relay, and serves it as if the relay had connected to this node. */
  adopt(socket: Socket, relay: NodeId): void {
    // Give the socket a unique remote address and port, because gRPC identifies a connection by them. The real values
    // are the same for all relays behind a proxy or a load balancer.
    this.#adopted += 1;
    Object.defineProperties(socket, { remoteAddress: { value: relay }, remotePort: { value: this.#adopted } });
    const remote = remoteOf(socket);
    this.#relays.set(remote, relay);
    socket.once('close', () => this.#relays.delete(remote));
    this.connections.add(socket, this.#options.measure(socket));
    this.connections.used(remote);
    this.#handOver(socket);
  }

  /** Stops accepting connections. */
  stop(): void {
    this.#server.close();
  }

  /** Closes the remaining connections. */
  destroy(): void {
    this.connections.destroy();
    this.#gate?.close();
  }

  #take(socket: Socket): void {
    unmapClient(socket);
    socket.setNoDelay(true);
    if (this.#gate === undefined) {
      this.#checkPreface(socket);
    } else {
      this.connections.add(socket);
      this.#gate.take(socket);
    }
  }

  #acceptLink(relay: LinkAcceptor, link: AcceptedSocket): LinkRefusal | undefined {
    const refusal = relay.accept(link);
    if (refusal === undefined) this.connections.release(remoteOf(link.socket));
    return refusal;
  }

  /**
   * Passes a connection to the gRPC server once all pending ticks have run, so that its bytes stay in order. A new
   * HTTP/2 session gets new bytes at once, but buffered bytes only on the next tick. If the socket's buffer was full,
   * reading the preface has just resumed the streams beneath TLS, and their bytes would overtake the buffered ones.
   */
  #handOver(socket: Socket): void {
    // Ignore errors for now, because the connection may break before the HTTP/2 session exists to handle them.
    socket.on('error', () => undefined);
    setImmediate(() => {
      if (!socket.destroyed) this.#options.accept(socket);
    });
  }

  #checkPreface(socket: Socket): void {
    this.connections.add(socket, () => heldBytes());
    // Do not measure a connection that the limits have just closed. Its meter would replace the meter of an open
    // connection with the same remote address and port.
    const heldBytes = socket.destroyed ? () => 0 : this.#options.measure(socket);
    judgeFirstBytes(socket, prefaceVerdict, (isAccepted, head) => {
      if (isAccepted) {
        this.#handOver(socket);
        return;
      }
      const [reason, detail] = refusalOf(head);
      this.#options.refused(reason, remoteOf(socket), detail);
      if (reason === 'not_http2') socket.destroy();
      else turnAway(socket, reason);
    });
  }
}

function refusalOf(head: Buffer): readonly [ConnectionRefusal, detail: string] {
  if (isProxyHeader(head)) return [PROXY_PROTOCOL, PROXY_HEADER_SENT];
  if (!isHandshake(head)) return ['not_http2', NOT_GOSSIP];
  return ['unexpected_tls', 'the other agent uses certificates, and this agent has none: see --gossip-tls-cert'];
}

/** Whether a connection begins with the HTTP/2 preface. */
export function prefaceVerdict(head: Buffer): FirstBytesVerdict {
  const begun = head.subarray(0, PREFACE.length);
  if (!PREFACE.subarray(0, begun.length).equals(begun)) return 'refused';
  return begun.length === PREFACE.length ? 'accepted' : 'unknown';
}

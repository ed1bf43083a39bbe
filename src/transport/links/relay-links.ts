import { randomInt } from 'node:crypto';
import type { Socket } from 'node:net';
import type { Millis, NodeId } from '../../base/brands.ts';
import type { Input } from '../../gossip/contract/input.ts';
import { parseHostPort } from '../../platform/net/address.ts';
import { connectionShare } from '../../platform/net/descriptors.ts';
import { isOutboundAddress } from '../../store/outbound-address.ts';
import { everyPunctualSecond, silenceLimit, type Ticker } from '../alpn/link.ts';
import type { ClientPoolOptions } from '../grpc/client-pool.ts';
import type { GossipServer } from '../grpc/gossip-server.ts';
import type { MeshTls } from '../tls/mesh-tls.ts';
import type { LinkLog } from './link-log.ts';
import type { RelayCalls } from './relay-calls.ts';
import { RelayLink, type RelayLinkOptions } from './relay-link.ts';

/**
 * When a relay gets a new certificate, each member reopens its link after a random delay of up to this many seconds.
 * Links with the old certificate may stay open for a minute.
 */
const RENEWAL_SPREAD_SECONDS = 5;
/**
 * How long a replica keeps a link that it has replaced. By then the relay has the new link, and the calls over the
 * replaced one have ended.
 */
const REPLACED_SECONDS = 3;

export interface RelayLinksOptions
  extends Pick<ClientPoolOptions, 'proxy' | 'proxyFailed' | 'distrusted' | 'disconnected'>,
    Pick<RelayLinkOptions, 'callTimeout'> {
  readonly tls: MeshTls;
  readonly isReplica?: boolean;
  readonly gossipInterval: Millis;
  readonly log: LinkLog;
  /** Hands a link to the gRPC server. */
  readonly serve: GossipServer['serveLink'];
  readonly input: (input: Input) => void;
  readonly ticker?: Ticker;
}

/** The links to one relay. The core knows only whether there is an open one. */
interface Relay {
  readonly id: NodeId;
  address: string;
  open?: RelayLink | undefined;
  opening?: RelayLink | undefined;
  /**
   * The previous link, after a new one was opened for a new certificate. The relay closes it after its running calls,
   * unless the relay takes it for the link of another replica.
   */
  replaced?: RelayLink | undefined;
  /** The seconds until this node closes `replaced` itself. Only a replica does that. */
  closeIn?: number | undefined;
  /** Seconds until the open link is renewed; undefined while its certificates are current. */
  renewIn?: number | undefined;
}

/**
 * The links of an outbound member. The core decides when one is opened or closed; this class only renews them for new
 * certificates.
 */
export class RelayLinks {
  readonly #options: RelayLinksOptions;
  readonly #relays = new Map<NodeId, Relay>();
  readonly #stopChecks: () => void;
  #lastFailure: { readonly relay: NodeId; readonly cause: string } | undefined;
  #isStopped = false;

  constructor(options: RelayLinksOptions) {
    this.#options = options;
    this.#stopChecks = (options.ticker ?? everyPunctualSecond)(() => this.#check());
    options.tls.onChange(() => this.#certificatesChanged());
  }

  /** Why the last link has failed or ended. */
  get lastFailure(): { readonly relay: NodeId; readonly cause: string } | undefined {
    return this.#lastFailure;
  }

  /** Whether the calls to a relay go over its link now. */
  carriesCalls(id: NodeId): boolean {
    return this.#relays.get(id)?.open?.calls?.isUsable === true;
  }

  /**
   * Returns the object that makes calls over the link to the relay at this address, or undefined if they need an
   * ordinary connection.
   */
  callsTo(address: string): RelayCalls | undefined {
    return this.#relays.values().find((relay) => relay.address === address && this.carriesCalls(relay.id))?.open?.calls;
  }

  /** Tries once to open a link to a relay. The core gets the result as an input. */
  open(id: NodeId, address: string): void {
    if (this.#isStopped) return;
    const relay = this.#relays.getOrInsert(id, { id, address });
    relay.address = address;
    this.#dial(relay);
  }

  /** Closes the links to a relay, including one that is still opening. The core is not notified. */
  close(id: NodeId): void {
    const relay = this.#relays.get(id);
    this.#relays.delete(id);
    for (const link of [relay?.open, relay?.opening, relay?.replaced]) link?.destroy();
  }

  stop(): void {
    this.#isStopped = true;
    this.#stopChecks();
    for (const id of this.#relays.keys()) this.close(id);
  }

  #dial(relay: Relay): void {
    const { tls, isReplica, callTimeout, proxy, distrusted, proxyFailed } = this.#options;
    const { id, address } = relay;
    relay.opening?.destroy();
    relay.opening = undefined;
    relay.renewIn = undefined;
    const place = isOutboundAddress(address) ? undefined : parseHostPort(address);
    if (place === undefined) {
      this.#failed(relay, 'the relay has no address that can be dialled');
      return;
    }
    const link: RelayLink = new RelayLink(id, place, {
      tls,
      isReplica,
      callTimeout,
      proxy,
      distrusted: (reason, detail) => distrusted?.(reason, address, detail),
      proxyFailed: (error) => proxyFailed?.(address, error),
      opened: (socket) => this.#opened(relay, link, socket),
      ended: (cause) => this.#ended(relay, link, cause),
    });
    relay.opening = link;
  }

  #opened(relay: Relay, link: RelayLink, socket: Socket): void {
    relay.replaced?.destroy();
    relay.replaced = relay.open;
    relay.closeIn = this.#options.isReplica === true ? REPLACED_SECONDS : undefined;
    relay.open = link;
    relay.opening = undefined;
    const reverse = link.calls?.stream;
    this.#options.serve(socket, relay.id, reverse && ((stream) => reverse.attach(stream)));
    this.#options.input({ kind: 'linkOpened', peer: relay.id });
  }

  #ended(relay: Relay, link: RelayLink, cause: string): void {
    if (link === relay.replaced) {
      relay.replaced = undefined;
    } else if (link === relay.opening) {
      relay.opening = undefined;
      this.#failed(relay, cause);
    } else {
      this.#options.log.lost(relay.id, cause);
      this.#report(relay, cause);
      if (link.calls !== undefined) this.#options.disconnected?.(relay.address);
    }
  }

  #failed(relay: Relay, cause: string): void {
    this.#options.log.failed(relay.id, relay.address, cause);
    if (relay.open === undefined) this.#report(relay, cause);
    else relay.renewIn = renewalDelay();
  }

  #report({ id }: Relay, cause: string): void {
    this.close(id);
    this.#lastFailure = { relay: id, cause };
    this.#options.input({ kind: 'linkClosed', peer: id });
  }

  #check(): void {
    const { tls, gossipInterval } = this.#options;
    for (const relay of this.#relays.values()) {
      const peer = relay.opening === undefined ? relay.open?.peer : undefined;
      if (peer !== undefined && tls.checks.isReplaced(peer)) relay.renewIn ??= renewalDelay();
      if (relay.renewIn !== undefined) relay.renewIn -= 1;
      if (relay.renewIn === 0) this.#dial(relay);
      if (relay.closeIn !== undefined) relay.closeIn -= 1;
      if (relay.closeIn === 0) {
        relay.replaced?.destroy();
        relay.replaced = undefined;
      }
      for (const link of [relay.replaced, relay.open]) link?.check(silenceLimit(gossipInterval));
    }
  }

  #certificatesChanged(): void {
    // Iterate over a copy, because the core may open another link as soon as one has ended.
    for (const relay of Array.from(this.#relays.values())) {
      for (const link of [relay.replaced, relay.open]) link?.checkIssuer();
      if (this.#relays.get(relay.id) === relay) this.#dial(relay);
    }
  }
}

function renewalDelay(): number {
  return 1 + randomInt(RENEWAL_SPREAD_SECONDS);
}

/** The most links of a relay, which is as many as a mesh can have members. */
const MAX_LINKS = 10_000;
/**
 * The share of the gossip port's file descriptors that links may use. Each member needs a link and at times an ordinary
 * connection, which leaves a fifth for other peers.
 */
const SHARE_OF_LINKS = 0.4;

/** How many outbound members a relay accepts, given the descriptors of its gossip port. */
export function linkCapacity(descriptors = connectionShare(Number.POSITIVE_INFINITY)): number {
  return Math.min(MAX_LINKS, Math.floor(SHARE_OF_LINKS * descriptors));
}

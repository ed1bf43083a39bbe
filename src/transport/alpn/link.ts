/**
 * A link is a TLS connection that an outbound member opens to the gossip port of a relay, and on which the relay is the
 * HTTP/2 client (docs/internals/outbound.md).
 */
import type { Socket } from 'node:net';
import type { Millis } from '../../base/brands.ts';
import { invariant } from '../../base/invariant.ts';
import { everySecond } from '../../platform/timers/every-second.ts';

export interface LinkKind {
  /** Whether a replica, which is one of several pods of a member, has opened the link. */
  readonly isReplica: boolean;
  /**
   * Whether the link also carries the member's calls to the relay. They travel on the reverse stream, a gRPC stream on
   * which the server sends the requests.
   */
  readonly isTwoWay: boolean;
}

/** The kinds of links by their names in ALPN. A member with tracing asks for version 1. */
const LINK_KINDS: ReadonlyMap<string, LinkKind> = new Map([
  ['muster-replica-link/2', { isReplica: true, isTwoWay: true }],
  ['muster-replica-link/1', { isReplica: true, isTwoWay: false }],
  ['muster-link/2', { isReplica: false, isTwoWay: true }],
  ['muster-link/1', { isReplica: false, isTwoWay: false }],
]);

export const LINK_PROTOCOLS: readonly string[] = [...LINK_KINDS.keys()];

/** The ALPN name with which a member asks for a kind of link. */
export function linkProtocolFor({ isReplica, isTwoWay }: LinkKind): string {
  const [name] = [...LINK_KINDS].find(([, kind]) => kind.isReplica === isReplica && kind.isTwoWay === isTwoWay) ?? [];
  invariant(name !== undefined, 'every kind of link has a name');
  return name;
}

/** The kind that the TLS handshake has selected; undefined if the connection is no link. */
export function linkKindOf(socket: Socket): LinkKind | undefined {
  return 'alpnProtocol' in socket ? LINK_KINDS.get(String(socket.alpnProtocol)) : undefined;
}

/** A ping on the reverse stream, and its response. */
export const PING = { step: 'ping', message: Buffer.alloc(0) } as const;

/** The links that a relay keeps for the replicas of one member. */
export const MAX_REPLICA_LINKS = 8;

/** How long it may take to open a link. */
export const OPEN_TIMEOUT_MS = 5_000;

/**
 * Why a relay refuses the link of a member with a valid certificate.
 *
 * - `too_many_links`: it carries as many members as it can.
 * - `link_contested`: the link of this member is open, and was replaced too often.
 * - `too_many_replicas`: other replicas of this member have {@link MAX_REPLICA_LINKS} links.
 */
export type LinkRefusal = 'too_many_links' | 'link_contested' | 'too_many_replicas';

export const LINK_REFUSALS: ReadonlyMap<string, string> = new Map<LinkRefusal, string>([
  ['too_many_links', 'the relay has as many links as it can hold: raise its limit of open files, or add relays'],
  ['link_contested', 'another running agent with the same id holds the link: give each cluster its own invitation'],
  ['too_many_replicas', `the relay keeps the links of ${MAX_REPLICA_LINKS} pods of a member: run fewer pods`],
]);

/**
 * Seconds of silence after which a relay pings. It does not depend on the gossip interval, which may differ between the
 * two ends.
 */
export const PING_AFTER_SECONDS = 4;

/** Returns after how many seconds of silence either end closes a link: ten gossip intervals, but at least 10 s. */
export function silenceLimit(gossipInterval: Millis): number {
  return Math.max(10, Math.ceil((10 * gossipInterval) / 1_000));
}

/** Starts the checks of links, once a second, and returns a function that stops them. */
export type Ticker = (check: () => void) => () => void;

/** A check that comes this long after the last one shows that the process was paused or starved. */
const LATE_MS = 2_000;

/**
 * Wraps a periodic check so that it is skipped when it comes late, as after a pause of this process. Links measure
 * silence in checks and not in time, so the process does not blame its peers for bytes that it has not read yet.
 */
export function punctually(check: () => void, now = (): number => performance.now()): () => void {
  let last = now();
  return () => {
    const isLate = now() - last > LATE_MS;
    last = now();
    if (!isLate) check();
  };
}

export const everyPunctualSecond: Ticker = (check) => everySecond(punctually(check));

/** Counts the consecutive checks at which no byte has arrived. */
export class Silence {
  #bytesRead = 0;
  #seconds = 0;

  /** @returns the length of the silence in seconds */
  check(bytesRead: number): number {
    this.#seconds = bytesRead === this.#bytesRead ? this.#seconds + 1 : 0;
    this.#bytesRead = bytesRead;
    return this.#seconds;
  }
}

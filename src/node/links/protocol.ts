/**
 * A link is a TLS connection that an outbound member opens to the gossip port of a relay, and on which the relay is the HTTP/2 client
 * (docs/protocol/outbound.md).
 */
import type { Millis } from '../../base/brands.ts';
import { everySecond } from '../../net/every-second.ts';

/** The name of a link in ALPN. */
export const LINK_PROTOCOL = 'muster-link/1';

/** The name of a link that a replica opens. A relay of ae4f214 does not know it, and selects {@link LINK_PROTOCOL}. */
export const REPLICA_LINK_PROTOCOL = 'muster-replica-link/1';
/** In the order in which a relay prefers them. */
export const LINK_PROTOCOLS: readonly string[] = [REPLICA_LINK_PROTOCOL, LINK_PROTOCOL];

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
  ['too_many_replicas', `the relay keeps the links of ${MAX_REPLICA_LINKS} replicas of a member: run fewer pods`],
]);

/** Seconds of silence after which a relay pings. It does not depend on the gossip interval, which may differ between the two ends. */
export const PING_AFTER_SECONDS = 4;

/** Seconds of silence after which either end closes a link: ten gossip intervals, and never fewer than ten. */
export function silenceLimit(gossipInterval: Millis): number {
  return Math.max(10, Math.ceil((10 * gossipInterval) / 1_000));
}

/** Starts the checks of links, once a second, and returns a function that stops them. */
export type Ticker = (check: () => void) => () => void;

/** A check that comes this long after the last one shows that the process was paused or starved. */
const LATE_MS = 2_000;

/** Skips late checks. Links count checks and not time, so a process does not blame its peers for bytes that it has not read yet. */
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

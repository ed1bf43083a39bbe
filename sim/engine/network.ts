import type { Random } from '../../src/base/random.ts';
import { draw, type LatencyModel } from './latency.ts';

/** Payload of a packet (Ethernet without the headers of IPv6 and TCP). */
const PACKET_BYTES = 1_428;
/**
 * TCP's first retransmission timeout, which doubles with each retry (the smallest RTO of Linux; RFC 6298, section 5).
 */
export const RESEND_AFTER_MS = 200;
/** TCP's first retransmission timeout for the first packet of a connection (RFC 6298, section 2.1). */
export const RECONNECT_AFTER_MS = 1_000;
/**
 * A message whose packet was lost more often than this is never delivered. Its caller's deadline has long passed by
 * then.
 */
const MAX_RESENDS = 7;

/** The size of a TCP reset, or of a gRPC status without a message. */
export const RESET_BYTES = 40;

/** A host's name and region. */
export interface Place {
  readonly name: string;
  readonly region: string;
}

/** Current impairments of the network, except cuts. */
export interface Conditions {
  /** Share of lost packets, 0 to 1, on the links of `hosts`, or on all links when that is empty. */
  readonly loss: number;
  readonly hosts: ReadonlySet<string>;
  /** Share of requests that arrive twice, 0 to 1. */
  readonly duplication: number;
}

const CALM: Conditions = { loss: 0, hosts: new Set(), duplication: 0 };

/**
 * The virtual network: the latency of each message, and whether it arrives. Lost packets are retransmitted as by TCP,
 * so packet loss appears as delay until a deadline passes. Cut links deliver nothing. Messages may arrive out of order
 * because of jitter.
 */
export class Network {
  readonly model: LatencyModel;
  readonly #random: Random;
  /** Cut links, one direction each: `from>to`. */
  readonly #cuts = new Set<string>();
  /** The partition group of each partitioned host. */
  readonly #groups = new Map<string, number>();
  /** Delay that a slow host adds to every message that it sends or receives, ms. */
  readonly #slow = new Map<string, number>();
  /** Hosts that refuse connections although their nodes run. */
  readonly #refusing = new Set<string>();
  readonly #bytes = new Map<string, number>();
  /** New pods whose network does not work yet. {@link heal} leaves them so. */
  readonly offline = new Set<string>();
  conditions: Conditions = CALM;
  /** Size of the largest message so far, in bytes. */
  largest = 0;
  /** The longest time that a message has taken over a link with packet loss, ms. */
  longestUnderLoss = 0;

  constructor(model: LatencyModel, random: Random) {
    this.model = model;
    this.#random = random;
  }

  /** Bytes sent over each link: `from>to`. */
  get bytes(): ReadonlyMap<string, number> {
    return this.#bytes;
  }

  /** Cuts the link from one host to another. The opposite direction still works. */
  cut(from: string, to: string): void {
    this.#cuts.add(`${from}>${to}`);
  }

  /** Partitions hosts into groups that cannot reach each other. Hosts without a group reach only each other. */
  partition(groups: readonly (readonly string[])[]): void {
    this.#groups.clear();
    for (const [number, group] of groups.entries()) {
      for (const name of group) this.#groups.set(name, number);
    }
  }

  slow(name: string, extra: number): void {
    this.#slow.set(name, extra);
  }

  /** Delay that a slow host adds to every message that it sends or receives, ms. */
  slowness(name: string): number {
    return this.#slow.get(name) ?? 0;
  }

  /** From now on the host refuses connections, and requests over open ones. */
  refuse(name: string): void {
    this.#refusing.add(name);
  }

  refuses(name: string): boolean {
    return this.#refusing.has(name);
  }

  /** Removes all refusals, cuts, partitions, loss, duplication and delays. */
  heal(): void {
    this.#cuts.clear();
    this.#groups.clear();
    this.#slow.clear();
    this.#refusing.clear();
    this.conditions = CALM;
  }

  /** Whether the network has no impairment. */
  get calm(): boolean {
    return this.offline.size === 0 && this.calmOnceOnline;
  }

  /** Whether the network has no impairment, apart from new pods that are still offline. */
  get calmOnceOnline(): boolean {
    const cuts = this.#cuts;
    const groups = this.#groups;
    const slow = this.#slow;
    const refusing = this.#refusing;
    return [cuts, groups, slow, refusing].every(({ size }) => size === 0) && this.conditions === CALM;
  }

  /** Whether gossip from one host can reach another. */
  reaches(from: string, to: string): boolean {
    return this.routes(from, to) && (this.#cuts.size === 0 || !this.#cuts.has(`${from}>${to}`));
  }

  /** Whether one host can reach the other ports of another. A cut link blocks only gossip, and leaves them open. */
  routes(from: string, to: string): boolean {
    if (this.offline.size > 0 && (this.offline.has(from) || this.offline.has(to))) return false;
    return this.#groups.get(from) === this.#groups.get(to);
  }

  /**
   * Sends a message over an open connection.
   *
   * @returns its latency, ms, or undefined when it never arrives
   */
  send(from: Place, to: Place, bytes: number): number | undefined {
    const link = `${from.name}>${to.name}`;
    this.#bytes.set(link, (this.#bytes.get(link) ?? 0) + bytes);
    this.largest = Math.max(this.largest, bytes);
    if (!this.reaches(from.name, to.name)) return undefined;
    return this.#travel(from, to, Math.max(1, Math.ceil(bytes / PACKET_BYTES)), RESEND_AFTER_MS);
  }

  /**
   * Opens a connection, which takes one packet in each direction.
   *
   * @returns how long that takes, ms, or undefined when it fails
   */
  connect(from: Place, to: Place): number | undefined {
    if (!this.reaches(from.name, to.name) || !this.reaches(to.name, from.name)) return undefined;
    const there = this.#travel(from, to, 1, RECONNECT_AFTER_MS);
    const back = this.#travel(to, from, 1, RECONNECT_AFTER_MS);
    return there === undefined || back === undefined ? undefined : there + back;
  }

  /** The shortest time that a packet and its response take between two hosts, ms. */
  roundTrip(from: Place, to: Place): number {
    return 2 * (this.model.between(from.region, to.region).base + this.slowness(from.name) + this.slowness(to.name));
  }

  /** Whether the next request arrives twice. */
  duplicates(): boolean {
    return this.conditions.duplication > 0 && this.#random.fraction() < this.conditions.duplication;
  }

  /** Share of lost packets between two hosts, 0 to 1. */
  lossBetween(from: string, to: string): number {
    const { loss, hosts } = this.conditions;
    return hosts.size === 0 || hosts.has(from) || hosts.has(to) ? loss : 0;
  }

  #travel(from: Place, to: Place, packets: number, resendAfter: number): number | undefined {
    const slowness = this.slowness(from.name) + this.slowness(to.name);
    let travel = draw(this.model.between(from.region, to.region), this.#random) + slowness;
    const loss = this.lossBetween(from.name, to.name);
    if (loss === 0) return travel;
    let resends = 0;
    for (let packet = 0; packet < packets; packet += 1) {
      for (let wait = resendAfter; this.#random.fraction() < loss; wait *= 2) {
        resends += 1;
        if (resends > MAX_RESENDS) return undefined;
        travel += wait;
      }
    }
    this.longestUnderLoss = Math.max(this.longestUnderLoss, travel);
    return travel;
  }
}

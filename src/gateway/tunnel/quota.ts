import { totalmem } from 'node:os';
import { HttpError } from '../../http/middleware/errors.ts';

/** So many tunnels are assured to each user, for all clusters together. */
export const ASSURED = 100;
/** Assured tunnels are refused when there are so many, unless the capacity is larger. */
export const MAX_ASSURED = 2_000;
/** A user gets further tunnels at once up to this multiple of the free capacity: three quarters of what the others leave. */
const AT_ONCE = 3;
/** Then follows the reserve, a twentieth of what the others leave. Both together are the user's share, four fifths. */
const RESERVE_DIVISOR = 20;
/** The reserve is spread over this time. client-go closes a connection that has been idle for 90 s, which makes room again. */
const IDLE_MS = 100_000;
export const PROXY_REMEDY = 'run the command with "muster proxy --"';
/** The most capacity. A relay has two of its 8,192 connections for each tunnel of a user's share. */
export const MAX_CAPACITY = 5_000;
/** What an auth server needs by itself, and for its most costly tunnel, the one through another relay, by `npm run bench -- open-tunnels`. */
const [OWN_BYTES, TUNNEL_BYTES] = [104 << 20, 224 << 10];

/** How many tunnels fit into a memory limit. Default: that of the container or service or, without one, a quarter of the machine. */
export function tunnelCapacity(bytes = memoryLimit()): number {
  return Math.min(MAX_CAPACITY, Math.max(0, Math.floor((bytes - OWN_BYTES) / TUNNEL_BYTES)));
}

function memoryLimit(): number {
  // Without a limit it is 0, undefined or huge, by the version of Node.js.
  const limit = process.constrainedMemory();
  return limit > 0 && limit < totalmem() ? limit : totalmem() / 4;
}

/** Ends the message of a refusal for lack of memory. kubectl and Helm show only that message. */
export function memoryRemedy(gateway: string): string {
  return `${PROXY_REMEDY}, or raise the memory limit of the auth server of ${gateway} (kubernetes.authServer.resources.limits.memory)`;
}

interface User<Tunnel> {
  /** The oldest first. */
  readonly tunnels: Tunnel[];
  /** How much of the reserve is in use. */
  reserved: number;
  /** The monotonic time from which the reserve gives the next tunnel. */
  nextAt: number;
}

/** The open tunnels of a gateway, and who may have another, and when. docs/reference/tunnels.md, "Limits", has the rules. */
export class TunnelQuota<Tunnel extends { readonly person: string }> {
  readonly #gateway: string;
  readonly #capacity: number;
  readonly #users = new Map<string, User<Tunnel>>();
  #size = 0;

  /** @param gateway its id, for messages */
  constructor(gateway: string, capacity: number) {
    this.#gateway = gateway;
    this.#capacity = capacity;
  }

  get size(): number {
    return this.#size;
  }

  get free(): number {
    return Math.max(0, this.#capacity - this.#size);
  }

  get all(): readonly Tunnel[] {
    return [...this.#users.values()].flatMap(({ tunnels }) => tunnels);
  }

  /** How long the next tunnel of a user should wait, in milliseconds. It is infinite if another one has to close first. */
  delayOf(person: string): number {
    const user = this.#users.get(person);
    if (this.#isExhausted(user) || this.#isFull()) return Number.POSITIVE_INFINITY;
    return user !== undefined && this.#needsReserve(user) ? Math.max(0, user.nextAt - performance.now()) : 0;
  }

  /** Why a user can have no further tunnel, if that is so. */
  refusalOf(person: string): HttpError | undefined {
    const [user, gateway] = [this.#users.get(person), this.#gateway];
    if (this.#isExhausted(user)) {
      const share = `You have ${user?.tunnels.length} open tunnels, which is your share`;
      return new HttpError('TOO_MANY_REQUESTS', `${share}: ${memoryRemedy(gateway)}`);
    }
    if (!this.#isFull()) return undefined;
    return new HttpError('TOO_BUSY', `This gateway has too many open tunnels: ${memoryRemedy(gateway)}`);
  }

  /**
   * Counts a tunnel for which {@link refusalOf} has no refusal.
   *
   * @returns the tunnel that has made room for it, which the caller must close
   */
  add(tunnel: Tunnel): Tunnel | undefined {
    const user = this.#users.get(tunnel.person) ?? { tunnels: [], reserved: 0, nextAt: 0 };
    const isReserved = this.#needsReserve(user);
    user.reserved = isReserved ? user.reserved + 1 : 0;
    user.nextAt = isReserved ? performance.now() + IDLE_MS / Math.min(this.#reserveOf(user), this.free) : 0;
    const displaced = this.free > 0 ? undefined : this.#newestBeyondAssured();
    if (displaced !== undefined) this.delete(displaced);
    user.tunnels.push(tunnel);
    this.#users.set(tunnel.person, user);
    this.#size += 1;
    return displaced;
  }

  delete(tunnel: Tunnel): void {
    const user = this.#users.get(tunnel.person);
    const at = user?.tunnels.indexOf(tunnel) ?? -1;
    if (user === undefined || at < 0) return;
    user.tunnels.splice(at, 1);
    user.reserved = Math.max(0, user.reserved - 1);
    user.nextAt = 0;
    if (user.tunnels.length === 0) this.#users.delete(tunnel.person);
    this.#size -= 1;
  }

  #needsReserve({ tunnels }: User<Tunnel>): boolean {
    return tunnels.length >= ASSURED && tunnels.length >= AT_ONCE * this.free;
  }

  /** It comes on top of what the user had when the pacing began, so a deployment goes on if others take memory meanwhile. */
  #reserveOf({ tunnels }: User<Tunnel>): number {
    return Math.ceil((tunnels.length + this.free) / RESERVE_DIVISOR);
  }

  #isExhausted(user: User<Tunnel> | undefined): boolean {
    if (user === undefined || !this.#needsReserve(user)) return false;
    return this.free === 0 || user.reserved >= this.#reserveOf(user);
  }

  #isFull(): boolean {
    return this.free === 0 && this.#size >= MAX_ASSURED && this.#newestBeyondAssured() === undefined;
  }

  /** It is of the user who has the most. A controller's oldest tunnels carry its watches. */
  #newestBeyondAssured(): Tunnel | undefined {
    let most: readonly Tunnel[] = [];
    for (const { tunnels } of this.#users.values()) if (tunnels.length > most.length) most = tunnels;
    return most.length > ASSURED ? most.at(-1) : undefined;
  }
}

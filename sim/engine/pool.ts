import { MAX_CONNECTIONS } from '../../src/gossip/contract/config.ts';

/**
 * The open connections of a process, by address. Like the agent's pool, it closes the least recently used one to make
 * room.
 */
export class Pool<End> {
  /** The other end of each connection by address, with the least recently used first. */
  readonly #ends = new Map<string, End>();

  /** The process at the other end of the connection. */
  get(address: string): End | undefined {
    return this.#ends.get(address);
  }

  delete(address: string): void {
    this.#ends.delete(address);
  }

  /** Notes a call over an old or a new connection. Returns the address whose connection has made room for it. */
  use(address: string, end: End): string | undefined {
    this.#ends.delete(address);
    this.#ends.set(address, end);
    const [evicted] = this.#ends.size > MAX_CONNECTIONS ? this.#ends.keys() : [];
    if (evicted !== undefined) this.#ends.delete(evicted);
    return evicted;
  }
}

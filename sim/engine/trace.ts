/**
 * A running hash of all events (FNV-1a, 64 bits in two halves, over UTF-16 code units). Two runs with the same hash had
 * the same events.
 */
export class Trace {
  #high = 0xcbf29ce4;
  #low = 0x84222325;
  #events = 0;

  get events(): number {
    return this.#events;
  }

  /** Sixteen hexadecimal digits. */
  get hash(): string {
    return [this.#high, this.#low].map((half) => (half >>> 0).toString(16).padStart(8, '0')).join('');
  }

  /**
   * Each step of FNV-1a is an XOR and a multiplication by the prime 2^40 + 0x1b3, modulo 2^64. A zero ends the event.
   */
  add(event: string): void {
    this.#events += 1;
    let high = this.#high | 0;
    let low = this.#low | 0;
    for (let index = 0; index <= event.length; index += 1) {
      if (index < event.length) low ^= event.charCodeAt(index);
      // The carry is computed in halves of 16 bits, so that all values stay 32-bit integers.
      const carry = ((low >>> 16) * 0x1b3 + (((low & 0xffff) * 0x1b3) >>> 16)) >>> 16;
      high = (Math.imul(high, 0x1b3) + (low << 8) + carry) | 0;
      low = Math.imul(low, 0x1b3);
    }
    this.#high = high;
    this.#low = low;
  }
}

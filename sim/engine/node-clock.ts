import { millis, type Now, unixMillis } from '../../src/base/brands.ts';

/** The wall-clock time at which virtual time starts: 2026-01-01T00:00:00Z. */
export const EPOCH = Date.UTC(2026, 0, 1);

const NANOSECOND_MS = 1e-6;

/**
 * The clocks of a host. Both have the same drift; the wall clock can also be set. They are relative to virtual time, in
 * milliseconds.
 */
export class NodeClock {
  /** Milliseconds that the clocks gain per millisecond of virtual time: 0.0001 is 100 ppm fast. */
  readonly drift: number;
  /** Offset of the wall clock, ms, in addition to the drift. */
  ahead: number;

  constructor(drift = 0, ahead = 0) {
    this.drift = drift;
    this.ahead = ahead;
  }

  read(virtual: number): Now {
    const monotonic = virtual * (1 + this.drift);
    return { monotonic: millis(monotonic), wall: unixMillis(Math.floor(EPOCH + monotonic + this.ahead)) };
  }

  /**
   * The virtual time at which the monotonic clock shows `monotonic`, plus a nanosecond, so that rounding never causes
   * an early wake.
   */
  virtualAt(monotonic: number): number {
    return monotonic / (1 + this.drift) + NANOSECOND_MS;
  }
}

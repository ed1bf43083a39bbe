import { millis, type Now, unixMillis } from '../base/brands.ts';

/** Reads the monotonic clock and the wall clock. */
export type Clock = () => Now;

/** The clocks of this host. Wall time is only for versions and display; durations use the monotonic clock. */
export const systemClock: Clock = () => ({ monotonic: millis(performance.now()), wall: unixMillis(Date.now()) });

import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import type { ServerResponse } from 'node:http';
import { vi } from 'vitest';
import { DAY_MS } from '../../../../src/base/duration.ts';

/** OpenSSL keeps the real time, and would refuse certificates from its future. So a run begins in the past. */
const HEAD_START_MS = 200 * DAY_MS;
const REQUESTS = 'http.server.request.start';

/** The wall clock of everything in this process. It runs, and can skip ahead. Timers stay real. */
export class SkippingClock {
  #offset = -HEAD_START_MS;

  constructor() {
    const real = Date;
    const now = (): number => real.now() + this.#offset;
    const shifted = new Proxy(real, {
      construct: (_, args, subclass) => Reflect.construct(real, args.length > 0 ? args : [now()], subclass),
      get: (_, name) => (name === 'now' ? now : Reflect.get(real, name)),
    });
    vi.stubGlobal('Date', shifted);
    subscribe(REQUESTS, setDateHeader);
  }

  skip(millis: number): void {
    this.#offset += millis;
  }

  restore(): void {
    unsubscribe(REQUESTS, setDateHeader);
    vi.unstubAllGlobals();
  }
}

/** Node.js does not take this header from `Date`. */
function setDateHeader(event: unknown): void {
  (event as { readonly response: ServerResponse }).response.setHeader('date', new Date().toUTCString());
}

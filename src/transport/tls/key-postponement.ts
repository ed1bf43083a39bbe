import type { Logger } from 'pino';
import type { UnixMillis } from '../../base/brands.ts';
import { everySecond } from '../../platform/timers/every-second.ts';

/**
 * How long the use of a new key may be postponed. Kubelets update a Secret in all pods within this time. The limit also
 * bounds how long a thief of the old key can keep that key in use.
 */
const MAX_SECONDS = 120;

interface KeyPostponementOptions {
  /** Whether the member's service is shown as ready only because another replica has reported it so. */
  readonly reliesOnSibling: () => boolean;
  /** Reads the certificate files again. */
  readonly retry: () => void;
  readonly logger: Logger;
}

/**
 * Postpones the switch to a new key at a replica whose own service is not ready, so that a replica with a ready service
 * switches first. Peers refuse the previous key once the new one is used, so a replica that still has the previous key
 * could no longer report the service as ready (docs/internals/replicas.md, "New keys").
 */
export class KeyPostponement {
  readonly #options: KeyPostponementOptions;
  #newestInUse = Number.NEGATIVE_INFINITY;
  #seconds = 0;
  #stopRetries: (() => void) | undefined;

  constructor(options: KeyPostponementOptions) {
    this.#options = options;
  }

  /** Notes that a replica has used a certificate with this issue time, in the member's record or in a TLS handshake. */
  noteInUse(issuedAt: UnixMillis): void {
    this.#newestInUse = Math.max(this.#newestInUse, issuedAt);
  }

  /** Whether the switch to a new certificate must wait. If so, `retry` is called every second until {@link end}. */
  postpones(presentIssuedAt: UnixMillis): boolean {
    const { reliesOnSibling, retry, logger } = this.#options;
    if (this.#newestInUse > presentIssuedAt || this.#seconds >= MAX_SECONDS || !reliesOnSibling()) return false;
    if (this.#stopRetries !== undefined) return true;
    logger.info(
      { code: 'GOSSIP_CERTIFICATE_POSTPONED' },
      `the new certificate for gossip waits up to ${MAX_SECONDS} s, until a pod with a ready service uses it`,
    );
    this.#stopRetries = everySecond(() => {
      this.#seconds += 1;
      retry();
    });
    return true;
  }

  end(): void {
    this.#stopRetries?.();
    this.#stopRetries = undefined;
    this.#seconds = 0;
  }
}

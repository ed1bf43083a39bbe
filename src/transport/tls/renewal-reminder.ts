import type { Logger } from 'pino';
import type { UnixMillis } from '../../base/brands.ts';
import { renewalDueAt, validityOf } from '../../platform/security/certificate.ts';
import type { Credentials } from '../../platform/security/credentials.ts';

const DAY_MS = 24 * 3_600_000;
/**
 * How long before the CA expires the warnings begin at the earliest. It is long because replacing a CA takes three
 * rounds of changes in every cluster.
 */
const CA_WARNING_MS = 180 * DAY_MS;
const CHECK_CLOCK = 'If that time is still to come, the clock of this host is ahead: correct it instead.';

interface RenewalReminderOptions {
  readonly logger: Logger;
  readonly now: () => UnixMillis;
  readonly credentials: () => Credentials;
}

/** Says when the certificate for gossip or its CA must be replaced. */
export class RenewalReminder {
  readonly #options: RenewalReminderOptions;
  #reminder: NodeJS.Timeout | undefined;

  constructor(options: RenewalReminderOptions) {
    this.#options = options;
  }

  /** Warns when a renewal becomes due, and then once a day. */
  remind(): void {
    clearTimeout(this.#reminder);
    for (const warning of this.warnings()) this.#options.logger.warn({ code: 'GOSSIP_CERTIFICATE_EXPIRES' }, warning);
    const waits = this.#renewals().map(({ dueAt }) => dueAt - this.#options.now());
    const wait = Math.min(DAY_MS, ...waits.filter((each) => each > 0));
    this.#reminder = setTimeout(() => this.remind(), wait).unref();
  }

  stop(): void {
    clearTimeout(this.#reminder);
  }

  #renewals(): readonly { readonly dueAt: number; readonly to: number; readonly warning: string }[] {
    const { certificate, issuer } = this.#options.credentials();
    const own = validityOf(certificate);
    const ca = validityOf(issuer);
    return [
      {
        to: own.to,
        dueAt: renewalDueAt(certificate),
        warning: `The certificate for gossip expires on ${isoTime(own.to)}: renew it, such as with "muster renew".`,
      },
      {
        to: ca.to,
        dueAt: ca.to - Math.min((ca.to - ca.from) / 3, CA_WARNING_MS),
        warning: `The CA of the certificate for gossip expires on ${isoTime(ca.to)}: replace it in all clusters.`,
      },
    ];
  }

  warnings(): readonly string[] {
    const now = this.#options.now();
    return this.#renewals()
      .filter(({ dueAt }) => now >= dueAt)
      .map(({ to, warning }) => (now > to ? `${warning} ${CHECK_CLOCK}` : warning));
  }
}

function isoTime(time: UnixMillis): string {
  return new Date(time).toISOString();
}

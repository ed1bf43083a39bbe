import type { UnixMillis } from '../../base/brands.ts';
import { err, ok, type Result } from '../../base/result.ts';
import type { EffectiveConfig } from '../../platform/config/effective.ts';
import { readPem } from '../../platform/files/read.ts';
import { jsonIn } from '../../platform/net/json-client.ts';
import { LEASE_MS, type Report, type ReportKind } from '../../platform/security/reports.ts';

/** The most processes of the auth server whose last report is remembered. */
const MAX_PROCESSES = 16;

/** What an agent needs to verify a report. */
export interface ReportTrust {
  readonly config: Pick<EffectiveConfig, 'mesh' | 'nodeId'>;
  /** CAs of the mesh, in PEM, or the path of a file with them. */
  readonly meshCa: () => string | undefined;
  /** Wall time. */
  readonly now: () => UnixMillis;
  /** Whether the certificate of the auth server may have expired. Default: no. */
  readonly mayHaveExpired?: () => boolean;
}

interface Lease<Content> {
  readonly report: Report<Content>;
  /**
   * The timer that ends the lease, or undefined once the lease has expired. An expired report is kept, so that it
   * cannot be replayed.
   */
  timer: NodeJS.Timeout | undefined;
}

/**
 * Receives one kind of report, and keeps the latest one of each process of the auth server for as long as the process
 * renews it.
 */
export class ReportLeases<Content> {
  readonly kind: ReportKind<Content>;
  readonly #trust: ReportTrust;
  readonly #changed: () => void;
  /** The lease of each auth server process, keyed by the time at which the process started. */
  readonly #leases = new Map<number, Lease<Content>>();
  #isStopped = false;

  /** @param changed called when a lease is renewed or runs out */
  constructor(kind: ReportKind<Content>, trust: ReportTrust, changed: () => void) {
    this.kind = kind;
    this.#trust = trust;
    this.#changed = changed;
  }

  /** Whether an auth server has reported since this agent started. */
  get hasReported(): boolean {
    return this.#leases.size > 0;
  }

  /** The reports whose lease has not expired, from the newest process to the oldest. */
  get current(): readonly Report<Content>[] {
    return [...this.#leases.values()]
      .flatMap(({ report, timer }) => (timer === undefined ? [] : [report]))
      .toSorted((a, b) => b.startedAt - a.startedAt);
  }

  /** @returns why the report is refused; undefined if it is valid */
  async take(text: string): Promise<string | undefined> {
    const report = await this.#verify(text);
    if (!report.ok) return report.error;
    this.#renew(report.value);
    return undefined;
  }

  /** Stops calling `changed`, so that the member's published record stays as it is. */
  stop(): void {
    this.#isStopped = true;
    for (const { timer } of this.#leases.values()) clearTimeout(timer);
  }

  async #verify(text: string): Promise<Result<Report<Content>, string>> {
    const { config, meshCa, now, mayHaveExpired } = this.#trust;
    const { unsigned, shape, read } = this.kind;
    const source = meshCa();
    if (source === undefined) {
      const plain = unsigned === 'never' ? undefined : shape.safeParse(jsonIn(text)).data;
      return plain === undefined ? err('This agent has no certificates, so it cannot verify a report.') : ok(plain);
    }
    const ca = await readPem(source, 'certificate authority').catch(() => undefined);
    if (ca === undefined) return err('This agent cannot read --gossip-tls-ca, so it cannot verify a report.');
    const report = await read(text, { ca, mesh: config.mesh, at: now(), mayHaveExpired: mayHaveExpired?.() });
    if (report.ok && report.value.issuer === config.nodeId) return ok(report.value);
    if (!report.ok && report.error === 'expired') {
      return err('The report has expired: compare the clocks of agent and sign-in server.');
    }
    return err(`The report is not signed with the certificate of the sign-in server of ${config.nodeId}.`);
  }

  #renew(report: Report<Content>): void {
    const previous = this.#leases.get(report.startedAt);
    if (this.#isStopped || (previous !== undefined && previous.report.sequence >= report.sequence)) return;
    this.#forget(report.startedAt);
    const expire = (): void => {
      lease.timer = undefined;
      this.#changed();
    };
    const lease: Lease<Content> = { report, timer: setTimeout(expire, LEASE_MS).unref() };
    this.#leases.set(report.startedAt, lease);
    for (const startedAt of [...this.#leases.keys()].slice(0, -MAX_PROCESSES)) this.#forget(startedAt);
    this.#changed();
  }

  #forget(startedAt: number): void {
    clearTimeout(this.#leases.get(startedAt)?.timer);
    this.#leases.delete(startedAt);
  }
}

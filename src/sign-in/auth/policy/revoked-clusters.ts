import type { Duplex } from 'node:stream';
import type { Logger } from 'pino';
import {
  isRevoked,
  type ReportedRevocation,
  readmission,
  reportedRevocations,
} from '../../../directives/revocation.ts';
import { type LimitedWarn, limitedWarnings } from '../../../platform/observability/line-limiter.ts';
import { declarerIn, type ServerMetrics } from '../../../platform/observability/server-metrics.ts';
import type { HeldDirectives } from './held.ts';

/** What was refused because its cluster is revoked. It is a label of the metric and a field of the log line. */
type Use = 'ticket' | 'gateway_statement' | 'relay_request' | 'connection';

/** The start of a certificate's validity, as wall time in milliseconds. */
interface Issued {
  readonly from: number;
}

interface RevokedClustersOptions {
  readonly held: Pick<HeldDirectives, 'current' | 'trust' | 'isLoaded' | 'onChange'>;
  /** The id of this cluster. */
  readonly own: string;
  readonly metrics: Pick<ServerMetrics, 'registry'>;
  readonly logger: Logger;
}

/** Decides which clusters an auth server refuses as revoked, and closes their connections when a revocation arrives. */
export class RevokedClusters {
  readonly #options: RevokedClustersOptions;
  /** The clusters on which each open connection depends, each with its oldest certificate. */
  readonly #open = new Map<Duplex, Map<string, Issued>>();
  readonly #warn: LimitedWarn;
  readonly #refusals;
  #reported: readonly ReportedRevocation[] | undefined;

  constructor(options: RevokedClustersOptions) {
    this.#options = options;
    this.#warn = limitedWarnings(options.logger);
    const help = 'Tickets, statements and connections that were refused because their cluster is revoked.';
    this.#refusals = declarerIn(options.metrics.registry).counter('muster_revoked_refusals_total', help, ['use']);
    options.held.onChange(() => {
      this.#reported = undefined;
      this.#closeRevoked();
    });
  }

  /**
   * The revocations to report to clients. The value is undefined if this cluster cannot know: it obeys no policy key,
   * or has not read its directives yet.
   */
  get reported(): readonly ReportedRevocation[] | undefined {
    const { current, trust, isLoaded } = this.#options.held;
    this.#reported ??= reportedRevocations(current);
    return trust.keys.length === 0 || !isLoaded ? undefined : this.#reported;
  }

  /** The warnings that `/readyz` shows. */
  get warnings(): readonly string[] {
    const { held, own } = this.#options;
    return isRevoked(held.current, own) ? [`this cluster is revoked: ${readmission(own)}`] : [];
  }

  /**
   * Decides whether a cluster, or one of its certificates, is refused. Counts and logs a refusal.
   *
   * @returns the reason, or undefined if it is accepted
   */
  refusal(use: Use, id: string, certificate?: Issued): string | undefined {
    if (!isRevoked(this.#options.held.current, id, certificate)) return undefined;
    this.#refusals.inc({ use });
    this.#warn(use, [id], { code: 'REVOKED_CLUSTER_REFUSED', cluster: id, use }, 'refused a revoked cluster');
    return `the certificate of ${id} is revoked`;
  }

  /** Closes a connection as soon as this certificate of a cluster is revoked. */
  follow(socket: Duplex, id: string, certificate: Issued): void {
    if (isRevoked(this.#options.held.current, id, certificate)) socket.destroy();
    if (socket.destroyed) return;
    if (!this.#open.has(socket)) {
      // Raise the limit, because a tunnel's socket already has as many listeners as Node.js allows without a warning.
      socket.setMaxListeners(socket.getMaxListeners() + 1).once('close', () => this.#open.delete(socket));
    }
    const clusters = this.#open.getOrInsertComputed(socket, () => new Map<string, Issued>());
    if (certificate.from < (clusters.get(id)?.from ?? Number.POSITIVE_INFINITY)) clusters.set(id, certificate);
  }

  #closeRevoked(): void {
    for (const [socket, clusters] of this.#open) {
      const isRefused = [...clusters].some(([id, issued]) => this.refusal('connection', id, issued) !== undefined);
      if (isRefused) socket.destroy();
    }
  }
}

import type { Logger } from 'pino';
import { type PolicyState, shortKey } from '../../base/metadata.ts';
import { logDirectives } from '../../directives/log-directives.ts';
import type { CoreDriver } from '../../driver/core-driver.ts';
import type { NodeDirectives } from '../../driver/directives.ts';
import type { AuthServerPort } from '../../http/api/control/auth-server-routes.ts';
import type { Metrics } from '../../metrics/metrics.ts';
import type { EffectiveConfig } from '../../platform/config/effective.ts';
import { given } from '../../platform/config/read.ts';
import { type AddressReport, POLICY_REPORT } from '../../platform/security/reports.ts';
import type { MeshTls } from '../../transport/tls/mesh-tls.ts';
import { DirectiveFeed } from './directive-feed.ts';
import { ReportLeases, type ReportTrust } from './report-leases.ts';

/**
 * Each directive changes the records of all members. The agent waits this long for its auth server to store the
 * directive, so that one version of its record usually shows it as both held and enforced.
 */
const PUBLISH_MS = 250;
/** How long an agent needs after its first gossip round to get the directives of its peers. */
const SYNC_MS = 2_000;

export interface AgentPolicyOptions extends ReportTrust {
  readonly driver: CoreDriver;
  readonly directives: NodeDirectives;
  readonly tls?: MeshTls | undefined;
  readonly config: EffectiveConfig;
  /** Returns the configuration after the last reload. */
  readonly current: () => Pick<EffectiveConfig, 'cluster' | 'gossip' | 'policy'>;
  /** The auth server's current reports of the member addresses that it knows. */
  readonly known?: { readonly current: readonly AddressReport[] };
  readonly metrics: Pick<Metrics, 'directives' | 'policyLagging'>;
  readonly logger: Logger;
}

/** Feeds the agent's directives to its auth server, and publishes what the agent holds and what the server enforces. */
export class AgentPolicy {
  readonly port: AuthServerPort;
  readonly reports;
  readonly #options: AgentPolicyOptions;
  readonly #feed: DirectiveFeed;
  #timer: NodeJS.Timeout | undefined;
  #isStopped = false;

  constructor(options: AgentPolicyOptions) {
    const { driver, directives, tls, current } = options;
    this.#options = options;
    this.reports = new ReportLeases(POLICY_REPORT, options, () => this.#publishSoon());
    this.#feed = new DirectiveFeed(this.#keys);
    this.port = {
      feed: this.#feed,
      adoptRenewedCertificate: (offered) => {
        tls?.adoptRenewed([offered]);
        return tls?.renewedCertificate;
      },
      state: () => ({
        labels: driver.metadata.current.labels,
        configuredLabels: current().cluster.labels,
        isRevoked: tls?.revocationNotices.isRevoked === true,
        storedAddresses: options.known?.current.find(({ isStored }) => isStored)?.addresses,
      }),
    };
    directives.onChange(() => this.update());
    this.#publish();
  }

  /** Marks the feed as synced after {@link SYNC_MS}. Call it when the node is ready. */
  start(): void {
    setTimeout(() => this.#feed.markSynced(), SYNC_MS).unref();
  }

  /**
   * Passes new directives and keys to the feed, and publishes the new state. Call it after a reload of the
   * configuration.
   */
  update(): void {
    const { directives, logger } = this.#options;
    logDirectives(logger, 'agent', this.#feed.update(directives.current, this.#keys), directives.current.checksum);
    this.#publishSoon();
  }

  /** Stops publishing, and leaves the member's record as it is. */
  stop(): void {
    this.#isStopped = true;
    clearTimeout(this.#timer);
    this.reports.stop();
  }

  get #keys(): readonly string[] {
    return this.#options.current().policy.keys;
  }

  #publishSoon(): void {
    if (!this.#isStopped) this.#timer ??= setTimeout(() => this.#publish(), PUBLISH_MS).unref();
  }

  #publish(): void {
    const { driver, directives, config, metrics } = this.#options;
    this.#timer = undefined;
    const policy = this.#state();
    driver.observe({ ...(this.reports.hasReported ? config.possibleAuthServer : {}), policy });
    const hasAuthServer =
      this.reports.hasReported || config.hasAuthServer === true || config.cluster.authUrl !== undefined;
    const isEnforced = policy?.enforced === policy?.held && policy?.problem === undefined;
    metrics.directives.set(directives.current.size);
    metrics.policyLagging.set(Number(hasAuthServer && !isEnforced));
  }

  #state(): PolicyState | undefined {
    const keys = this.#keys;
    if (keys.length === 0) return undefined;
    const held = this.#options.directives.current.checksum;
    const reports = this.reports.current.filter(({ hasStopped }) => hasStopped !== true);
    // If any process of the auth server lags behind, publish its checksum, because users may reach any process.
    const enforced = (reports.find((report) => report.enforced !== held) ?? reports[0])?.enforced;
    const problem = reports.find((report) => report.problem !== undefined)?.problem;
    return {
      keys: keys.map(shortKey),
      held,
      ...given({ enforced, problem }),
      ...(enforced !== undefined && { matchesAliases: true }),
    };
  }
}

import type { Logger } from 'pino';
import { type AuthServerHealth, toApiMessage } from '../../../base/metadata.ts';
import type { CoreDriver } from '../../../driver/core-driver.ts';
import type { EffectiveConfig } from '../../../platform/config/effective.ts';
import { readPem } from '../../../platform/files/read.ts';
import { SIGN_IN_REPORT } from '../../../platform/security/reports.ts';
import { ReportLeases, type ReportTrust } from '../report-leases.ts';
import { SteadyAuthHealth } from './health.ts';
import { type AuthFinding, probeAuthServer } from './probe.ts';

const INTERVAL_MS = 5_000;
/**
 * The time between checks while the auth server is ready. It is longer than usual, because checking a server that sends
 * no reports costs a TLS handshake.
 */
const READY_INTERVAL_MS = 15_000;

interface AuthMonitorOptions extends ReportTrust {
  readonly driver: Pick<CoreDriver, 'metadata' | 'observe'>;
  readonly config: Pick<EffectiveConfig, 'mesh' | 'nodeId' | 'replicated' | 'cluster' | 'authServer'>;
  readonly logger: Logger;
  readonly probe?: typeof probeAuthServer;
}

/**
 * Publishes whether people can sign in to this cluster (docs/sign-in/troubleshooting.md, "Is sign-in working?"). The
 * auth server normally reports its health to the agent. Without a report the agent requests `/readyz`, because the auth
 * server may run and yet be unable to report.
 */
export class AuthServerMonitor {
  readonly reports;
  readonly #options: AuthMonitorOptions;
  /** The health to publish. It is undefined unless the monitor runs. */
  #health: SteadyAuthHealth | undefined;
  #timer: NodeJS.Timeout | undefined;
  /** Counts the checks, so that a check's result is discarded if a later check has begun meanwhile. */
  #checks = 0;

  constructor(options: AuthMonitorOptions) {
    this.#options = options;
    this.reports = new ReportLeases(SIGN_IN_REPORT, options, () => void this.#check());
  }

  start(): void {
    const { driver, config } = this.#options;
    if (config.cluster.hasAuthServer === false) {
      this.#publish(undefined);
      return;
    }
    this.#health = new SteadyAuthHealth(driver.metadata.observations.authServer, performance.now());
    // Give the first report time to arrive before checking, because a report says more than `/readyz`.
    this.#checkIn(this.reports.hasReported ? 0 : INTERVAL_MS);
  }

  /** Stops the checks, and leaves the member's published record as it is. */
  stop(): void {
    this.#health = undefined;
    clearTimeout(this.#timer);
    this.reports.stop();
  }

  async #check(): Promise<void> {
    if (this.#health === undefined) return;
    clearTimeout(this.#timer);
    this.#checks += 1;
    const check = this.#checks;
    const at = performance.now();
    const found = await this.#find(this.#health.isStarting(at));
    if (check !== this.#checks || this.#health === undefined) return;
    const health = this.#health.take(found, at, this.#options.now());
    this.#publish(health);
    this.#checkIn(found?.status === 'READY' ? READY_INTERVAL_MS : INTERVAL_MS);
  }

  #checkIn(ms: number): void {
    this.#timer = setTimeout(() => void this.#check(), ms).unref();
  }

  async #find(isStarting: boolean): Promise<AuthFinding | undefined> {
    const { driver, config } = this.#options;
    const reports = this.reports.current;
    // Prefer a READY report, because the report of a stopped process is still valid when its successor starts.
    const report = reports.find(({ status }) => status === 'READY') ?? reports[0];
    const { authUrl } = driver.metadata.observations;
    const isExpected = this.reports.hasReported || config.authServer !== undefined || authUrl !== undefined;
    if (!isExpected) return undefined;
    const own = report === undefined ? await this.#askOwn() : { status: report.status, message: report.message };
    if (own?.status === 'READY' || authUrl === undefined || isStarting) return own;
    // The local auth server is not ready, but the public address may still work: a sibling pod may serve it, or an auth
    // server on another host that cannot report.
    if (!config.replicated && own?.status !== 'UNREACHABLE') return own;
    return (await this.#probe(authUrl)).status === 'READY' ? { status: 'READY', message: '' } : own;
  }

  /**
   * Checks the local auth server when it has sent no health report.
   *
   * @returns undefined if its other reports show that it runs, although not at the address in the agent's configuration
   */
  async #askOwn(): Promise<AuthFinding | undefined> {
    const { driver, config } = this.#options;
    const localUrl = config.authServer?.localUrl;
    const found = localUrl === undefined ? undefined : await this.#probe(localUrl);
    if (found !== undefined && found.status !== 'UNREACHABLE') return found;
    const { relaysTunnels, tunnelRelays, policy } = driver.metadata.observations;
    if ((relaysTunnels ?? tunnelRelays ?? policy?.enforced) !== undefined) return undefined;
    const cause = found === undefined ? '' : `, and does not respond at ${localUrl} (${found.message})`;
    // If only --auth-url says that there is an auth server, the user may have meant a server of their own.
    const mayBeForeign = config.authServer === undefined && !this.reports.hasReported;
    const hint = mayBeForeign ? "; for a server that is not Muster's, use --service-url in place of --auth-url" : '';
    const message = toApiMessage(`it does not report to its agent${cause}: see its log${hint}`);
    return { status: 'UNREACHABLE', message };
  }

  async #probe(origin: string): Promise<AuthFinding> {
    const { meshCa, probe = probeAuthServer } = this.#options;
    const source = meshCa();
    const ca = source && (await readPem(source, 'certificate authority').catch(() => undefined));
    return probe(origin, ca);
  }

  #publish(authServer: AuthServerHealth | undefined): void {
    const { driver, logger } = this.#options;
    const { authServer: before } = driver.metadata.observations;
    driver.observe({ authServer });
    if (authServer === undefined || authServer === before) return;
    const { status, message: problem } = authServer;
    if (status !== 'READY') logger.warn({ code: 'AUTH_SERVER_FAILING', status, problem }, 'sign-in is failing');
    else if (before !== undefined && before.status !== status) {
      logger.info({ code: 'AUTH_SERVER_READY', status }, 'sign-in works again');
    }
  }
}

import type { Logger } from 'pino';
import type { UnixMillis } from '../../../base/brands.ts';
import { type ClusterObservations, isCertificates } from '../../../base/metadata.ts';
import { type Health, isFailing, SteadyHealth } from '../../../base/steady-health.ts';
import { given } from '../../../platform/config/read.ts';
import { AUTHORITY_TOO_LARGE, authorityToPublish } from './authority.ts';
import { combined } from './health.ts';
import { type Finding, NOT_CONFIGURED, type ProbeOptions, probe, probeVersion, readToken } from './probe.ts';
import { SteadyVersion } from './version.ts';

const INTERVAL_MS = 10_000;
/**
 * The timeout of a check. Together with two intervals it makes 25 s, within which all clusters know that an API server
 * no longer responds.
 */
const TIMEOUT_MS = 5_000;
/** The time limit for all requests for the Kubernetes version in one check. The result of the check waits for them. */
const VERSION_TIMEOUT_MS = 3_000;

export interface MonitorOptions {
  /**
   * Returns the published URL of the API server, or an empty string if there is none. It is called before each check.
   */
  readonly endpoint: () => string;
  /**
   * Returns the API endpoint from the configuration. The token is sent to the published URL only if it equals this one.
   */
  readonly configuredEndpoint: () => string;
  /** The name in the certificate at the published URL. Default: its host. */
  readonly tlsServerName?: string | undefined;
  /** A URL inside the cluster, from the configuration. It is checked too, or alone if no URL is published. */
  readonly insideUrl: string | undefined;
  /** The file with a bearer token. Read before each check. */
  readonly tokenFile: string | undefined;
  /** Returns the observations that the agent currently publishes for this endpoint. */
  readonly known: () => ClusterObservations;
  /** Returns the CA certificates, in PEM, with which to verify the API server's certificate. */
  readonly authority: () => string | undefined;
  /** Whether the metadata have room for this certificate authority beside all else. */
  readonly hasRoomFor: (authority: string) => boolean;
  /** Called after each check. */
  readonly publish: (observations: ClusterObservations) => void;
  readonly logger: Logger;
  /** Returns the current wall time. */
  readonly now: () => UnixMillis;
  /** Time between two checks. Default: 10 s. */
  readonly intervalMs?: number;
}

/** One address of the API server, and the result of its check. */
interface Checked {
  readonly versionUrl: string;
  readonly options: ProbeOptions;
  readonly finding: Finding | undefined;
}

/**
 * Checks the API server of the agent's own cluster, and publishes what it finds (docs/reference/health.md, "Health of
 * API servers").
 */
export class ApiServerMonitor {
  readonly #options: MonitorOptions;
  #timer: NodeJS.Timeout | undefined;
  #endpoint: string | undefined;
  #health = new SteadyHealth();
  #version = new SteadyVersion();
  #lastLogged: string | undefined;
  /** The certificates that clients need for the published endpoint, if they fit into the metadata. */
  #verified: string | undefined;
  #isAuthorityTooLarge = false;
  #isChecking = false;

  constructor(options: MonitorOptions) {
    this.#options = options;
  }

  /** Checks now, and then at every interval. */
  start(): void {
    void this.#check();
    this.#timer = setInterval(() => void this.#check(), this.#options.intervalMs ?? INTERVAL_MS);
  }

  stop(): void {
    clearInterval(this.#timer);
    this.#timer = undefined;
  }

  async #check(): Promise<void> {
    if (this.#isChecking) return;
    this.#isChecking = true;
    const { endpoint, publish } = this.#options;
    const url = endpoint();
    if (url !== this.#endpoint) {
      const { apiServer, certificateAuthority, kubernetesVersion } = this.#options.known();
      this.#endpoint = url;
      this.#health = new SteadyHealth(apiServer);
      this.#version = new SteadyVersion(kubernetesVersion);
      this.#verified = certificateAuthority;
      this.#isAuthorityTooLarge = false;
    }
    const observations = await this.#observe(url);
    this.#isChecking = false;
    // Discard the result if the monitor has stopped or the endpoint has changed during the check.
    if (this.#timer !== undefined && endpoint() === url) publish(observations);
  }

  async #observe(url: string): Promise<ClusterObservations> {
    const { configuredEndpoint, insideUrl, tlsServerName, tokenFile, now } = this.#options;
    if (url === '' && insideUrl === undefined) return {};
    const authority = this.#options.authority();
    const token = await readToken(tokenFile);
    const options = { authority, token, timeoutMs: TIMEOUT_MS };
    const publishedToken = token.ok && url !== configuredEndpoint() ? NOT_CONFIGURED : token;
    const publishedOptions = { ...options, tlsServerName, token: publishedToken };
    const [published, inside] = await Promise.all([
      url === '' ? undefined : probe(below(url, '/readyz'), publishedOptions),
      insideUrl === undefined ? undefined : probe(insideUrl, options),
    ]);
    const found = published === undefined ? inside : combined(published, inside);
    if (found === undefined) return {};
    if (published?.status !== 'UNREACHABLE') this.#chooseAuthority(authority, published?.chain);
    const apiServer = this.#health.take(found, now());
    this.#log(apiServer);
    await this.#checkVersion([
      { versionUrl: below(url, '/version'), options: publishedOptions, finding: published },
      { versionUrl: versionBeside(insideUrl ?? ''), options, finding: inside },
    ]);
    const { status, since } = apiServer;
    const warning = this.#isAuthorityTooLarge ? AUTHORITY_TOO_LARGE : '';
    const message = status === 'READY' ? warning : apiServer.message;
    return {
      ...given({ kubernetesVersion: this.#version.current, certificateAuthority: this.#verified }),
      ...(status === 'UNKNOWN' ? { apiServerUnknown: message } : { apiServer: { status, message, since } }),
    };
  }

  #chooseAuthority(bundle: string | undefined, chain: Finding['chain']): void {
    const { hasRoomFor, logger } = this.#options;
    const fits = (pem: string): boolean => isCertificates(pem) && hasRoomFor(pem);
    const isNeeded = bundle !== undefined && chain !== undefined;
    this.#verified = isNeeded ? authorityToPublish({ bundle, chain, previous: this.#verified, fits }) : undefined;
    const isTooLarge = isNeeded && this.#verified === undefined;
    if (isTooLarge && !this.#isAuthorityTooLarge) {
      logger.warn(
        { code: 'API_CA_TOO_LARGE', endpoint: this.#endpoint, problem: AUTHORITY_TOO_LARGE },
        'the CA of the API server is not published',
      );
    }
    this.#isAuthorityTooLarge = isTooLarge;
  }

  /**
   * Requests the Kubernetes version from the addresses that are not failing. This includes an address that has refused
   * `/readyz`, because it may still serve `/version`.
   */
  async #checkVersion(addresses: readonly Checked[]): Promise<void> {
    const responding = addresses.filter(({ finding }) => finding !== undefined && !isFailing(finding));
    if (responding.length === 0) {
      this.#version.noteFailure();
      return;
    }
    const deadline = performance.now() + VERSION_TIMEOUT_MS;
    await this.#version.check(async () => {
      for (const { versionUrl, options } of responding) {
        const version = await probeVersion(versionUrl, { ...options, timeoutMs: deadline - performance.now() });
        if (version !== undefined) return version;
      }
      return undefined;
    });
  }

  #log(health: Health): void {
    const { status, message } = health;
    // Log each change of the status. For UNKNOWN, also log a changed message, because it names a different remedy.
    const logged = status === 'UNKNOWN' ? message : status;
    if (logged === this.#lastLogged) return;
    const isFirst = this.#lastLogged === undefined;
    this.#lastLogged = logged;
    const fields = { endpoint: this.#endpoint || this.#options.insideUrl, status };
    if (isFailing(health)) {
      this.#options.logger.warn(
        { code: 'API_SERVER_FAILING', ...fields, problem: message },
        'the API server is failing its health check',
      );
    } else if (status === 'UNKNOWN') {
      this.#options.logger.warn(
        { code: 'API_SERVER_UNKNOWN', ...fields, problem: message },
        'the API server refused the health check',
      );
    } else if (!isFirst) {
      this.#options.logger.info({ code: 'API_SERVER_READY', ...fields }, 'the API server is ready again');
    }
  }
}

/**
 * Appends a path to an endpoint and keeps the endpoint's own path, which clusters behind a proxy such as Rancher have.
 */
function below(endpoint: string, path: string): string {
  return endpoint.replace(/\/*(?=$|[?#])/, path);
}

/**
 * Returns the URL of `/version` on the server of `--api-check-url`, which may be a URL such as
 * `https://kubernetes.default.svc/readyz?exclude=etcd`.
 */
function versionBeside(checkUrl: string): string {
  return below(
    checkUrl.replace(/[?#].*/, '').replace(/\/(?:readyz|livez|healthz|version)(?:\/[^/]*)?$/, ''),
    '/version',
  );
}

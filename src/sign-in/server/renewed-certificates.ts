import { X509Certificate } from 'node:crypto';
import { addAbortListener } from 'node:events';
import { nodeId, unixMillis } from '../../base/brands.ts';
import { parseJson } from '../../base/json.ts';
import { AUTH_IDENTITY } from '../../base/node-identity.ts';
import { pemBlocks } from '../../base/pem.ts';
import {
  longestOf,
  newerOf,
  RENEWED_CERTIFICATE_PATH,
  RENEWED_CERTIFICATES_JSON,
  type RenewedCertificates,
  renewedCertificatesJson,
  renewedCertificatesOf,
} from '../../directives/renewed-certificate.ts';
import { isRevoked } from '../../directives/revocation.ts';
import type { Certificate, CertificateSource } from '../../http/middleware/certificate.ts';
import { parsed } from '../../platform/kubernetes/client.ts';
import { checkNodeCertificate, validityOf } from '../../platform/security/certificate.ts';
import { parseCertificates } from '../../platform/security/credentials.ts';
import { PassLoop } from '../../platform/timers/pass-loop.ts';
import { isRefused } from '../auth/policy/storage-objects.ts';
import { readStoredValue, updateStoredValue } from '../auth/policy/stored-values.ts';
import { agentClient } from '../gateway/agent.ts';
import { authoritiesOf } from '../gateway/tunnel/remote.ts';
import type { ServerContext } from './context.ts';

/** The name under which the renewed certificates are stored in the cluster (`stored-values.ts`). */
const STORED = 'certificates';
const AGENT_TIMEOUT_MS = 5_000;
/** The time between two passes, which find what a replica has stored, or the agent has got from a peer. */
const LOOK_MS = 60_000;
const RETRY_MS = 1_000;

type Options = Pick<ServerContext, 'config' | 'held' | 'api' | 'logger' | 'ended'>;

/**
 * Switches an auth server to its renewed certificate, which has the same key and a later expiry. The class also stores
 * the renewed certificates of the auth server and its agent in the cluster, where no directive can remove them
 * (docs/internals/trust.md). Only the agent can validate its own, so its response decides what is stored for it.
 */
export class ClusterRenewedCertificates {
  readonly #options: Options;
  readonly #certificate: CertificateSource;
  readonly #send: ReturnType<typeof agentClient>;
  readonly #loop = new PassLoop(async () => this.#pass());
  /** The renewed certificates in the cluster, as they were last read or written. */
  #stored: RenewedCertificates = {};
  /** The last renewed certificate that this process has switched to. */
  #taken: X509Certificate | undefined;
  #offered: RenewedCertificates | undefined;
  #hasWarnedOfExpiry = false;

  constructor(options: Options, certificate: CertificateSource) {
    this.#options = options;
    this.#certificate = certificate;
    this.#send = agentClient(options.config.agent, options.ended, AGENT_TIMEOUT_MS);
    certificate.adapt = async (file) => this.#longestFor(file, await this.#authorities());
    addAbortListener(options.ended, () => void this.#loop.stop());
  }

  /** The warning that the certificate has expired; undefined while it is valid. */
  get expiry(): string | undefined {
    const { to } = validityOf(this.#inUse);
    if (Date.now() <= to) return undefined;
    return `its certificate expired on ${new Date(to).toISOString()}, and it has found no extension: run "muster renew"`;
  }

  /** Starts looking for renewed certificates. Call it once the HTTP server reacts to changes of the certificate. */
  start(): void {
    const { held, config } = this.#options;
    held.onChange(() => {
      const { agent, authServer } = renewedCertificatesOf(held.current, config.nodeId);
      if (agent !== this.#offered?.agent || authServer !== this.#offered?.authServer) this.wake();
    });
    this.#certificate.onReload(() => this.wake());
    this.wake();
  }

  /** Starts a pass now, or after the present one. */
  wake(): void {
    this.#loop.wake();
  }

  get #inUse(): X509Certificate {
    return new X509Certificate(this.#certificate.current.cert);
  }

  /** Returns the pause before the next pass. */
  async #pass(): Promise<number | undefined> {
    const { held, logger } = this.#options;
    // Without policy keys, skip the API requests, unless the certificate has expired and a stored one may help.
    const isNeeded = held.trust.keys.length > 0 || this.expiry !== undefined;
    const isDone = !isNeeded || (await this.#sync());
    // Do not report an expiry while another pass waits, because that one may bring the renewed certificate.
    if (this.#loop.isWoken || this.#loop.isStopped) return undefined;
    const { expiry } = this;
    if (expiry !== undefined && !this.#hasWarnedOfExpiry && held.isLoaded) {
      logger.error({ code: 'AUTH_CERTIFICATE_EXPIRED' }, `nobody can sign in to this server, because ${expiry}`);
    }
    this.#hasWarnedOfExpiry = expiry !== undefined && held.isLoaded;
    const untilExpiry = expiry === undefined ? validityOf(this.#inUse).to + 1 - Date.now() : LOOK_MS;
    return isDone && held.isLoaded ? Math.min(LOOK_MS, untilExpiry) : RETRY_MS;
  }

  /** Applies and stores the newest renewed certificates once. Returns false if that must be repeated soon. */
  async #sync(): Promise<boolean> {
    const { api, held, config } = this.#options;
    const offered = renewedCertificatesOf(held.current, config.nodeId);
    this.#offered = offered;
    // Apply a renewed certificate from a directive before reading the stored one, since the API server may be slow.
    await this.#take();
    const read = await readStoredValue(api, STORED);
    if (read.ok) this.#stored = storedIn(read.value);
    await this.#take();
    const agent = await this.#offerToAgent([this.#stored.agent, offered.agent]);
    const authServer = this.#taken;
    const merged = (stored: RenewedCertificates): RenewedCertificates => ({
      agent: newerOf(agent.inUse, stored.agent),
      authServer: newerOf(authServer, stored.authServer),
    });
    if (!read.ok) return agent.isDone && isRefused(read.error);
    if (textOf(merged(this.#stored)) === textOf(this.#stored)) return agent.isDone;
    const written = await updateStoredValue(api, STORED, (text) => textOf(merged(storedIn(text))));
    if (written.ok) this.#stored = storedIn(written.value);
    this.#note(written.ok ? undefined : written.error.message);
    return agent.isDone && (written.ok || isRefused(written.error));
  }

  async #take(): Promise<void> {
    const authorities = await this.#authorities();
    const { current } = this.#certificate;
    const longest = this.#longestFor(current, authorities);
    if (longest === current) return;
    this.#certificate.replace(longest);
    const fields = { code: 'AUTH_CERTIFICATE_EXTENDED', validTo: this.#inUse.validTo };
    this.#options.logger.info(fields, 'the certificate of the sign-in server was extended');
  }

  /**
   * Returns the key with its certificate replaced by the valid renewed one that expires last. A revoked certificate is
   * not renewed any further.
   */
  #longestFor(certificate: Certificate, authorities: readonly X509Certificate[]): Certificate {
    const { held, config } = this.#options;
    const first = new X509Certificate(certificate.cert);
    const id = nodeId(config.nodeId);
    const demands = { authorities, mesh: config.mesh, identity: AUTH_IDENTITY, id, at: unixMillis(Date.now()) };
    const offers = isRevoked(held.current, id, validityOf(first))
      ? []
      : [this.#stored.authServer, renewedCertificatesOf(held.current, id).authServer];
    const valid = offers.filter((offer) => offer !== undefined && checkNodeCertificate(offer, demands).ok);
    const longest = longestOf(first, [this.#inUse, ...valid], authorities);
    if (longest === first) return certificate;
    this.#taken = longest;
    const [replaced = ''] = pemBlocks(certificate.cert, 'CERTIFICATE');
    return { ...certificate, cert: certificate.cert.replace(replaced, longest.toString().trimEnd()) };
  }

  /** @returns the renewed certificate that the agent uses afterwards */
  async #offerToAgent(
    candidates: readonly (X509Certificate | undefined)[],
  ): Promise<{ readonly inUse?: X509Certificate | undefined; readonly isDone: boolean }> {
    let inUse: X509Certificate | undefined;
    for (const agent of candidates.filter((each) => each !== undefined)) {
      const request = {
        method: 'PUT',
        path: RENEWED_CERTIFICATE_PATH,
        body: renewedCertificatesJson({ agent }),
      } as const;
      const response = parsed(RENEWED_CERTIFICATES_JSON, await this.#send(request));
      // A refusal (a status below 429) is final. Other failures are retried soon.
      if (!response.ok) return { inUse, isDone: response.error.status !== undefined && response.error.status < 429 };
      inUse = response.value.agent;
    }
    return { inUse, isDone: true };
  }

  async #authorities(): Promise<readonly X509Certificate[]> {
    // Ignore an unreadable file, because the other code that needs the CAs reports it.
    return parseCertificates(await authoritiesOf(this.#options.config).catch(() => '')) ?? [];
  }

  #note(problem: string | undefined): void {
    if (this.#loop.noteProblem(problem) && problem !== undefined && !this.#loop.isStopped) {
      const message = 'the extensions of the certificates cannot be stored in the cluster';
      this.#options.logger.warn({ code: 'EXTENSION_NOT_STORED', problem }, message);
    }
  }
}

function storedIn(text: string): RenewedCertificates {
  return RENEWED_CERTIFICATES_JSON.safeParse(parseJson(text)).data ?? {};
}

function textOf(renewed: RenewedCertificates): string {
  return JSON.stringify(renewedCertificatesJson(renewed));
}

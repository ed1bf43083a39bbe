import type { X509Certificate } from 'node:crypto';
import { setMaxListeners } from 'node:events';
import { LRUCache } from 'lru-cache';
import type { Logger } from 'pino';
import { backoff } from '../../base/backoff.ts';
import { rawMessageOf, shortMessage } from '../../base/text.ts';
import { RENEWED_CERTIFICATES } from '../../directives/renewed-certificate.ts';
import type { NodeDirectives } from '../../driver/directives.ts';
import type { BootstrapTarget } from '../../gossip/contract/input.ts';
import type { MemberView } from '../../gossip/contract/view.ts';
import type { EffectiveConfig } from '../../platform/config/effective.ts';
import { pause } from '../../platform/timers/pause.ts';
import { isOutboundAddress } from '../../store/outbound-address.ts';
import type { BootstrapAddresses } from '../../transport/bootstrap-addresses.ts';
import type { MeshTls } from '../../transport/tls/mesh-tls.ts';
import { keepCertificate, readKeptCertificate } from './kept.ts';
import { visit } from './visit.ts';

/** How many targets are asked for a renewed certificate in one round, and how many addresses of each target. */
const ROUND = 3;
/**
 * The pause between two checks whether the certificate has expired. It doubles after each further round that brings no
 * renewed certificate, up to {@link MAX_PAUSE_MS}.
 */
const PAUSE_MS = 1_000;
const MAX_PAUSE_MS = 4_000;
/** The least time between two attempts to deliver a renewed certificate to a peer whose certificate has expired. */
const REVISIT_MS = 5_000;
/** How long a node that starts with an expired certificate asks for a renewed certificate. */
const START_PATIENCE_MS = 60_000;

export interface RenewedCertificateKeeperOptions {
  readonly config: EffectiveConfig;
  readonly readOnlyDataDir?: string | undefined;
  readonly tls: MeshTls;
  readonly directives: Pick<NodeDirectives, 'current' | 'hasKeys' | 'onChange'>;
  readonly bootstrap: Pick<BootstrapAddresses, 'resolve' | 'targets'>;
  readonly members: () => readonly MemberView[];
  readonly logger: Logger;
  readonly isSupervised?: boolean;
}

/**
 * Obtains and stores this node's renewed certificate, which has the same key and a later expiry. It looks in the data
 * directory, in the directives and at peers. A node whose certificate has expired keeps running meanwhile, although its
 * peers refuse to gossip with it.
 */
export class RenewedCertificateKeeper {
  readonly #failure = Promise.withResolvers<Error>();
  /**
   * Resolves if the certificate had expired at the start, and no renewed one has arrived in time. A supervised node
   * keeps waiting.
   */
  readonly failure = this.#failure.promise;
  /**
   * The wall time at which the node stops waiting for a renewed certificate. It is set only if the certificate had
   * expired at the start, and is cleared once the certificate is valid.
   */
  #giveUpAt: number | undefined;
  readonly #options: RenewedCertificateKeeperOptions;
  readonly #end = new AbortController();
  readonly #visited = new LRUCache<string, true>({ max: 1_024, ttl: REVISIT_MS });
  #rounds = 0;
  /** Why the peers of the last round have given no renewed certificate. */
  #causes: readonly string[] = [];
  #written = Promise.resolve();

  constructor(options: RenewedCertificateKeeperOptions) {
    this.#options = options;
    setMaxListeners(0, this.#end.signal);
  }

  /** A warning while the node waits for its expired certificate to be renewed. */
  get warnings(): readonly string[] {
    if (!this.#isWaiting) return [];
    const causes = this.#causes.length === 0 ? '' : ` (${this.#causes.join('; ')})`;
    return [
      `The certificate for gossip has expired, so other members refuse this agent until it receives a renewal${causes}: run "muster renew".`,
    ];
  }

  /** A sentence that says that the certificate or its CA has expired, or undefined if neither has. */
  get expiry(): string | undefined {
    const { tls } = this.#options;
    const { certificate, ca } = tls.expiresAt;
    const [what, end] = tls.now() > ca ? ['CA', ca] : ['certificate', certificate];
    if (tls.now() <= end) return undefined;
    const remedy = what === 'certificate' && this.#isWaiting ? 'run "muster renew"' : 'give it a new one';
    return `The agent's ${what} for gossip expired at ${new Date(end).toISOString()}: ${remedy}.`;
  }

  /**
   * Reads the certificate, which may have expired.
   *
   * @throws {Error} if the files cannot be used
   */
  async open(): Promise<void> {
    const { tls, config, readOnlyDataDir } = this.#options;
    await tls.open({ mayHaveExpired: true, kept: await readKeptCertificate(config.dataDir ?? readOnlyDataDir) });
  }

  /**
   * Starts to watch for renewed certificates. It must be called after the directives of the snapshot are restored, and
   * before the gossip port is bound.
   *
   * @throws {Error} if the certificate has expired, and no renewed one can arrive
   */
  start(bootstrap: readonly BootstrapTarget[]): void {
    const { tls, config, directives, isSupervised = false } = this.#options;
    tls.onChange(() => this.#keep());
    tls.adoptRenewed([]);
    const hasAuthServer = (config.authServer ?? config.possibleAuthServer ?? config.cluster.authUrl) !== undefined;
    if (!directives.hasKeys || (bootstrap.length === 0 && !hasAuthServer && !isSupervised)) tls.requireUnexpired();
    directives.onChange(() => void tls.adoptRenewed([]));
    tls.expiredPeers.add(({ address, certificate }) => this.#offer(address, certificate));
    if (tls.hasExpired && !isSupervised) this.#giveUpAt = tls.now() + START_PATIENCE_MS;
    void this.#watch();
  }

  async stop(): Promise<void> {
    this.#end.abort();
    await this.#written;
  }

  get #isWaiting(): boolean {
    return this.#options.directives.hasKeys && this.#options.tls.hasExpired;
  }

  /**
   * Whether peers may remember a renewed certificate that this process lacks, because its directive was overwritten or
   * discarded.
   */
  get #mayHaveLostRenewedCertificate(): boolean {
    const { tls, directives, members } = this.#options;
    if (!directives.hasKeys || tls.renewedCertificate !== undefined) return false;
    const hasSign = tls.isRenewalDue || directives.current.get(RENEWED_CERTIFICATES, tls.id) !== undefined;
    return hasSign && members().some(({ isLocal, state }) => !isLocal && state === 'HEALTHY');
  }

  /**
   * Keeps asking peers for a renewed certificate while the certificate is expired. With a valid certificate it asks
   * only once, and only if a renewed one may have been lost.
   */
  async #watch(): Promise<void> {
    const { signal } = this.#end;
    let hasAsked = false;
    let failures = 0;
    while (!signal.aborted) {
      if (this.#isWaiting) {
        if (failures === 0) this.#options.logger.error({ code: 'GOSSIP_CERTIFICATE_EXPIRED' }, this.warnings[0]);
        this.#causes = await this.#ask();
        failures += 1;
      } else {
        this.#causes = [];
        failures = 0;
        if (!hasAsked && this.#mayHaveLostRenewedCertificate) {
          hasAsked = true;
          await this.#ask('HEALTHY');
        }
      }
      this.#failIfLate();
      await pause(backoff(failures, PAUSE_MS, MAX_PAUSE_MS), signal, { ref: false });
    }
  }

  #failIfLate(): void {
    const { tls } = this.#options;
    if (!tls.hasExpired) this.#giveUpAt = undefined;
    if (this.#giveUpAt === undefined || tls.now() < this.#giveUpAt) return;
    try {
      tls.requireUnexpired();
    } catch (cause) {
      this.#failure.resolve(new Error(rawMessageOf(cause), { cause }));
    }
  }

  /**
   * Asks the next few peers for a renewed certificate.
   *
   * @param state if given, only members in this state are asked
   * @returns a line with the result for each target
   */
  async #ask(state?: MemberView['state']): Promise<readonly string[]> {
    const { bootstrap, members } = this.#options;
    const listed = members().filter((member) => !member.isLocal && (state ?? member.state) === member.state);
    const known = [...(state === undefined ? bootstrap.targets : []), ...listed.map(({ address }) => address)];
    const targets = [...new Set(known)].filter((target) => !isOutboundAddress(target));
    this.#rounds += 1;
    const causes = roundOf(targets, this.#rounds).map(async (target) => {
      const addresses = roundOf(await bootstrap.resolve(target), this.#rounds);
      const [cause = 'it has no address'] = await Promise.all(addresses.map(async (each) => this.#visit(each)));
      return `${target}: ${shortMessage(cause)}`;
    });
    return (await Promise.all(causes)).toSorted();
  }

  /**
   * Delivers the renewed certificate to a peer whose certificate has expired, if this node has it. The peer may know no
   * address at which to ask, as is the case for the first cluster of a mesh.
   */
  #offer(address: string, certificate: X509Certificate): void {
    const { tls } = this.#options;
    if (this.#visited.has(address)) return;
    this.#visited.set(address, true);
    const peer = tls.checks.check(certificate, true);
    if (peer.ok && tls.checks.renewedCertificateFor({ ...peer.value, certificate }) !== undefined)
      void this.#visit(address);
  }

  async #visit(address: string): Promise<string> {
    const { tls, config } = this.#options;
    const cause = await visit(address, { tls, proxy: config.gossip.proxy, signal: this.#end.signal });
    return cause ?? 'it sent a renewal';
  }

  #keep(): void {
    const { tls, config, logger } = this.#options;
    const { renewedCertificate } = tls;
    const { dataDir } = config;
    if (renewedCertificate === undefined || dataDir === undefined) return;
    this.#written = this.#written
      .then(async () => keepCertificate(dataDir, renewedCertificate))
      .catch((error: unknown) =>
        logger.warn(
          // The code says "extension", because people search their logs for it.
          { code: 'EXTENSION_NOT_STORED', problem: rawMessageOf(error) },
          'cannot save the renewed certificate in the data directory, so a restart may bring the old one back',
        ),
      );
  }
}

/** The few items of a list whose turn it is in a round. */
function roundOf(items: readonly string[], round: number): readonly string[] {
  const first = (round * ROUND) % Math.max(1, items.length);
  return [...items.slice(first), ...items.slice(0, first)].slice(0, ROUND);
}

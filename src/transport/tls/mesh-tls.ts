import type { X509Certificate } from 'node:crypto';
import { createSecureContext, type SecureContext } from 'node:tls';
import { isDeepStrictEqual } from 'node:util';
import type { Logger } from 'pino';
import type { NodeId, UnixMillis } from '../../base/brands.ts';
import { invariant } from '../../base/invariant.ts';
import { Listeners } from '../../base/listeners.ts';
import { isPem } from '../../base/secrets.ts';
import { lastValidTime, longestOf } from '../../directives/renewed-certificate.ts';
import { readmission } from '../../directives/revocation.ts';
import type { Metrics } from '../../metrics/metrics.ts';
import type { EffectiveConfig, GossipTls } from '../../platform/config/effective.ts';
import { readPem } from '../../platform/files/read.ts';
import { Reloaded, type ReloadKind, type Source } from '../../platform/files/reloaded-file.ts';
import { validityOf, warnOfNameConstraints } from '../../platform/security/certificate.ts';
import {
  type Credentials,
  type PemCredentials,
  parseCertificates,
  parseCredentials,
} from '../../platform/security/credentials.ts';
import type { Directives } from '../../store/directive-set.ts';
import { Turns } from '../turns.ts';
import { CertificateChecks } from './certificate-checks.ts';
import { KeyPostponement } from './key-postponement.ts';
import { RevocationNotices } from './refusals.ts';
import { RefusedCertificates } from './refused-certificates.ts';
import { RenewalReminder } from './renewal-reminder.ts';

const OLDER = 'it was issued before the present one, so other agents would refuse it';

export interface MeshTlsOptions {
  readonly mesh: string;
  readonly id: NodeId;
  readonly sources: EffectiveConfig['gossip']['tls'];
  readonly logger: Logger;
  readonly metrics: Metrics;
  readonly now: () => UnixMillis;
  /** Returns the directives that the node holds, which include the revocations. */
  readonly directives?: () => Directives;
  /**
   * Whether the service is shown as ready only because another replica has reported it so; see {@link KeyPostponement}.
   * Default: false.
   */
  readonly reliesOnSibling?: () => boolean;
}

interface OpenOptions {
  /**
   * Whether to accept an expired certificate, because the caller will look for a renewed certificate, which is for the
   * same key.
   */
  readonly mayHaveExpired?: boolean;
  /** The renewed certificate that an earlier run of the agent has saved. */
  readonly kept?: X509Certificate | undefined;
}

interface Loaded {
  /** The credentials with the certificate in use, which may be renewed from the one in the file. */
  readonly pem: PemCredentials;
  readonly isRenewed: boolean;
  readonly credentials: Credentials;
  /** The TLS context, which all outgoing connections share, since creating one takes 1.6 ms. */
  readonly context: SecureContext;
}

const CERTIFICATE: ReloadKind<Loaded> = {
  name: 'certificate for gossip',
  what: 'gossip_certificate',
  reloaded: ({ credentials }) => ({ code: 'GOSSIP_CERTIFICATE_RELOADED', validTo: credentials.certificate.validTo }),
  unusable: { code: 'GOSSIP_CERTIFICATE_UNUSABLE' },
  isSame: (loaded, former) => isDeepStrictEqual(loaded.pem, former.pem),
};

/** The certificate of this node and the CAs of its mesh, read again when they change. */
export class MeshTls {
  readonly #listeners = new Listeners();
  /** Calls back when the credentials have changed. */
  readonly onChange = this.#listeners.add;
  /** The scheduler that all work for peers shares, so that timers and I/O can run in between. */
  readonly turns = new Turns();
  readonly revocationNotices: RevocationNotices;
  readonly refused = new RefusedCertificates();
  /** Is notified of each peer that this node has dialled, and whose certificate has expired. */
  readonly expiredPeers = new Listeners<{ readonly address: string; readonly certificate: X509Certificate }>();
  readonly checks: CertificateChecks;
  readonly postponement: KeyPostponement;
  readonly #options: MeshTlsOptions;
  #files: Reloaded<Loaded> | undefined;
  readonly #renewals: RenewalReminder;
  #wasRevoked = false;

  constructor(options: MeshTlsOptions) {
    this.#options = options;
    this.revocationNotices = new RevocationNotices(options.id);
    const credentials = (): Credentials => this.current.credentials;
    this.checks = new CertificateChecks({ ...options, credentials, refused: this.refused });
    this.#renewals = new RenewalReminder({ ...options, credentials });
    const { logger, reliesOnSibling = () => false } = options;
    this.postponement = new KeyPostponement({ logger, reliesOnSibling, retry: () => this.#files?.retry() });
  }

  /**
   * Reads the credentials and starts to watch their files. It must be called before the credentials are used.
   *
   * @throws {Error} if the files cannot be read or used, with the reason in one line
   */
  async open(options: OpenOptions = {}): Promise<void> {
    const { sources, logger, metrics } = this.#options;
    const first = this.#parse(await readCredentials(sources), [options.kept], options.mayHaveExpired);
    this.#files = new Reloaded(this.#sourceOf(sources), first, CERTIFICATE, logger, metrics);
    this.#adopt();
    this.#files.onReload(() => {
      this.#adopt();
      this.#listeners.notify();
    });
  }

  get current(): Loaded {
    invariant(this.#files !== undefined, 'the credentials are read before the node starts');
    return this.#files.current;
  }

  /** The node that the certificate is for. */
  get id(): NodeId {
    return this.#options.id;
  }

  now(): UnixMillis {
    return this.#options.now();
  }

  /** When the certificate of this node and the CA that issued it expire. */
  get expiresAt(): { readonly certificate: UnixMillis; readonly ca: UnixMillis } {
    const { certificate, issuer } = this.current.credentials;
    return { certificate: validityOf(certificate).to, ca: validityOf(issuer).to };
  }

  get hasExpired(): boolean {
    return this.#files !== undefined && this.now() > this.expiresAt.certificate;
  }

  /** The certificate in use if it is renewed from the one in the file, and otherwise undefined. */
  get renewedCertificate(): X509Certificate | undefined {
    const loaded = this.#files?.current;
    return loaded?.isRenewed === true ? loaded.credentials.certificate : undefined;
  }

  /** @throws {Error} if the certificate has expired, as {@link open} does by default */
  requireUnexpired(): void {
    if (this.hasExpired) this.#parse(this.current.pem, []);
  }

  /**
   * Switches to this node's renewed certificate that expires last, among the candidates and the one in the node's
   * directive.
   *
   * @returns whether it has switched, which requires a valid one that outlasts the certificate in use
   */
  adoptRenewed(candidates: readonly (X509Certificate | undefined)[]): boolean {
    if (this.#files === undefined) return false;
    const { pem, credentials } = this.current;
    const longest = this.#longest(credentials.certificate, candidates, credentials.authorities);
    if (longest === credentials.certificate || !this.checks.checkNode(longest, this.now()).ok) return false;
    this.#files.replace({ ...this.#parse({ ...pem, cert: longest.toString() }, [], true), isRenewed: true });
    const fields = { code: 'GOSSIP_CERTIFICATE_EXTENDED', validTo: longest.validTo };
    this.#options.logger.info(fields, 'the certificate for gossip was renewed');
    return true;
  }

  /** Sentences that warn of unusable new files, of a revocation, and of a certificate or CA that expires soon. */
  get warnings(): readonly string[] {
    const problem = this.#files?.problem;
    const refused = `The new certificate for gossip cannot be used, and the previous one stays in use: ${problem}.`;
    const revocation = this.isOwnCertificateRevoked ? [this.#revocationWarning] : [];
    return [...(problem === undefined ? [] : [refused]), ...revocation, ...this.#renewals.warnings()];
  }

  /** Why the current certificate files are not in use, or undefined if they are. */
  get fileProblem(): 'older' | 'unusable' | undefined {
    const problem = this.#files?.problem;
    if (problem === undefined) return undefined;
    return problem === OLDER ? 'older' : 'unusable';
  }

  /**
   * Notes that a peer has refused the certificate of this node.
   *
   * @param reason as the peer has sent it
   */
  noteRefusal(peer: NodeId | undefined, reason: string): void {
    this.revocationNotices.noteRefusal(peer, reason);
    this.refused.note(this.id, reason, this.now());
    if (this.revocationNotices.isRevoked) this.noticeRevocation();
  }

  get isRenewalDue(): boolean {
    return this.#renewals.warnings().length > 0;
  }

  /** Logs that the certificate of this node was revoked. Must be called when the directives have changed. */
  noticeRevocation(): void {
    const { isRevoked } = this;
    if (isRevoked && !this.#wasRevoked)
      this.#options.logger.error({ code: 'CLUSTER_REVOKED' }, this.#revocationWarning);
    this.#wasRevoked = isRevoked;
  }

  /**
   * Applies the certificate settings of a new configuration. A configuration without a certificate is ignored, because
   * switching to plaintext needs a restart.
   */
  configure(sources: GossipTls): void {
    if (sources.cert !== undefined) void this.#files?.use(this.#sourceOf(sources));
  }

  /** Reads the files again. Never rejects. */
  async reload(): Promise<void> {
    await this.#files?.reload();
  }

  close(): void {
    this.#files?.close();
    this.#renewals.stop();
    this.postponement.end();
  }

  /** Whether a directive or a peer says that the certificate of this node is revoked. */
  get isRevoked(): boolean {
    return this.isOwnCertificateRevoked || this.revocationNotices.isRevoked;
  }

  /** Whether a directive that this node holds revokes its own certificate. */
  get isOwnCertificateRevoked(): boolean {
    const certificate = this.#files?.current.credentials.certificate;
    return certificate !== undefined && this.checks.isRevoked({ id: this.id, validity: validityOf(certificate) });
  }

  get #revocationWarning(): string {
    return `The certificate of this cluster is revoked, or the cluster was removed, so other members refuse it: ${readmission(this.id)}.`;
  }

  #adopt(): void {
    this.revocationNotices.clear();
    this.refused.forget(this.id);
    this.noticeRevocation();
    const { certificate } = this.current.credentials;
    this.checks.accept({ id: this.#options.id, validity: validityOf(certificate) }, certificate.raw);
    warnOfNameConstraints(this.current.credentials.authorities, this.#options.logger);
    this.#renewals.remind();
  }

  #sourceOf(sources: GossipTls): Source<Loaded> {
    const { cert = '', key = '', ca = '' } = sources;
    const load = async (): Promise<Loaded> => this.#loadAgain(await readCredentials(sources));
    return { paths: [cert, key, ca].filter((each) => !isPem(each)), load };
  }

  /**
   * Returns the credentials to use after the files were read again. The certificate in use is kept if it is renewed
   * from the certificate in the file, even if it has expired meanwhile. Any other certificate must not have expired.
   */
  #loadAgain(pem: PemCredentials): Loaded {
    const present = this.current.credentials;
    const loaded = this.#parse(pem, [present.certificate], true);
    if (!loaded.credentials.certificate.raw.equals(present.certificate.raw)) this.#parse(loaded.pem, []);
    // Refuse a certificate that is older than the one in use, as after a rollback, because peers would refuse it.
    if (issuedAt(loaded.credentials) < issuedAt(present)) throw new Error(OLDER);
    if (this.#mayWait(loaded) && this.postponement.postpones(issuedAt(present))) return this.current;
    this.postponement.end();
    return loaded;
  }

  /** Whether the node may postpone the use of new credentials. Only a routine replacement of the key may wait. */
  #mayWait(next: Loaded): boolean {
    const { pem, credentials } = this.current;
    const isLockedOut = this.hasExpired || this.isRevoked;
    return !isLockedOut && next.pem.ca === pem.ca && issuedAt(next.credentials) > issuedAt(credentials);
  }

  /**
   * Parses and checks credentials. If one of `candidates` is renewed from the certificate in the file, it is used
   * instead.
   *
   * @throws {Error} if the credentials cannot be used
   */
  #parse(file: PemCredentials, candidates: readonly (X509Certificate | undefined)[], mayHaveExpired = false): Loaded {
    const { mesh, id, now, sources } = this.#options;
    const [first] = parseCertificates(file.cert) ?? [];
    const longest = first && this.#longest(first, candidates, parseCertificates(file.ca) ?? []);
    const pem = longest === undefined || longest === first ? file : { ...file, cert: longest.toString() };
    const at = longest !== undefined && mayHaveExpired ? lastValidTime(longest, now()) : now();
    const parsed = parseCredentials(pem, { mesh, identity: sources.identity, id, at });
    if (!parsed.ok) throw new Error(parsed.error);
    const credentials = parsed.value;
    return { pem, isRenewed: longest !== first, credentials, context: createSecureContext(credentials.tls) };
  }

  /**
   * Returns the certificate renewed from `own` that expires last, or `own` if it has none. A revoked certificate is not
   * renewed beyond the one in use.
   */
  #longest(
    own: X509Certificate,
    candidates: readonly (X509Certificate | undefined)[],
    authorities: readonly X509Certificate[],
  ): X509Certificate {
    const isRevoked = this.checks.isRevoked({ id: this.id, validity: validityOf(own) });
    const inUse = this.#files?.current.credentials.certificate;
    return longestOf(own, isRevoked ? [inUse] : [...candidates, this.checks.offeredTo(this.id)], authorities);
  }
}

/**
 * Reads the certificate, the key and the CAs. Each setting is either PEM text or the path of a file.
 *
 * @param sources each in PEM, or the path of its file
 */
async function readCredentials({ cert = '', key = '', ca = '' }: GossipTls): Promise<PemCredentials> {
  return {
    cert: await readPem(cert, 'certificate'),
    key: await readPem(key, 'private key'),
    ca: await readPem(ca, 'certificate authority'),
  };
}

function issuedAt({ certificate }: Credentials): UnixMillis {
  return validityOf(certificate).from;
}

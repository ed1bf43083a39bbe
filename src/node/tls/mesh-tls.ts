import type { X509Certificate } from 'node:crypto';
import { createSecureContext, type SecureContext } from 'node:tls';
import { isDeepStrictEqual } from 'node:util';
import type { Logger } from 'pino';
import type { NodeId, UnixMillis } from '../../base/brands.ts';
import { invariant } from '../../base/invariant.ts';
import { Listeners } from '../../base/listeners.ts';
import { err, type Result } from '../../base/result.ts';
import { isPem } from '../../base/secrets.ts';
import { forLog } from '../../base/text.ts';
import type { EffectiveConfig, GossipTls } from '../../config/effective.ts';
import { readPem } from '../../files/read.ts';
import { Reloaded, type ReloadKind, type Source } from '../../files/reloaded-file.ts';
import { Turns } from '../../net/turns.ts';
import type { Metrics } from '../../observability/metrics.ts';
import { extensionsOf, lastValidTime, longestOf } from '../../policy/extension.ts';
import { isRevoked, readmission, wasRemoved } from '../../policy/revocation.ts';
import {
  type CertificateProblem,
  type CertifiedNode,
  checkNodeCertificate,
  renewalDueAt,
  validityOf,
  warnOfNameConstraints,
} from '../../security/certificate.ts';
import {
  type Credentials,
  type PemCredentials,
  parseCertificates,
  parseCredentials,
} from '../../security/credentials.ts';
import type { Directives } from '../../store/directive-set.ts';
import { RevocationNotices } from './refusals.ts';
import { RefusedCertificates } from './refused-certificates.ts';
import { type ShownCertificate, ShownCertificates } from './shown-certificates.ts';

const DAY_MS = 24 * 3_600_000;
/** To replace a CA, every cluster needs new certificates, three times. */
const CA_WARNING_MS = 180 * DAY_MS;
const CHECK_CLOCK = 'If that time is still to come, the clock of this host is ahead: correct it instead.';
const OLDER = 'it was issued before the present one, so peers would refuse it';

export interface MeshTlsOptions {
  readonly mesh: string;
  readonly id: NodeId;
  readonly sources: EffectiveConfig['gossip']['tls'];
  readonly logger: Logger;
  readonly metrics: Metrics;
  readonly now: () => UnixMillis;
  /** Those that the node holds, with the revocations. */
  readonly directives?: () => Directives;
}

interface OpenOptions {
  /** Whether the caller looks for an extension. */
  readonly mayHaveExpired?: boolean;
  /** An extension from an earlier process. */
  readonly kept?: X509Certificate | undefined;
}

interface Loaded {
  /** With the certificate in use, which may be an extension of that in the file. */
  readonly pem: PemCredentials;
  readonly isExtended: boolean;
  readonly credentials: Credentials;
  /** Shared by all connections, since creating one takes 1.6 ms. */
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
  /** Shared by all work for peers, so that the event loop is free in between. */
  readonly turns = new Turns();
  readonly revocationNotices = new RevocationNotices();
  readonly refused = new RefusedCertificates();
  /** Is notified of each peer that this node has dialled, and whose certificate has expired. */
  readonly expiredPeers = new Listeners<{ readonly address: string; readonly certificate: X509Certificate }>();
  readonly #options: MeshTlsOptions;
  #files: Reloaded<Loaded> | undefined;
  #reminder: NodeJS.Timeout | undefined;
  #wasRevoked = false;
  readonly #shown = new ShownCertificates();

  constructor(options: MeshTlsOptions) {
    this.#options = options;
  }

  /**
   * Must be called before anything else.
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

  /** The certificate in use, if it is an extension of that in the file. */
  get extension(): X509Certificate | undefined {
    const loaded = this.#files?.current;
    return loaded?.isExtended === true ? loaded.credentials.certificate : undefined;
  }

  /** @throws {Error} if the certificate has expired, as {@link open} does by default */
  requireUnexpired(): void {
    if (this.hasExpired) this.#parse(this.current.pem, []);
  }

  /**
   * Uses the longest valid extension of this node's certificate among the candidates and in its directive.
   *
   * @returns whether there is one
   */
  extend(candidates: readonly (X509Certificate | undefined)[]): boolean {
    if (this.#files === undefined) return false;
    const { pem, credentials } = this.current;
    const longest = this.#longest(credentials.certificate, candidates, credentials.authorities);
    if (longest === credentials.certificate || !this.#checkNode(longest, this.now()).ok) return false;
    this.#files.replace({ ...this.#parse({ ...pem, cert: longest.toString() }, [], true), isExtended: true });
    const fields = { code: 'GOSSIP_CERTIFICATE_EXTENDED', validTo: longest.validTo };
    this.#options.logger.info(fields, 'the certificate for gossip was extended');
    return true;
  }

  /** The longest valid extension of a peer's certificate that the peer has used, or that its directive has. */
  extensionFor(peer: ShownCertificate): X509Certificate | undefined {
    const { authorities } = this.current.credentials;
    const candidates = [this.#shown.longestOf(peer, authorities), this.#offeredTo(peer.id)];
    const longest = longestOf(peer.certificate, candidates, authorities);
    return longest !== peer.certificate && this.#checkNode(longest, this.now()).ok ? longest : undefined;
  }

  /** What has to be replaced soon, and why new files are not used, each in a sentence. */
  get warnings(): readonly string[] {
    const problem = this.#files?.problem;
    const refused = `The new certificate for gossip can not be used, and the former one stays in use: ${problem}.`;
    return [...(problem === undefined ? [] : [refused]), ...this.#ownRevocation(), ...this.#dueRenewals()];
  }

  /** Why the files are not used as they are now. */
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
  }

  get isRenewalDue(): boolean {
    return this.#dueRenewals().length > 0;
  }

  /**
   * Checks the certificate of a peer.
   *
   * @param acceptsExpired only for the exchange of extensions
   * @returns that node, or a problem whose detail begins with the names in the certificate
   */
  check(certificate: X509Certificate, acceptsExpired = false): Result<CertifiedNode, CertificateProblem> {
    const checked = this.#check(certificate, acceptsExpired);
    if (checked.ok) return checked;
    const { code, detail } = checked.error;
    const names = forLog(certificate.subjectAltName ?? 'without a name');
    return err({ code, detail: `the certificate of the peer (${names}) ${detail}` });
  }

  /** Checks the peer of an open connection against the present CAs. It may have used an extension since the TLS handshake. */
  checkAgain(peer: ShownCertificate): Result<CertifiedNode, CertificateProblem> {
    return this.check(this.#shown.longestOf(peer, this.current.credentials.authorities));
  }

  #checkNode(certificate: X509Certificate, at: UnixMillis): Result<CertifiedNode, CertificateProblem> {
    const { authorities, identity } = this.current.credentials;
    return checkNodeCertificate(certificate, { authorities, mesh: this.#options.mesh, identity, at });
  }

  #check(certificate: X509Certificate, acceptsExpired: boolean): Result<CertifiedNode, CertificateProblem> {
    const checked = this.#checkNode(certificate, acceptsExpired ? lastValidTime(certificate, this.now()) : this.now());
    if (!checked.ok) return checked;
    if (this.isRevoked(checked.value)) {
      const { id } = checked.value;
      const directives = this.#options.directives?.();
      const command = directives !== undefined && wasRemoved(directives, id) ? 'remove' : 'revoke';
      this.#noteRefused(id, 'certificate_revoked');
      return err({ code: 'certificate_revoked', detail: `was revoked with "muster ${command} ${id}"` });
    }
    if (acceptsExpired ? !this.isReplaced(checked.value) : this.accept(checked.value, certificate.raw)) return checked;
    const detail = `was replaced: "${checked.value.id}" has used one that was issued later`;
    this.#noteRefused(checked.value.id, 'certificate_replaced');
    return err({ code: 'certificate_replaced', detail });
  }

  /** If this node refuses another agent with its own id, it is not the one that is locked out. */
  #noteRefused(id: NodeId, reason: CertificateProblem['code']): void {
    if (id !== this.id) this.refused.note(id, reason, this.now());
  }

  /**
   * Remembers a valid certificate of a node. Refuses it if the node has used one that was issued later, so that a new certificate makes a
   * stolen key useless.
   *
   * @returns whether the certificate is accepted
   */
  accept(node: CertifiedNode, der: Uint8Array): boolean {
    return this.#shown.accept(node, der, this.now());
  }

  /** Whether the node has used a certificate that was issued later. */
  isReplaced(node: CertifiedNode): boolean {
    return this.#shown.isReplaced(node);
  }

  isRevoked({ id, validity }: CertifiedNode): boolean {
    const directives = this.#options.directives?.();
    return directives !== undefined && isRevoked(directives, id, validity);
  }

  /** Logs that the certificate of this node was revoked. Must be called when the directives have changed. */
  noticeRevocation(): void {
    const [warning] = this.#ownRevocation();
    if (warning !== undefined && !this.#wasRevoked) this.#options.logger.error({ code: 'CLUSTER_REVOKED' }, warning);
    this.#wasRevoked = warning !== undefined;
  }

  /**
   * Whether a connection with this certificate must close: it is revoked, it was replaced a minute ago, or it or its CA has expired. An
   * extension that its node has used keeps the connection open.
   */
  isOver(peer: ShownCertificate): boolean {
    const now = this.now();
    if (this.isRevoked(peer) || this.#shown.isLongReplaced(peer, now)) return true;
    return now > peer.validity.to && now > this.#shown.endOf(peer, this.current.credentials.authorities);
  }

  /** Applies the settings of a new configuration. To do without certificates, a node needs a restart. */
  configure(sources: GossipTls): void {
    if (sources.cert !== undefined) void this.#files?.use(this.#sourceOf(sources));
  }

  /** Reads the files again. Never rejects. */
  async reload(): Promise<void> {
    await this.#files?.reload();
  }

  close(): void {
    this.#files?.close();
    clearTimeout(this.#reminder);
  }

  #renewals(): readonly { readonly dueAt: number; readonly to: number; readonly warning: string }[] {
    const { certificate, issuer } = this.current.credentials;
    const [own, ca] = [validityOf(certificate), validityOf(issuer)];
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

  #dueRenewals(): readonly string[] {
    const now = this.now();
    return this.#renewals()
      .filter(({ dueAt }) => now >= dueAt)
      .map(({ to, warning }) => (now > to ? `${warning} ${CHECK_CLOCK}` : warning));
  }

  /** Whether a directive that this node holds revokes its own certificate. */
  get isOwnCertificateRevoked(): boolean {
    const certificate = this.#files?.current.credentials.certificate;
    return certificate !== undefined && this.isRevoked({ id: this.id, validity: validityOf(certificate) });
  }

  #ownRevocation(): readonly string[] {
    if (!this.isOwnCertificateRevoked) return [];
    return [
      `The certificate of this cluster is revoked, or the cluster was removed, so other members refuse it: ${readmission(this.id)}.`,
    ];
  }

  #adopt(): void {
    this.revocationNotices.clear();
    this.refused.forget(this.id);
    this.noticeRevocation();
    const { certificate } = this.current.credentials;
    this.accept({ id: this.#options.id, validity: validityOf(certificate) }, certificate.raw);
    warnOfNameConstraints(this.current.credentials.authorities, this.#options.logger);
    this.#remind();
  }

  /** Warns when a renewal becomes due, and then once a day. */
  #remind(): void {
    clearTimeout(this.#reminder);
    for (const warning of this.#dueRenewals())
      this.#options.logger.warn({ code: 'GOSSIP_CERTIFICATE_EXPIRES' }, warning);
    const waits = this.#renewals().map(({ dueAt }) => dueAt - this.now());
    const wait = Math.min(DAY_MS, ...waits.filter((each) => each > 0));
    this.#reminder = setTimeout(() => this.#remind(), wait).unref();
  }

  #sourceOf(sources: GossipTls): Source<Loaded> {
    const { cert = '', key = '', ca = '' } = sources;
    const load = async (): Promise<Loaded> => this.#loadAgain(await readCredentials(sources));
    return { paths: [cert, key, ca].filter((each) => !isPem(each)), load };
  }

  /** The certificate in use stays if it extends that in the file. It may have expired meanwhile, unlike a new one. */
  #loadAgain(pem: PemCredentials): Loaded {
    const present = this.current.credentials;
    const loaded = this.#parse(pem, [present.certificate], true);
    if (!loaded.credentials.certificate.raw.equals(present.certificate.raw)) this.#parse(loaded.pem, []);
    // A rollback can bring an older certificate back.
    if (issuedAt(loaded.credentials) < issuedAt(present)) throw new Error(OLDER);
    return loaded;
  }

  /** @throws {Error} if the credentials cannot be used */
  #parse(file: PemCredentials, extensions: readonly (X509Certificate | undefined)[], mayHaveExpired = false): Loaded {
    const { mesh, id, now, sources } = this.#options;
    const [first] = parseCertificates(file.cert) ?? [];
    const longest = first && this.#longest(first, extensions, parseCertificates(file.ca) ?? []);
    const pem = longest === undefined || longest === first ? file : { ...file, cert: longest.toString() };
    const at = longest !== undefined && mayHaveExpired ? lastValidTime(longest, now()) : now();
    const parsed = parseCredentials(pem, { mesh, identity: sources.identity, id, at });
    if (!parsed.ok) throw new Error(parsed.error);
    const credentials = parsed.value;
    return { pem, isExtended: longest !== first, credentials, context: createSecureContext(credentials.tls) };
  }

  /** A revoked certificate gets no further extension. */
  #longest(
    own: X509Certificate,
    candidates: readonly (X509Certificate | undefined)[],
    authorities: readonly X509Certificate[],
  ): X509Certificate {
    const isRevoked = this.isRevoked({ id: this.id, validity: validityOf(own) });
    const inUse = this.#files?.current.credentials.certificate;
    return longestOf(own, isRevoked ? [inUse] : [...candidates, this.#offeredTo(this.id)], authorities);
  }

  #offeredTo(id: NodeId): X509Certificate | undefined {
    const directives = this.#options.directives?.();
    return directives && extensionsOf(directives, id).agent;
  }
}

/** @param sources each in PEM, or the path of its file */
async function readCredentials({ cert = '', key = '', ca = '' }: GossipTls): Promise<PemCredentials> {
  return {
    cert: await readPem(cert, 'certificate'),
    key: await readPem(key, 'private key'),
    ca: await readPem(ca, 'certificate authority'),
  };
}

function isoTime(time: UnixMillis): string {
  return new Date(time).toISOString();
}

function issuedAt({ certificate }: Credentials): UnixMillis {
  return validityOf(certificate).from;
}

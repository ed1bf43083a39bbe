import type { X509Certificate } from 'node:crypto';
import { createSecureContext, type SecureContext } from 'node:tls';
import { isDeepStrictEqual } from 'node:util';
import { LRUCache } from 'lru-cache';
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
import { isRevoked, readmission } from '../../policy/revocation.ts';
import {
  type CertificateProblem,
  type CertifiedNode,
  checkNodeCertificate,
  extendedAt,
  type Validity,
  validityOf,
  warnOfNameConstraints,
} from '../../security/certificate.ts';
import { type Credentials, type PemCredentials, parseCredentials } from '../../security/credentials.ts';
import type { Directives } from '../../store/directive-set.ts';
import { RevocationNotices } from './refusals.ts';

const DAY_MS = 24 * 3_600_000;
/** To replace a CA, every cluster needs new certificates, three times. */
const CA_WARNING_MS = 180 * DAY_MS;
/** As many as a mesh has members. */
const MAX_NEWEST = 10_000;
/** How long connections may use a certificate after its node has shown a newer one. */
const REPLACED_MS = 60_000;
const CHECK_CLOCK = 'If that time is still to come, the clock of this host is ahead: correct it instead.';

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

interface Loaded {
  readonly pem: PemCredentials;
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
  readonly #options: MeshTlsOptions;
  #files: Reloaded<Loaded> | undefined;
  #reminder: NodeJS.Timeout | undefined;
  #wasRevoked = false;
  /** The certificate of each node that was issued last, among those that this node has accepted, and when it first did so. */
  readonly #newest = new LRUCache<NodeId, Validity & { readonly since: UnixMillis }>({ max: MAX_NEWEST });

  constructor(options: MeshTlsOptions) {
    this.#options = options;
  }

  /**
   * Must be called before anything else.
   *
   * @throws {Error} if the files cannot be read or used, with the reason in one line
   */
  async open(): Promise<void> {
    const { sources, logger, metrics } = this.#options;
    const source = this.#sourceOf(sources);
    this.#files = new Reloaded(source, await source.load(), CERTIFICATE, logger, metrics);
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

  /** What has to be replaced soon, and why new files are not used, each in a sentence. */
  get warnings(): readonly string[] {
    const problem = this.#files?.problem;
    const refused = `The new certificate for gossip can not be used, and the former one stays in use: ${problem}.`;
    return [...(problem === undefined ? [] : [refused]), ...this.#ownRevocation(), ...this.#dueRenewals()];
  }

  get isRenewalDue(): boolean {
    return this.#dueRenewals().length > 0;
  }

  /**
   * Checks the certificate of a peer.
   *
   * @returns that node, or a problem whose detail begins with the names in the certificate
   */
  check(certificate: X509Certificate): Result<CertifiedNode, CertificateProblem> {
    const checked = this.#check(certificate);
    if (checked.ok) return checked;
    const { code, detail } = checked.error;
    const names = forLog(certificate.subjectAltName ?? 'without a name');
    return err({ code, detail: `the certificate of the peer (${names}) ${detail}` });
  }

  #check(certificate: X509Certificate): Result<CertifiedNode, CertificateProblem> {
    const { mesh, now } = this.#options;
    const { authorities, identity } = this.current.credentials;
    const checked = checkNodeCertificate(certificate, { authorities, mesh, identity, at: now() });
    if (!checked.ok) return checked;
    if (this.isRevoked(checked.value)) {
      return err({ code: 'certificate_revoked', detail: `was revoked with "muster revoke ${checked.value.id}"` });
    }
    if (this.accept(checked.value)) return checked;
    const detail = `was replaced: "${checked.value.id}" has used one that was issued later`;
    return err({ code: 'certificate_replaced', detail });
  }

  /**
   * Remembers a valid certificate of a node. Refuses it if the node has used one that was issued later, so that a new certificate makes a
   * stolen key useless.
   *
   * @returns whether the certificate is accepted
   */
  accept({ id, validity }: CertifiedNode): boolean {
    const newest = this.#newest.peek(id);
    if (newest !== undefined && validity.from < newest.from) return false;
    const since = newest?.from === validity.from ? newest.since : this.now();
    this.#newest.set(id, { ...validity, since });
    return true;
  }

  /** Whether the node has used a certificate that was issued later. */
  isReplaced({ id, validity }: CertifiedNode): boolean {
    return validity.from < (this.#newest.peek(id)?.from ?? 0);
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

  /** Whether a connection with this certificate must close: it or its CA has expired, it is revoked, or it was replaced a minute ago. */
  isOver(node: CertifiedNode): boolean {
    if (this.isRevoked(node)) return true;
    const { id, validity } = node;
    const { from, to } = validity;
    const newest = this.#newest.peek(id);
    const now = this.now();
    return now > to || (newest !== undefined && from < newest.from && now - newest.since > REPLACED_MS);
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

  /** A certificate is due when a third of its lifetime is left, counted from its last extension. Tools such as cert-manager have renewed it before that. */
  #renewals(): readonly { readonly dueAt: number; readonly to: number; readonly warning: string }[] {
    const { certificate, issuer } = this.current.credentials;
    const [own, ca] = [validityOf(certificate), validityOf(issuer)];
    return [
      {
        to: own.to,
        dueAt: own.to - (own.to - (extendedAt(certificate) ?? own.from)) / 3,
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
    return [`The certificate of this cluster is revoked, so other members refuse it: ${readmission(this.id)}.`];
  }

  #adopt(): void {
    this.revocationNotices.clear();
    this.noticeRevocation();
    this.accept({ id: this.#options.id, validity: validityOf(this.current.credentials.certificate) });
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

  #sourceOf({ cert = '', key = '', ca = '' }: GossipTls): Source<Loaded> {
    return { paths: [cert, key, ca].filter((each) => !isPem(each)), load: async () => this.#load({ cert, key, ca }) };
  }

  /** @param sources each in PEM, or the path of its file */
  async #load(sources: PemCredentials): Promise<Loaded> {
    const { mesh, id, now } = this.#options;
    const pem = {
      cert: await readPem(sources.cert, 'certificate'),
      key: await readPem(sources.key, 'private key'),
      ca: await readPem(sources.ca, 'certificate authority'),
    };
    const parsed = parseCredentials(pem, { mesh, identity: this.#options.sources.identity, id, at: now() });
    if (!parsed.ok) throw new Error(parsed.error);
    const credentials = parsed.value;
    // A rollback can bring an older certificate back.
    if (this.#files !== undefined && issuedAt(credentials) < issuedAt(this.current.credentials)) {
      throw new Error('it was issued before the present one, so peers would refuse it');
    }
    return { pem, credentials, context: createSecureContext(credentials.tls) };
  }
}

function isoTime(time: UnixMillis): string {
  return new Date(time).toISOString();
}

function issuedAt({ certificate }: Credentials): UnixMillis {
  return validityOf(certificate).from;
}

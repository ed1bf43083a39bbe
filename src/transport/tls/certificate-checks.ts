import type { X509Certificate } from 'node:crypto';
import type { NodeId, UnixMillis } from '../../base/brands.ts';
import { Listeners } from '../../base/listeners.ts';
import { err, type Result } from '../../base/result.ts';
import { forLog } from '../../base/text.ts';
import { lastValidTime, longestOf, renewedCertificatesOf } from '../../directives/renewed-certificate.ts';
import { isRevoked, wasRemoved } from '../../directives/revocation.ts';
import {
  type CertificateProblem,
  type CertifiedNode,
  checkNodeCertificate,
  validityOf,
} from '../../platform/security/certificate.ts';
import type { Credentials } from '../../platform/security/credentials.ts';
import type { Directives } from '../../store/directive-set.ts';
import type { RefusedCertificates } from './refused-certificates.ts';
import { type ShownCertificate, ShownCertificates } from './shown-certificates.ts';

interface CertificateChecksOptions {
  readonly mesh: string;
  readonly id: NodeId;
  readonly now: () => UnixMillis;
  readonly directives?: () => Directives;
  /** Returns the credentials of this node, which include the CAs. */
  readonly credentials: () => Credentials;
  readonly refused: RefusedCertificates;
}

/**
 * Decides which certificates of the mesh count: by the CAs, the revocations, and the certificates that each node has
 * used before.
 */
export class CertificateChecks {
  /** Notified with the issue time of a sibling's certificate, if that certificate is newer than this node's. */
  readonly newerOwn = new Listeners<UnixMillis>();
  readonly #options: CertificateChecksOptions;
  readonly #shown = new ShownCertificates();

  constructor(options: CertificateChecksOptions) {
    this.#options = options;
  }

  /**
   * Checks the certificate of a peer.
   *
   * @param acceptsExpired whether to ignore the expiry, which only the exchange of renewed certificates does
   * @returns the node that the certificate belongs to, or a problem whose detail has the names in the certificate
   */
  check(certificate: X509Certificate, acceptsExpired = false): Result<CertifiedNode, CertificateProblem> {
    const checked = this.#check(certificate, acceptsExpired);
    if (checked.ok) return checked;
    const { code, detail } = checked.error;
    const names = forLog(certificate.subjectAltName ?? 'without a name');
    return err({ code, detail: `the certificate of the other agent (${names}) ${detail}` });
  }

  /**
   * Checks the peer of an open connection against the present CAs. If the peer has shown a renewed certificate since
   * the TLS handshake, that one is checked instead.
   */
  checkAgain(peer: ShownCertificate): Result<CertifiedNode, CertificateProblem> {
    return this.check(this.#shown.longestOf(peer, this.#options.credentials().authorities));
  }

  /** Checks a certificate against the CAs alone. */
  checkNode(certificate: X509Certificate, at: UnixMillis): Result<CertifiedNode, CertificateProblem> {
    const { authorities, identity } = this.#options.credentials();
    return checkNodeCertificate(certificate, { authorities, mesh: this.#options.mesh, identity, at });
  }

  #check(certificate: X509Certificate, acceptsExpired: boolean): Result<CertifiedNode, CertificateProblem> {
    const checked = this.checkNode(
      certificate,
      acceptsExpired ? lastValidTime(certificate, this.#options.now()) : this.#options.now(),
    );
    if (!checked.ok) return checked;
    if (this.isRevoked(checked.value)) {
      const { id } = checked.value;
      const directives = this.#options.directives?.();
      const command = directives !== undefined && wasRemoved(directives, id) ? 'remove' : 'revoke';
      this.#noteRefused(id, 'certificate_revoked');
      return err({ code: 'certificate_revoked', detail: `was revoked with "muster ${command} ${id}"` });
    }
    if (acceptsExpired ? !this.isReplaced(checked.value) : this.accept(checked.value, certificate.raw)) return checked;
    const detail = `was replaced: "${checked.value.id}" has used one that was issued later, and all its pods must share one certificate`;
    this.#noteRefused(checked.value.id, 'certificate_replaced');
    return err({ code: 'certificate_replaced', detail });
  }

  /**
   * Remembers that this node has refused a member's certificate. A refused agent with this node's own id is not
   * recorded, because that entry would mean that this node itself is refused.
   */
  #noteRefused(id: NodeId, reason: CertificateProblem['code']): void {
    if (id !== this.#options.id) this.#options.refused.note(id, reason, this.#options.now());
  }

  /**
   * Remembers a valid certificate of a node. Refuses it if the node has used one that was issued later, so that a new
   * certificate makes a stolen key useless.
   *
   * @returns whether the certificate is accepted
   */
  accept(node: CertifiedNode, der: Uint8Array): boolean {
    const { id, credentials, now } = this.#options;
    const isAccepted = this.#shown.accept(node, der, now());
    const { from } = node.validity;
    if (node.id === id && from > validityOf(credentials().certificate).from) this.newerOwn.notify(from);
    return isAccepted;
  }

  /** Whether the node has used a certificate that was issued later. */
  isReplaced(node: CertifiedNode): boolean {
    return this.#shown.isReplaced(node);
  }

  isRevoked({ id, validity }: CertifiedNode): boolean {
    const directives = this.#options.directives?.();
    return directives !== undefined && isRevoked(directives, id, validity);
  }

  /**
   * Whether a connection with this certificate must close: the certificate is revoked, was replaced over a minute ago,
   * or it or its CA has expired. An expired certificate does not close the connection if the peer has since shown a
   * certificate that is validly renewed from it.
   */
  isOver(peer: ShownCertificate): boolean {
    const now = this.#options.now();
    if (this.isRevoked(peer) || this.#shown.isLongReplaced(peer, now)) return true;
    return now > peer.validity.to && now > this.#shown.endOf(peer, this.#options.credentials().authorities);
  }

  /**
   * Returns the peer's valid renewed certificate that expires last, if there is any. It considers the renewed
   * certificate that the peer has shown and the one in the peer's directive.
   */
  renewedCertificateFor(peer: ShownCertificate): X509Certificate | undefined {
    const { authorities } = this.#options.credentials();
    const candidates = [this.#shown.longestOf(peer, authorities), this.offeredTo(peer.id)];
    const longest = longestOf(peer.certificate, candidates, authorities);
    return longest !== peer.certificate && this.checkNode(longest, this.#options.now()).ok ? longest : undefined;
  }

  /** Returns the renewed certificate that a directive holds for a node, if there is one. */
  offeredTo(id: NodeId): X509Certificate | undefined {
    const directives = this.#options.directives?.();
    return directives && renewedCertificatesOf(directives, id).agent;
  }
}

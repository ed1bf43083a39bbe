import { X509Certificate } from 'node:crypto';
import { LRUCache } from 'lru-cache';
import type { NodeId, UnixMillis } from '../../base/brands.ts';
import { entriesUpTo } from '../../base/cache-limit.ts';
import { isRenewedFrom } from '../../directives/renewed-certificate.ts';
import type { CertifiedNode, Validity } from '../../platform/security/certificate.ts';

/** The most nodes that are remembered, which is as many as a mesh can have members. */
const MAX_NODES = 10_000;
/** How long connections may use a certificate after its node has shown a newer one. */
const REPLACED_MS = 60_000;

/** A node with the certificate by which it has proven its id. */
export interface ShownCertificate extends CertifiedNode {
  readonly certificate: X509Certificate;
}

interface Newest extends Validity {
  readonly der: Uint8Array;
  /** When the first certificate with this start of validity was accepted. A renewed certificate keeps this time. */
  readonly since: UnixMillis;
}

interface Comparison {
  readonly newest: Newest;
  readonly authorities: readonly X509Certificate[];
  readonly longest: X509Certificate;
}

/**
 * The newest valid certificate that each node has shown, in a TLS handshake or a record: the one that starts last, and
 * then ends last.
 */
export class ShownCertificates {
  readonly #newest = new LRUCache<NodeId, Newest>(entriesUpTo(MAX_NODES));
  /**
   * Caches the results of {@link longestOf}, because a connection that has outlasted its certificate is checked every
   * second.
   */
  readonly #compared = new WeakMap<X509Certificate, Comparison>();

  /**
   * Remembers a certificate if it is the newest that its node has shown.
   *
   * @returns false if the node has used a certificate that was issued later
   */
  accept(node: CertifiedNode, der: Uint8Array, now: UnixMillis): boolean {
    if (this.isReplaced(node)) return false;
    const { id, validity } = node;
    const newest = this.#newest.get(id);
    if (newest?.from !== validity.from) this.#newest.set(id, { ...validity, der, since: now });
    else if (validity.to > newest.to) this.#newest.set(id, { ...validity, der, since: newest.since });
    return true;
  }

  isReplaced({ id, validity }: CertifiedNode): boolean {
    return validity.from < (this.#newest.peek(id)?.from ?? 0);
  }

  /**
   * Whether the node showed a newer certificate more than {@link REPLACED_MS} ago, so that connections with this one
   * must close.
   */
  isLongReplaced(node: CertifiedNode, now: UnixMillis): boolean {
    return this.isReplaced(node) && now - (this.#newest.peek(node.id)?.since ?? now) > REPLACED_MS;
  }

  /** Returns the renewed form of a certificate if its node has shown one, and otherwise the certificate itself. */
  longestOf({ id, certificate, validity }: ShownCertificate, authorities: readonly X509Certificate[]): X509Certificate {
    const newest = this.#newest.peek(id);
    if (newest === undefined || newest.from !== validity.from || newest.to <= validity.to) return certificate;
    const last = this.#compared.get(certificate);
    if (last?.newest === newest && last.authorities === authorities) return last.longest;
    const shown = new X509Certificate(newest.der);
    const longest = isRenewedFrom(shown, certificate, authorities) ? shown : certificate;
    this.#compared.set(certificate, { newest, authorities, longest });
    return longest;
  }

  /** Returns when the certificate that {@link longestOf} returns expires, or when its CA does if that is earlier. */
  endOf(peer: ShownCertificate, authorities: readonly X509Certificate[]): UnixMillis {
    const isRenewed = this.longestOf(peer, authorities) !== peer.certificate;
    return (isRenewed ? this.#newest.peek(peer.id)?.to : undefined) ?? peer.validity.to;
  }
}

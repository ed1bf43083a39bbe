import type { NodeId } from '../../base/brands.ts';
import { forLog } from '../../base/text.ts';
import { readmission } from '../../directives/revocation.ts';

/**
 * The remedy for each reason with which a peer may refuse a certificate. For most other reasons, the remedy is a new
 * certificate.
 */
const REMEDIES: ReadonlyMap<string, string> = new Map([
  ['certificate_unknown_issuer', 'compare --gossip-tls-ca of both agents'],
  ['certificate_expired', 'renew it with "muster renew", or replace it'],
  ['certificate_not_yet_valid', 'compare the clocks of both hosts'],
  ['certificate_identity', 'compare --mesh and --gossip-tls-identity of both agents'],
]);

/**
 * Returns the message that a peer refuses the certificate of this node, with the remedy.
 *
 * @param reason the code that the peer has sent
 */
export function refusedCertificate(reason: string, id: NodeId): string {
  if (reason === 'certificate_revoked') {
    return `the other agent refuses the certificate of this node, because it is revoked, or was removed: ${readmission(id)}`;
  }
  const fallback =
    reason === 'certificate_replaced' ? replacement(id) : `replace it, for example with "muster invite ${id}"`;
  const remedy = REMEDIES.get(reason) ?? fallback;
  return `the other agent refuses the certificate of this agent (${forLog(reason)}): ${remedy}`;
}

/** Returns the remedy for a certificate that is refused because its member has used a newer one. */
export function replacement(id: string): string {
  return `all pods must share one certificate, the newest. Install the latest file of "muster invite ${id}", and stop any second agent with this id`;
}

/**
 * Remembers the peers that refuse the certificate of this node as revoked. Such a notice does not expire, because it is
 * the only evidence: a revoked node never receives the revoking directive, and calls its former peers less and less
 * often.
 */
export class RevocationNotices {
  readonly #peers = new Set<NodeId>();
  readonly #self: NodeId;

  constructor(self: NodeId) {
    this.#self = self;
  }

  get isRevoked(): boolean {
    return this.#peers.size > 0;
  }

  /**
   * Remembers a peer that has refused this node, if the reason is a revocation.
   *
   * @param reason the code that the peer has sent
   */
  noteRefusal(peer: NodeId | undefined, reason: string): void {
    if (peer !== undefined && reason === 'certificate_revoked') this.#peers.add(peer);
  }

  /**
   * Notes that a peer has accepted this node's certificate. All notices are cleared only if this peer had refused the
   * node before, because other peers may not trust the revoking policy key. A notice from a sibling is cleared when any
   * other member accepts the node. Acceptance under the node's own id does not count, because a replica that dials its
   * own address may reach itself.
   */
  noteAcceptance(peer: NodeId | undefined): void {
    if (peer === undefined || peer === this.#self) return;
    if (this.#peers.has(peer)) this.clear();
    else this.#peers.delete(this.#self);
  }

  /** Forgets all notices. It must be called when this node gets another certificate. */
  clear(): void {
    this.#peers.clear();
  }
}

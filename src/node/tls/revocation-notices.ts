import type { NodeId } from '../../base/brands.ts';

/**
 * The peers that refuse the certificate of this node as revoked. A revoked node never gets the directive, and calls its former peers less and
 * less often, so a notice does not expire.
 */
export class RevocationNotices {
  readonly #peers = new Set<NodeId>();

  get isRevoked(): boolean {
    return this.#peers.size > 0;
  }

  /** @param reason as the peer has sent it */
  noteRefusal(peer: NodeId | undefined, reason: string): void {
    if (peer !== undefined && reason === 'certificate_revoked') this.#peers.add(peer);
  }

  /** Only a peer that has refused this node proves a readmission. Others may not obey the policy key. */
  noteAcceptance(peer: NodeId | undefined): void {
    if (peer !== undefined && this.#peers.has(peer)) this.clear();
  }

  /** Must be called when this node has another certificate. */
  clear(): void {
    this.#peers.clear();
  }
}

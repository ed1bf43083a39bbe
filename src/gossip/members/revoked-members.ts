import type { NodeId } from '../../base/brands.ts';
import type { Fingerprint } from '../../store/fingerprint.ts';
import { fingerprintOf } from '../../store/record.ts';
import type { RecordStore } from '../../store/record-store.ts';
import type { Revocations } from '../contract/input.ts';
import type { Diff, Heartbeat } from '../contract/messages.ts';
import type { Peer } from './peer.ts';

/**
 * The revoked ids, and what peers still list of them (docs/internals/trust.md, "Revoked members"). A peer that does not obey a
 * revocation never has this node's fingerprint, so each handshake with it would need digests.
 */
export class RevokedMembers {
  readonly #peers: ReadonlyMap<NodeId, Peer>;
  readonly #store: RecordStore;
  #revoked: ReadonlySet<NodeId> = new Set();
  /** The revoked and the readmitted ids. */
  #refusable: ReadonlySet<NodeId> = new Set();
  /** The fingerprints of their entries in the latest digest of each peer. */
  #listedBy = new WeakMap<Peer, ReadonlyMap<NodeId, Fingerprint>>();

  constructor(peers: ReadonlyMap<NodeId, Peer>, store: RecordStore) {
    this.#peers = peers;
    this.#store = store;
  }

  has(id: NodeId): boolean {
    return this.#revoked.has(id);
  }

  replace({ revoked, readmitted }: Revocations): void {
    this.#revoked = new Set(revoked);
    this.#refusable = new Set([...revoked, ...readmitted]);
    this.#listedBy = new WeakMap();
  }

  /** A digest covers all buckets that differ, unless it says that there are `more`. */
  readDigest(message: Heartbeat | Diff): void {
    if (this.#refusable.size === 0 || message.digest.size === 0) return;
    const peer = this.#peers.get(message.source);
    if (peer === undefined) return;
    const listed = new Map('more' in message ? this.#listedBy.get(peer) : []);
    for (const [id, entry] of message.digest) if (this.#refusable.has(id)) listed.set(id, fingerprintOf(id, entry));
    this.#listedBy.set(peer, listed);
  }

  /** The fingerprint of a peer's records without those that this node refuses. */
  subtractFrom(theirs: Fingerprint, source: NodeId): Fingerprint {
    const peer = this.#refusable.size === 0 ? undefined : this.#peers.get(source);
    let rest = theirs;
    for (const [id, entry] of (peer && this.#listedBy.get(peer)) ?? []) {
      if (!this.#store.live.has(id)) rest = rest.xor(entry);
    }
    return rest;
  }
}

import type { NodeId } from '../../base/brands.ts';
import type { MemberRecord, PeerState } from '../../store/record.ts';
import { hasSameCertificate } from './state-rules.ts';

interface Listed {
  readonly record: MemberRecord;
  /** Whether the member is shown as dead. That may be this node's own verdict, which the record does not show. */
  readonly isDead: boolean;
}

/**
 * Detects the changes of other members that must be saved soon, so that a crash does not undo them: who is listed, who
 * is dead, and each address and certificate. A restarted node needs these before it has met a peer. Versions,
 * suspicions, labels and the results of checks come back with its first gossip handshake.
 */
export class EssentialChanges {
  readonly #listed = new Map<NodeId, Listed>();

  /**
   * Notes the current state of a member, and returns whether it has changed in a way that must be saved soon.
   *
   * @param shown its state in the memberlist; undefined if it is not listed any more
   */
  note(id: NodeId, record: MemberRecord | undefined, shown: PeerState | undefined): boolean {
    if (record === undefined || shown === undefined) {
      this.#listed.delete(id);
      return true;
    }
    const before = this.#listed.get(id);
    const isDead = shown === 'DEAD';
    this.#listed.set(id, { record, isDead });
    return (
      before === undefined ||
      before.isDead !== isDead ||
      before.record.left !== record.left ||
      before.record.address !== record.address ||
      !hasSameCertificate(before.record, record)
    );
  }
}

import type { Millis, NodeId, UnixMillis } from '../../base/brands.ts';
import { Evidence } from './evidence.ts';
import { ALIVE, type Liveness } from './liveness.ts';

/**
 * A suspicion or death that this node shows but does not gossip, because it heard from no peer meanwhile and the fault may be its own
 * (docs/internals/failure-detection.md, "Isolation"). While it stands, the member is in no message of this node.
 */
export interface LocalVerdict {
  readonly state: 'SUSPECTED_DEAD' | 'DEAD';
  readonly since: Millis;
  /** The retention of a dead member has passed since the verdict DEAD, and the member has left the memberlist. */
  readonly retired: boolean;
  /** It was reached because no relay led to the member. */
  readonly isOrphan?: boolean;
}

/** What this node has observed of a member itself. None of it is gossiped. */
export class Peer {
  readonly id: NodeId;
  /** Wall-clock time of the latest sign of life. For display only. */
  lastSeen: UnixMillis;
  /** When its displayed state last changed. */
  shownSince: UnixMillis;
  /** Only its own methods change it. */
  readonly evidence: Readonly<Evidence>;
  liveness: Liveness = ALIVE;
  localVerdict: LocalVerdict | undefined;
  /** This node has shown it HEALTHY before its present state, and not DEAD since. */
  wasHealthy = false;
  /** Other nodes reach the member, but this node does not. */
  indirect = false;
  /** The peer whose indirect probe has reached it last. */
  reachedBy: NodeId | undefined;

  constructor(id: NodeId, lastSeen: UnixMillis, heardAt: Millis) {
    this.id = id;
    this.lastSeen = lastSeen;
    this.shownSince = lastSeen;
    this.evidence = new Evidence(heardAt);
  }
}

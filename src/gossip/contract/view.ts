import type { NodeId, UnixMillis, Version } from '../../base/brands.ts';
import type { PeerState } from '../../store/record.ts';

/** `indirect`: other nodes reach the member, but this node does not. */
export type Reachability = 'direct' | 'indirect';

/** One entry of the memberlist. */
export interface MemberView {
  readonly id: NodeId;
  readonly address: string;
  /**
   * When the member last gave this node a sign of life (docs/internals/failure-detection.md, "Failed handshakes"). For the node itself: now.
   */
  readonly lastSeen: UnixMillis;
  /** When `state` last changed, as far as this node knows. */
  readonly since: UnixMillis;
  readonly version: Version;
  readonly state: PeerState;
  /** The member left gracefully. */
  readonly left: boolean;
  readonly isLocal: boolean;
  readonly reachability: Reachability;
  /** Only of an indirect member: the peer whose indirect probe has reached it last. */
  readonly via?: NodeId | undefined;
  /** The member calls this node, but neither this node nor the peers that it asks can call it. Only the runtime sets this field. */
  readonly unreachable?: true;
  /** The member only dials out. Its metadata name its relays. */
  readonly outbound?: true;
  /** It is not shown HEALTHY only because no relay leads to it: its own are down, or those of this outbound node. */
  readonly orphaned?: true;
  /** It is suspected, and this node has not shown it HEALTHY since its start or the member's death. Its record may be days old. */
  readonly unconfirmed?: true;
  /** The member has signed its record. */
  readonly verified: boolean;
  /** The bytes that the member encoded. */
  readonly metadata: Uint8Array;
}

/** Two running nodes have the same id. Which of them the memberlist shows changes all the time. */
export interface DuplicateId {
  readonly id: NodeId;
  /** A single one if both advertise the same, as with the same configuration file. For this node's id, its own address is the first. */
  readonly addresses: readonly string[];
}

/** Another node has answered at the address of a member, as when two hosts have each other's configuration file. */
export interface WrongPeer {
  readonly id: NodeId;
  readonly address: string;
  readonly answeredBy: NodeId;
}

/** The clock of a peer differs so much from that of this node that one of the two refuses the record of the other. */
export interface ClockDifference {
  readonly peer: NodeId;
  /** The clock of this node is ahead, otherwise behind. */
  readonly isAhead: boolean;
}

/** What a node reports of itself, for `/readyz`. */
export interface NodeStatus {
  /** The first round of bootstrap addresses has ended, or the node has a peer. */
  readonly firstRoundTried: boolean;
  /** The node has just started, and its memberlist may lack members (docs/internals/gossip.md, "A complete list"). */
  readonly incomplete?: true;
  readonly leaving: boolean;
  /** Only this process is leaving. Its member stays in the mesh. */
  readonly isStoppingReplica?: true;
  /** No sign of life from any peer for `stalenessThreshold` cycles, although some should be alive. */
  readonly isolated: boolean;
  /** The node is not isolated, but has synced with no peer for 15 cycles. */
  readonly stalled?: true;
  /** Live members that have announced a newer record for 15 cycles, which has not arrived. */
  readonly outdatedIds?: readonly NodeId[];
  /** Bootstrap addresses that a node without peers is still trying. */
  readonly waitingFor: readonly string[];
  /** Ids that two running nodes use, this node's own id included. */
  readonly duplicateIds: readonly DuplicateId[];
  /** Members at whose address another node has answered last. */
  readonly wrongPeers: readonly WrongPeer[];
  readonly clockDifference?: ClockDifference | undefined;
  /** Settings of which the replicas of this member keep publishing different values. Only for a replica. */
  readonly disputedSettings?: readonly string[];
  /** The relays to which a link is open. Only for an outbound member. */
  readonly linkedRelays?: readonly NodeId[];
  /** This process has an open link to a relay that the member's record names, withholds that record no longer, and has synced the directives. Only for an outbound member. */
  readonly hasSynced?: boolean;
  /** Number of outbound members with an open link. Only for a relay. */
  readonly linkedMembers?: number;
}

/** The record that a replica shares with its siblings. */
export interface SharedRecord {
  readonly version: Version;
  /** Whether another process has published this version. */
  readonly isAdopted: boolean;
  readonly hasReadyService: boolean;
  /** Since when the service fails, by the latest version that a peer or a sibling has sent, even as that of a dead member. */
  readonly failingSince?: UnixMillis | undefined;
  /** Another member's heartbeat has reached this replica while it is silent, so the advertised address leads here. */
  readonly isCalledInSilence?: boolean;
}

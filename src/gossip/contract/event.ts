import type { Millis, NodeId, Version } from '../../base/brands.ts';
import type { PeerState } from '../../store/record.ts';
import type { ExchangeFailure } from './input.ts';
import type { MessageRefusal, RecordRefusal } from './messages.ts';
import type { DuplicateId, Reachability, WrongPeer } from './view.ts';

/**
 * The result of an indirect probe. `unanswered` means that the call to the asked peer failed, or that this peer does
 * not support probes.
 */
export type ProbeResult = 'reached' | 'unreached' | 'unanswered';

/** Events for logs and metrics. The protocol does not depend on them. */
export type GossipEvent =
  /** The memberlist has changed. `from` is absent for a new member, `to` for a removed one. */
  | {
      readonly kind: 'memberChanged';
      readonly id: NodeId;
      readonly address: string;
      readonly from?: PeerState;
      readonly to?: PeerState;
      readonly left: boolean;
      readonly version: Version;
      /** The version is no news: a renewal as every few hours, a hint, or a question or answer of replicas. */
      readonly isRoutine?: true;
      /** See {@link MemberView.orphaned}. */
      readonly isOrphan?: true;
    }
  /**
   * A handshake has succeeded. With `inSync`, both nodes held the same records, so they exchanged neither digest nor
   * delta.
   */
  | {
      readonly kind: 'handshakeFinished';
      readonly side: 'client' | 'server';
      readonly inSync: boolean;
      readonly took?: Millis;
    }
  | {
      readonly kind: 'handshakeFailed';
      readonly peer?: NodeId;
      readonly address: string;
      readonly reason: ExchangeFailure | 'wrong_peer' | 'wrong_mesh';
      /** Whether the handshake was an attempt to find a dead member again. */
      readonly isReconnect: boolean;
    }
  /** A peer that was asked to probe a member has answered, or the call has failed. */
  | { readonly kind: 'probed'; readonly id: NodeId; readonly result: ProbeResult }
  /** This node has probed a member on behalf of a peer. */
  | { readonly kind: 'probeServed'; readonly reached: boolean }
  /** This node has lost or regained its direct link to a member. */
  | { readonly kind: 'reachabilityChanged'; readonly id: NodeId; readonly reachability: Reachability }
  /** The CA that issued a member's certificate was removed, or added again. */
  | { readonly kind: 'proofChanged'; readonly id: NodeId; readonly verified: boolean }
  | { readonly kind: 'broadcastSent'; readonly peers: number; readonly records: number }
  /** This node reported a suspicion or death because its own handshakes failed. */
  | { readonly kind: 'accused'; readonly id: NodeId; readonly state: PeerState; readonly failures: number }
  /** This node refuted a suspicion, or replaced the record of a previous process. */
  | { readonly kind: 'refuted'; readonly version: Version; readonly of: PeerState }
  | { readonly kind: 'isolated'; readonly cycles: number }
  | { readonly kind: 'reconnected'; readonly after: number }
  | { readonly kind: 'lateCycle'; readonly late: Millis }
  | ({ readonly kind: 'duplicateId' } & DuplicateId)
  /** The replicas of this member keep publishing different values of these settings. */
  | { readonly kind: 'replicasDisagree'; readonly settings: readonly string[] }
  | ({ readonly kind: 'wrongPeer' } & WrongPeer)
  /** The peer `of` has refused this node's record, because the peer's clock is far behind this node's. */
  | { readonly kind: 'clockAhead'; readonly of: NodeId }
  | {
      readonly kind: 'messageRefused';
      readonly reason: MessageRefusal;
      readonly source: NodeId;
      readonly detail: string;
    }
  | {
      readonly kind: 'recordRefused';
      readonly reason: RecordRefusal;
      readonly source: NodeId;
      readonly id: NodeId;
    }
  | { readonly kind: 'joined'; readonly target: string; readonly peer: NodeId }
  /** No peer answered at a bootstrap address. The node will try it again. */
  | { readonly kind: 'joinFailed'; readonly target: string; readonly attempts: number }
  /** This outbound member has published a different set of relays. */
  | { readonly kind: 'relaysChanged'; readonly relays: readonly NodeId[] }
  /** An operator had a dead member removed from all memberlists. */
  | { readonly kind: 'forgotten'; readonly id: NodeId }
  | { readonly kind: 'leaving' };

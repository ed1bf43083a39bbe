import type { NodeId, UnixMillis } from '../../base/brands.ts';
import type { NodeStatus } from '../../gossip/contract/view.ts';
import type { PublicResult } from '../../platform/net/public-url.ts';
import type { JournalEntry } from '../events/journal.ts';
import type { Observed } from '../outages/outages.ts';
import type { JudgedMember, MemberFacts } from '../verdict/member-facts.ts';
import type { LocalFindings, SourceMember } from '../verdict/source-member.ts';

/** The warnings of an agent that commands act on, each under a stable code. */
export type WarningsByCode = {
  readonly [Code in 'copy' | 'overridesRefused' | 'siblingsUnlisted' | 'selfCheck']?: string | undefined;
};

/** What the HTTP server reads from a node. */
export interface MembershipPort {
  /** The id of the local node. */
  readonly nodeId: string;
  readonly mesh: string;
  /** The length of a gossip cycle, in milliseconds. */
  readonly gossipInterval?: number;
  /** The memberlist, sorted by id. */
  members(): readonly JudgedMember[];
  /**
   * Calls a listener when anything that is displayed of a member changes, except `lastSeen` and `lastError`. The
   * listener gets the new state, or undefined if the member has left the memberlist. It may get the same state more
   * than once, and on a busy node it may get a state later than {@link members} shows it.
   *
   * @returns a function that ends the subscription
   */
  subscribe(listener: (id: string, member: MemberFacts | undefined) => void): () => void;
  /** Increases when anything displayed of a member changes, except `lastSeen` and `lastError`. */
  revision(): number;
  status(): NodeStatus;
  /**
   * Calls a listener whenever {@link status} may have changed.
   *
   * @returns a function that ends the subscription
   */
  subscribeToStatus?(listener: () => void): () => void;
  /** The latest changes, the oldest first. */
  history(): readonly JournalEntry[];
  /** Returns the outages of the last `spanMs`, or by default all of them. Only an agent has this method. */
  outages?(spanMs?: number): Observed;
  /** Returns when a member's maintenance began, if it has one. Only an agent has this method. */
  maintenanceStart?(id: string): number | undefined;
  /**
   * Returns the entries that a client without a selector and an order gets, or undefined while it gets an error. This
   * does not count as a read. Only an agent has this method.
   */
  defaultList?(): readonly { readonly id: NodeId }[] | undefined;
  /** Returns how much longer a member's hold lasts if its server keeps working. Only an agent has this method. */
  holdLeftMs?(id: string): number | undefined;
  /** True while the gossip server listens. */
  listening(): boolean;
  /**
   * Returns the problems that keep the node from working, or will do so if nobody acts. Each is a sentence, which may
   * contain text from peers.
   */
  warnings(): readonly string[];
  warningsByCode?(): WarningsByCode;
  /** Whether a directive or a peer says that the certificate of this node is revoked. */
  isRevoked(): boolean;
  /** Returns a sentence if the certificate of this node, or its CA, has expired. */
  expiry?(): string | undefined;
  /** Whether the server beside this agent passes its check, whatever other replicas find. */
  passesServiceCheck?(): boolean;
  publicCheck?(): PublicResult | undefined;
  readonly checksLastKnown?: boolean;
  /** Returns the ids of the listed members whose URL has been requested, but has never worked from this cluster. */
  neverWorked?(): readonly string[];
}

/** A node as the judged list reads it. Its members have only what gossip says. */
export interface MemberSource extends Omit<MembershipPort, 'members' | 'subscribe' | 'subscribeToStatus'> {
  members(): readonly SourceMember[];
  member(id: NodeId): SourceMember | undefined;
  readonly stalenessThreshold?: number;
  /** Returns the reasons of the maintenances that administrators have signed. The map is not changed afterwards. */
  maintenances?(): ReadonlyMap<NodeId, string>;
  /** Returns the checksum of the node's directives, as members publish it in `policy.held`. */
  directivesChecksum?(): string | undefined;
  /** Returns when any peer last gave a sign of life. */
  lastContact?(): UnixMillis | undefined;
  /**
   * Returns what this agent has found out about members outside of gossip. Members without a finding have no entry, so
   * the map is usually empty.
   */
  findings(): ReadonlyMap<NodeId, LocalFindings>;
}

/** Returns the length of the node's gossip cycle, in milliseconds. */
export function cycleOf(port: MemberSource): number {
  return port.gossipInterval ?? 1_000;
}

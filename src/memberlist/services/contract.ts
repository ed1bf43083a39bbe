/** What goes into a step of the reader, and what comes out. All times are monotonic. */
import type { NodeId } from '../../base/brands.ts';
import type { UrlHint } from '../../base/metadata.ts';
import type { NodeStatus } from '../../gossip/contract/view.ts';
import type { UrlReply } from '../../platform/net/url-probe.ts';
import type { SourceMember } from '../verdict/source-member.ts';
import type { Doubt } from './urls/findings.ts';
import type { StoredWatch } from './urls/watch-memory.ts';

export interface ReaderConfig {
  readonly ownId: string;
  readonly cycleMs: number;
  readonly stalenessThreshold: number;
  /** Without probes, all services keep their place in the order. */
  readonly sendsProbes: boolean;
}

export interface AgentStatus extends Pick<NodeStatus, 'isolated' | 'stalled' | 'outdatedIds'> {
  readonly isInMesh: boolean;
  /** Whether readers get a list. */
  readonly isServing: boolean;
  /** Whether this agent calls its siblings, and has no working server of its own. */
  readonly reliesOnCalls: boolean;
  /** When any peer last gave a sign of life. This is by the wall clock, which may jump, so only a change counts. */
  readonly lastContact: number | undefined;
}

/** One request to a service URL. */
export interface Probe {
  readonly url: string;
  readonly startedAt: number;
  readonly timeoutMs: number;
  /** The doubt at its start. */
  readonly doubt: Doubt;
  /** Whether it is for the member's first question in a while, so that its timeout alone may make a fault. */
  readonly isDecisive: boolean;
  /** Whether it follows the first success in a fault so soon that a rate limit may reject it. */
  readonly isHasty: boolean;
  /** Whether it has a unique query. */
  readonly avoidsCache: boolean;
}

export type Input =
  /** The node has taken a step. `records` has the members that have changed, and undefined for each that is gone. */
  | {
      readonly kind: 'node';
      readonly status: AgentStatus;
      readonly records: Records;
      /** The reasons of all signed maintenances. The same map means that none has changed. */
      readonly maintenances: ReadonlyMap<NodeId, string>;
    }
  | { readonly kind: 'reply'; readonly probe: Probe; readonly reply: UrlReply }
  | { readonly kind: 'wake'; readonly at: number }
  /** The URLs of the lists that were read last, in the order that each reader prefers. The latest list is first. */
  | { readonly kind: 'read'; readonly lists: readonly (readonly string[])[] }
  | { readonly kind: 'storedUrls'; readonly watch: StoredWatch }
  /** The members that an earlier process has recorded, each with the cause of a failure that was going on. */
  | { readonly kind: 'storedPast'; readonly causes: ReadonlyMap<string, string | undefined> };

export type Records = ReadonlyMap<NodeId, SourceMember | undefined>;

export type Effect =
  | { readonly kind: 'probe'; readonly probe: Probe }
  | { readonly kind: 'wake'; readonly at: number }
  /** Passes on news of a member, because a broadcast reaches only one pod of this cluster. */
  | { readonly kind: 'tellSiblings'; readonly id: NodeId }
  /** Puts a hint into this member's record. */
  | { readonly kind: 'hint'; readonly hint: UrlHint }
  | { readonly kind: 'changed'; readonly id: NodeId };

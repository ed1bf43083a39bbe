import type { PolicyKey } from '../engine/authors.ts';
import type { ReplicaKind, Role, ServerState, ServiceResult, SidecarSpec } from '../engine/host.ts';
import type { PodConditions } from '../engine/pod-network.ts';

/**
 * An action on a mesh. Hosts have the names of the scenario (`n0`, `n1`, …). Shares are 0 to 1, times ms.
 * `sim/scenario/action.ts` has the text form for scenario files.
 */
export type Action =
  /**
   * Ends the process without a graceful leave. `withMachine`: packets to the host are lost instead of being refused.
   */
  | { readonly kind: 'crash'; readonly host: string; readonly withMachine: boolean }
  /**
   * Starts a new process and ends the old one if it still runs. `clock`: new offset of the host's wall clock. `role`:
   * its new role.
   */
  | {
      readonly kind: 'restart';
      readonly host: string;
      readonly disk: boolean;
      readonly clock?: number;
      readonly role?: Role;
    }
  | { readonly kind: 'pause' | 'resume' | 'leave' | 'relabel'; readonly host: string }
  /** The machine refuses connections while the node runs, like a load balancer before a node that is not ready. */
  | { readonly kind: 'refuse'; readonly host: string }
  /** A load balancer stands before the host: it accepts and then closes the connections that the host would refuse. */
  | { readonly kind: 'balancer'; readonly host: string }
  /** Sets the wall clock of a running node, in ms relative to the true time. */
  | { readonly kind: 'clock'; readonly host: string; readonly ahead: number }
  /** Adds a node on a new host. */
  | { readonly kind: 'join'; readonly host: string; readonly role?: Role; readonly sidecar?: SidecarSpec }
  /** Adds a node on a new host with the id and the role of another live node. */
  | { readonly kind: 'twin'; readonly host: string; readonly of: string }
  /**
   * Adds a replica on a new host. The letters of the host's name are the id of its member. `stateAfter`: when it reads
   * the state Secret.
   */
  | {
      readonly kind: 'replica';
      readonly host: string;
      readonly role?: ReplicaKind;
      readonly stateAfter?: number;
      readonly sidecar?: SidecarSpec;
      /** The revision of its labels. Default: the newest of its member. */
      readonly revision?: number;
      readonly maintenance?: boolean;
      /** For how long the new pod has no network. */
      readonly offlineFor?: number;
    }
  /** Changes the server that a `sidecar` checks. */
  | { readonly kind: 'server'; readonly host: string; readonly state: ServerState }
  | { readonly kind: 'maintenance'; readonly host: string; readonly on: boolean }
  /** Changes how the pods of a member find and reach each other. `heal` does not end it. */
  | ({ readonly kind: 'siblings'; readonly member: string } & PodConditions)
  /** Gives a node that is no `sidecar` the result of a check. */
  | { readonly kind: 'service'; readonly host: string; readonly result: ServiceResult }
  /** Adds a node that advertises an unreachable address. */
  | { readonly kind: 'misadvertise'; readonly host: string }
  /** Somebody gets the private key of a node, and lies in its name. */
  | { readonly kind: 'compromise'; readonly host: string }
  /** The operator forgets the member of a host, at the first running node that shows it as dead. */
  | { readonly kind: 'forget'; readonly host: string }
  /** Signs this many blocks, or with 0 the policy, and submits them to a node. */
  | { readonly kind: 'publish'; readonly host: string; readonly blocks: number; readonly key: PolicyKey }
  /** Replaces the policy keys of a host. */
  | { readonly kind: 'trust'; readonly host: string; readonly keys: readonly PolicyKey[] }
  /** From now on a node forges, replays and withholds directives. */
  | { readonly kind: 'forge'; readonly host: string }
  /** Cuts one link in one direction. */
  | { readonly kind: 'cut'; readonly from: string; readonly to: string }
  /** Cuts one link in both directions. */
  | { readonly kind: 'sever'; readonly host: string; readonly other: string }
  /** Cuts all links of a host: `in` for what it receives, `out` for what it sends. */
  | { readonly kind: 'isolate'; readonly host: string; readonly way: 'both' | 'in' | 'out' }
  | { readonly kind: 'partition'; readonly groups: readonly (readonly string[])[] }
  /** Drops a share of the packets on the links of these hosts, or on all links if the list is empty. */
  | { readonly kind: 'loss'; readonly share: number; readonly hosts: readonly string[] }
  | { readonly kind: 'duplicate'; readonly share: number }
  /** Adds a delay to every message from and to the host. */
  | { readonly kind: 'slow'; readonly host: string; readonly extra: number }
  /** Repairs the network. Hosts do not change. */
  | { readonly kind: 'heal' };

/** An action with its time, ms from the start of the scenario. */
export interface Timed {
  readonly at: number;
  readonly action: Action;
}

import type { Now } from '../base/brands.ts';
import type { ApiServerHealth } from '../base/metadata.ts';
import type { CheckResult } from '../base/steady-health.ts';
import type { Input } from '../gossip/contract/input.ts';
import type { SharedRecord } from '../gossip/contract/view.ts';

/** What a pod tells its siblings of its server. It is `unsure` while that fails within the tolerance, or recovers. */
export type PodService = 'ready' | 'unsure' | 'failed';

/** Whether another agent of this member runs in one of the pods that the siblings' name stands for. */
export type Relation = 'sibling' | 'foreign' | 'unknown';

export interface SiblingRequest {
  /** `service` goes to the address of a pod, and `identity` to the advertised address of the member. */
  readonly ask: 'service' | 'identity';
  /** Identifies the calling process. `muster doctor` sends none, so that it is not remembered as a pod. */
  readonly instance?: string | undefined;
  /** The IP address of the caller. For `identity`, it is missing unless the name lists it. */
  readonly address?: string | undefined;
}

export interface SiblingResponse {
  readonly instance: string;
  /** The responder's setting `siblings`. */
  readonly name: string;
  /** The IP address by which that name lists the responder. */
  readonly address?: string | undefined;
  readonly isSettled: boolean;
  /** Only for `service`. */
  readonly service?: PodService | undefined;
  /** Only for `service`: the latest versions of the member's record that the responder has published itself. */
  readonly versions?: readonly number[] | undefined;
  /** Only for `service`: the advertised address has led to the responder or one of its siblings. */
  readonly ownsAddress?: boolean | undefined;
  /** Only for `identity`: how the responder sees the caller. */
  readonly relation?: Relation | undefined;
}

export interface ServerFinding extends CheckResult {
  readonly isTimeout?: boolean | undefined;
}

/** Checks the server once. It calls `done` exactly once, later, and at the latest after the timeout. */
export type Check = (timeoutMs: number, done: (found: ServerFinding) => void) => void;

/** How a replica reaches its siblings. A callback runs later and at most once. The pod keeps the time limits. */
export interface SiblingNetwork {
  readonly name: string;
  /** Differs in each process. */
  readonly instance: string;
  /** Whether the member advertises an address, which an outbound one does not. */
  readonly isReachable: boolean;
  /** The IP addresses at which this agent takes calls. */
  ownAddresses(): readonly string[];
  /** Gives no addresses if the name does not exist, or DNS fails. */
  resolve(done: (addresses: readonly string[]) => void): void;
  /**
   * Gives undefined unless an agent with a current certificate of this member has responded.
   *
   * @param address the IP address of a pod, or undefined for the advertised address
   */
  call(address: string | undefined, request: SiblingRequest, done: (response?: SiblingResponse) => void): void;
}

export interface PodTime {
  now(): Now;
  /** @returns a function that cancels the timer */
  after(ms: number, run: () => void): () => void;
}

/** All that a pod needs from outside. The agent and the simulator each provide it. */
export interface PodRuntime extends PodTime {
  /** Puts the health of the server into the node's own metadata. It may be unchanged. */
  publish(service: ApiServerHealth | undefined): void;
  /** `GossipCore.sharedRecord`, which is undefined for a single agent. */
  record(): SharedRecord | undefined;
  /** Passes an input to the core. */
  input(input: Extract<Input, { kind: 'siblingsCalled' | 'followingChanged' }>): void;
  /** Undefined without the setting `siblings`. */
  readonly siblings?: SiblingNetwork | undefined;
}

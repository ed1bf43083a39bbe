import type { Now } from '../../base/brands.ts';
import type { ApiServerHealth } from '../../base/metadata.ts';
import type { ServiceObservations } from '../../base/service-causes.ts';
import type { CheckResult } from '../../base/steady-health.ts';
import type { Input } from '../../gossip/contract/input.ts';
import type { SharedRecord } from '../../gossip/contract/view.ts';
import type { SiblingRequest, SiblingResponse } from '../../wire/sibling-messages.ts';

export interface ServerFinding extends CheckResult {
  readonly isTimeout?: boolean | undefined;
  /** Whether this is a failure of the public check, which counts only while the check in the pod passes. */
  readonly isPublic?: boolean | undefined;
  /** The HTTP status that has failed the public check. */
  readonly publicStatus?: number | undefined;
}

/** Checks the server once. It calls `done` exactly once, never synchronously, and at the latest after the timeout. */
export type Check = (timeoutMs: number, done: (found: ServerFinding) => void) => void;

/** The result of one request to the public URL of the server. */
export interface PublicResponse {
  /** An `inconclusive` request says nothing about the server. */
  readonly verdict: 'passed' | 'failed' | 'inconclusive';
  /** The result in words that follow "its public URL", such as "returned 503". */
  readonly cause: string;
  readonly status?: number;
  /** The dates of the certificate. They are present if the request has got as far as the TLS handshake. */
  readonly validity?: object | undefined;
}

/** Requests the public URL once. It calls `done` exactly once, and never synchronously. */
export type PublicRequest<Result> = (done: (result: Result) => void) => void;

/**
 * How a replica reaches its siblings. A callback runs at most once, and never synchronously. The pod enforces the time
 * limits itself.
 */
export interface SiblingNetwork {
  readonly name: string;
  /** A value that identifies this process, and differs in each one. */
  readonly instance: string;
  /** Whether the member advertises an address, which an outbound one does not. */
  readonly isReachable: boolean;
  /** The IP addresses at which this agent takes calls. */
  ownAddresses(): readonly string[];
  /** Looks up `name` in DNS. It passes no addresses to `done` if the name does not exist, or DNS fails. */
  resolve(done: (addresses: readonly string[]) => void): void;
  /**
   * Calls another agent of this member. It passes undefined to `done` unless an agent with a current certificate of
   * this member has responded.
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

/** What a pod knows about itself that its member's record does not say. The memberlist adds it to the local member. */
export interface PodFindings {
  readonly isCopy: boolean;
  readonly lastCheckFailure: string | undefined;
  /** Whether other pods or a public check may find something else than this pod's check. */
  readonly othersMayDiffer: boolean;
}

/** What a pod has published, and why. */
export interface Publication {
  readonly fields: ServiceObservations;
  /** The health of this pod's server, which the fields may leave out. */
  readonly health: ApiServerHealth | undefined;
  /** The failed check that explains why the server is not ready, or is in doubt. */
  readonly failure: ServerFinding | undefined;
}

/** All that a pod needs from outside. The agent and the simulator each provide it. */
export interface PodRuntime extends PodTime {
  /** Puts the fields into the node's own metadata. They may be the same as in the last call. */
  observe(fields: ServiceObservations): void;
  /** Called after each call of {@link observe}, for the log. */
  published?(publication: Publication): void;
  /** Called after each regular check of the server, when its result has been published. */
  checked?(found: ServerFinding): void;
  /** Returns `GossipCore.sharedRecord`, which is undefined for a single agent. */
  record(): SharedRecord | undefined;
  /** Returns `GossipCore.isClone`. The core of a host makes that check itself. */
  isClone?(): boolean;
  /** Passes an input to the core. */
  input(input: Extract<Input, { kind: 'siblingsCalled' | 'followingChanged' | 'siblingHasNews' }>): void;
  /** The means to call the siblings. It is undefined without the setting `siblings`. */
  readonly siblings?: SiblingNetwork | undefined;
}

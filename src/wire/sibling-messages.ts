/** The messages between the pods of one member. */
import type { NodeId } from '../base/brands.ts';

/**
 * What a pod tells its siblings, the other pods of its member, about its server. It is `unsure` while the server
 * recovers or has failed for less than the tolerance, and while a check is overdue.
 */
export type PodService = 'ready' | 'unsure' | 'failed';

/**
 * Whether another agent of this member runs in one of the pods that the DNS name in the setting `siblings` stands for.
 */
export type Relation = 'sibling' | 'foreign' | 'unknown';

export interface SiblingRequest {
  /**
   * What the caller asks. A `service` request goes to the address of a pod, and an `identity` request to the advertised
   * address of the member.
   */
  readonly ask: 'service' | 'identity';
  /** Identifies the calling process. `muster doctor` sends none, so that it is not remembered as a pod. */
  readonly instance?: string | undefined;
  /** The IP address of the caller. An `identity` request has it only if the DNS name of the siblings lists it. */
  readonly address?: string | undefined;
  /** Another member whose service has just changed. A `service` request with news asks nothing about the server. */
  readonly news?: NodeId | undefined;
}

export interface SiblingResponse {
  readonly instance: string;
  /** The responder's setting `siblings`. */
  readonly name: string;
  /** The IP address by which that name lists the responder. */
  readonly address?: string | undefined;
  readonly isSettled: boolean;
  /** The state of the responder's server. Only the response to a `service` request has it. */
  readonly service?: PodService | undefined;
  /**
   * The latest versions of the member's record that the responder has published itself. Only the response to a
   * `service` request has them.
   */
  readonly versions?: readonly number[] | undefined;
  /**
   * Whether the advertised address has led to the responder or one of its siblings. Only the response to a `service`
   * request says so.
   */
  readonly ownsAddress?: boolean | undefined;
  /** Whether the responder's server fails only the public check. Only the response to a `service` request says so. */
  readonly failsOnlyInPublic?: boolean | undefined;
  /** How the responder sees the caller. Only the response to an `identity` request has it. */
  readonly relation?: Relation | undefined;
}

import type { Millis, NodeId } from '../../base/brands.ts';
import type { ExchangeId } from './input.ts';

/**
 * What the core plans for later; `GossipCore` performs it when the time has come. `since` is the time at which the reason for a task began.
 * If it no longer matches, the task is outdated and does nothing.
 */
export type Task =
  /** Fails a call that a silent node has not made. */
  | { readonly kind: 'unsent'; readonly exchange: ExchangeId }
  | { readonly kind: 'join' }
  | { readonly kind: 'broadcast' }
  | { readonly kind: 'linkBroadcast' }
  /** The broadcast of new directives. */
  | { readonly kind: 'directives' }
  /** The backoff for a link has passed. */
  | { readonly kind: 'link' }
  /** The suspicion timeout has passed. */
  | { readonly kind: 'suspicionTimeout'; readonly id: NodeId; readonly since: Millis }
  /** A peer has reported the death of a member, which had time to refute it. */
  | { readonly kind: 'confirmDeath'; readonly id: NodeId; readonly since: Millis }
  /** A suspect has had time to refute the suspicion. */
  | { readonly kind: 'checkSuspect'; readonly id: NodeId; readonly since: Millis }
  /** Only time was missing for an early verdict. */
  | { readonly kind: 'earlyVerdict'; readonly id: NodeId }
  /** The retention of a dead member has passed. */
  | { readonly kind: 'retire'; readonly id: NodeId; readonly since: Millis }
  /** Members that the node knew before its restart should have appeared by now. */
  | { readonly kind: 'recall' }
  | { readonly kind: 'leaveTimeout' };

import type { Timed } from '../faults/action.ts';

/** A complete fuzz case as plain JSON, so that it can be printed, stored and replayed. Times are ms of virtual time. */
export interface FuzzCase {
  /** The seed of the world and of the differences between hosts. */
  readonly seed: number;
  /** The name of the latency model. */
  readonly latency: string;
  /** Number of hosts `n0`, `n1`, … that run from the start. */
  readonly nodes: number;
  /** Number of hosts, from `n0`, that are bootstrap addresses of all nodes. */
  readonly bootstraps: number;
  /** Members with replicas whose addresses are bootstrap addresses too. */
  readonly join?: readonly string[];
  /** Maximum drift of the hosts' clocks, in ppm, fast or slow. */
  readonly drift: number;
  /** The nodes start at random times within this period. */
  readonly startSpread: number;
  readonly deadRetention: number;
  readonly maxDeltaBytes: number;
  /** Number of hosts, from the last, that only dial out. If it is given, the other hosts relay. */
  readonly outbound?: number;
  /** Number of hosts before the outbound ones that do not relay. */
  readonly noRelay?: number;
  /** Whether the members have certificates. */
  readonly signed?: boolean;
  /** With `mixed`, a node draws its schedule at each start. Default: all have the adaptive one. */
  readonly schedule?: 'fixed' | 'mixed';
  readonly actions: readonly Timed[];
}

import type { Summary } from './summary.ts';

/**
 * The measurements of a run, as plain JSON. Times are milliseconds of virtual time; a field with "after" in its name is
 * relative to that event. Shares are 0 to 1.
 */
export interface RunData {
  /** The scenario's name. */
  readonly scenario: string;
  readonly seed: number;
  /** Number of hosts that ever ran a node. */
  readonly nodes: number;
  /** The ids of all members, in the order of their first start. */
  readonly members: readonly string[];
  readonly protocol: ProtocolNumbers;
  /** The name of the latency model. */
  readonly network: string;
  readonly durationMs: number;
  /** The sum of the times that all nodes were live. */
  readonly nodeHours: number;
  readonly traceHash: string;
  readonly events: number;
  readonly incidents: readonly Incident[];
  readonly updates: readonly UpdateData[];
  readonly convergence: { readonly start: Episode | null; readonly heals: readonly Episode[] };
  readonly detections: readonly DetectionData[];
  readonly falseSuspicions: MistakeData;
  readonly falseDeaths: MistakeData;
  readonly traffic: TrafficData;
  readonly states: StateData;
}

/** A list of one or more runs that differ only in their seed. */
export type Runs = readonly [RunData, ...RunData[]];

export interface ProtocolNumbers {
  readonly gossipFactor: number;
  readonly gossipIntervalMs: number;
  readonly stalenessThreshold: number;
  readonly deadThreshold: number;
  readonly deadRetentionMs: number;
}

/** A change of a host or of the network. `network` impairs it, and `heal` ends all impairments. */
export interface Incident {
  readonly at: number;
  readonly kind: 'start' | 'restart' | 'crash' | 'leave' | 'pause' | 'resume' | 'network' | 'heal';
  /** The host that has changed, or null for a change of the network. */
  readonly host: string | null;
}

/** A new version of a member, and how it spread among the nodes that were live at that time. */
export interface UpdateData {
  readonly member: string;
  readonly kind: 'relabel' | 'join' | 'restart';
  readonly at: number;
  /** Other nodes that were live at that time, except those that ended before they received it. */
  readonly audience: number;
  /** How many of these never received this version or a newer one. */
  readonly missed: number;
  /** When each of the others received it, ms after the update, ascending. */
  readonly heardMs: readonly number[];
  /** The summary of `heardMs`. */
  readonly spread: Summary | null;
  /** The node that received it last. */
  readonly last: string | null;
}

/**
 * The period from a start or a repair until all live nodes show each other as HEALTHY and hold each other's current
 * records.
 */
export interface Episode {
  readonly at: number;
  /** Number of live nodes at the end of the period. */
  readonly live: number;
  /** Null if the mesh did not agree before the run ended or the network was impaired again. */
  readonly tookMs: number | null;
}

/** A crash, and how the live nodes detected it. */
export interface DetectionData {
  readonly member: string;
  readonly at: number;
  /**
   * When the member ran again, or null if all nodes had detected the crash before. After that no node is expected to
   * detect it.
   */
  readonly returnedMs: number | null;
  /** Nodes that listed the member when it crashed, except those that ended before they detected it. */
  readonly observers: number;
  readonly suspected: Discovery;
  readonly dead: Discovery;
}

/** When observers first showed a state or a worse one, ms after the crash. */
export interface Discovery {
  readonly missed: number;
  /** The time of each observer, in ascending order. */
  readonly afterMs: readonly number[];
  /** The summary of `afterMs`. */
  readonly summary: Summary | null;
  /** The node that detected it last. */
  readonly last: string | null;
}

/** How often a live node started to show a live member as SUSPECTED_DEAD or DEAD. */
export interface MistakeData {
  readonly count: number;
  /** How many of these occurred while the network between the two was cut. */
  readonly cutOff: number;
  /** `count` minus `cutOff`, per node and hour. */
  readonly perNodeHour: number;
  readonly worstObserver: Worst | null;
  readonly worstMember: Worst | null;
  /** The mistakes that began between a heal and the next agreement, if any, and the longest time that one was shown. */
  readonly afterHeal?: { readonly count: number; readonly longestMs: number };
}

export interface Worst {
  readonly name: string;
  readonly count: number;
}

export interface TrafficData {
  /** Messages that nodes sent or tried to send, per live node and second. */
  readonly messagesPerNodeSecond: number;
  /** Bytes sent, per live node and second, over the whole run. */
  readonly bytesPerNodeSecond: number;
  /** The node with the highest rate over its lifetime. */
  readonly worst: { readonly name: string; readonly bytesPerSecond: number } | null;
  /** Size of the largest message in bytes. */
  readonly largestMessage: number;
  /** Messages per live node, for each second of the run. */
  readonly messages: readonly number[];
  /** Bytes per live node, for each second of the run. */
  readonly bytes: readonly number[];
}

/** The states of members over time, according to the live nodes. */
export interface StateData {
  readonly bucketMs: number;
  readonly buckets: number;
  /** The states of each member, in the order of `RunData.members`. */
  readonly members: readonly (readonly StateRun[])[];
}

/**
 * The shares of live nodes that show the member as HEALTHY, SUSPECTED_DEAD and DEAD, from this bucket until the next
 * entry. The remaining nodes do not list it.
 */
export type StateRun = readonly [bucket: number, healthy: number, suspected: number, dead: number];

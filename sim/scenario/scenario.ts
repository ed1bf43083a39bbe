import type { Millis } from '../../src/base/brands.ts';
import type { ScenarioAction } from './action.ts';
import type { Expectation } from './expectation.ts';
import type { HostSet } from './hosts.ts';
import type { Settings } from './settings.ts';

/** The names of the network models in scenarios. */
export const NETWORKS = ['lan', 'wan', 'world'] as const;
export type NetworkName = (typeof NETWORKS)[number];

/** The time of a step, relative to the start of the scenario. */
export type When =
  | { readonly kind: 'at'; readonly time: Millis }
  /** Repeats the action from `from` to `to`, inclusive, once per interval. */
  | { readonly kind: 'every'; readonly interval: Millis; readonly from: Millis; readonly to: Millis }
  /** Applies the action to one host after the other, from `from`, one per interval. */
  | { readonly kind: 'each'; readonly interval: Millis; readonly from: Millis };

/** An action on the mesh, and its time. */
export interface Step {
  readonly when: When;
  readonly deed: ScenarioAction;
}

/** A mesh, the actions on it, and the expected results. `docs/internals/simulator.md` describes the text form. */
export interface Scenario {
  /** The description: the comment lines before the first statement, without `#`. */
  readonly about: readonly string[];
  /** Default number of nodes. Their names are n0, n1 and so on. */
  readonly nodes: number;
  readonly network: NetworkName;
  /** The bootstrap nodes of all nodes. */
  readonly join: HostSet;
  /** The initial nodes that only dial out. */
  readonly outbound?: HostSet;
  /** The initial nodes that are reachable, but do not relay. */
  readonly noRelay?: HostSet;
  /** The nodes start at random times from 0 to this. */
  readonly startOver: Millis;
  /** Minimum duration. The run is longer if the last step is later. */
  readonly run: Millis;
  /** The protocol settings that differ from the default. */
  readonly settings: Settings;
  readonly steps: readonly Step[];
  readonly expectations: readonly Expectation[];
}

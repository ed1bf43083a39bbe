import { InvariantError } from '../../src/base/invariant.ts';
import { type Random, seededRandom } from '../../src/base/random.ts';
import { type CheckerFactory, type Excused, excusedBy, Violation } from '../checkers/checker.ts';
import { watch } from '../checkers/index.ts';
import type { Role } from '../engine/host.ts';
import { LAN, type LatencyModel, WAN, WORLD } from '../engine/latency.ts';
import type { StepListener } from '../engine/node-runner.ts';
import { directTransport, wireTransport } from '../engine/transport.ts';
import { World } from '../engine/world.ts';
import type { Action } from '../faults/action.ts';
import { apply } from '../faults/apply.ts';
import { Meter } from '../measure/meter.ts';
import type { RunData } from '../measure/run-data.ts';
import { resolveHosts } from '../scenario/hosts.ts';
import type { NetworkName, Scenario } from '../scenario/scenario.ts';
import { configOf } from '../scenario/settings.ts';
import { judgeOf, resultOf } from './expect.ts';
import type { ExpectationResult } from './judge.ts';
import { actionsOf, endOf, type PlannedDeed, planDeeds, type Stage, sizesOf } from './plan.ts';
import { SETTLE_CYCLES, settle } from './settle.ts';

/** Up to this many nodes, messages are encoded and decoded by default. */
const WIRE_UP_TO = 200;
/** Maximum drift of a host's clocks, fast or slow. */
const MAX_DRIFT = 50e-6;
/** Maximum offset of a host's wall clock, ms. */
const MAX_AHEAD_MS = 500;

const MODELS: Readonly<Record<NetworkName, LatencyModel>> = { lan: LAN, wan: WAN, world: WORLD };

export interface RunOptions {
  /** Number of nodes. Default: as in the scenario. */
  readonly nodes?: number;
  /** The seed is any 32-bit integer. The same seed produces exactly the same run. */
  readonly seed: number;
  /** Whether all messages are encoded and decoded by the production codec. Default: up to 200 nodes. */
  readonly wire?: boolean;
  /** The invariants to check. Default: all (docs/internals/gossip.md, "Invariants"). */
  readonly checkers?: readonly CheckerFactory[];
  /**
   * Whether the mesh is already formed at the start: all nodes start at once, know each other, and have no bootstrap
   * addresses. Default: false.
   */
  readonly formed?: boolean;
  /** Whether all faults end after the scenario and the mesh must then agree. Default: true. */
  readonly settles?: boolean;
  /** The name of the scenario in the measurements. */
  readonly name?: string;
  /** Called after every step of every node. */
  readonly onStep?: StepListener;
  /** Called regularly with the progress, 0 to 1. */
  readonly onProgress?: (share: number) => void;
}

/** The result of a run. */
export interface RunOutcome {
  readonly nodes: number;
  readonly seed: number;
  readonly wire: boolean;
  /**
   * Violated invariants of the protocol or of the code. The run ends with the first violation, so there is at most one.
   */
  readonly violations: readonly string[];
  readonly excused: Excused;
  /** All expectations, or none after a violation, because the run did not reach its end. */
  readonly expectations: readonly ExpectationResult[];
  /** The expectations that were not met. */
  readonly failed: readonly ExpectationResult[];
  /** Two runs with the same hash had the same events. */
  readonly traceHash: string;
  readonly data: RunData;
}

/** The scenario is not valid for the requested number of nodes. */
export class UnplayableError extends Error {
  readonly code = 'MUSTER_SIM_UNPLAYABLE';
  override readonly name = 'UnplayableError';
}

/**
 * Runs a scenario until the mesh has settled.
 *
 * @throws {UnplayableError} when the scenario names hosts that a mesh of this size does not have, or a bootstrap node
 *   is outbound
 */
export function runScenario(scenario: Scenario, options: RunOptions): RunOutcome {
  const nodes = options.nodes ?? scenario.nodes;
  demandSize(scenario, nodes);
  const wire = options.wire ?? nodes <= WIRE_UP_TO;
  const { config, rpcTimeout } = configOf(scenario.settings);
  const world = new World({
    seed: options.seed,
    config: needsCertificates(scenario) ? { ...config, signed: true } : config,
    latency: MODELS[scenario.network],
    transport: wire ? wireTransport : directTransport,
    rpcTimeout,
    policyKeys: scenario.steps.some(({ deed }) => deed.verb === 'publish') ? ['a'] : [],
  });
  if (options.onStep !== undefined) world.listen(options.onStep);
  const stage = { nodes, random: seededRandom(options.seed ^ 0x5ce7) };
  const checkers = watch(world, options.checkers);
  const meter = new Meter(world, { seed: options.seed, scenario: options.name ?? '' });
  const join = resolveHosts(scenario.join, nodes, stage.random).map((name) => `${name}:7946`);
  const roles = rolesOf(scenario, stage);
  const formedFrom =
    options.formed === true ? raiseFormed(world, stage) : raise(world, stage, { join, roles }, scenario.startOver);
  const deeds = planDeeds(scenario, stage);
  const acted = planIn(world, stage, join, deeds);
  const judges = scenario.expectations.map((expectation) => judgeOf(expectation, { world, nodes, formedFrom, deeds }));
  for (const judge of judges) {
    acted.push((action) => judge.acted?.(action));
    world.listen((step) => judge.stepped?.(step));
  }
  const end = endOf(scenario, deeds);
  const violations: string[] = [];
  try {
    const settles = options.settles ?? true;
    advance(world, end, end + (settles ? SETTLE_CYCLES * config.gossipInterval : 0), options.onProgress);
    if (settles) settle(world, checkers);
    options.onProgress?.(1);
  } catch (error) {
    if (!(error instanceof Violation) && !(error instanceof InvariantError)) throw error;
    violations.push(error.message);
  }
  const expectations = violations.length > 0 ? [] : judges.map(resultOf);
  return {
    nodes,
    seed: options.seed,
    wire,
    violations,
    excused: excusedBy(checkers),
    expectations,
    failed: expectations.filter(({ met }) => !met),
    traceHash: world.trace.hash,
    data: meter.finish(),
  };
}

/** Outbound members need certificates, and without them a compromised node could say anything. */
function needsCertificates({ outbound, steps }: Scenario): boolean {
  return outbound !== undefined || steps.some(({ deed }) => deed.verb === 'compromise' || 'role' in deed);
}

/** The roles of the initial hosts that are not relays. */
function rolesOf({ join, outbound = [], noRelay = [] }: Scenario, { nodes, random }: Stage): ReadonlyMap<string, Role> {
  const roles = new Map<string, Role>();
  for (const name of resolveHosts(noRelay, nodes, random)) roles.set(name, 'no-relay');
  for (const name of resolveHosts(outbound, nodes, random)) roles.set(name, 'outbound');
  const hidden = resolveHosts(join, nodes, random).find((name) => roles.get(name) === 'outbound');
  if (hidden !== undefined) throw new UnplayableError(`${hidden} is outbound, so it cannot be a bootstrap node`);
  return roles;
}

function demandSize(scenario: Scenario, nodes: number): void {
  const { least, most } = sizesOf(scenario);
  if (nodes < least)
    throw new UnplayableError(`the scenario names n${least - 1}: it needs ${least} nodes, not ${nodes}`);
  if (nodes > most)
    throw new UnplayableError(`the scenario's n${most} is a newcomer: it takes at most ${most} nodes, not ${nodes}`);
}

/**
 * Creates the hosts and schedules the start of their nodes.
 *
 * @returns when the last one starts, ms
 */
function raise(
  world: World,
  stage: Stage,
  { join, roles }: { readonly join: readonly string[]; readonly roles: ReadonlyMap<string, Role> },
  over: number,
): number {
  let last = 0;
  for (let number = 0; number < stage.nodes; number += 1) {
    const name = addHost(world, stage, number, join, roles.get(`n${number}`));
    const at = over * stage.random.fraction();
    last = Math.max(last, at);
    world.at(at, () => world.start(name));
  }
  return last;
}

/**
 * Creates the hosts and starts their nodes in a mesh that is already formed.
 *
 * @returns the time of the start, ms
 */
function raiseFormed(world: World, stage: Stage): number {
  for (let number = 0; number < stage.nodes; number += 1) addHost(world, stage, number, []);
  world.startFormed();
  return world.now;
}

/** @returns the host's name */
function addHost(world: World, { random }: Stage, number: number, join: readonly string[], role?: Role): string {
  const name = `n${number}`;
  world.addHost(name, {
    join,
    role,
    drift: evenly(MAX_DRIFT, random),
    clockAhead: Math.round(evenly(MAX_AHEAD_MS, random)),
  });
  return name;
}

function evenly(most: number, random: Random): number {
  return most * (2 * random.fraction() - 1);
}

/**
 * Schedules all actions of a scenario.
 *
 * @returns a list of listeners that are called after every action
 */
function planIn(world: World, stage: Stage, join: readonly string[], deeds: readonly PlannedDeed[]) {
  const told: ((action: Action) => void)[] = [];
  for (const { at, deed } of deeds) {
    world.at(at, () => {
      for (const action of actionsOf(deed, stage, [...world.hosts.keys()])) {
        apply(world, action, { join });
        for (const tell of told) tell(action);
      }
    });
  }
  return told;
}

/** Runs until `end`, and reports the progress relative to `whole` after every second of virtual time. */
function advance(world: World, end: number, whole: number, onProgress: RunOptions['onProgress']): void {
  for (let time = 0; time < end; time = world.now) {
    world.runUntil(Math.min(end, time + 1_000));
    onProgress?.(world.now / whole);
  }
}

import { millis } from '../../src/base/brands.ts';
import { formatDuration } from '../../src/base/duration.ts';
import { type Random, seededRandom } from '../../src/base/random.ts';
import type { Action } from '../faults/action.ts';
import { type HostDeed, isHostDeed, namedBy, newcomersOf, type ScenarioAction } from '../scenario/action.ts';
import { expectedHosts } from '../scenario/expectation.ts';
import { type HostSet, numberOf, placesOf, resolveHosts, resolvePlace } from '../scenario/hosts.ts';
import { MAX_STEPS } from '../scenario/parse.ts';
import type { Scenario, Step } from '../scenario/scenario.ts';
import { configOf } from '../scenario/settings.ts';

/** The most gossip intervals of all nodes together. So many take hours to compute. */
const MAX_CYCLES = 100_000_000;

/** An action with its time, ms from the start of the scenario. */
export interface PlannedDeed {
  readonly at: number;
  readonly deed: ScenarioAction;
}

/** The size of the mesh, and the source of randomness for the scenario. */
export interface Stage {
  readonly nodes: number;
  readonly random: Random;
}

/** All actions of a scenario with their times, in the order of its lines. */
export function planDeeds(scenario: Scenario, stage: Stage): readonly PlannedDeed[] {
  return scenario.steps.flatMap((step) => planStep(step, stage));
}

/** The time at which a run ends: after its `run` time, and a gossip interval after its last action. */
export function endOf({ run, settings }: Scenario, deeds: readonly PlannedDeed[]): number {
  const { gossipInterval } = configOf(settings).config;
  return deeds.reduce<number>((last, { at }) => Math.max(last, at + gossipInterval), run);
}

/** Returns a message if a scenario has too many actions, or runs for too long, in a mesh of this size. */
export function excessOf(scenario: Scenario, nodes: number): string | undefined {
  const stage = { nodes, random: seededRandom(1) };
  let count = 0;
  for (const step of scenario.steps) {
    count += planStep(step, stage).length;
    if (count > MAX_STEPS) return `expected at most ${MAX_STEPS} steps, counting each repetition`;
  }
  const end = millis(endOf(scenario, planDeeds(scenario, stage)));
  const longest = millis(Math.floor(MAX_CYCLES / nodes) * configOf(scenario.settings).config.gossipInterval);
  if (end <= longest) return undefined;
  return `expected a run of at most ${formatDuration(longest)} for ${nodes} nodes, got ${formatDuration(end)}`;
}

function planStep({ when, deed }: Step, { nodes, random }: Stage): readonly PlannedDeed[] {
  if (when.kind === 'at') return [{ at: when.time, deed }];
  if (when.kind === 'every') {
    const planned: PlannedDeed[] = [];
    for (let at: number = when.from; at <= when.to; at += when.interval) planned.push({ at, deed });
    return planned;
  }
  if (!isHostDeed(deed)) return [];
  const names = resolveHosts(deed.hosts, nodes, random);
  return names.map((name, index) => ({ at: when.from + index * when.interval, deed: toOne(deed, name) }));
}

function toOne(deed: HostDeed, name: string): ScenarioAction {
  return { ...deed, hosts: [{ kind: 'one', place: name }] };
}

/**
 * Resolves an action for the current mesh. Random hosts are drawn now.
 *
 * @param present the names of all existing hosts
 */
export function actionsOf(
  deed: ScenarioAction,
  { nodes, random }: Stage,
  present: readonly string[],
): readonly Action[] {
  const named = (hosts: HostSet): readonly string[] => resolveHosts(hosts, nodes, random);
  switch (deed.verb) {
    case 'crash':
      return named(deed.hosts).map((host) => ({ kind: 'crash', host, withMachine: deed.withMachine }));
    case 'restart': {
      const { verb, hosts, ...how } = deed;
      return named(hosts).map((host) => Object.assign({ kind: verb, host }, how));
    }
    case 'join': {
      const { verb, hosts, ...how } = deed;
      return named(hosts).map((host) => Object.assign({ kind: verb, host }, how));
    }
    case 'replica': {
      const { verb, hosts, ...how } = deed;
      return named(hosts).map((host) => Object.assign({ kind: verb, host }, how));
    }
    case 'service':
      return named(deed.hosts).map((host) => ({ kind: 'service', host, result: deed.result }));
    case 'clock':
      return named(deed.hosts).map((host) => ({ kind: 'clock', host, ahead: deed.ahead }));
    case 'publish':
      return named(deed.hosts).map((host) => ({ kind: 'publish', host, blocks: deed.blocks, key: deed.key }));
    case 'trust':
      return named(deed.hosts).map((host) => ({ kind: 'trust', host, keys: deed.keys }));
    case 'twin':
      return [{ kind: 'twin', host: deed.host, of: resolvePlace(deed.of, nodes) }];
    case 'cut': {
      const to = named(deed.to);
      return named(deed.hosts).flatMap((from) => to.map((host) => ({ kind: 'cut' as const, from, to: host })));
    }
    case 'sever': {
      const hosts = named(deed.hosts);
      return hosts.flatMap((host, index) =>
        hosts.slice(index + 1).map((other) => ({ kind: 'sever' as const, host, other })),
      );
    }
    case 'isolate':
      return named(deed.hosts).map((host) => ({ kind: 'isolate', host, way: deed.way }));
    case 'partition': {
      const groups = deed.groups.map((group) => (group === 'rest' ? group : named(group)));
      const taken = new Set(groups.flatMap((group) => (group === 'rest' ? [] : group)));
      const rest = present.filter((name) => !taken.has(name));
      return [{ kind: 'partition', groups: groups.map((group) => (group === 'rest' ? rest : group)) }];
    }
    case 'loss':
      return [{ kind: 'loss', share: deed.percent / 100, hosts: named(deed.hosts) }];
    case 'duplicate':
      return [{ kind: 'duplicate', share: deed.percent / 100 }];
    case 'slow':
      return named(deed.hosts).map((host) => ({ kind: 'slow', host, extra: deed.by }));
    case 'heal':
      return [{ kind: 'heal' }];
    default: {
      const { verb } = deed;
      return named(deed.hosts).map((host) => ({ kind: verb, host }));
    }
  }
}

/**
 * The sizes of mesh for which a scenario is valid: all hosts that it names exist, and the hosts that it adds do not
 * exist yet.
 */
export function sizesOf(scenario: Scenario): { readonly least: number; readonly most: number } {
  const newcomers = new Set(scenario.steps.flatMap(({ deed }) => newcomersOf(deed)));
  const named = [
    ...placesOf([...scenario.join, ...(scenario.outbound ?? []), ...(scenario.noRelay ?? [])]),
    ...placesOf(scenario.steps.flatMap(({ deed }) => namedBy(deed))),
    ...placesOf(scenario.expectations.flatMap(expectedHosts)),
  ];
  const needed = named.filter((place) => !newcomers.has(place)).map((place) => (numberOf(place) ?? -1) + 1);
  const numbers = [...newcomers].map((place) => numberOf(place) ?? Number.POSITIVE_INFINITY);
  return {
    least: needed.reduce((one, other) => Math.max(one, other), 1),
    most: numbers.reduce((one, other) => Math.min(one, other), Number.POSITIVE_INFINITY),
  };
}

import type { Millis } from '../../src/base/brands.ts';
import { MAX_DIRECTIVES } from '../../src/store/directive.ts';
import { POLICY_KEYS, type PolicyKey } from '../engine/authors.ts';
import {
  REPLICA_KINDS,
  type ReplicaKind,
  ROLES,
  type Role,
  SERVICE_RESULTS,
  type ServiceResult,
} from '../engine/host.ts';
import { type HostPlace, type HostSet, parseHosts, parsePlace, placesOf } from './hosts.ts';
import { Expected, type Words } from './words.ts';

const WAYS = ['in', 'out', 'both'] as const;
const SIMPLE = [
  'pause',
  'resume',
  'leave',
  'relabel',
  'refuse',
  'balancer',
  'join',
  'replica',
  'misadvertise',
  'compromise',
  'forge',
  'forget',
] as const;

/** The action of a step: like an action in `sim/faults/action.ts`, but with sets of hosts instead of names. */
export type ScenarioAction =
  | { readonly verb: 'crash'; readonly hosts: HostSet; readonly withMachine: boolean }
  | {
      readonly verb: 'restart';
      readonly hosts: HostSet;
      readonly disk: boolean;
      readonly clock?: number;
      readonly role?: Role;
    }
  | { readonly verb: 'join'; readonly hosts: HostSet; readonly role?: Role }
  | { readonly verb: 'replica'; readonly hosts: HostSet; readonly role?: ReplicaKind; readonly stateAfter?: number }
  | { readonly verb: 'service'; readonly hosts: HostSet; readonly result: ServiceResult }
  | { readonly verb: Exclude<(typeof SIMPLE)[number], 'join' | 'replica'>; readonly hosts: HostSet }
  | { readonly verb: 'clock'; readonly hosts: HostSet; readonly ahead: number }
  /** 0 blocks stand for the policy. */
  | { readonly verb: 'publish'; readonly hosts: HostSet; readonly blocks: number; readonly key: PolicyKey }
  | { readonly verb: 'trust'; readonly hosts: HostSet; readonly keys: readonly PolicyKey[] }
  | { readonly verb: 'twin'; readonly host: HostPlace; readonly of: HostPlace }
  /** Cuts every link from a host of `hosts` to a host of `to`. */
  | { readonly verb: 'cut'; readonly hosts: HostSet; readonly to: HostSet }
  /** Cuts every link between two of the hosts, in both directions. */
  | { readonly verb: 'sever'; readonly hosts: HostSet }
  | { readonly verb: 'isolate'; readonly hosts: HostSet; readonly way: (typeof WAYS)[number] }
  /** `rest` stands for all hosts that no other group contains. */
  | { readonly verb: 'partition'; readonly groups: readonly (HostSet | 'rest')[] }
  /** The loss applies to all links if there are no hosts. */
  | { readonly verb: 'loss'; readonly percent: number; readonly hosts: HostSet }
  | { readonly verb: 'duplicate'; readonly percent: number }
  | { readonly verb: 'slow'; readonly hosts: HostSet; readonly by: Millis }
  | { readonly verb: 'heal' };

export type Verb = ScenarioAction['verb'];

export const VERBS: readonly Verb[] = [
  'crash',
  'restart',
  ...SIMPLE,
  'clock',
  'twin',
  'cut',
  'sever',
  'isolate',
  'partition',
  'loss',
  'duplicate',
  'slow',
  'heal',
  'publish',
  'trust',
  'service',
];

/** Actions that can be applied to one host after the other. */
export type HostDeed = Extract<
  ScenarioAction,
  {
    verb:
      | 'crash'
      | 'restart'
      | 'clock'
      | 'isolate'
      | 'slow'
      | 'publish'
      | 'trust'
      | 'service'
      | (typeof SIMPLE)[number];
  }
>;

/** Whether an action can be applied to one host after the other. */
export function isHostDeed(deed: ScenarioAction): deed is HostDeed {
  return 'hosts' in deed && deed.verb !== 'cut' && deed.verb !== 'sever' && deed.verb !== 'loss';
}

/** Parses an action up to the end of the line. */
export function parseDeed(words: Words): ScenarioAction {
  const deed = parseVerb(words);
  words.end();
  return deed;
}

function parseVerb(words: Words): ScenarioAction {
  const verb = words.choice(VERBS);
  switch (verb) {
    case 'crash':
      return { verb, hosts: anyHosts(words), withMachine: words.takeIf('with', 'machine') };
    case 'restart': {
      const hosts = anyHosts(words);
      const disk = !words.takeIf('without', 'disk');
      return {
        verb,
        hosts,
        disk,
        ...(words.takeIf('clock') ? { clock: clockError(words) } : {}),
        ...role(words),
      };
    }
    case 'join':
      return { verb, hosts: anyHosts(words), ...role(words) };
    case 'replica':
      return {
        verb,
        hosts: anyHosts(words),
        ...state(words),
        ...(words.takeIf('as') ? { role: words.choice(REPLICA_KINDS) } : {}),
      };
    case 'service':
      return { verb, hosts: anyHosts(words), result: words.choice(SERVICE_RESULTS) };
    case 'clock':
      return { verb, hosts: anyHosts(words), ahead: clockError(words) };
    case 'publish':
      return {
        verb,
        hosts: anyHosts(words),
        blocks: blocks(words),
        key: words.takeIf('by') ? words.choice(POLICY_KEYS) : 'a',
      };
    case 'trust':
      return { verb, hosts: anyHosts(words), keys: keys(words) };
    case 'twin': {
      const host = parsePlace(words);
      words.takeWord('of');
      return { verb, host, of: parsePlace(words) };
    }
    case 'cut': {
      const hosts = anyHosts(words);
      words.takeWord('>');
      return { verb, hosts, to: anyHosts(words) };
    }
    case 'sever':
      return { verb, hosts: anyHosts(words) };
    case 'isolate':
      return { verb, hosts: anyHosts(words), way: words.choice(WAYS) };
    case 'partition':
      return { verb, groups: groups(words) };
    case 'loss':
      return { verb, percent: words.percent('a share of packets'), hosts: words.takeIf('on') ? anyHosts(words) : [] };
    case 'duplicate':
      return { verb, percent: words.percent('a share of requests') };
    case 'slow': {
      const hosts = anyHosts(words);
      words.takeWord('by');
      return { verb, hosts, by: words.duration('a delay') };
    }
    case 'heal':
      return { verb };
    default:
      return { verb, hosts: anyHosts(words) };
  }
}

function role(words: Words): { readonly role?: Role } {
  return words.takeIf('as') ? { role: words.choice(ROLES) } : {};
}

function state(words: Words): { readonly stateAfter?: number } {
  if (!words.takeIf('with', 'state')) return {};
  return { stateAfter: words.takeIf('after') ? words.duration('a delay') : 0 };
}

function blocks(words: Words): number {
  if (words.choice(['policy', 'blocks']) === 'policy') return 0;
  const word = words.next;
  const count = words.count('how many blocks');
  // The policy needs a place too.
  if (count < 1 || count >= MAX_DIRECTIVES) throw new Expected(`from 1 to ${MAX_DIRECTIVES - 1} blocks`, word);
  return count;
}

function keys(words: Words): readonly PolicyKey[] {
  words.takeWord('with');
  const first = words.choice([...POLICY_KEYS, 'none']);
  if (first === 'none') return [];
  return words.next === undefined ? [first] : [first, words.choice(POLICY_KEYS)];
}

function clockError(words: Words): number {
  return words.signedDuration('how far the clock is ahead (+2s) or behind (-1h)');
}

function anyHosts(words: Words): HostSet {
  return parseHosts(words, { draws: true });
}

function groups(words: Words): readonly (HostSet | 'rest')[] {
  const all: (HostSet | 'rest')[] = [];
  do all.push(words.takeIf('rest') ? 'rest' : anyHosts(words));
  while (words.takeIf('|'));
  if (all.length < 2) throw new Expected("'|' and another group", words.next);
  if (all.filter((group) => group === 'rest').length > 1) throw new Expected("one 'rest'", 'rest');
  return all;
}

/** The hosts that an action adds to the mesh. */
export function newcomersOf(deed: ScenarioAction): readonly HostPlace[] {
  if (deed.verb === 'twin') return [deed.host];
  return deed.verb === 'join' || deed.verb === 'replica' || deed.verb === 'misadvertise' ? placesOf(deed.hosts) : [];
}

/** The hosts that must exist for an action. */
export function namedBy(deed: ScenarioAction): HostSet {
  switch (deed.verb) {
    case 'join':
    case 'replica':
    case 'misadvertise':
    case 'heal':
    case 'duplicate':
      return [];
    case 'twin':
      return [{ kind: 'one', place: deed.of }];
    case 'partition':
      return deed.groups.flatMap((group) => (group === 'rest' ? [] : group));
    case 'cut':
      return [...deed.hosts, ...deed.to];
    default:
      return deed.hosts;
  }
}

import * as fc from 'fast-check';
import { REPLICA_KINDS, ROLES } from '../engine/host.ts';
import { LATENCY_MODELS } from '../engine/latency.ts';
import type { Action, Timed } from '../faults/action.ts';

/** The mesh in which a fault occurs. */
export interface Scene {
  readonly nodes: number;
  readonly latency: string;
  /** Number of bootstrap nodes, from `n0`. They keep their role. */
  readonly bootstraps?: number;
  /** The names of the hosts, if they are not `n0`, `n1`, … */
  readonly names?: readonly string[];
}

const HOUR_MS = 3_600_000;
const YEAR_MS = 365 * 24 * HOUR_MS;

/** A host, as a number modulo the number of nodes, so that it stays valid when the mesh shrinks. */
const pick = fc.nat({ max: 9_999 });
const picks = fc.array(pick, { minLength: 1, maxLength: 8, size: 'max' });
const yes = fc.boolean();
const clock = fc.constantFrom(0, 0, -HOUR_MS, HOUR_MS, -2_017, 5_039);

const oneOf = <const Word extends string>(...words: readonly Word[]): fc.Arbitrary<Word> => fc.constantFrom(...words);

/** A process that is repeatedly paused and resumed. */
const doze = fc.record({
  kind: oneOf('doze'),
  host: pick,
  sleep: fc.constantFrom(1_500, 3_000, 7_000),
  awake: fc.constantFrom(300, 1_200),
  times: fc.integer({ min: 2, max: 8 }),
});

/**
 * Two nodes with the same id that run just long enough to announce themselves, and may not learn of each other. The
 * times suit the different networks.
 */
const rivals = fc.record({
  kind: oneOf('rivals'),
  of: pick,
  lived: fc.constantFrom(150, 200, 220, 240, 260, 300, 400, 600),
});

/**
 * A clock that is wrong for some time, within `maxVersionLead` or beyond it. The node may change its labels meanwhile.
 */
const jump = fc.record({
  kind: oneOf('jump'),
  host: pick,
  ahead: fc.constantFrom(HOUR_MS, -HOUR_MS, 30 * HOUR_MS, YEAR_MS, -YEAR_MS),
  lasts: fc.constantFrom(500, 3_000, 15_000),
  relabels: yes,
});

/** Packet loss on the links of some hosts, or on all links. */
const loss = fc.record({
  kind: oneOf('loss'),
  share: fc.constantFrom(0.01, 0.05, 0.1, 0.2, 0.4),
  hosts: fc.oneof(fc.constant<number[]>([]), picks),
});

/**
 * An outbound member with replicas joins, and its pods are replaced one after the other. Each new pod may have new
 * labels, and meets a mishap before the old one ends.
 */
const rollout = fc.record({
  kind: oneOf('rollout'),
  role: oneOf(...REPLICA_KINDS),
  pods: fc.integer({ min: 1, max: 3 }),
  replaced: fc.nat({ max: 4 }),
  overlap: fc.constantFrom(3_000, 500, 20_000),
  relabels: yes,
  ending: oneOf('leave', 'crash', 'vanish'),
  mishap: oneOf('none', 'none', 'isolate', 'sever', 'pause', 'crash'),
  relay: fc.nat({ max: 2 }),
});

/** Rare kinds of faults, which can be generated alone. */
export const RARITIES = { doze, rivals, jump, loss };

/**
 * All faults: one action, or several related ones. The simplest come first, because fast-check shrinks towards them.
 */
export const faults = fc.oneof(
  { weight: 4, arbitrary: fc.record({ kind: oneOf('crash'), host: pick, withMachine: yes }) },
  { weight: 4, arbitrary: fc.record({ kind: oneOf('restart'), host: pick, disk: yes, clock }) },
  { weight: 4, arbitrary: fc.record({ kind: oneOf('pause', 'resume', 'leave', 'relabel'), host: pick }) },
  { weight: 2, arbitrary: fc.record({ kind: oneOf('join', 'misadvertise') }) },
  { weight: 1, arbitrary: fc.record({ kind: oneOf('twin'), of: pick }) },
  { weight: 2, arbitrary: fc.record({ kind: oneOf('cut', 'sever'), host: pick, other: pick }) },
  { weight: 1, arbitrary: fc.record({ kind: oneOf('refuse'), host: pick }) },
  { weight: 2, arbitrary: fc.record({ kind: oneOf('isolate'), host: pick, way: oneOf('both', 'in', 'out') }) },
  // The digits of `split`, in base `parts`, determine the group of each host.
  {
    weight: 2,
    arbitrary: fc.record({ kind: oneOf('partition'), parts: fc.integer({ min: 2, max: 3 }), split: fc.nat() }),
  },
  { weight: 1, arbitrary: loss },
  { weight: 1, arbitrary: fc.record({ kind: oneOf('duplicate'), share: fc.constantFrom(0.1, 0.5, 1) }) },
  { weight: 1, arbitrary: fc.record({ kind: oneOf('slow'), host: pick, extra: fc.constantFrom(40, 200, 700) }) },
  { weight: 4, arbitrary: fc.record({ kind: oneOf('heal') }) },
  // Consecutive hosts crash at the same time.
  {
    weight: 1,
    arbitrary: fc.record({
      kind: oneOf('massCrash'),
      host: pick,
      count: fc.integer({ min: 2, max: 15 }),
      withMachine: yes,
    }),
  },
  // All hosts of a region are cut off from the others or, if the power fails, crash with their machines.
  { weight: 1, arbitrary: fc.record({ kind: oneOf('outage'), region: fc.nat({ max: 5 }), power: yes }) },
  // Consecutive hosts are restarted one after the other.
  {
    weight: 1,
    arbitrary: fc.record({
      kind: oneOf('rolling'),
      host: pick,
      count: fc.integer({ min: 2, max: 30 }),
      every: fc.constantFrom(300, 2_000),
      disk: yes,
    }),
  },
  // Hosts crash repeatedly and restart soon after.
  {
    weight: 1,
    arbitrary: fc.record({ kind: oneOf('churn'), hosts: picks, every: fc.constantFrom(200, 1_500, 6_000) }),
  },
  { weight: 1, arbitrary: doze },
  { weight: 1, arbitrary: jump },
  // A host is paused or cut off while another one crashes. It returns when the mesh may have forgotten the crashed one.
  {
    weight: 1,
    arbitrary: fc.record({
      kind: oneOf('absence'),
      host: pick,
      dying: pick,
      stopped: yes,
      away: fc.constantFrom(8_000, 20_000, 80_000),
    }),
  },
);

/** The faults of a mesh with outbound members: all others, and those that hit its relays or change roles. */
export const outboundFaults = fc.oneof(
  { weight: 12, arbitrary: faults },
  { weight: 1, arbitrary: fc.record({ kind: oneOf('joinAs'), role: oneOf(...ROLES) }) },
  { weight: 1, arbitrary: fc.record({ kind: oneOf('restartAs'), host: pick, disk: yes, role: oneOf(...ROLES) }) },
  // The first hosts, which are relays, crash together and return together.
  {
    weight: 2,
    arbitrary: fc.record({
      kind: oneOf('blackout'),
      count: fc.integer({ min: 1, max: 3 }),
      withMachine: yes,
      disk: yes,
      lasts: fc.constantFrom(500, 8_000, 20_000, 50_000),
    }),
  },
);

/** The faults of a mesh with outbound replicas: those of {@link outboundFaults}, and rollouts. */
export const replicaFaults = fc.oneof({ weight: 4, arbitrary: outboundFaults }, { weight: 1, arbitrary: rollout });

export type ValueOf<Made> = Made extends fc.Arbitrary<infer Value> ? Value : never;

export type Fault = ValueOf<typeof replicaFaults | typeof rivals>;

/**
 * Converts a fault into actions.
 *
 * @param at when it starts, ms
 * @param number index of the fault in its case, for the names of new hosts
 */
export function expand(
  happening: Fault,
  at: number,
  number: number,
  { nodes, latency, bootstraps = 1, names }: Scene,
): readonly Timed[] {
  const name = (host: number): string => names?.[host % nodes] ?? `n${host % nodes}`;
  const now = (action: Action): readonly Timed[] => [{ at, action }];
  const all = Array.from({ length: nodes }, (_, index) => name(index));
  const row = (first: number, count: number): readonly string[] =>
    Array.from({ length: Math.min(count, nodes) }, (_, index) => name(first + index));
  switch (happening.kind) {
    case 'crash':
    case 'pause':
    case 'resume':
    case 'leave':
    case 'relabel':
    case 'refuse':
    case 'isolate':
    case 'slow':
      return now({ ...happening, host: name(happening.host) });
    case 'restart': {
      const { host, disk, clock } = happening;
      return now({ kind: 'restart', host: name(host), disk, ...(clock === 0 ? {} : { clock }) });
    }
    case 'join':
      return now({ kind: 'join', host: `x${number}` });
    case 'joinAs':
      return now({ kind: 'join', host: `x${number}`, role: happening.role });
    case 'restartAs': {
      const { host, disk, role } = happening;
      return now({ kind: 'restart', host: name(host), disk, ...(host % nodes < bootstraps ? {} : { role }) });
    }
    case 'blackout':
      return row(0, happening.count).flatMap((host): readonly Timed[] => [
        { at, action: { kind: 'crash', host, withMachine: happening.withMachine } },
        { at: at + happening.lasts, action: { kind: 'restart', host, disk: happening.disk } },
      ]);
    case 'rollout':
      return rolloutActions(happening, at, `shop${String.fromCodePoint(0x61 + number)}`, name(happening.relay));
    case 'misadvertise':
      return now({ kind: 'misadvertise', host: `m${number}` });
    case 'twin':
      return now({ kind: 'twin', host: `t${number}`, of: name(happening.of) });
    case 'rivals': {
      const one = name(happening.of);
      const other = `r${number}`;
      const end = at + happening.lived;
      return [
        { at, action: { kind: 'restart', host: one, disk: false } },
        { at, action: { kind: 'twin', host: other, of: one } },
        { at: end, action: { kind: 'crash', host: one, withMachine: false } },
        { at: end, action: { kind: 'crash', host: other, withMachine: false } },
      ];
    }
    case 'cut':
      return now({ kind: 'cut', from: name(happening.host), to: name(happening.other) });
    case 'sever':
      return now({ kind: 'sever', host: name(happening.host), other: name(happening.other) });
    case 'partition':
      return now({ kind: 'partition', groups: groupsOf(all, happening.parts, happening.split) });
    case 'loss':
      return now({ kind: 'loss', share: happening.share, hosts: happening.hosts.map(name) });
    case 'duplicate':
    case 'heal':
      return now(happening);
    case 'massCrash':
      return row(happening.host, happening.count).map((host) => ({
        at,
        action: { kind: 'crash', host, withMachine: happening.withMachine },
      }));
    case 'outage': {
      const regions = LATENCY_MODELS.find((model) => model.name === latency)?.regions.length ?? 1;
      const inside = all.filter((_, index) => index % regions === happening.region % regions);
      if (happening.power) return inside.map((host) => ({ at, action: { kind: 'crash', host, withMachine: true } }));
      return now({ kind: 'partition', groups: [inside, all.filter((host) => !inside.includes(host))] });
    }
    case 'rolling':
      return row(happening.host, happening.count).map((host, index) => ({
        at: at + index * happening.every,
        action: { kind: 'restart', host, disk: happening.disk },
      }));
    case 'churn':
      return happening.hosts.flatMap((host, index): readonly Timed[] => [
        { at: at + index * happening.every, action: { kind: 'crash', host: name(host), withMachine: false } },
        {
          at: at + (index + 2) * happening.every,
          action: { kind: 'restart', host: name(host), disk: index % 2 === 0 },
        },
      ]);
    case 'jump': {
      const { ahead, lasts, relabels } = happening;
      const host = name(happening.host);
      return [
        { at, action: { kind: 'clock', host, ahead } },
        ...(relabels ? [{ at: at + lasts / 2, action: { kind: 'relabel', host } as const }] : []),
        { at: at + lasts, action: { kind: 'clock', host, ahead: 0 } },
      ];
    }
    case 'doze': {
      const { host, sleep, awake, times } = happening;
      return Array.from({ length: times }, (_, index) => at + index * (sleep + awake)).flatMap(
        (from): readonly Timed[] => [
          { at: from, action: { kind: 'pause', host: name(host) } },
          { at: from + sleep, action: { kind: 'resume', host: name(host) } },
        ],
      );
    }
    case 'absence': {
      const { dying, stopped, away } = happening;
      const host = name(happening.host);
      return [
        { at, action: stopped ? { kind: 'pause', host } : { kind: 'isolate', host, way: 'both' } },
        { at: at + 1_000, action: { kind: 'crash', host: name(dying), withMachine: false } },
        { at: at + away, action: stopped ? { kind: 'resume', host } : { kind: 'heal' } },
      ];
    }
  }
}

function rolloutActions(happening: ValueOf<typeof rollout>, from: number, id: string, relay: string): readonly Timed[] {
  const { role, pods, replaced, overlap, relabels, ending, mishap } = happening;
  const first = Array.from({ length: pods }, (_, index): Timed => {
    return { at: from, action: { kind: 'replica', host: `${id}${index}`, role } };
  });
  const steps = Array.from({ length: replaced }, (_, index): readonly Timed[] => {
    const old = `${id}${index}`;
    const host = `${id}${index + pods}`;
    const at = from + 5_000 + index * (overlap + 2_000);
    const mishaps: Record<typeof mishap, readonly Action[]> = {
      none: [],
      isolate: [{ kind: 'isolate', host, way: 'both' }],
      sever: [{ kind: 'sever', host, other: relay }],
      pause: [{ kind: 'pause', host: old }],
      crash: [{ kind: 'crash', host: relay, withMachine: false }],
    };
    const start: readonly Action[] = [
      { kind: 'replica', host, role },
      ...(relabels ? [{ kind: 'relabel', host } as const] : []),
      ...(index === 0 ? mishaps[mishap] : []),
    ];
    const end: Action =
      ending === 'leave'
        ? { kind: 'leave', host: old }
        : { kind: 'crash', host: old, withMachine: ending === 'vanish' };
    return [...start.map((action) => ({ at, action })), { at: at + overlap, action: end }];
  });
  return [...first, ...steps.flat()];
}

function groupsOf(names: readonly string[], parts: number, split: number): readonly (readonly string[])[] {
  const groups = Array.from({ length: parts }, (): string[] => []);
  let digits = split;
  for (const name of names) {
    groups[digits % parts]?.push(name);
    digits = Math.floor(digits / parts) + (digits % 7) * 1_009;
  }
  return groups.filter((group) => group.length > 0);
}

import * as fc from 'fast-check';
import { LATENCY_MODELS } from '../engine/latency.ts';
import type { FuzzCase } from './case.ts';
import { withDirectives } from './directive-actions.ts';
import { expand, type Fault, faults, outboundFaults, RARITIES, replicaFaults } from './fault.ts';
import { sidecarCases } from './sidecars.ts';

/** The range of cases to generate. */
export interface CaseRange {
  /** Minimum and maximum number of nodes at the start. */
  readonly least: number;
  readonly most: number;
  /** Generates only this rare kind of fault. By default all kinds except `rivals` occur. */
  readonly only?: keyof typeof RARITIES;
  /** Whether meshes have outbound members. Default: never. */
  readonly outbound?: 'always' | 'sometimes';
  /** Whether the meshes with outbound members also have outbound replicas. Default: they do not. */
  readonly replicas?: true;
  /** Whether directives are published and forged. Default: never. */
  readonly directives?: 'always' | 'sometimes';
  /** Whether the members are pods behind load balancers. `sometimes` is a third of the cases. Default: never. */
  readonly sidecars?: 'always' | 'sometimes';
  /** Whether all or some nodes have the fixed schedule. `sometimes` is a third of the cases. Default: never. */
  readonly fixedSchedule?: 'always' | 'sometimes';
}

/** The mix of `muster sim fuzz`. */
export const ALL_KINDS = {
  outbound: 'sometimes',
  replicas: true,
  directives: 'sometimes',
  sidecars: 'sometimes',
  fixedSchedule: 'sometimes',
} as const;

interface Paced {
  readonly gap: number;
  readonly happening: Fault;
}

/** Many faults within seconds, a few over minutes, or both with long pauses. */
function plans(happening: fc.Arbitrary<Fault>): fc.Arbitrary<readonly Paced[]> {
  const paced = (gap: fc.Arbitrary<number>, maxLength: number): fc.Arbitrary<readonly Paced[]> =>
    fc.array(fc.record({ gap, happening }), { maxLength, size: 'max' });
  return fc.oneof(
    { weight: 3, arbitrary: paced(fc.nat({ max: 25_000 }), 8) },
    { weight: 2, arbitrary: paced(fc.nat({ max: 2_000 }), 16) },
    { weight: 1, arbitrary: paced(fc.oneof(fc.nat({ max: 4_000 }), fc.constantFrom(20_000, 65_000)), 8) },
  );
}

/** Time before the first fault, ms. The mesh has formed by then, or is still forming. */
const beginnings = fc.constantFrom(0, 3_000, 8_000, 8_000);

/** Complete cases. The smallest is a mesh with the minimum number of nodes in one data centre and no faults. */
export function cases(range: CaseRange): fc.Arbitrary<FuzzCase> {
  if (range.fixedSchedule === undefined) return adaptiveCases(range);
  const schedules = fc.oneof(
    { weight: range.fixedSchedule === 'always' ? 0 : 2, arbitrary: fc.constant({}) },
    { weight: 1, arbitrary: fc.record({ schedule: fc.constantFrom('fixed', 'mixed') }) },
  );
  return fc.tuple(adaptiveCases(range), schedules).map(([mesh, schedule]) => Object.assign({}, mesh, schedule));
}

function adaptiveCases(range: CaseRange): fc.Arbitrary<FuzzCase> {
  if (range.sidecars === undefined) return agentCases(range);
  const sidecars = sidecarCases(range.least, range.most);
  if (range.sidecars === 'always') return sidecars;
  return fc.oneof({ weight: 2, arbitrary: agentCases(range) }, { weight: 1, arbitrary: sidecars });
}

function agentCases(range: CaseRange): fc.Arbitrary<FuzzCase> {
  const meshes = meshCases(range);
  if (range.directives === undefined) return meshes;
  return range.directives === 'always' ? withDirectives(meshes) : fc.oneof(meshes, withDirectives(meshes));
}

function meshCases(range: CaseRange): fc.Arbitrary<FuzzCase> {
  if (range.outbound === undefined) return plainCases(range, faults);
  return range.outbound === 'always' ? outboundCases(range) : fc.oneof(plainCases(range, faults), outboundCases(range));
}

/** Meshes in which all but a few hosts only dial out. */
function outboundCases(range: CaseRange): fc.Arbitrary<FuzzCase> {
  const roles = fc.record({ moreRelays: fc.nat({ max: 2 }), noRelay: fc.nat({ max: 2 }), signed: fc.boolean() });
  return fc
    .tuple(plainCases(range, range.replicas ? replicaFaults : outboundFaults), roles)
    .map(([{ actions, ...mesh }, drawn]) => {
      const free = Math.max(0, mesh.nodes - mesh.bootstraps);
      const outbound = Math.min(free, Math.max(1, free - drawn.moreRelays - drawn.noRelay));
      const noRelay = Math.min(drawn.noRelay, free - outbound);
      return Object.assign(mesh, { outbound, noRelay, signed: drawn.signed, actions });
    });
}

function plainCases({ least, most, only }: CaseRange, anyFault: fc.Arbitrary<Fault>): fc.Arbitrary<FuzzCase> {
  const raw = fc.record({
    seed: fc.nat({ max: 1_000_000 }),
    latency: fc.constantFrom(...LATENCY_MODELS.map((model) => model.name)),
    nodes: fc.integer({ min: least, max: most }),
    bootstraps: fc.integer({ min: 1, max: 3 }),
    drift: fc.constantFrom(0, 50, 200),
    startSpread: fc.constantFrom(0, 1_000, 5_000),
    deadRetention: fc.constantFrom(60_000, 20_000, 5_000),
    maxDeltaBytes: fc.constantFrom(384 << 10, 384 << 10, 2_000, 500),
    begin: beginnings,
    plan: plans(only === undefined ? anyFault : RARITIES[only]),
  });
  return raw.map(({ begin, plan, ...mesh }): FuzzCase => {
    let at = begin;
    const actions = plan.flatMap(({ gap, happening }, number) => {
      at += gap;
      return expand(happening, at, number, mesh);
    });
    return Object.assign(mesh, { actions: actions.toSorted((a, b) => a.at - b.at) });
  });
}

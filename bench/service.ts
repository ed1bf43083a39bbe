import { cpus } from 'node:os';
import type { Bench, BenchOptions } from './harness/bench.ts';
import { type Figure, mean, summarize } from './harness/figure.ts';
import { runApart } from './mesh/apart.ts';
import { consulVersion } from './service/consul.ts';
import type { ServiceRequest } from './service/inside.ts';
import type { StandbyRequest } from './service/inside-standby.ts';
import type { Samples, Side } from './service/mesh.ts';

const SITES = 5;
const FAILURES = 8;
const ROUNDS = 5;
/**
 * Replicas withdraw a service at once only after the name of their pods has listed them for 35 s, and they rest 40 s
 * after the last change.
 */
const SETTLE_S = 90;
/** A server that fails again within a minute of its return is held back, and some pods see its return late. */
const REST_S = 70;
/** Consul's datacenters compare their whole state once a minute, and so do resting pods. */
const IDLE_S = 120;
const INSIDE = new URL('./service/inside.ts', import.meta.url);
const INSIDE_STANDBY = new URL('./service/inside-standby.ts', import.meta.url);
const MUSTER = 'Muster';

/** What a site costs at rest, and when a failed server leaves the list of a reader in another site. */
export const service: Bench = async (options) => {
  const { nodes: sites = SITES, failures = FAILURES, settle = SETTLE_S, idle = IDLE_S } = options;
  if (sites < 3) throw new Error('service needs at least 3 nodes');
  const sides = await sidesOf(options);
  return sideBySide(options, INSIDE, { sides, sites, failures, settleMs: settle * 1_000, idleMs: idle * 1_000 });
};

/** When the standby of two sites comes first after each fault of the primary, and when the primary does again. */
export const standby: Bench = async (options) => {
  const { rounds = ROUNDS, settle = REST_S } = options;
  return sideBySide(options, INSIDE_STANDBY, { sides: await sidesOf(options), rounds, restMs: settle * 1_000 });
};

async function sidesOf({ program, rival }: BenchOptions): Promise<Side[]> {
  const rivals = rival === undefined ? [] : [{ name: 'the rival', program: rival }];
  return [{ name: MUSTER, program }, ...rivals, { name: await consulVersion() }];
}

/** Pools the samples of all runs. The row of each other side has the ratio of Muster's median to its own. */
async function sideBySide(
  { runs, note }: BenchOptions,
  inside: URL,
  request: ServiceRequest | StandbyRequest,
): Promise<Figure[]> {
  const samples: Samples[] = [];
  const loads: number[] = [];
  for (let run = 0; run < runs; run += 1) {
    note(`run ${run + 1} of ${runs}`);
    const [idleBefore, start] = [idleMsOfCores(), performance.now()];
    samples.push(...(await runApart<Samples[]>(inside, request)));
    loads.push(100 * (1 - (idleMsOfCores() - idleBefore) / (performance.now() - start)));
  }
  const valuesOf = (what: string, side: string): number[] =>
    samples.filter((each) => each.what === what && each.side === side).flatMap(({ values }) => values);
  const units = new Map(samples.map(({ what, unit }) => [what, unit]));
  const figures = [...units].flatMap(([what, unit]) =>
    request.sides.flatMap(({ name }): Figure[] => {
      const figure = { what: `${what}: ${name}`, unit, values: valuesOf(what, name) };
      if (figure.values.length === 0) return [];
      const [ours, theirs] = [summarize(valuesOf(what, MUSTER)).median, summarize(figure.values).median];
      const hasRatio = name !== MUSTER && [ours, theirs].every((median) => median > 0 && Number.isFinite(median));
      return [hasRatio ? { ...figure, against: { what: `${MUSTER} to this`, ratios: [ours / theirs] } } : figure];
    }),
  );
  return [...figures, { what: 'load of all cores, from any process', unit: '%', values: loads }];
}

const idleMsOfCores = (): number => mean(cpus().map(({ times }) => times.idle));

import { setTimeout as delay } from 'node:timers/promises';
import { summarize } from '../harness/figure.ts';
import { type Agent, crash, type Place } from './agent.ts';
import { startBalancer } from './balancer.ts';
import { DEADLINE_MS, type RunningMesh } from './running-mesh.ts';
import type { Sight } from './sightings.ts';
import { vanish } from './vanish.ts';

/** How often each failure is timed. The balancer has as many places. */
const TIMES = 3;
/** Muster ignores a report about a version that it has held for a shorter time. A newcomer has just got all of them. */
const AGE_MS = 4_000;
/** A failure comes at any moment of a gossip interval. */
const INTERVAL_MS = 1_000;
/** Serf sometimes loses a leave. It has reported the member as failed by then. */
const LEAVE_DEADLINE_MS = 30_000;

/** What is measured, and in what unit. */
export const FAILURE_UNITS = {
  'a leave is known by all': 'ms',
  'a crash is known by all': 's',
  'a vanished machine is known by all': 's',
  'a crash behind haproxy is known by all': 's',
} as const;

/** The most agents that replace lost ones. */
export const REPLACEMENTS = TIMES * Object.keys(FAILURE_UNITS).length;

/** The median of each; NaN if it was not measured. */
export type FailureFigures = Readonly<Record<keyof typeof FAILURE_UNITS, number>>;

interface Failure {
  readonly name: string;
  readonly sight: Sight;
  readonly cause: (agent: Agent) => unknown;
}

const LEAVE: Failure = { name: 'leave', sight: 'left', cause: (agent) => agent.leave() };
const CRASH: Failure = { name: 'crash', sight: 'dead', cause: async (agent) => crash(agent.process) };
const VANISH: Failure = { name: 'vanished machine', sight: 'dead', cause: (agent) => vanish(agent.process) };

/** Loses one agent after the other, and replaces each, so that the mesh keeps this many nodes. */
export async function timeFailures(mesh: RunningMesh, nodes: number): Promise<FailureFigures> {
  const balanced: Agent[] = [];
  // The first agent stays if it can: it is the bootstrap node.
  const oldest = (): Agent | undefined =>
    [...mesh.agents.slice(1), ...mesh.agents].find((agent) => !balanced.includes(agent));
  const median = async (failure: Failure, next: typeof oldest, places: readonly Place[] = []): Promise<number> => {
    const times: number[] = [];
    for (let turn = 0; turn < TIMES; turn += 1) {
      const agent = next();
      if (agent === undefined) break;
      times.push(await time(mesh, failure, agent));
      if (mesh.size >= nodes) continue;
      const replacement = await mesh.add(places[turn]);
      if (places[turn] !== undefined) balanced.push(replacement);
    }
    const each = times.map((ms) => ms.toFixed(0)).join(', ');
    if (times.length > 0) process.stderr.write(`  ${mesh.program.name}, ${failure.name}: ${each} ms\n`);
    return summarize(times).median;
  };
  const left = await median(LEAVE, oldest);
  const crashed = await median(CRASH, oldest);
  const balancer = mesh.program.sendsSni ? await startBalancer() : undefined;
  try {
    // The replacements start behind haproxy, so that they are no newcomers when they crash.
    const vanished = await median(VANISH, oldest, balancer?.places);
    const hidden = await median({ ...CRASH, name: 'crash behind haproxy' }, () => balanced.shift());
    return {
      'a leave is known by all': left,
      'a crash is known by all': crashed / 1_000,
      'a vanished machine is known by all': vanished / 1_000,
      'a crash behind haproxy is known by all': hidden / 1_000,
    };
  } finally {
    await balancer?.stop();
  }
}

/** @returns ms until the last node shows it; NaN if one never does */
async function time(mesh: RunningMesh, { sight, cause }: Failure, agent: Agent): Promise<number> {
  await delay(AGE_MS + INTERVAL_MS * Math.random());
  mesh.remove(agent);
  mesh.sightings.forget(sight, agent.id);
  const deadline = sight === 'left' ? LEAVE_DEADLINE_MS : DEADLINE_MS;
  const seen = mesh.sightings.all(sight, [agent.id], mesh.othersThan(agent), deadline).catch(() => Number.NaN);
  const before = performance.now();
  await cause(agent);
  return (await seen) - before;
}

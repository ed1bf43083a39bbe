import { setTimeout as delay } from 'node:timers/promises';
import { cpuMs, diskBytes, privateMiB } from '../mesh/process-figures.ts';
import type { PollingReader } from './reader.ts';
import type { MeasuredSidecar } from './sidecar.ts';
import type { StandInMesh } from './stand-in-mesh.ts';

const SAMPLE_MS = 250;
/** How long the reader may need for the last versions of a phase. */
const CATCH_UP_MS = 15_000;

export type Reading = readonly [what: string, unit: string, value: number];

export interface Setup {
  readonly mesh: StandInMesh;
  readonly sidecar: MeasuredSidecar;
  readonly reader: PollingReader;
}

/** Measures the sidecar while a load runs, and until the reader has seen its last versions. */
export async function measurePhase(name: string, setup: Setup, load: () => Promise<unknown>): Promise<Reading[]> {
  const { mesh, sidecar, reader } = setup;
  const before = countersOf(setup);
  const ended = load()
    .then(async () => catchUp(setup))
    .then(() => true);
  const memory: number[] = [];
  for (let hasEnded = false; !hasEnded;) {
    hasEnded = await Promise.race([ended, delay(SAMPLE_MS, false)]);
    memory.push(sidecar.total(privateMiB));
  }
  const after = countersOf(setup);
  const count = (key: keyof typeof before): number => after[key] - before[key];
  const rate = (key: keyof typeof before): number => count(key) / count('seconds');
  const readings: readonly Reading[] = [
    ['new versions', '1/s', rate('versions')],
    ['CPU', 'millicores', rate('cpuMs')],
    ['private memory at the end', 'MiB', memory.at(-1) ?? Number.NaN],
    ['private memory at its peak', 'MiB', memory.reduce((peak, each) => Math.max(peak, each))],
    ['written to disk', 'kB/s', rate('diskBytes') / 1_000],
    ['writes of the Secret', 'writes', count('secretWrites')],
    ['written to the Secret', 'kB', count('secretBytes') / 1_000],
    ['relayed messages', '1/s', rate('pushes')],
    ['relayed messages that open a connection', '%', (100 * count('openingPushes')) / Math.max(1, count('pushes'))],
    ['connections that the agent opens', '1/s', rate('connections')],
    ['members that were ever not HEALTHY', 'members', reader.unhealthy.size],
    ['members whose last version the reader lacks', 'members', reader.lacking(mesh.records).length],
    ['failed polls', 'polls', count('failedPolls')],
    ['CPU of the stand-ins and readers', 'millicores', rate('ownCpuMs')],
  ];
  return readings.map(([what, unit, value]) => [`${name}: ${what}`, unit, value]);
}

async function catchUp({ mesh, reader }: Setup): Promise<void> {
  const deadline = performance.now() + CATCH_UP_MS;
  while (reader.lacking(mesh.records).length > 0 && performance.now() < deadline) await delay(SAMPLE_MS);
}

function countersOf({ mesh, sidecar, reader }: Setup) {
  return {
    ...mesh.shared.counts,
    versions: mesh.versions,
    seconds: performance.now() / 1_000,
    cpuMs: sidecar.total(cpuMs),
    diskBytes: sidecar.total(diskBytes),
    secretWrites: sidecar.secretWrites.count,
    secretBytes: sidecar.secretWrites.bytes,
    failedPolls: reader.failures,
    ownCpuMs: cpuMs(process.pid),
  };
}

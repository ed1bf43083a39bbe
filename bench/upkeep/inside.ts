import { mkdtemp, rm } from 'node:fs/promises';
import { setTimeout as delay } from 'node:timers/promises';
import { serveApart } from '../mesh/apart.ts';
import type { StandInCertificates } from './certificates.ts';
import { rollOutAll, updateSteadily } from './loads.ts';
import { measurePhase, type Reading, type Setup } from './phase.ts';
import { PollingReader } from './reader.ts';
import { measureReads } from './reads.ts';
import { startSidecar } from './sidecar.ts';
import { soak } from './soak.ts';
import { StandInMesh } from './stand-in-mesh.ts';

export interface UpkeepRequest {
  /** Names the build in progress lines. */
  readonly name: string;
  /** The options of Node.js, and the file of the command `muster`. */
  readonly args: readonly string[];
  readonly certificates: StandInCertificates;
  readonly seconds: Readonly<Record<'settle' | 'idle' | 'update' | 'rollout', number>>;
  readonly soakMinutes: number | undefined;
  /** Whether to measure only the cost of reads, in place of the phases. */
  readonly onlyReads: boolean;
}

// The servers and timers of this benchmark end with this process.
serveApart(
  async ({ name, args, certificates, seconds, soakMinutes, onlyReads }: UpkeepRequest): Promise<readonly Reading[]> => {
    // The data must be on a disk, and /tmp is often a tmpfs.
    const folder = await mkdtemp('/var/tmp/muster-bench-');
    try {
      const mesh = await StandInMesh.start(certificates);
      const sidecar = await startSidecar(args, folder, certificates.ca, soakMinutes !== undefined);
      const reader = new PollingReader();
      await mesh.join(() => reader.lacking(mesh.records));
      process.stderr.write(`upkeep: ${name} lists all members\n`);
      // Only an agent that nobody contacts meets three peers a second, and so fills its pool as in an old mesh.
      await delay(seconds.settle * 1_000);
      mesh.startGossip();
      const setup = { mesh, sidecar, reader };
      const measure = onlyReads ? measureReads : measurePhases;
      const readings = await (soakMinutes === undefined ? measure(setup, seconds) : soak(setup, soakMinutes, name));
      await sidecar.stop();
      return readings;
    } finally {
      await rm(folder, { recursive: true, maxRetries: 3 });
    }
  },
);

async function measurePhases(setup: Setup, { idle, update, rollout }: UpkeepRequest['seconds']): Promise<Reading[]> {
  return [
    ...(await measurePhase('rest', setup, async () => delay(idle * 1_000))),
    ...(await measurePhase('updates', setup, async () => updateSteadily(setup.mesh, update * 1_000))),
    ...(await measurePhase('rollout', setup, async () => rollOutAll(setup.mesh, rollout * 1_000))),
  ];
}

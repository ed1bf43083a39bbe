import { setTimeout as delay } from 'node:timers/promises';
import { MEMBERLIST_PATH, SERVICES_PATH } from '../../src/memberlist/paths.ts';
import { readJson } from '../clusters/polling.ts';
import { cpuMs } from '../mesh/process-figures.ts';
import { repeat } from './loads.ts';
import type { Reading, Setup } from './phase.ts';
import { SIDECAR_HTTP } from './sidecar.ts';

/** Reads in a row, before the next load takes its turn. Short turns spread the drift of a machine over all loads. */
const READS_A_TURN = 10;

/** The CPU time of one read: what a reader that polls every second adds to a sidecar at rest, including its garbage. */
export async function measureReads({ mesh, sidecar, reader }: Setup, { idle }: { idle: number }): Promise<Reading[]> {
  reader.stop();
  const turns = Math.ceil(idle / READS_A_TURN);
  const loads = [undefined, MEMBERLIST_PATH, SERVICES_PATH].map((path) => ({ path, cpuMs: 0, failures: 0 }));
  for (let turn = 0; turn < turns; turn += 1) {
    for (const load of loads) {
      const read = async (): Promise<void> => {
        const list = load.path && (await readJson<readonly unknown[]>(`http://${SIDECAR_HTTP}${load.path}`));
        if (load.path !== undefined && (list?.length ?? 0) < mesh.peers.length) load.failures += 1;
      };
      const before = sidecar.total(cpuMs);
      await repeat(1_000, READS_A_TURN * 1_000, () => void read());
      await delay(500);
      load.cpuMs += sidecar.total(cpuMs) - before;
    }
  }
  const [rest, ...lists] = loads;
  return lists.flatMap((load): Reading[] => [
    [`${load.path}: CPU time of a read`, 'ms', (load.cpuMs - (rest?.cpuMs ?? 0)) / (turns * READS_A_TURN)],
    [`${load.path}: failed or short reads`, 'reads', load.failures],
  ]);
}

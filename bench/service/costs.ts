import { setTimeout as delay } from 'node:timers/promises';
import { exactCpuMs, privateMiB, withChildren } from '../mesh/process-figures.ts';
import type { Mesh, Samples } from './mesh.ts';

/** What one site needs at rest, with its supervisors but without its servers and its ingress. */
export async function idleCosts({ agents, network }: Mesh, idleMs: number): Promise<Omit<Samples, 'side'>[]> {
  const [sites, seconds] = [network.clusters.length, idleMs / 1_000];
  const perSite = (read: (pid: number) => number): number =>
    agents.reduce((sum, { pid = 0 }) => sum + withChildren(pid, read), 0) / sites;
  const cpuBefore = perSite(exactCpuMs);
  const { betweenClusters, betweenPods } = await network.trafficDuring(async () => delay(idleMs));
  return [
    { what: 'idle CPU time of a site', unit: 'ms/s', values: [(perSite(exactCpuMs) - cpuBefore) / seconds] },
    { what: 'private memory of a site', unit: 'MiB', values: [perSite(privateMiB)] },
    { what: 'idle traffic of a site', unit: 'B/s', values: [betweenClusters / sites / seconds] },
    { what: 'idle traffic between its pods', unit: 'B/s', values: [betweenPods / sites / seconds] },
  ];
}

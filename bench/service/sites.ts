import type { ChildProcess } from 'node:child_process';
import { musterPods, servicesAt } from '../clusters/muster-pods.ts';
import type { MeshNetwork, Servers } from '../clusters/network.ts';
import type { Pod } from '../clusters/pods.ts';

/** The roles in a mesh of two sites. */
export const [STANDBY, PRIMARY] = [0, 1];

/** The running sites of one product. The reader is in site 0, and the pods of a site have the first slots. */
export interface Sites {
  readonly agents: readonly ChildProcess[];
  /** Whether the reader gets the server of a site; undefined if it gets an error or no response. */
  readonly offers: (site: number) => Promise<boolean | undefined>;
  /** The site that a reader who prefers the primary would try first; undefined if it gets none. */
  readonly leader: () => Promise<number | undefined>;
}

export interface Setup {
  readonly name: string;
  /** In each site. */
  readonly pods: number;
  /** Muster's `--service-tolerance`; undefined for its default. */
  readonly tolerance?: string;
  /** The site with the label `role=primary`. */
  readonly primary?: number;
  readonly hasPublicCheck?: boolean;
}

export async function musterSites(
  network: MeshNetwork,
  servers: Servers,
  program: string,
  { pods, tolerance, primary, hasPublicCheck }: Setup,
): Promise<Sites> {
  const mesh = await musterPods(network, servers, {
    program,
    tolerance,
    primary,
    hasPublicCheck,
    isReplicated: pods > 1,
    isSupervised: true,
  });
  const running: Pod[] = [];
  for (const site of network.clusters) {
    for (let slot = 0; slot < pods; slot += 1) running.push(await mesh.start(site, slot));
  }
  const [reader] = running;
  if (reader === undefined) throw new Error('the mesh has no site');
  return {
    agents: running.map(({ agent }) => agent.process),
    offers: async (site) => (await servicesAt(reader))?.includes(`node-${site}`),
    async leader() {
      const [first] = (await servicesAt(reader, '?prefer=role=primary')) ?? [];
      return network.clusters.find((site) => first === `node-${site}`);
    },
  };
}

import { MeshNetwork } from '../clusters/network.ts';
import { secondsUntil } from '../clusters/polling.ts';
import { consulSites } from './consul.ts';
import { musterSites, type Setup, type Sites } from './sites.ts';

/** A product that is measured. */
export interface Side {
  readonly name: string;
  /** The file of the command `muster`; undefined for Consul. */
  readonly program?: string;
}

/** The values that one mesh gave for one figure. */
export interface Samples {
  readonly what: string;
  readonly unit: string;
  readonly side: string;
  readonly values: readonly number[];
}

export interface Mesh extends Sites {
  /** For errors. */
  readonly name: string;
  readonly network: MeshNetwork;
  readonly setServers: (site: number, works: boolean) => void;
}

let networks = 0;

/** Starts a mesh in a network of its own, and waits until all its servers work. */
export async function form({ name, program }: Side, setup: Setup, size: number): Promise<Mesh> {
  networks += 1;
  const network = new MeshNetwork(networks, size);
  const sites = await (program === undefined ? consulSites(network, setup.pods) : musterSites(network, program, setup));
  const setServers = (site: number, works: boolean): void => {
    for (const server of sites.servers[site] ?? []) server.setWorking(works);
  };
  for (const site of network.clusters) setServers(site, true);
  const mesh = { ...sites, name: `${name}, ${setup.name}`, network, setServers };
  await secondsUntil(`${mesh.name} has formed`, sites.isFormed);
  return mesh;
}

import { setTimeout as delay } from 'node:timers/promises';
import { MeshNetwork, startRouter } from '../clusters/network.ts';
import { serveApart } from '../mesh/apart.ts';
import { cpuMs, privateMiB, rssMiB } from '../mesh/process-figures.ts';
import { consulSites, consulVersion } from './consul.ts';
import { form, type Mesh, untilOffered } from './mesh.ts';
import { musterSites, type Setup } from './sites.ts';

const MUSTER_SETUPS: readonly Setup[] = [
  { name: 'one agent at 0s', pods: 1, tolerance: '0s' },
  { name: 'two pods at 0s', pods: 2, tolerance: '0s' },
  { name: 'one agent', pods: 1 },
  { name: 'two pods', pods: 2 },
];
/** A random wait of up to one check interval gives each moment between two checks the same chance. */
const CHECK_MS = 2_000;
/** A server works for this long before it fails again, so that all pods have seen its recovery. */
const WORKING_MS = 5_000;
/** Long enough for Muster to rule out a pod that is stopping, and to report a failure. */
const LONG_FAILURE_MS = 35_000;
const LONG_FAILURE_SPREAD_MS = 10_000;

export interface ServiceRequest {
  /** The file of the command `muster`. */
  readonly program: string;
  readonly sites: number;
  /** Of each setup. Those with the default tolerance get half as many, because each takes twice as long. */
  readonly failures: number;
  readonly settleMs: number;
  readonly idleMs: number;
}

type Costs = Readonly<Record<'cpu' | 'private' | 'resident' | 'traffic' | 'calls', number>>;
type Times = Readonly<Record<'failed' | 'slowest' | 'recovered' | 'recoveredLate' | 'lost' | 'failingCalls', number>>;
export type ServiceFigures = Costs & Times;
/** By the names of the setups. Consul is the first. */
export type ServiceResults = ReadonlyMap<string, ServiceFigures>;

serveApart(async ({ program, sites, failures, settleMs, idleMs }: ServiceRequest): Promise<ServiceResults> => {
  const servers = await startRouter();
  const consul: Setup = { name: await consulVersion(), pods: 1, tolerance: '0s' };
  const meshes = await Promise.all(
    [consul, ...MUSTER_SETUPS].map(async (setup, number) => {
      const network = new MeshNetwork(number, sites);
      const started = setup === consul ? consulSites(network, servers) : musterSites(network, servers, program, setup);
      return form(setup, network, servers, started);
    }),
  );
  await delay(settleMs);
  const measure = async (mesh: Mesh): Promise<[string, ServiceFigures]> => {
    const costs = await idleCosts(mesh, idleMs);
    return [mesh.name, { ...costs, ...(await times(mesh, mesh.tolerance === undefined ? failures / 2 : failures)) }];
  };
  return new Map(await Promise.all(meshes.map(measure)));
});

/** What one site needs while nobody reads. */
async function idleCosts({ agents, network }: Mesh, idleMs: number): Promise<Costs> {
  const [sites, seconds] = [network.clusters.length, idleMs / 1_000];
  const perSite = (read: (pid: number) => number): number => sum(agents.map(({ pid }) => read(pid ?? 0))) / sites;
  const cpuBefore = perSite(cpuMs);
  const { betweenClusters, betweenPods } = await network.trafficDuring(async () => delay(idleMs));
  return {
    cpu: (perSite(cpuMs) - cpuBefore) / seconds,
    private: perSite(privateMiB),
    resident: perSite(rssMiB),
    traffic: betweenClusters / sites / seconds,
    calls: betweenPods / sites / seconds,
  };
}

/** All sites but the reader's fail side by side, each at its own random moments. */
async function times(mesh: Mesh, failures: number): Promise<Times> {
  const remote = mesh.network.clusters.slice(1);
  const [drops, recoveries]: [number[], number[]] = [[], []];
  const failRepeatedly = async (site: number): Promise<void> => {
    for (let failure = site - 1; failure < failures; failure += remote.length) {
      drops.push(await timeChange(mesh, site, false));
      recoveries.push(await timeChange(mesh, site, true));
      await delay(WORKING_MS);
    }
  };
  const failLong = async (site: number): Promise<number> => {
    mesh.setServers(site, false);
    await delay(LONG_FAILURE_MS + Math.random() * LONG_FAILURE_SPREAD_MS);
    return timeChange(mesh, site, true);
  };
  const { betweenPods } = await mesh.network.trafficDuring(async () => Promise.all(remote.map(failRepeatedly)));
  const lateRecoveries = await Promise.all(remote.map(failLong));
  await delay(WORKING_MS);
  await mesh.network.cutOff(remote.length);
  return {
    lost: await untilOffered(mesh, remote.length, false),
    failed: mean(drops),
    slowest: Math.max(...drops),
    recovered: mean(recoveries),
    recoveredLate: mean(lateRecoveries),
    failingCalls: betweenPods / drops.length / 1_000,
  };
}

async function timeChange(mesh: Mesh, site: number, works: boolean): Promise<number> {
  await delay(Math.random() * CHECK_MS);
  // Otherwise a wrong list would give a perfect time.
  if ((await mesh.offers(site)) === works) {
    throw new Error(`${mesh.name}: the reader ${works ? 'gets the failed' : 'lacks the working'} site ${site}`);
  }
  mesh.setServers(site, works);
  return untilOffered(mesh, site, works);
}

function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0);
}

function mean(values: readonly number[]): number {
  return sum(values) / values.length;
}

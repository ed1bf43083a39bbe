import { setTimeout as delay } from 'node:timers/promises';
import { MeshNetwork, startRouter } from '../clusters/network.ts';
import { secondsUntil } from '../clusters/polling.ts';
import { serveApart } from '../mesh/apart.ts';
import { consulSites, consulVersion } from './consul.ts';
import { form, type Mesh } from './mesh.ts';
import { musterSites, PRIMARY, type Setup, STANDBY } from './sites.ts';

const MUSTER_SETUPS: readonly Setup[] = [
  { name: 'one agent', pods: 1, primary: PRIMARY },
  { name: 'two pods', pods: 2, primary: PRIMARY },
];

export interface TwoSitesRequest {
  /** The file of the command `muster`. */
  readonly program: string;
  /** That of another build. It loses no site, because up to 0.5.0 the standby would never lead. */
  readonly rival: string | undefined;
  readonly losses: number;
  readonly settleMs: number;
  readonly idleMs: number;
}

export type TwoSitesFigures = Readonly<Record<'mean' | 'slowest' | 'traffic' | 'rivalTraffic', number>>;
/** By the names of the setups. Consul is the first. */
export type TwoSitesResults = ReadonlyMap<string, TwoSitesFigures>;

serveApart(async ({ program, rival, losses, settleMs, idleMs }: TwoSitesRequest): Promise<TwoSitesResults> => {
  const servers = await startRouter();
  const consul: Setup = { name: await consulVersion(), pods: 1 };
  let networks = 0;
  const start = async (setup: Setup, build: string): Promise<Mesh> => {
    networks += 1;
    const network = new MeshNetwork(networks, 2);
    const started = setup === consul ? consulSites(network, servers) : musterSites(network, servers, build, setup);
    return form(setup, network, servers, started);
  };
  const [meshes, rivals] = await Promise.all([
    Promise.all([consul, ...MUSTER_SETUPS].map(async (setup) => start(setup, program))),
    Promise.all(rival === undefined ? [] : MUSTER_SETUPS.map(async (setup) => start(setup, rival))),
  ]);
  await delay(settleMs);
  const measure = async (mesh: Mesh): Promise<[string, TwoSitesFigures]> => {
    const other = rivals.find(({ name }) => name === mesh.name);
    const [traffic, rivalTraffic] = await Promise.all([
      idleTraffic(mesh, idleMs),
      other === undefined ? Number.NaN : idleTraffic(other, idleMs),
    ]);
    const times: number[] = [];
    while (times.length < losses) times.push(await timeLoss(mesh, settleMs));
    const mean = times.reduce((total, time) => total + time, 0) / losses;
    return [mesh.name, { mean, slowest: Math.max(...times), traffic, rivalTraffic }];
  };
  return new Map(await Promise.all(meshes.map(measure)));
});

/** Of one site, in bytes a second. */
async function idleTraffic({ network }: Mesh, idleMs: number): Promise<number> {
  const { betweenClusters, betweenPods } = await network.trafficDuring(async () => delay(idleMs));
  return (betweenClusters + betweenPods) / network.clusters.length / (idleMs / 1_000);
}

async function timeLoss({ name, network, leader }: Mesh, settleMs: number): Promise<number> {
  const untilLeads = async (site: number): Promise<number> =>
    secondsUntil(`site ${site} leads for the reader of ${name}`, async () => (await leader()) === site);
  await network.reconnect();
  await untilLeads(PRIMARY);
  // The random part keeps the losses out of step with the products' probes and keepalives.
  await delay(settleMs / 4 + (Math.random() * settleMs) / 2);
  // Otherwise a wrong list would give a perfect time.
  if ((await leader()) === STANDBY) throw new Error(`${name}: the standby leads while the primary works`);
  await network.cutOff(PRIMARY);
  return untilLeads(STANDBY);
}

import { setTimeout as delay } from 'node:timers/promises';
import { startRouter } from '../clusters/network.ts';
import { secondsUntil } from '../clusters/polling.ts';
import { serveApart } from '../mesh/apart.ts';
import { idleCosts } from './costs.ts';
import { form, type Mesh, type Samples, type Side } from './mesh.ts';
import type { Setup } from './sites.ts';

/** With more frequent reads, their own CPU time would hide that of the agent's requests to URLs. */
const READ_MS = 10_000;
/** A random wait of up to this time keeps the failures out of step with the checks, and with those of other meshes. */
const SPREAD_MS = 4_000;

interface ServiceSetup extends Setup {
  readonly isRead?: boolean;
  /** The setup has no counterpart in Consul. */
  readonly isOnlyMuster?: boolean;
}

const SETUPS: readonly ServiceSetup[] = [
  { name: 'one pod', pods: 1 },
  { name: 'two pods', pods: 2 },
  { name: 'two pods, read', pods: 2, isRead: true, isOnlyMuster: true },
  { name: 'two pods at 0s', pods: 2, tolerance: '0s', isOnlyMuster: true },
];

export interface ServiceRequest {
  readonly sides: readonly Side[];
  readonly sites: number;
  /** Of each mesh. */
  readonly failures: number;
  readonly settleMs: number;
  readonly idleMs: number;
}

serveApart(async ({ sides, sites, failures, settleMs, idleMs }: ServiceRequest): Promise<Samples[]> => {
  // The haproxy of each mesh waits for the exit of this process.
  process.setMaxListeners(0);
  startRouter();
  const formed = await Promise.all(
    SETUPS.flatMap((setup) =>
      sides
        .filter(({ program }) => program !== undefined || setup.isOnlyMuster !== true)
        .map(async (side) => ({ setup, side, mesh: await form(side, setup, sites) })),
    ),
  );
  const measure = async ({ setup, side, mesh }: (typeof formed)[number]): Promise<Samples[]> => {
    const resting = delay(settleMs).then(async () => idleCosts(mesh, idleMs));
    const [costs] = await Promise.all([resting, setup.isRead === true && readFor(mesh, settleMs + idleMs)]);
    const rows = [
      ...costs,
      { what: 'a failed server is dropped', unit: 's', values: await timeFailures(mesh, failures) },
      { what: 'a lost site is dropped', unit: 's', values: [await timeLoss(mesh)] },
    ];
    return rows.map(({ what, unit, values }) => ({ what: `${setup.name}: ${what}`, unit, side: side.name, values }));
  };
  return (await Promise.all(formed.map(measure))).flat();
});

async function readFor({ readEverywhere }: Mesh, durationMs: number): Promise<void> {
  for (let left = durationMs; left > 0; left -= READ_MS) {
    await Promise.all([readEverywhere(), delay(Math.min(left, READ_MS))]);
  }
}

/** The sites but the reader's fail in turn. Side by side, the failures of all meshes would saturate two cores. */
async function timeFailures(mesh: Mesh, failures: number): Promise<number[]> {
  const drops: number[] = [];
  while (drops.length < failures) {
    const site = 1 + (drops.length % (mesh.network.clusters.length - 1));
    await delay(Math.random() * SPREAD_MS);
    drops.push(await timeDrop(mesh, site, () => mesh.setServers(site, false)));
    mesh.setServers(site, true);
    await untilOffered(mesh, site, true);
  }
  return drops;
}

async function timeLoss(mesh: Mesh): Promise<number> {
  const site = mesh.network.clusters.length - 1;
  await delay(Math.random() * SPREAD_MS);
  return timeDrop(mesh, site, async () => mesh.network.cutOff(site));
}

async function timeDrop(mesh: Mesh, site: number, fail: () => Promise<void> | void): Promise<number> {
  // Otherwise a wrong list would give a perfect time.
  if ((await mesh.offers(site)) === false) throw new Error(`${mesh.name}: the reader lacks the working site ${site}`);
  await fail();
  return untilOffered(mesh, site, false);
}

async function untilOffered({ name, offers }: Mesh, site: number, isOffered: boolean): Promise<number> {
  const what = `the reader of ${name} ${isOffered ? 'gets' : 'drops'} site ${site}`;
  return secondsUntil(what, async () => (await offers(site)) === isOffered);
}

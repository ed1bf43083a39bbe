import { setTimeout as delay } from 'node:timers/promises';
import { startRouter } from '../clusters/network.ts';
import { secondsUntil } from '../clusters/polling.ts';
import { serveApart } from '../mesh/apart.ts';
import { idleCosts } from './costs.ts';
import { form, type Mesh, type Samples, type Side } from './mesh.ts';
import type { Setup } from './sites.ts';

/** With more frequent reads, their own CPU time would hide that of the agent's requests to URLs. */
const READ_MS = 10_000;
/** A server works for this long before it fails again, so that all pods have seen its recovery. */
const WORKING_MS = 5_000;
/** A random wait of up to this time gives each moment between two checks the same chance. */
const SPREAD_MS = 2_000;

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

/** All sites but the reader's fail side by side, each at its own random moments. */
async function timeFailures(mesh: Mesh, failures: number): Promise<number[]> {
  const remote = mesh.network.clusters.slice(1);
  const drops: number[] = [];
  const failRepeatedly = async (site: number): Promise<void> => {
    for (let failure = site - 1; failure < failures; failure += remote.length) {
      await delay(Math.random() * SPREAD_MS);
      drops.push(await timeDrop(mesh, site, () => mesh.setServers(site, false)));
      mesh.setServers(site, true);
      await untilOffered(mesh, site, true);
      await delay(WORKING_MS);
    }
  };
  await Promise.all(remote.map(failRepeatedly));
  return drops;
}

async function timeLoss(mesh: Mesh): Promise<number> {
  const site = mesh.network.clusters.length - 1;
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

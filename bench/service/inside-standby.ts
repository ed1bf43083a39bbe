import { setTimeout as delay } from 'node:timers/promises';
import { startRouter } from '../clusters/network.ts';
import { secondsUntil, secondsWithin } from '../clusters/polling.ts';
import { serveApart } from '../mesh/apart.ts';
import { FAULTS, type Fault } from './faults.ts';
import { form, type Mesh, type Samples, type Side } from './mesh.ts';
import { PRIMARY, STANDBY } from './sites.ts';

/** A standby that does not lead after this time counts as never leading. */
const NEVER_MS = 90_000;
/** A random wait of up to this time keeps the faults out of step with checks, probes and requests to URLs. */
const SPREAD_MS = 10_000;
/** A fault lasts up to this much longer than the failover, for the same reason. */
const OUTAGE_SPREAD_MS = 2_000;

export interface StandbyRequest {
  readonly sides: readonly Side[];
  readonly rounds: number;
  /** The least time for which the primary leads before each fault. */
  readonly restMs: number;
}

serveApart(async ({ sides, rounds, restMs }: StandbyRequest): Promise<Samples[]> => {
  // The haproxy of each mesh waits for the exit of this process.
  process.setMaxListeners(0);
  startRouter();
  const measure = async (fault: Fault, side: Side): Promise<Samples[]> => {
    const mesh = await form(side, { name: fault.name, pods: 2 }, 2);
    await secondsUntil(`the primary of ${mesh.name} leads`, leads(mesh, PRIMARY));
    await mesh.readEverywhere();
    const [failovers, recoveries]: [number[], number[]] = [[], []];
    while (failovers.length < (fault.isSlow ? rounds / 2 : rounds)) {
      await delay(restMs + Math.random() * SPREAD_MS);
      const seconds = await timeFailover(mesh, fault);
      failovers.push(seconds);
      if (seconds === Number.POSITIVE_INFINITY) break;
      await delay(Math.random() * OUTAGE_SPREAD_MS);
      recoveries.push(await timeRecovery(mesh, fault));
    }
    return [
      { what: `${fault.name}: the standby leads`, unit: 's', side: side.name, values: failovers },
      { what: `${fault.name}: the primary leads again`, unit: 's', side: side.name, values: recoveries },
    ];
  };
  return (await Promise.all(FAULTS.flatMap((fault) => sides.map(async (side) => measure(fault, side))))).flat();
});

const leads = (mesh: Mesh, site: number) => async (): Promise<boolean> => (await mesh.leader()) === site;

async function timeFailover(mesh: Mesh, { begin }: Fault): Promise<number> {
  // Otherwise a wrong list would give a perfect time.
  if ((await mesh.leader()) === STANDBY) throw new Error(`${mesh.name}: the standby leads while the primary works`);
  await begin(mesh);
  return secondsWithin(NEVER_MS, leads(mesh, STANDBY));
}

/** Counts from the moment at which the URL works, so the time is negative if the primary leads too early. */
async function timeRecovery(mesh: Mesh, { end }: Fault): Promise<number> {
  const [, serving, leading] = await Promise.all([
    end(mesh),
    secondsUntil(`the URL of ${mesh.name} works`, async () => (await mesh.ingresses[PRIMARY]?.serves()) === true),
    secondsUntil(`the primary of ${mesh.name} leads again`, leads(mesh, PRIMARY)),
  ]);
  return leading - serving;
}

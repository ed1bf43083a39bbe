import { setTimeout as delay } from 'node:timers/promises';
import { MeshNetwork, startRouter } from '../clusters/network.ts';
import { mean } from '../harness/figure.ts';
import { serveApart } from '../mesh/apart.ts';
import type { Reading } from '../upkeep/phase.ts';
import { timeLoss, timeOutage } from './failover.ts';
import type { TwoPodsResults } from './inside-two-pods.ts';
import { form } from './mesh.ts';
import { musterSites, PRIMARY, type Setup } from './sites.ts';

export interface StandbyRequest {
  /** The files of the command `muster`. */
  readonly builds: readonly string[];
  readonly rounds: number;
  readonly settleMs: number;
}

serveApart(async ({ builds, rounds, settleMs }: StandbyRequest): Promise<TwoPodsResults> => {
  const servers = await startRouter();
  let networks = 0;
  const measure = async (build: string, name: string, timeFault: typeof timeLoss): Promise<Reading[]> => {
    networks += 1;
    const network = new MeshNetwork(networks, 2);
    const setup: Setup = { name, pods: 2, primary: PRIMARY };
    const mesh = await form(setup, network, servers, musterSites(network, servers, build, setup));
    // Each round begins with the other half, in which the pods come to rest and the reader regains its budget of requests.
    await delay(settleMs / 2);
    const times: number[] = [];
    while (times.length < rounds) times.push(await timeFault(mesh, settleMs / 2));
    return [
      [`${name}: the standby comes first, mean`, 's', mean(times)],
      [`${name}: the standby comes first, slowest`, 's', Math.max(...times)],
    ];
  };
  return Promise.all(
    builds.map(async (build) => {
      const faults = [measure(build, 'failed servers', timeOutage), measure(build, 'lost site', timeLoss)];
      return (await Promise.all(faults)).flat();
    }),
  );
});

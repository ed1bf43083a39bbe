import { setTimeout as delay } from 'node:timers/promises';
import { crash } from '../mesh/agent.ts';
import { serveApart } from '../mesh/apart.ts';
import { startAll } from '../mesh/running-mesh.ts';
import { musterPods } from './muster-pods.ts';
import { MeshNetwork, startRouter } from './network.ts';
import { type Pod, type Pods, serfPods } from './pods.ts';

const PODS = 2;
/** A new pod's server works after this time, and then the old pod stops, ms. */
const SERVER_START_MS = 10_000;
/** The clusters begin their rollouts this far apart, so that one machine can start their agents, ms. */
const STAGGER_MS = 3_000;
/** The traffic of a rollout includes this time after the last old pod has got its signal, ms. */
const REST_MS = 10_000;

export interface ClustersRequest {
  /** `serf`, or the file of the command `muster`. */
  readonly program: string;
  readonly clusters: number;
  readonly settleMs: number;
  readonly idleMs: number;
}

export type ClustersFigures = Readonly<
  Record<'idle' | 'idleCalls' | 'rollout' | 'rolloutCalls' | 'failed' | 'lost', number>
>;

serveApart(async ({ program, clusters, settleMs, idleMs }: ClustersRequest): Promise<ClustersFigures> => {
  startRouter();
  const pods =
    program === 'serf' ? serfPods() : await musterPods(new MeshNetwork(0, clusters), { program, isReplicated: true });
  const running = new Set<Pod>();
  await startAll(PODS * clusters, async (number) => {
    const pod = await pods.start(number % clusters, Math.floor(number / clusters));
    await pod.setServer(true);
    running.add(pod);
  });
  await pods.untilFormed([...running]);
  await delay(settleMs);
  const idle = await pods.trafficDuring(async () => delay(idleMs));
  const rollout = await pods.trafficDuring(async () => {
    await Promise.all(Array.from({ length: clusters }, async (_, cluster) => rollOut(pods, running, cluster)));
    await delay(REST_MS);
  });
  await pods.untilFormed([...running]);
  const timeDrop = async (
    cluster: number,
    how: 'failed' | 'lost',
    hit: (pod: Pod) => Promise<void>,
  ): Promise<number> => {
    const victims = [...running].filter((pod) => pod.cluster === cluster);
    const observers = [...running].filter((pod) => pod.cluster !== cluster);
    const before = performance.now();
    await Promise.all([pods.untilDropped(victims, observers, how), ...victims.map(hit)]);
    return (performance.now() - before) / 1_000;
  };
  return {
    idle: idle.betweenClusters / running.size / (idleMs / 1_000),
    idleCalls: idle.betweenPods / running.size / (idleMs / 1_000),
    rollout: rollout.betweenClusters / running.size / 1_000,
    rolloutCalls: rollout.betweenPods / running.size / 1_000,
    failed: await timeDrop(clusters - 1, 'failed', async (pod) => pod.setServer(false)),
    lost: await timeDrop(clusters - 2, 'lost', async ({ agent }) => crash(agent.process)),
  };
});

async function rollOut(pods: Pods, running: Set<Pod>, cluster: number): Promise<void> {
  await delay(cluster * STAGGER_MS);
  for (const [index, old] of [...running].filter((pod) => pod.cluster === cluster).entries()) {
    const pod = await pods.start(cluster, PODS + index);
    await delay(SERVER_START_MS);
    await pod.setServer(true);
    await old.unlist();
    old.agent.leave();
    running.add(pod).delete(old);
  }
}

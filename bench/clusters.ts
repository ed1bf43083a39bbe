import type { ClustersFigures, ClustersRequest } from './clusters/inside.ts';
import type { Bench } from './harness/bench.ts';
import { type Figure, pair } from './harness/figure.ts';
import { runApart } from './mesh/apart.ts';
import { SETTLED_S } from './mesh/life.ts';

const CLUSTERS = 15;
const IDLE_S = 20;
const INSIDE = new URL('./clusters/inside.ts', import.meta.url);

const ROWS: readonly (readonly [keyof ClustersFigures, what: string, unit: string])[] = [
  ['idle', 'traffic of a pod at rest', 'B/s'],
  ['rollout', 'traffic of a pod in a rollout of all clusters', 'kB'],
  ['idleCalls', 'calls of a pod to its siblings at rest', 'B/s'],
  ['rolloutCalls', 'calls of a pod to its siblings in the rollout', 'kB'],
  ['failed', 'all have dropped a cluster whose servers fail', 's'],
  ['lost', 'all have dropped a cluster whose pods are killed', 's'],
];

/** A mesh as users run it: clusters of two pods behind haproxy, each with a server that its agent checks. */
export const clusters: Bench = async ({
  runs,
  nodes = CLUSTERS,
  settle = SETTLED_S,
  idle = IDLE_S,
  program,
  rival,
  note,
}) => {
  if (nodes < 4 || rival === 'plaintext')
    throw new Error('clusters needs at least 4 nodes, and as a rival serf or another build');
  const measure = async (measured: string): Promise<ClustersFigures> =>
    runApart(INSIDE, {
      program: measured,
      clusters: nodes,
      settleMs: settle * 1_000,
      idleMs: idle * 1_000,
    } satisfies ClustersRequest);
  const [ours, theirs]: [ClustersFigures[], ClustersFigures[]] = [[], []];
  for (let run = 0; run < runs; run += 1) {
    note(`run ${run + 1} of ${runs}, ${nodes} clusters`);
    ours.push(await measure(program));
    if (rival !== undefined) theirs.push(await measure(rival));
  }
  return ROWS.flatMap(([key, what, unit]): Figure[] => {
    const values = ours.map((figures) => figures[key]);
    const others = theirs.map((figures) => figures[key]);
    // A rival without calls between siblings gives no ratio for them.
    return rival === undefined || others.includes(0)
      ? [{ what, unit, values }]
      : pair(what, rival, unit, values, others);
  });
};

import type { Bench, BenchOptions } from './harness/bench.ts';
import { type Figure, pair } from './harness/figure.ts';
import { runApart } from './mesh/apart.ts';
import { issueForStandIns } from './upkeep/certificates.ts';
import type { UpkeepRequest } from './upkeep/inside.ts';
import type { Reading } from './upkeep/phase.ts';

const SIZES = [30, 300];
/** Long enough for a write that comes once a minute. */
const PHASE_S = 65;
const ROLLOUT_S = 80;
const INSIDE = new URL('./upkeep/inside.ts', import.meta.url);

/** What it costs one real sidecar to stay a member of a mesh, whose other clusters are stand-ins. */
export const upkeep: Bench = async (options) => measureSizes(options, false);

/** What one read of the memberlist, or of `/services`, costs that sidecar. */
export const reads: Bench = async (options) => measureSizes(options, true);

async function measureSizes(options: BenchOptions, onlyReads: boolean): Promise<Figure[]> {
  const figures: Figure[] = [];
  for (const nodes of options.nodes === undefined ? SIZES : [options.nodes]) {
    figures.push(...(await measureAmong(nodes, options, onlyReads)));
  }
  return figures;
}

async function measureAmong(nodes: number, options: BenchOptions, onlyReads: boolean): Promise<Figure[]> {
  if (nodes < 4) throw new Error('upkeep needs at least 4 nodes');
  const { runs, program, rival, nodeOptions = [], note } = options;
  const { settle = warmUpSeconds(nodes), idle = PHASE_S, update = PHASE_S, rollout = ROLLOUT_S, soak } = options;
  const certificates = await issueForStandIns(nodes - 1);
  const measure = async (name: string, args: readonly string[]): Promise<readonly Reading[]> =>
    runApart(INSIDE, {
      name,
      args,
      certificates,
      seconds: { settle, idle, update, rollout },
      soakMinutes: soak,
      onlyReads,
    } satisfies UpkeepRequest);
  const ours: (readonly Reading[])[] = [];
  const theirs: (readonly Reading[])[] = [];
  for (let run = 0; run < runs; run += 1) {
    note(`run ${run + 1} of ${runs}, ${nodes} clusters`);
    // Both run at once, so that other work on the machine slows them alike.
    const [own, other] = await Promise.all([
      measure('the program', [...nodeOptions, program]),
      rival === undefined ? Promise.resolve([]) : measure('the rival', [rival]),
    ]);
    ours.push(own);
    theirs.push(other);
  }
  return (ours[0] ?? []).flatMap(([name, unit], row): Figure[] => {
    const what = `${nodes}, ${name}`;
    const [values = [], others = []] = [ours, theirs].map((side) => side.map((run) => run[row]?.[2] ?? Number.NaN));
    return rival === undefined ? [{ what, unit, values }] : pair(what, 'the rival', unit, values, others);
  });
}

/** The agent meets three peers a second, and has stored them after a minute. */
function warmUpSeconds(nodes: number): number {
  return Math.max(60, nodes / 3) + 10;
}

import type { RunData } from '../../sim/measure/run-data.ts';
import { runScenario } from '../../sim/run/run.ts';
import { parseScenario } from '../../sim/scenario/parse.ts';
import { invariant } from '../../src/base/invariant.ts';

// Compares the idle traffic and the detection times of the two schedules (docs/internals/gossip.md, "Schedules").

const RUNS = 11;
/** The seconds of a run in which the mesh is idle. */
const IDLE = { from: 10, to: 40 };

/** The faults of the runs are spread evenly over two cycles. */
function simulate(setting: string, fault: string): readonly RunData[] {
  return Array.from({ length: RUNS }, (_, index) => {
    const at = IDLE.to * 1_000 + Math.round((2_000 * index) / RUNS);
    const lines = ['nodes 10', 'start over 2s', 'run 60s', setting, `at ${at}ms ${fault}`];
    const scenario = parseScenario(lines.join('\n'), 'schedules');
    if (!scenario.ok) throw new Error(scenario.error.join('\n'));
    return runScenario(scenario.value, { seed: index + 1, wire: true, checkers: [], settles: false }).data;
  });
}

function median(values: readonly number[]): number {
  return values.toSorted((one, other) => one - other)[Math.floor(values.length / 2)] ?? Number.NaN;
}

function idleRate(runs: readonly RunData[], unit: 'messages' | 'bytes'): number {
  const sums = runs.map(({ traffic }) => traffic[unit].slice(IDLE.from, IDLE.to).reduce((sum, one) => sum + one, 0));
  return median(sums) / (IDLE.to - IDLE.from);
}

function untilAllShow(runs: readonly RunData[], state: 'suspected' | 'dead'): string {
  const times = runs.map(({ detections: [detection] }) => {
    invariant(detection?.[state].missed === 0, `a node has never shown the member as ${state}`);
    return Math.max(...detection[state].afterMs);
  });
  return `${state} after ${(median(times) / 1_000).toFixed(1)} s`;
}

for (const [schedule, setting] of Object.entries({ adaptive: '', fixed: 'set fixedSchedule' })) {
  const crashes = simulate(setting, 'crash n3');
  const losses = simulate(setting, 'crash n3 with machine');
  process.stdout.write(`${schedule}
  an idle node sends: ${idleRate(crashes, 'messages').toFixed(1)} messages/s, ${idleRate(crashes, 'bytes').toFixed(0)} B/s
  an agent crashes: ${untilAllShow(crashes, 'suspected')}, ${untilAllShow(crashes, 'dead')}
  a machine vanishes: ${untilAllShow(losses, 'suspected')}, ${untilAllShow(losses, 'dead')}
`);
}

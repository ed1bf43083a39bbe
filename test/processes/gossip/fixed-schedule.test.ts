import { expect, test } from 'vitest';
import { eventually } from '../../helpers/general/eventually.ts';
import { PATIENT, START_MS } from '../../helpers/general/patience.ts';
import { type AgentProcess, allHealthy } from '../../helpers/node/agent-process.ts';
import { agentsOf } from '../../helpers/node/agents.ts';

const FACTOR = 4;
const INTERVAL_MS = 2_000;
const CYCLES = 24;

/** The counters of an agent at some time between `from` and `to`, which are in cycles. */
interface Reading {
  readonly from: number;
  readonly to: number;
  readonly handshakes: number;
  readonly disturbances: number;
}

async function readCounters(agent: AgentProcess): Promise<Reading> {
  const from = performance.now() / INTERVAL_MS;
  const metrics = await agent.metrics();
  const duration = 'muster_handshake_duration_seconds';
  const slow = metrics.value(`${duration}_count`) - metrics.value(`${duration}_bucket`, { le: '1' });
  return {
    from,
    to: performance.now() / INTERVAL_MS,
    handshakes: metrics.value('muster_handshakes_total', { side: 'client', result: 'ok' }),
    disturbances: slow + metrics.sum('muster_late_cycles_total') + metrics.sum('muster_handshake_failures_total'),
  };
}

const isPrompt = ({ from, to }: Reading): boolean => to - from < 0.5;

/**
 * A late cycle, a slow or failed handshake or a slow reading restarts the count, so a busy machine only takes longer.
 */
async function handshakesPerCycle(agent: AgentProcess): Promise<number> {
  let first = await readCounters(agent);
  let last = first;
  await eventually({
    what: `${CYCLES} undisturbed cycles`,
    deadlineMs: 3 * START_MS,
    async read() {
      last = await readCounters(agent);
      if (last.disturbances !== first.disturbances || !isPrompt(first)) first = last;
      return last;
    },
    until: (reading) => isPrompt(reading) && reading.from - first.to >= CYCLES,
  });
  return (last.handshakes - first.handshakes) / (last.to - first.to);
}

test('fixed schedule: each of ten agents counts gossipFactor handshakes a cycle', async (context) => {
  const agents = agentsOf(context);
  const flags = [
    '--gossip-schedule',
    'fixed',
    '--gossip-factor',
    `${FACTOR}`,
    '--gossip-interval',
    `${INTERVAL_MS}ms`,
    ...PATIENT,
  ];
  const ids = Array.from({ length: 10 }, (_, index) => `n${index}`);
  await Promise.all(ids.map(async (id) => agents.certify(id)));
  const first = await agents.start('n0', ...flags);
  const others = await Promise.all(ids.slice(1).map(async (id) => agents.start(id, '--join', first.gossip, ...flags)));
  const mesh = [first, ...others];
  await Promise.all(mesh.map(async (agent) => agent.waitFor(allHealthy(...ids), START_MS, 'the mesh')));
  const rates = await Promise.all(mesh.map(handshakesPerCycle));
  // The count may begin and end within a cycle.
  expect(rates.map(Math.round), rates.join(' ')).toEqual(ids.map(() => FACTOR));
});

// @module-tag alone
import { setTimeout as delay } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { lastCores } from '../../helpers/general/cores.ts';
import { eventually } from '../../helpers/general/eventually.ts';
import { measured } from '../../helpers/general/measured.ts';
import { HANG_MS } from '../../helpers/general/patience.ts';
import { type AgentProcess, allHealthy } from '../../helpers/node/agent-process.ts';
import { agentsOf } from '../../helpers/node/agents.ts';

const IDS = Array.from({ length: 30 }, (_, index) => `node-${index}`);
/** Agents that start together. */
const BATCH = 6;
const CORES = 2;
/** An agent is stopped for several cycles, and then runs briefly. */
const [STOPPED_MS, RUNNING_MS, ROUNDS] = [2_700, 100, 6];
/** Two cycles. */
const WATCHED_MS = 2_000;

/**
 * Waits until no handshake fails for a while, and all agents show each other HEALTHY. A mesh that keeps itself
 * overloaded never gets there.
 *
 * @returns how long it took, ms
 */
async function comesToRest(agents: readonly AgentProcess[]): Promise<number> {
  const failures = async (): Promise<number> => {
    let sum = 0;
    for (const agent of agents) sum += (await agent.metrics()).sum('muster_handshake_failures_total');
    return sum;
  };
  const took = await eventually({
    what: 'no handshake fails',
    deadlineMs: 4 * HANG_MS,
    read: async () => {
      const before = await failures();
      await delay(WATCHED_MS);
      return (await failures()) - before;
    },
    until: (failed) => failed === 0,
  });
  for (const agent of agents) await agent.waitFor(allHealthy(...IDS), HANG_MS, 'all thirty');
  return took;
}

/**
 * Starves the agents as a CPU limit does, on a machine of any speed. They run at different times, so no response comes
 * in time.
 */
async function throttle(agents: readonly AgentProcess[]): Promise<void> {
  await Promise.all(
    agents.map(async (agent, index) => {
      await delay((index * STOPPED_MS) / agents.length);
      for (let round = 0; round < ROUNDS; round += 1) {
        agent.kill('SIGSTOP');
        await delay(STOPPED_MS);
        agent.kill('SIGCONT');
        await delay(RUNNING_MS);
      }
    }),
  );
}

test('thirty agents that got hardly any CPU time for a while show nobody DEAD, and come to rest', async (context) => {
  const agents = agentsOf(context);
  const cores = lastCores(CORES);
  await Promise.all(IDS.map(async (id) => agents.certify(id)));
  const start = async (id = '', ...flags: readonly string[]): Promise<AgentProcess> =>
    agents.launchInside(['taskset', '--cpu-list', cores], id, ...flags).ready(4 * HANG_MS);
  const mesh = [await start(IDS[0])];
  const join = ['--join', mesh[0]?.gossip ?? ''];
  for (let next = 1; next < IDS.length; next += BATCH) {
    mesh.push(...(await Promise.all(IDS.slice(next, next + BATCH).map(async (id) => start(id, ...join)))));
  }
  await comesToRest(mesh);

  const starvedAt = mesh.map(({ log }) => log.length);
  const logged = () => mesh.flatMap(({ log }, index) => log.slice(starvedAt[index]));
  await throttle(mesh);
  measured('thirty starved agents: at rest again', await comesToRest(mesh));

  expect(logged().some(({ code }) => code === 'LATE_CYCLE')).toBe(true);
  expect(logged().filter(({ code, to }) => code === 'MEMBER_CHANGED' && to === 'DEAD')).toEqual([]);
});

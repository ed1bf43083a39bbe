import { readFile } from 'node:fs/promises';
import { expect } from 'vitest';
import { measured } from '../general/measured.ts';
import type { AgentProcess } from './agent-process.ts';

/** Several times what any flood takes, so that only growth without a bound exceeds it. */
export const MEMORY_CAP_MIB = 768;

/**
 * Checks the outcome of a flood: the agents run, none has shown another one as DEAD, and none has exceeded the memory
 * cap.
 */
export async function expectSurvival(agents: readonly AgentProcess[]): Promise<void> {
  const ids = new Set<unknown>(agents.map(({ id }) => id));
  for (const agent of agents) {
    expect(agent.isRunning, agent.describe()).toBe(true);
    const deaths = agent.logged('MEMBER_CHANGED').filter(({ member, to }) => ids.has(member) && to === 'DEAD');
    expect(deaths, `live members that ${agent.id} has shown as DEAD`).toStrictEqual([]);
    // The log has at most 1,000 changes a minute, which a flood of members can use up.
    expect((await agent.memberlist()).filter(({ id, peerState }) => ids.has(id) && peerState === 'DEAD')).toStrictEqual(
      [],
    );
    await expectBoundedMemory(agent);
  }
}

/** Checks that the resident memory of an agent has never exceeded the cap. */
export async function expectBoundedMemory({ id, pid }: AgentProcess): Promise<void> {
  const status = await readFile(`/proc/${pid}/status`, 'utf8');
  const mib = Number(/^VmHWM:\s+(\d+) kB$/m.exec(status)?.[1]) / 1_024;
  expect(measured(`peak memory of ${id}`, mib, 'MiB'), `peak memory of ${id}, MiB`).toBeLessThan(MEMORY_CAP_MIB);
}

import { expect } from 'vitest';
import type { MemberOutages } from '../../../src/memberlist/json/outage-text.ts';
import { OUTAGES_PATH } from '../../../src/memberlist/json/paths.ts';
import { OUTAGES } from '../../../src/memberlist/json/response-shapes.ts';
import { eventually } from '../general/eventually.ts';
import { HANG_MS } from '../general/patience.ts';
import type { AgentProcess } from './agent-process.ts';

/** An agent writes its history for the first time after a minute, at one of its next syncs. */
const FIRST_WRITE_MS = 70_000;

export async function historyOf(agent: AgentProcess, id: string): Promise<MemberOutages | undefined> {
  return OUTAGES.parse(await (await agent.get(`${OUTAGES_PATH}?id=${id}`)).json()).members[0];
}

async function endAgent(agent: AgentProcess, signal: NodeJS.Signals): Promise<void> {
  agent.kill(signal);
  await agent.exited;
}

/**
 * Kills an agent, stops the next one gracefully, and kills a third before it has written anything. Checks what a fourth
 * says of the times in which the two killed ones were running.
 *
 * @param start starts an agent with the same id and store each time
 * @param stored reads the stored history, and is empty or throws if there is none
 */
export async function expectTrueGaps(start: () => Promise<AgentProcess>, stored: () => Promise<Buffer>): Promise<void> {
  const startObserving = async (): Promise<AgentProcess> => {
    const agent = await start();
    const read = async () => historyOf(agent, agent.id);
    await eventually({ what: 'it observes', read, until: (own) => own?.notObserved.every(({ end }) => end) === true });
    return agent;
  };
  /** Returns a time at which the agent was running, and had made its last write. */
  const kill = async (agent: AgentProcess): Promise<string> => {
    await agent.memberlist();
    const runningAt = new Date().toISOString();
    await endAgent(agent, 'SIGKILL');
    return runningAt;
  };

  const first = await startObserving();
  const deadlineMs = FIRST_WRITE_MS + HANG_MS;
  await eventually({ what: 'a write', deadlineMs, read: async () => (await stored()).length, until: Boolean });
  const times = [await kill(first)];
  await endAgent(await startObserving(), 'SIGTERM');
  times.push(await kill(await startObserving()));

  const last = await startObserving();
  const gaps = (await historyOf(last, last.id))?.notObserved ?? [];
  expect(times.map((time) => gaps.find(({ start: from, end = time }) => from <= time && time <= end)?.cause)).toEqual([
    'this agent has no record of this time',
    'no record was saved after an agent here was shut down',
  ]);
}

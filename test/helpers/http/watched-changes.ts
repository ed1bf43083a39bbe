import { expect, type TestContext } from 'vitest';
import { eventually } from '../general/eventually.ts';
import { HANG_MS } from '../general/patience.ts';
import { agentsOf } from '../node/agents.ts';
import { expectSurvival } from '../node/survival.ts';
import { Crowd } from './crowd.ts';

export interface CrowdSize {
  readonly streams: number;
  readonly sockets: number;
  readonly channelsOfEach: number;
  readonly changes: number;
}

/**
 * Changes the metadata of an agent while many watchers follow it. Each change is sent when the previous one has been
 * answered. Every watcher must receive every change once and in order, and the mesh must survive it.
 */
export async function expectEveryWatcherToBeTold(context: TestContext, size: CrowdSize): Promise<void> {
  const [agent, other] = await agentsOf(context).startPair(['watched', 'other']);
  const crowd = new Crowd(agent.http);
  context.onTestFinished(() => crowd.close());
  crowd.addStreams(size.streams);
  await crowd.addChannels(size.sockets, size.channelsOfEach);
  const watchers = size.streams + size.sockets * size.channelsOfEach;
  const allAt = async (number: number): Promise<number> =>
    eventually({
      what: `all watchers were told change ${number}`,
      deadlineMs: 4 * HANG_MS,
      read: () => crowd.at(number),
      until: (count) => count === watchers,
    });
  await allAt(0);

  for (let number = 1; number <= size.changes; number += 1) {
    const labels = { n: String(number) };
    const answer = await agent.send('PATCH', '/api/v1alpha1/local/metadata', { labels });
    expect(answer.status).toBe(200);
  }
  await allAt(size.changes);
  const metrics = await agent.metrics();

  expect(crowd.sequences.flatMap(({ wrong }) => wrong)).toEqual([]);
  expect(new Set(crowd.sequences.map(({ last }) => last))).toEqual(new Set([size.changes]));
  expect(metrics.value('muster_watchers', { transport: 'sse' })).toBe(size.streams);
  await expectSurvival([agent, other]);
}

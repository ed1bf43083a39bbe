import { setMaxListeners } from 'node:events';
import { pause } from '../../platform/timers/pause.ts';
import { fetchMemberlist, fetchServices } from '../../remote/agent-api.ts';
import { DEMO_PREFER } from './clusters.ts';
import type { DemoNode } from './node.ts';
import type { View } from './view.ts';

/** Timeout for the response of an agent. */
const RESPONSE_MS = 2_000;
/**
 * The shortest polling interval, which is short enough to measure delays in a small fleet. In a large fleet the
 * interval grows with each agent, which keeps the total at about 50 polls per second.
 */
const POLL_MS = 250;
const POLL_MS_PER_AGENT = 20;

type PollResult = Pick<View, 'condition' | 'members' | 'services'>;

const NO_RESPONSE: PollResult = { condition: 'asked', members: [] };

/**
 * Polls the memberlists of all agents until the signal, including agents that are restarted.
 *
 * @param changed called with all views, in the order of the nodes, after each response and when an agent ends
 */
export function followFleet(
  nodes: readonly DemoNode[],
  signal: AbortSignal,
  changed: (views: readonly View[]) => void,
): void {
  // Each node adds an abort listener for its request or timer, which would exceed the default limit of listeners.
  setMaxListeners(0, signal);
  const polled = nodes.map((node): { node: DemoNode; result: PollResult } => ({ node, result: NO_RESPONSE }));
  const interval = Math.max(POLL_MS, nodes.length * POLL_MS_PER_AGENT);
  for (const one of polled) {
    void follow(one.node, signal, interval, (change) => {
      if (signal.aborted) return;
      one.result = { ...one.result, ...change };
      changed(polled.map(({ node, result }) => viewOf(node, result)));
    });
  }
}

function viewOf({ cluster, process, isCut }: DemoNode, result: PollResult): View {
  return { cluster, process, isCut, ...result };
}

async function follow(
  node: DemoNode,
  signal: AbortSignal,
  interval: number,
  set: (result: Partial<PollResult>) => void,
): Promise<void> {
  let failures = 0;
  while (!signal.aborted) {
    const asked = node.pid;
    // A paused agent is not polled, because the pending connection would delay its shutdown after it is resumed.
    const result = node.process === 'running' ? await ask(node, signal) : undefined;
    if (node.process === 'ended' || node.process === 'starting' || node.pid !== asked) {
      failures = 0;
      set({ condition: node.process === 'ended' ? 'ended' : 'asked' });
    } else if (result !== undefined) {
      failures = 0;
      set(result);
    } else {
      failures += node.process === 'paused' ? 2 : 1;
      // Show the agent as silent only after two failures. The first may mean that it has exited, which the demo notices
      // shortly after.
      if (failures > 1) set({ condition: 'silent' });
    }
    await pause(interval, signal);
  }
}

/**
 * Fetches an agent's memberlist and `/services`. Every agent is asked for `/services`, as in a real pod, because the
 * page of an agent without such a reader would show the failover late.
 */
async function ask(node: DemoNode, signal: AbortSignal): Promise<PollResult | undefined> {
  const agent = { url: node.addresses.http };
  const options = { timeout: RESPONSE_MS, signal };
  const [list, usable] = await Promise.all([
    fetchMemberlist(agent, {}, options),
    fetchServices(agent, { prefer: [DEMO_PREFER] }, options),
  ]);
  const services = usable.ok ? usable.value.value : undefined;
  return list.ok ? { condition: 'answers', members: list.value.members, services } : undefined;
}

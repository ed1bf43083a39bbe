import { describe, expect, type TestContext, test } from 'vitest';
import { HANG_MS, PATIENT } from '../../helpers/general/patience.ts';
import { AgentProcess, allHealthy } from '../../helpers/node/agent-process.ts';
import { agentsOf } from '../../helpers/node/agents.ts';

/**
 * Repeats the first SIGINT, as npm does. The kernel may merge two signals from outside, so the process sends the second
 * itself. It is then busy for a second, as on a slow laptop.
 */
const REPEAT = `process.once('SIGINT', () => setImmediate(() => {
  process.kill(process.pid, 'SIGINT');
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1000);
}))`;

describe.for(['false', 'true'])('Ctrl-C with MUSTER_SUPERVISE=%s', (supervise) => {
  async function startPair(context: TestContext): Promise<readonly [AgentProcess, AgentProcess]> {
    const agents = agentsOf(context);
    const peer = await agents.start('peer', ...PATIENT);
    const agent = new AgentProcess('agent', ['--mesh', agents.mesh, '--join', peer.gossip, ...PATIENT], {
      env: { MUSTER_SUPERVISE: supervise, NODE_OPTIONS: `--import=data:text/javascript,${encodeURIComponent(REPEAT)}` },
    });
    context.onTestFinished(() => agent.kill('SIGKILL'));
    await agent.ready();
    await agent.waitFor(allHealthy('agent', 'peer'), HANG_MS, 'the pair');
    return [agent, peer];
  }

  test('stops cleanly although the signal arrives twice', async (context) => {
    const [agent] = await startPair(context);
    agent.kill('SIGINT');
    expect(await agent.exited).toStrictEqual({ code: 0, signal: null });
    expect(agent.logged('LEFT')).toHaveLength(1);
  });

  test('aborts a stop that hangs when it is pressed again', async (context) => {
    const [agent, peer] = await startPair(context);
    peer.kill('SIGSTOP');
    const presses = setInterval(() => agent.kill('SIGINT'), 100);
    context.onTestFinished(() => clearInterval(presses));
    expect(await agent.exited).toStrictEqual({ code: 1, signal: null });
    expect(agent.logged('LEFT')).toEqual([]);
  });
});

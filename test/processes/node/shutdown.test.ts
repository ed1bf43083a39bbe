import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { describe, expect, type TestContext, test } from 'vitest';
import { eventually } from '../../helpers/general/eventually.ts';
import { HANG_MS, PATIENT } from '../../helpers/general/patience.ts';
import { EventSourceClient } from '../../helpers/http/event-source.ts';
import { HttpLoad } from '../../helpers/http/http-load.ts';
import { AgentProcess, allHealthy, MEMBERLIST } from '../../helpers/node/agent-process.ts';
import { agentsOf } from '../../helpers/node/agents.ts';

/** A connection that stays open. */
async function connected(address: string, { onTestFinished }: TestContext): Promise<Socket> {
  const [host = '', port = ''] = address.split(':');
  const socket = connect(Number(port), host);
  onTestFinished(() => void socket.destroy());
  socket.on('error', () => undefined);
  await once(socket, 'connect');
  return socket;
}

/** An agent whose only peer is frozen, so that nobody acknowledges its leave. */
async function besideFrozenPeer(context: TestContext, ...flags: readonly string[]): Promise<AgentProcess> {
  const [agent, peer] = await agentsOf(context).startPair(['agent', 'peer'], ...PATIENT, ...flags);
  peer.kill('SIGSTOP');
  return agent;
}

describe.concurrent('shutdown', () => {
  test('under load: no accepted request fails, watches get ENDED, and the exit code is 0', async (context) => {
    const agents = agentsOf(context);
    const [agent, other] = await agents.startPair(['agent', 'other'], ...PATIENT);
    const watcher = new EventSourceClient(`http://${agent.http}${MEMBERLIST}?watch=true`);
    await eventually({
      what: 'the watch has begun',
      read: () => watcher.told(),
      until: (events) => events.includes('SYNCED 2'),
    });
    const load = new HttpLoad(`http://${agent.http}${MEMBERLIST}`, 50);
    await eventually({
      what: 'the load is on',
      read: () => load.answered,
      until: (requests) => requests > 500,
    });

    agent.kill('SIGTERM');
    await load.ended;
    expect(await agent.exited).toStrictEqual({ code: 0, signal: null });
    expect(load.failures).toEqual([]);
    expect(watcher.told().slice(-2)).toEqual(['MODIFIED agent', 'ENDED shutdown']);
    const steps = agent.steadyLog.flatMap(({ code }) => code ?? []).filter((code) => code !== 'MEMBER_CHANGED');
    expect(steps.slice(-4)).toEqual(['STOPPING', 'LEAVING', 'LEFT', 'STOPPED']);
    await other.waitFor(
      (members) => members.some(({ id, left }) => id === 'agent' && left === true),
      HANG_MS,
      'it left',
    );
  });

  test('does not wait for connections with an incomplete request', async (context) => {
    const agent = await agentsOf(context).start('agent', '--drain-timeout', '10s');
    await connected(agent.http, context);
    const post = 'POST /api/v1alpha1/local/join HTTP/1.1\r\nHost: x\r\nContent-Type: application/json\r\n';
    for (const half of ['GET / HTTP/1.1\r\nHost: x\r\n', `${post}Content-Length: 99\r\n\r\n{`]) {
      (await connected(agent.http, context)).write(half);
    }
    // The agent has read the incomplete requests before it answers this one.
    expect((await fetch(`http://${agent.http}/livez`)).status).toBe(200);
    agent.kill('SIGTERM');
    expect(await agent.exited).toStrictEqual({ code: 0, signal: null });
    expect(agent.logged('DRAIN_TIMEOUT')).toEqual([]);
  });

  test('is cut short at the drain timeout', async (context) => {
    const agent = await besideFrozenPeer(context, '--drain-timeout', '1500ms');
    agent.kill('SIGTERM');
    expect(await agent.exited).toStrictEqual({ code: 0, signal: null });
    expect(agent.logged('DRAIN_TIMEOUT')[0]).toMatchObject({ unfinished: 'leave' });
  });

  test('does not wait for a log that nobody reads, and neither do HTTP answers', async (context) => {
    const agent = await agentsOf(context).start('agent', '--log-level', 'debug');
    agent.ignoreLog();
    // Each answer is a line. Pipe and reader hold about a thousand.
    for (let round = 0; round < 100; round += 1) {
      const answers = await Promise.all(Array.from({ length: 20 }, async () => agent.get(MEMBERLIST)));
      expect(answers.every(({ ok }) => ok)).toBe(true);
    }
    agent.kill('SIGTERM');
    expect(await agent.exited).toStrictEqual({ code: 0, signal: null });
  });

  test('ends at once with a second signal', async (context) => {
    const agent = await besideFrozenPeer(context);
    agent.kill('SIGTERM');
    await eventually({
      what: 'it stops',
      read: () => agent.logged('LEAVING').length,
      until: Boolean,
    });
    agent.kill('SIGTERM');
    expect(await agent.exited).toStrictEqual({ code: 1, signal: null });
    expect(agent.logged('LEFT')).toEqual([]);
  });
});

test('an uncaught exception is logged, and the agent leaves the mesh and exits with 1', async (context) => {
  const agents = agentsOf(context);
  const other = await agents.start('other');
  const thrower = 'process.on("SIGUSR2", () => { setInterval(() => { throw new Error("a mistake of ours"); }, 1) })';
  const failing = new AgentProcess('failing', ['--mesh', agents.mesh, '--join', other.gossip], {
    env: { NODE_OPTIONS: `--import=data:text/javascript,${encodeURIComponent(thrower)}` },
  });
  context.onTestFinished(() => failing.kill('SIGKILL'));
  await failing.ready();
  await other.waitFor(allHealthy('failing', 'other'), HANG_MS, 'the pair');
  failing.kill('SIGUSR2');
  expect(await failing.exited).toStrictEqual({ code: 1, signal: null });
  expect(failing.logged('UNCAUGHT_EXCEPTION')).toMatchObject([
    { level: 'fatal', err: { message: 'a mistake of ours' } },
  ]);
  await other.waitFor(
    (members) => members.some(({ id, left }) => id === 'failing' && left === true),
    HANG_MS,
    'it left',
  );
});

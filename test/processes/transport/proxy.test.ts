import { once } from 'node:events';
import { type IncomingMessage, request } from 'node:http';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import { describe, expect, type TestContext, test } from 'vitest';
import { DemoNetwork } from '../../../src/cli/demo/network.ts';
import { FAST, HANG_MS } from '../../helpers/general/patience.ts';
import { allHealthy, type MemberJson } from '../../helpers/node/agent-process.ts';
import { agentsOf } from '../../helpers/node/agents.ts';

function network({ onTestFinished }: TestContext): DemoNetwork {
  const made = new DemoNetwork();
  onTestFinished(() => made.close());
  return made;
}

/** Sends a CONNECT request for an address to a proxy; returns the status and the connection. */
async function connectThrough(proxy: string, address: string): Promise<readonly [number | undefined, Socket]> {
  const asked = request(`http://${proxy}`, { method: 'CONNECT', path: address });
  asked.end();
  const [answer, socket] = (await once(asked, 'connect')) as [IncomingMessage, Socket];
  return [answer.statusCode, socket];
}

/** Tells whether exactly these members are shown DEAD. */
function dead(...ids: readonly string[]): (members: readonly MemberJson[]) => boolean {
  return (members) => {
    const shown = members.filter(({ peerState }) => peerState === 'DEAD').map(({ id }) => id);
    return shown.join() === ids.join();
  };
}

describe.concurrent('gossip through a proxy', () => {
  test('uses no other path: a node that is cut off at the proxy is shown DEAD', async (context) => {
    const agents = agentsOf(context);
    const between = network(context);
    const proxied = async (id: string): Promise<string[]> => [...FAST, '--gossip-proxy', await between.attach(id)];
    const a = await agents.start('a', ...(await proxied('a')));
    const b = await agents.start('b', '--join', a.gossip, ...(await proxied('b')));
    const c = await agents.start('c', '--join', a.gossip, ...(await proxied('c')));
    for (const agent of [a, b, c]) between.register(agent.id, agent.gossip);
    const whole = allHealthy('a', 'b', 'c');
    await Promise.all([a, b, c].map(async (agent) => agent.waitFor(whole, HANG_MS, 'all three')));

    between.cut('c');
    await Promise.all([
      a.waitFor(dead('c'), HANG_MS, 'c is dead'),
      b.waitFor(dead('c'), HANG_MS, 'c is dead'),
      c.waitFor(dead('a', 'b'), HANG_MS, 'all others are dead'),
    ]);

    between.mend('c');
    await Promise.all([a, b, c].map(async (agent) => agent.waitFor(whole, HANG_MS, 'all three again')));
  });

  test('fails when the proxy does not answer', async (context) => {
    const agents = agentsOf(context);
    const peer = await agents.start('peer', ...FAST);
    const gone = network(context);
    const proxy = await gone.attach('lonely');
    gone.close();
    const lonely = await agents.start('lonely', '--join', peer.gossip, '--gossip-proxy', proxy, ...FAST);
    const readiness = await lonely.get('/readyz');
    expect(await readiness.json()).toMatchObject({ waitingFor: [peer.gossip] });
    expect((await lonely.memberlist()).map(({ id }) => id)).toEqual(['lonely']);
    expect(lonely.isRunning).toBe(true);
  });

  test('is held back while the demo network is cut, and delivered afterwards', async (context) => {
    const between = network(context);
    const echo = createServer((socket) => socket.pipe(socket)).listen(0, '127.0.0.1');
    context.onTestFinished(() => void echo.close());
    await once(echo, 'listening');
    const there = `127.0.0.1:${(echo.address() as AddressInfo).port}`;
    between.register('echo', there);
    const [, early] = await connectThrough(await between.attach('early'), there);
    between.cut('echo');
    early.write('held');
    const late = await between.attach('late');
    expect((await connectThrough(late, there))[0]).toBe(502);
    const first = once(early, 'data').then(() => 'a byte');
    // Without a cut, it takes a few milliseconds.
    expect(await Promise.race([first, delay(300, 'nothing')])).toBe('nothing');
    const answer = once(early, 'data');
    between.mend('echo');
    expect(String((await answer)[0])).toBe('held');
    const [status] = await connectThrough(late, there);
    expect(status).toBe(200);
  });

  test('reaches only loopback addresses in the demo network', async (context) => {
    const server = createServer((socket) => socket.destroy()).listen(0, '127.0.0.1');
    context.onTestFinished(() => void server.close());
    await once(server, 'listening');
    // Not a loopback address, but without the check it would lead to this server.
    const target = `0.0.0.0:${(server.address() as AddressInfo).port}`;
    const [status] = await connectThrough(await network(context).attach('a'), target);
    expect(status).toBe(403);
  });
});

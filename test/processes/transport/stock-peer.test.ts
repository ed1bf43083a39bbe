import { once } from 'node:events';
import { createServer } from 'node:http2';
import type { AddressInfo } from 'node:net';
import { expect, test } from 'vitest';
import { eventually } from '../../helpers/general/eventually.ts';
import { FAST, HANG_MS } from '../../helpers/general/patience.ts';
import { runMuster } from '../../helpers/general/program.ts';
import { allHealthy } from '../../helpers/node/agent-process.ts';
import { agentsOf } from '../../helpers/node/agents.ts';
import { StockPeer } from '../../helpers/transport/stock-peer.ts';

test('a stock gRPC server with only the unary methods stays HEALTHY, learns a label, and is DEAD once it stops', async (context) => {
  const agents = agentsOf(context);
  const [a, b, c] = await agents.startThree(['a', 'b', 'c'], ...FAST);
  const stock = new StockPeer('stock', agents.mesh);
  context.onTestFinished(() => stock.stop());
  await stock.join(a.gossip);
  for (const agent of [a, b, c]) await agent.waitFor(allHealthy('a', 'b', 'c', 'stock'), HANG_MS, 'stock is listed');

  await eventually({ what: 'stock is checked on', read: () => stock.heartbeats, until: (count) => count >= 20 });
  const response = await b.send('PATCH', '/api/v1alpha1/local/metadata', { labels: { tier: 'gold' } });
  expect(response.status).toBe(200);
  await eventually({
    what: 'stock has the label',
    read: () => stock.labelsOf('b'),
    until: (labels) => labels?.['tier'] === 'gold',
  });

  // The agents now ask stock to probe c, and it refuses. That must neither save c nor harm stock.
  c.kill('SIGKILL');
  for (const agent of [a, b]) {
    await eventually({ what: 'c is DEAD', read: () => agent.statesOf('c'), until: (all) => all.includes('DEAD') });
    expect(agent.statesOf('stock')).toStrictEqual(['HEALTHY']);
  }

  stock.stop();
  for (const agent of [a, b]) {
    await eventually({
      what: 'stock is DEAD',
      read: () => agent.statesOf('stock'),
      until: (all) => all.includes('DEAD'),
    });
  }
});

test('doctor finds no problem with a peer that lacks Probe, but with a proxy that has no route', async (context) => {
  const agents = agentsOf(context);
  const a = await agents.start('a');
  const stock = new StockPeer('stock', agents.mesh);
  context.onTestFinished(() => stock.stop());
  await stock.join(a.gossip);
  await a.waitFor(allHealthy('a', 'stock'), HANG_MS, 'stock is listed');
  const doctor = async (env = {}) => runMuster(['doctor', '--http', a.http], { env });
  expect(await doctor()).toMatchObject({ code: 0, stdout: expect.stringMatching(/stock at \S+ is reachable/) });

  const proxy = createServer((_request, response) => response.writeHead(404).end());
  context.onTestFinished(() => void proxy.close());
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  const address = `127.0.0.1:${(proxy.address() as AddressInfo).port}`;
  expect(await doctor({ MUSTER_JOIN: address })).toMatchObject({
    code: 3,
    stdout: expect.stringContaining(`${address} cannot be reached`),
  });
});

import { createServer } from 'node:http';
import { expect, onTestFinished, test } from 'vitest';
import { type AgentOptions, AgentProcess, MEMBERLIST } from '../../helpers/node/agent-process.ts';
import { CHECKED_MS, listen } from '../../helpers/node/api-monitor.ts';

async function start(id: string, flags: readonly string[], options?: AgentOptions): Promise<AgentProcess> {
  const agent = new AgentProcess(id, flags, options);
  onTestFinished(() => agent.kill('SIGKILL'));
  return agent.ready();
}

test('service: another member sees a late start and a death, and never the check URL', async () => {
  let isUp = false;
  const server = await listen(createServer((_request, response) => response.writeHead(isUp ? 204 : 503).end()));
  const proxy = await listen(createServer((_request, response) => response.writeHead(502).end()));
  const url = 'https://shop.example';
  const env = { MUSTER_SERVICE_CHECK_URL: `${server.url}/secret?key=secret`, http_proxy: proxy.url, no_proxy: '' };
  const shop = await start('shop', ['--service-url', url, '--drain-timeout', '1s'], { env });
  const peer = await start('peer', ['--join', shop.gossip, '--check-last-known=false']);
  const shows = async (status: string) =>
    peer.waitFor((members) => members.some(({ service }) => service?.status === status), CHECKED_MS, status);
  const metric = async () => /^muster_cluster_service_ready.*/m.exec(await (await peer.get('/metrics')).text())?.[0];

  await shows('UNKNOWN');
  expect(await metric()).toBeUndefined();
  isUp = true;
  await shows('READY');
  expect(await (await peer.get(`${MEMBERLIST}?service=READY`)).json()).toMatchObject([
    { id: 'shop', service: { url } },
  ]);
  expect(await metric()).toBe('muster_cluster_service_ready{member="shop"} 1');

  server.stop();
  await shows('UNREACHABLE');
  const members = await peer.memberlist();
  expect(members[1]).toMatchObject({ peerState: 'HEALTHY', service: { url, message: 'connection refused' } });
  expect(await metric()).toBe('muster_cluster_service_ready{member="shop"} 0');
  expect((await shop.get('/readyz')).status).toBe(200);
  expect(JSON.stringify([members, peer.log, shop.log])).not.toContain('secret');
});

import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { DEMO_VARIABLE } from '../../../src/platform/process/demo-agent.ts';
import { eventually } from '../../helpers/general/eventually.ts';
import { START_MS } from '../../helpers/general/patience.ts';
import type { AgentProcess } from '../../helpers/node/agent-process.ts';
import { namedAgents } from '../../helpers/node/named-agents.ts';

/** Reads `/services`, which makes an agent request the URL of the first entry, until it lists the server. */
async function untilListed(agent: AgentProcess): Promise<void> {
  await eventually({
    what: `${agent.id} lists the server`,
    read: async () => (await agent.get('/api/v1alpha1/services')).text(),
    until: (text) => text.includes('"id":"hub"'),
  });
}

test(
  'an outbound agent requests no loopback URL, even with a copy of the variable of the demo, unless the demo has started it',
  async () => {
    let requests = 0;
    const server = createServer(({ url }, response) => {
      if (url === '/login') requests += 1;
      response.end();
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    onTestFinished(() => void server.close().closeAllConnections());
    const base = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    const { start } = namedAgents();
    // The hub requests no service URL, so every request for `/login` comes from an outbound agent.
    const service = ['--service-url', `${base}/login`, '--service-check-url', `${base}/health`];
    const hub = await start('hub', [...service, '--check-last-known=false']);
    const flags = ['--outbound', '--join', hub.gossip];

    const guarded = await Promise.all([
      start('plain', flags),
      start('copied', flags, { env: { [DEMO_VARIABLE]: String(process.ppid) } }),
    ]);
    await Promise.all(guarded.map(untilListed));
    await Promise.all(guarded.map(async (agent) => agent.handshakes(15)));
    expect(requests).toBe(0);

    await untilListed(await start('demo', flags, { env: { [DEMO_VARIABLE]: String(process.pid) } }));
    await eventually({ what: 'the URL is requested', read: () => requests, until: (count) => count > 0 });
  },
  3 * START_MS,
);

// @module-tag alone
import { readFileSync } from 'node:fs';
import { createServer, get } from 'node:http';
import { connect, type Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import { setTimeout as delay } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { responseOf } from '../../helpers/general/http-messages.ts';
import { HANG_MS } from '../../helpers/general/patience.ts';
import { bearer, startWithReaders, TOKENS } from '../../helpers/http/readers-port.ts';
import { MEMBERLIST } from '../../helpers/node/agent-process.ts';
import { agentsOf } from '../../helpers/node/agents.ts';
import { listen } from '../../helpers/node/api-monitor.ts';

const CONNECTIONS = 2_000;
const MAX_REQUESTS = 200_000;
/** The container's limit is 512 MiB, and includes the supervisor and the data folder. */
const MAX_AGENT_MIB = 400;

const head = (query: string, accept: string, token = TOKENS.apps): string =>
  `GET ${MEMBERLIST}?${query} HTTP/1.1\r\nHost: a\r\nAccept: ${accept}\r\nAuthorization: Bearer ${token}\r\n\r\n`;

/** Opens connections that ask for uncached pages, watch, have a wrong token or stay silent. Returns what stops it. */
function flood(port: number): () => void {
  const sockets = new Set<Socket>();
  let left = MAX_REQUESTS;
  const page = (): string => head(`q=${left}`, 'text/html');
  const kinds = [page, page, () => head('watch=true', '*/*'), () => head('', '*/*', 'wrong'), () => ''];
  const open = (request: () => string): void => {
    if (left <= 0) return;
    const socket = connect(port, '127.0.0.1').on('error', () => undefined);
    const send = (): void => {
      left -= 1;
      if (left > 0) socket.write(request());
    };
    sockets.add(socket);
    socket.on('data', (chunk) => {
      if (chunk.includes('content-length:')) setTimeout(send, 1_000);
    });
    socket.on('close', () => {
      sockets.delete(socket);
      setTimeout(() => open(request), 1_000);
    });
    send();
  };
  while (sockets.size < CONNECTIONS) for (const kind of kinds) open(kind);
  return () => {
    left = 0;
    for (const socket of sockets) socket.destroy();
  };
}

test("readers' port: a flood harms neither the member nor another token at its address", async (context) => {
  const agents = agentsOf(context);
  const server = await listen(createServer((_, response) => response.end()));
  const flags = ['--service-url', server.url, '--service-check-url', server.url, '--http-rate=100'];
  const { agent, port, url } = await startWithReaders(agents, 'eu', ...flags);
  const peer = await agents.start('us', '--join', agent.gossip);
  await peer.waitFor(([eu]) => eu?.service?.status === 'READY', HANG_MS, 'the service');
  const ask = async (query: string) =>
    responseOf(get(`${url}${MEMBERLIST}?${query}`, { agent: false, headers: bearer(TOKENS.people) }));
  const watch = (await ask('watch=true')).resume();

  context.onTestFinished(flood(port));
  for (let round = 0; round < 3; round += 1) {
    await delay(1_000);
    const askedAt = performance.now();
    const [list, events] = await Promise.all([ask(`labelSelector=!a${round}`), ask('watch=true')]);
    expect(await text(list)).toContain('"id":"eu"');
    await context.annotate(`response after ${Math.round(performance.now() - askedAt)} ms`);
    let received = '';
    for await (const chunk of events) {
      received += String(chunk);
      if (received.includes('SYNCED')) break;
    }
    expect(received).toContain('SYNCED');
    expect((await peer.memberlist())[0]).toMatchObject({ peerState: 'HEALTHY', service: { status: 'READY' } });
    expect((await agent.get('/readyz')).status).toBe(200);
  }
  expect(watch.destroyed).toBe(false);
  expect(agent.logged('HTTP_CONNECTION_CLOSED').map(({ reason }) => reason)).toContain('too_many_connections');
  expect(peer.statesOf('eu')).toEqual(['HEALTHY']);
  const peakMiB = Number(/VmHWM:\s*(\d+)/.exec(readFileSync(`/proc/${agent.pid}/status`, 'utf8'))?.[1]) / 1_024;
  await context.annotate(`peak memory: ${Math.round(peakMiB)} MiB`);
  expect(peakMiB).toBeLessThan(MAX_AGENT_MIB);
});

import { writeFile } from 'node:fs/promises';
import { createServer as createHttpServer, type RequestListener } from 'node:http';
import { createServer as createHttpsServer } from 'node:https';
import { createServer as createTcpServer } from 'node:net';
import { join } from 'node:path';
import { pino } from 'pino';
import { describe, expect, onTestFinished, test } from 'vitest';
import { isCertificates } from '../../../src/base/metadata.ts';
import { openAuthority } from '../../../src/checks/probes/api-server/open.ts';
import { createMetrics } from '../../../src/metrics/metrics.ts';
import { HANG_MS } from '../../helpers/general/patience.ts';
import type { AgentProcess } from '../../helpers/node/agent-process.ts';
import { agentsOf } from '../../helpers/node/agents.ts';
import { CHECKED_MS, listen, monitor } from '../../helpers/node/api-monitor.ts';
import { selfSigned } from '../../helpers/platform/certificates.ts';

const answering =
  (status: number): RequestListener =>
  ({ url }, response) =>
    void response.writeHead(url === '/readyz' ? status : 404).end('ok');

/** Since when an agent reports its own API server as UNREACHABLE. */
async function unreachableSince(agent: AgentProcess): Promise<string | undefined> {
  await agent.waitFor(([own]) => own?.apiServer.status === 'UNREACHABLE', CHECKED_MS, 'its API server');
  return (await agent.memberlist())[0]?.apiServer.since;
}

describe('health of the API server', () => {
  test.for([
    [200, 'READY', ''],
    [500, 'NOT_READY', 'the health check returned 500'],
    [302, 'NOT_READY', 'the health check returned 302'],
  ] as const)('an answer with status %i is %s', async ([code, status, message]) => {
    const { url } = await listen(createHttpServer(answering(code)));
    expect(await monitor(`${url}/`)(status)).toMatchObject({ apiServer: { status, message } });
  });

  test('an API server that stops is UNREACHABLE, and READY when it is back', async () => {
    const first = await listen(createHttpServer(answering(200)));
    const becomes = monitor(first.url);
    await becomes('READY');
    first.stop();
    expect(await becomes('UNREACHABLE')).toMatchObject({ apiServer: { message: 'connection refused' } });
    await listen(createHttpServer(answering(200)), 'http', first.port);
    await becomes('READY');
  });

  test('an answer that switches protocols does not stop the checks', async () => {
    const server = createTcpServer((socket) => {
      socket
        .on('error', () => undefined)
        .end('HTTP/1.1 101 Switching Protocols\r\nupgrade: x\r\nconnection: upgrade\r\n\r\n');
    });
    const odd = await listen(server);
    const becomes = monitor(odd.url);
    await becomes('UNREACHABLE');
    odd.stop();
    await listen(createHttpServer(answering(200)), 'http', odd.port);
    await becomes('READY');
  });

  test('the message has no codes of Node.js if an API server does not use TLS or HTTP', async () => {
    const { port, url } = await listen(createTcpServer((socket) => socket.on('error', () => undefined).end('no HTTP')));
    expect(await monitor(url)('UNREACHABLE')).toMatchObject({
      apiServer: { message: 'its response is not valid HTTP' },
    });
    expect(await monitor(`https://127.0.0.1:${port}`)('UNREACHABLE')).toMatchObject({
      apiServer: { message: 'the TLS handshake failed; it may serve plain HTTP' },
    });
  });

  test('one that answers only inside the cluster is UNREACHABLE, and the message says so', async () => {
    const inside = await listen(createHttpServer(answering(200)));
    const gone = await listen(createHttpServer());
    gone.stop();
    const becomes = monitor(gone.url, { insideUrl: `${inside.url}/readyz` });
    expect((await becomes('UNREACHABLE')).apiServer?.message).toMatch(/^responds inside the cluster, but not /);
  });

  test('a certificate of an unknown authority is UNREACHABLE, and with the authority READY', async (context) => {
    const { cert, key } = await selfSigned('api');
    const { url } = await listen(createHttpsServer({ cert, key }, answering(200)), 'https');
    expect(await monitor(url)('UNREACHABLE')).toMatchObject({
      apiServer: { message: 'its certificate is signed by an unknown authority: see --api-ca-file' },
    });
    const file = join(await agentsOf(context).directory(), 'ca.crt');
    // In one line, which OpenSSL accepts too.
    const body = cert.replaceAll(/-----.*-----|\s/g, '');
    await writeFile(file, `# of the cluster\n-----BEGIN CERTIFICATE-----\r\n${body}\r\n-----END CERTIFICATE-----\r\n`);
    const authority = await openAuthority(file, pino({ level: 'silent' }), createMetrics({ version: '0.0.0' }));
    onTestFinished(() => authority?.close());
    const { certificateAuthority } = await monitor(url, { authority: () => authority?.current })('READY');
    expect(certificateAuthority).toBe(authority?.current);
    expect(isCertificates(certificateAuthority ?? '')).toBe(true);
    expect(certificateAuthority).toMatch(/^-----BEGIN CERTIFICATE-----\n[^]*\n-----END CERTIFICATE-----\n$/);
  });

  test('the time since when it is UNREACHABLE survives a restart of the agent', async (context) => {
    const agents = agentsOf(context);
    const { url } = await listen(createTcpServer((socket) => socket.destroy()));
    const flags = ['--api-endpoint', url, '--data-dir', await agents.directory()];
    const first = await agents.start('a', ...flags);
    const since = await unreachableSince(first);
    first.kill('SIGTERM');
    await first.exited;
    expect(since).toBeDefined();
    expect(await unreachableSince(await agents.start('a', ...flags))).toBe(since);
  });

  test('an agent publishes it to the others, with its version of Muster', async (context) => {
    const { url } = await listen(createHttpServer(answering(500)));
    const agents = agentsOf(context);
    const first = await agents.start('a', '--api-endpoint', url);
    const second = await agents.start('b', '--join', first.gossip);
    await second.waitFor(
      (members) => members.some(({ id, apiServer }) => id === 'a' && apiServer.status === 'NOT_READY'),
      CHECKED_MS,
      'the API server of a',
    );
    const [a, b] = await second.memberlist();
    expect(a).toMatchObject({ state: { musterVersion: expect.stringMatching(/^\d+\.\d+\.\d+/) } });
    expect(b).toMatchObject({ apiServer: { status: 'UNKNOWN' } });
    await expect
      .poll(() => first.logged('API_SERVER_FAILING'), { timeout: HANG_MS })
      .toMatchObject([{ problem: 'the health check returned 500' }]);
  });
});

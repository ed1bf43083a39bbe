import { mkdir, writeFile } from 'node:fs/promises';
import { createServer as createHttpServer, type RequestListener } from 'node:http';
import { createServer as createHttpsServer } from 'node:https';
import { join } from 'node:path';
import { beforeAll, describe, expect, onTestFinished, type TestContext, test } from 'vitest';
import { isApiMessage } from '../../../src/base/metadata.ts';
import { HANG_MS } from '../../helpers/general/patience.ts';
import { runMuster } from '../../helpers/general/program.ts';
import { Agents, agentsOf } from '../../helpers/node/agents.ts';
import { CHECKED_MS, listen, monitor } from '../../helpers/node/api-monitor.ts';
import { type Issued, selfSigned } from '../../helpers/platform/certificates.ts';

const TOKEN = 'token-of-the-test';
const BEARER = `Bearer ${TOKEN}`;

let certificate: Issued;
const authority = (): string => `${certificate.cert.trimEnd()}\n`;

beforeAll(async () => {
  certificate = await selfSigned('api');
});

type Answer = (authorization: string | undefined) => number;

const needsToken: Answer = (authorization) => (authorization === BEARER ? 200 : 401);

/** Starts a server that records the `Authorization` headers of its requests. */
async function serve(answer: Answer, { scheme = 'https', location = '/' } = {}) {
  const seen = new Set<string | undefined>();
  const respond: RequestListener = ({ headers: { authorization } }, response) => {
    seen.add(authorization);
    response.writeHead(answer(authorization), { location }).end();
  };
  const server = scheme === 'https' ? createHttpsServer(certificate, respond) : createHttpServer(respond);
  return { ...(await listen(server, scheme)), seen };
}

/** The path of a file in a new folder. Without `content` the file does not exist. */
async function fileWith(context: TestContext, content?: string): Promise<string> {
  const file = join(await agentsOf(context).directory(), 'file');
  if (content !== undefined) await writeFile(file, content);
  return file;
}

/** The message of a monitor once it is UNKNOWN. */
async function unknownMessage(becomes: ReturnType<typeof monitor>): Promise<string> {
  const { apiServer, apiServerUnknown = '' } = await becomes('UNKNOWN');
  expect(apiServer).toBeUndefined();
  expect(apiServerUnknown).toSatisfy(isApiMessage);
  expect(apiServerUnknown).not.toContain(TOKEN);
  return apiServerUnknown;
}

describe('an API server without anonymous access', () => {
  test.for([401, 403])('is UNKNOWN if it answers %i, and its certificate authority is published', async (status) => {
    const becomes = monitor((await serve(() => status)).url, { authority });
    expect(await unknownMessage(becomes)).toBe(
      `the health check returned ${status} without a token; set --api-token-file to the token of a service account without bindings`,
    );
    expect(await becomes('UNKNOWN')).toMatchObject({ certificateAuthority: authority() });
  });

  test.for([
    ['is missing', undefined, 'does not exist yet'],
    ['is empty', '\n', 'is still empty'],
    ['has two lines', `${TOKEN}\n${TOKEN}`, 'must contain one token'],
    ['is not ASCII', `${TOKEN}€`, 'must contain one token'],
    ['is too long', 'x'.repeat(20_000), 'must contain one token'],
    ['has another token', 'other', '401 to the token of --api-token-file; replace it'],
  ] as const)('is UNKNOWN while the token file %s, and then READY', async ([, content, message], context) => {
    const tokenFile = await fileWith(context, content);
    const becomes = monitor((await serve(needsToken)).url, { authority, tokenFile });
    expect(await unknownMessage(becomes)).toContain(message);
    await writeFile(tokenFile, `${TOKEN}\n`);
    expect(await becomes('READY')).not.toHaveProperty('apiServerUnknown');
  });

  test('is UNKNOWN if the token file is a folder', async (context) => {
    const tokenFile = await fileWith(context);
    await mkdir(tokenFile);
    const becomes = monitor((await serve(needsToken)).url, { authority, tokenFile });
    expect(await unknownMessage(becomes)).toContain('--api-token-file cannot be read');
  });

  test('is UNKNOWN if the account of the token may not read /readyz', async (context) => {
    const { url } = await serve((authorization) => (authorization === BEARER ? 403 : 401));
    const becomes = monitor(url, { authority, tokenFile: await fileWith(context, TOKEN) });
    expect(await unknownMessage(becomes)).toContain('403 to the token of --api-token-file; allow its account');
  });

  test('behind a proxy that refuses the token has the status that is found inside', async (context) => {
    let status = 200;
    const proxy = await serve(() => 401);
    const inside = await serve((authorization) => (authorization === BEARER ? status : 401));
    const tokenFile = await fileWith(context, TOKEN);
    const becomes = monitor(proxy.url, { authority, tokenFile, insideUrl: `${inside.url}/readyz` });
    await becomes('READY');
    status = 500;
    await becomes('NOT_READY');
    status = 200;
    proxy.stop();
    await becomes('UNREACHABLE');
  });
});

describe('an API server with anonymous access', () => {
  test.for([undefined, 'other'])('is READY although the token is %s', async (content, context) => {
    const { url } = await serve((authorization) => (authorization === undefined ? 200 : 401));
    const becomes = monitor(url, { authority, tokenFile: await fileWith(context, content) });
    expect(await becomes('READY')).toMatchObject({ apiServer: { message: '' } });
  });
});

describe('the token', () => {
  test('is not sent without TLS', async (context) => {
    const [published, inside] = [
      await serve(needsToken, { scheme: 'http' }),
      await serve(needsToken, { scheme: 'http' }),
    ];
    const becomes = monitor(published.url, { tokenFile: await fileWith(context, TOKEN), insideUrl: inside.url });
    expect(await unknownMessage(becomes)).toContain('only with an https:// address');
    expect([...published.seen, ...inside.seen]).toEqual([undefined, undefined]);
  });

  test('is not sent after a redirect', async (context) => {
    const target = await serve(needsToken);
    const { url } = await serve(() => 307, { location: `${target.url}/readyz` });
    await monitor(url, { authority, tokenFile: await fileWith(context, TOKEN) })('NOT_READY');
    expect([...target.seen]).toEqual([]);
  });

  test('is not sent to an unverified server, even with NODE_TLS_REJECT_UNAUTHORIZED=0', async (context) => {
    const { url, seen } = await serve(needsToken);
    const agents = new Agents({ NODE_TLS_REJECT_UNAUTHORIZED: '0' });
    onTestFinished(async () => agents.dispose());
    const agent = await agents.start('a', '--api-endpoint', url, '--api-token-file', await fileWith(context, TOKEN));
    await agent.waitFor(([own]) => own?.apiServer.status !== 'UNKNOWN', CHECKED_MS, 'the first check');
    expect([...seen]).toEqual([]);
  });

  test('is sent to the endpoint of a reloaded configuration, not to one set over HTTP, and is not logged', {
    timeout: 3 * CHECKED_MS,
  }, async (context) => {
    const [first, written, reloaded] = [await serve(needsToken), await serve(needsToken), await serve(needsToken)];
    const files = { apiTokenFile: await fileWith(context, TOKEN), apiCaFile: await fileWith(context, authority()) };
    const settings = (apiEndpoint: string): string => JSON.stringify({ cluster: { apiEndpoint, ...files } });
    const config = await fileWith(context, settings(first.url));
    const agent = await agentsOf(context).start('a', '--config', config, '--log-level', 'debug');
    await agent.waitFor(([own]) => own?.apiServer.status === 'READY', CHECKED_MS, 'the first endpoint');

    await agent.send('PATCH', '/api/v1alpha1/local/metadata', { apiEndpoint: written.url });
    await agent.waitFor(
      ([own]) => own?.apiServer.message?.includes('only to configured addresses') === true,
      CHECKED_MS,
      'the written endpoint',
    );

    await writeFile(config, settings(reloaded.url));
    agent.kill('SIGHUP');
    await agent.waitFor(([own]) => own?.apiServer.status === 'READY', CHECKED_MS, 'the reloaded endpoint');
    expect([first, written, reloaded].map(({ seen }) => Array.from(seen))).toEqual([[BEARER], [undefined], [BEARER]]);
    await expect
      .poll(() => agent.logged('API_SERVER_UNKNOWN'), { timeout: HANG_MS })
      .toMatchObject([{ level: 'warn', endpoint: written.url }]);
    expect(JSON.stringify([agent.log, agent.other])).not.toContain(TOKEN);
  });
});

test('a cluster whose API server is UNKNOWN is not shown as down, and stays in all lists', async (context) => {
  const { url } = await serve(needsToken);
  const agents = agentsOf(context);
  const edge = await agents.start('edge', '--api-endpoint', url, '--api-ca-file', await fileWith(context, authority()));
  const peer = await agents.start('peer', '--join', edge.gossip);
  await peer.waitFor(([first]) => first?.apiServer.message !== undefined, CHECKED_MS, 'the message of edge');
  const muster = async (http: string, ...args: readonly string[]) =>
    runMuster(args, {
      env: {
        MUSTER_HTTP: `http://${http}`,
        MUSTER_MESH: agents.mesh,
        MUSTER_NODE_ID: 'edge',
        MUSTER_GOSSIP_ADVERTISE: edge.gossip,
      },
    });

  const metrics = await (await peer.get('/metrics')).text();
  expect(metrics).toContain('muster_member_up{member="edge"} 1');
  expect(metrics).not.toContain('muster_cluster_api_ready{');
  expect(await (await peer.get('/api/v1alpha1/sd/prometheus')).json()).toMatchObject([
    { targets: [new URL(url).host] },
  ]);
  expect(await (await peer.get('/members/edge', { accept: 'text/html' })).text()).toContain('set --api-token-file');
  expect(await muster(peer.http, 'wait', '--for', 'healthy=2')).toMatchObject({ code: 0 });
  expect(await muster(edge.http, 'doctor')).toMatchObject({
    code: 0,
    stdout: expect.stringMatching(/^warning +API server .* set --api-token-file/m),
  });
});

/** The HTTP client and real proxies. Only these resolve the names below `.test`. */
import { createServer, type RequestListener } from 'node:http';
import { createServer as createHttpsServer } from 'node:https';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { addressOf } from '../../../src/platform/net/address.ts';
import { failureReason } from '../../../src/platform/net/failure-reason.ts';
import { sendRequest } from '../../../src/platform/net/http-client.ts';
import { JsonClient } from '../../../src/platform/net/json-client.ts';
import { closedAddress } from '../../helpers/general/ports.ts';
import { type Issued, makeCertificate } from '../../helpers/platform/certificates.ts';
import { type ForwardProxy, startForwardProxy } from '../../helpers/platform/forward-proxy.ts';
import { useProxyVariables } from '../../helpers/platform/proxy-variables.ts';
import { listen } from '../../helpers/sign-in/auth-servers.ts';

const names = ['eu.test'];
const credentials = { user: 'ana', password: 'hunter2' };

let issued: Issued;
let proxies: Readonly<Record<'http' | 'socks5' | 'only443', ForwardProxy>>;

beforeAll(async () => {
  issued = await makeCertificate({ names: [{ type: 2, value: 'eu.test' }] });
  proxies = {
    http: await startForwardProxy({ names, credentials }),
    socks5: await startForwardProxy({
      kind: 'socks5',
      names,
      credentials: { user: 'CORP\\ana', password: 'p@:/#%ä ss' },
    }),
    only443: await startForwardProxy({ names, credentials, ports: [443] }),
  };
});
afterAll(async () => {
  for (const proxy of Object.values(proxies)) await proxy.stop();
});

const echo: RequestListener = ({ method, url, headers }, response) =>
  response.end(JSON.stringify({ method, url, host: headers.host, leaked: headers['proxy-authorization'] ?? null }));

async function site(scheme: string): Promise<URL> {
  const address = await listen(scheme === 'http' ? createServer(echo) : createHttpsServer(issued, echo));
  return new URL(`${scheme}://${address.replace('127.0.0.1', 'eu.test')}`);
}

function clientOf(server: URL, proxyUrl?: string): JsonClient {
  const ended = new AbortController();
  onTestFinished(() => ended.abort());
  const proxy = proxyUrl === undefined ? undefined : { url: proxyUrl };
  return new JsonClient({ server, tls: { ca: issued.cert }, proxy }, ended.signal);
}

const reasonFor = async (url: URL) =>
  sendRequest(url, { maxBytes: 0, timeoutMs: 60_000 }).catch((error: unknown) => failureReason(error, url.href));

describe.each([
  ['http', 'https'],
  ['only443', 'http'],
  ['socks5', 'https'],
  ['socks5', 'http'],
] as const)('the proxy %s and an %s URL', (kind, scheme) => {
  const variable = `${scheme}_proxy`;

  it('carries requests, and its credentials do not reach the server', async () => {
    useProxyVariables({ [variable]: proxies[kind].url });
    const url = await site(scheme);
    const client = clientOf(url);
    for (const method of ['GET', 'POST'] as const) {
      expect(await client.send({ method, path: '/a?b=c', ...(method === 'POST' && { body: {} }) })).toEqual({
        ok: true,
        value: { status: 200, asOf: expect.any(Number), body: { method, url: '/a?b=c', host: url.host, leaked: null } },
      });
    }
  });

  it('asks for credentials that are missing or wrong', async () => {
    const url = await site(scheme);
    const { address } = proxies[kind];
    const prefix = kind === 'socks5' ? 'socks5h://' : '';
    useProxyVariables({ [variable]: prefix + address });
    expect(await reasonFor(url)).toMatch(/returned (?:407 |"authentication required").*put USER:PASSWORD@ before/);
    useProxyVariables({ [variable]: `${prefix}ana:wrong@${address}` });
    expect(await reasonFor(url)).toMatch(/^(?!.*ana:wrong).*check the user and password/);
  });

  it('says that it does not reach a server', async () => {
    useProxyVariables({ [variable]: proxies[kind].url });
    const { port } = addressOf(new URL(`http://${await closedAddress()}`));
    expect(await reasonFor(new URL(`${scheme}://eu.test:${port}`))).toContain(
      `for eu.test:${port}; check that the server runs and that the proxy can reach it, or add eu.test to NO_PROXY`,
    );
  });
});

it("a proxy's 403 names the proxy, the target and the remedy", async () => {
  useProxyVariables({ HTTPS_PROXY: proxies.only443.url });
  const url = await site('https');
  expect(await reasonFor(url)).toBe(
    `the proxy http://${proxies.only443.address} (HTTPS_PROXY) returned 403 Access violation for ${url.host}; ask its operator to allow this host and port, or add eu.test to NO_PROXY`,
  );
});

it('proxy-url replaces the variables, and its tunnel serves many requests', async () => {
  useProxyVariables({ HTTPS_PROXY: proxies.only443.url, NO_PROXY: '*' });
  const url = await site('https');
  const client = clientOf(url, proxies.http.url);
  for (const path of ['/a', '/b', '/c']) expect(await client.send({ method: 'GET', path })).toMatchObject({ ok: true });
  expect((await proxies.http.log()).split(`CONNECT ${url.host} `)).toHaveLength(2);
});

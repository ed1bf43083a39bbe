import { createServer as createHttpServer } from 'node:http';
import { connect, createServer, type LookupFunction, type Server } from 'node:net';
import { text } from 'node:stream/consumers';
import { createServer as createTlsServer } from 'node:tls';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { addressOf, dialUrl } from '../../../../src/platform/net/dial.ts';
import { enableDirectFallback, FALLBACK_MS, type ProxyTrouble } from '../../../../src/platform/net/direct-fallback.ts';
import { failureReason } from '../../../../src/platform/net/failure-reason.ts';
import { sendRequest } from '../../../../src/platform/net/http-client.ts';
import { JsonClient } from '../../../../src/platform/net/json-client.ts';
import { memberlistOf } from '../../../../src/sign-in/gateway/agent.ts';
import { closedAddress } from '../../../helpers/general/ports.ts';
import { makeCa, selfSigned } from '../../../helpers/platform/certificates.ts';
import { useProxyVariables } from '../../../helpers/platform/proxy-variables.ts';
import { listen } from '../../../helpers/sign-in/auth-servers.ts';

const LIMITS = { maxBytes: 100, timeoutMs: 60_000 };
const toLoopback: LookupFunction = (_name, _options, found) => found(null, [{ address: '127.0.0.1', family: 4 }]);

async function start(server: Server): Promise<string> {
  return listen(server.on('connection', (socket) => socket.on('error', () => undefined)));
}

/** A server that sends this after the first bytes of a client, and closes. */
const answering = async (answer: string | Buffer) =>
  start(createServer((socket) => socket.once('data', () => socket.end(answer))));

async function problemOf(url: string, options: { tls?: { ca: string } } = {}, timeoutMs?: number) {
  const ended = new AbortController();
  onTestFinished(() => ended.abort());
  const client = new JsonClient({ server: new URL(url), ...options }, ended.signal, timeoutMs);
  const answer = await client.send({ method: 'GET', path: '/' });
  if (answer.ok) return undefined;
  const { respondent, status, message, retryAfter } = answer.error;
  return { respondent, status, message, retryAfter };
}

describe.each(['https', 'http'])('a proxy that fails for an %s URL', (scheme) => {
  const variable = `${scheme.toUpperCase()}_PROXY`;
  const url = `${scheme}://eu.test:8443`;

  it.each([
    ['403 Forbidden', 'ask its operator to allow this host and port, or add eu.test to NO_PROXY'],
    ['407 Who', 'check the user and password in its URL (NTLM and Kerberos are not supported)'],
    ['502 Bad Gateway', 'check that the server runs and that the proxy can reach it, or add eu.test to NO_PROXY'],
    ['503 Unavailable', 'check that the server runs and that the proxy can reach it, or add eu.test to NO_PROXY'],
  ])("is named with %s, which does not count as the server's status", async (status, remedy) => {
    const proxy = await answering(`HTTP/1.1 ${status}\r\nContent-Type: text/html\r\n\r\n`);
    useProxyVariables({ [variable]: `ana:hunter2@${proxy}` });
    expect(await problemOf(url)).toEqual({
      message: `${url} cannot be reached: the proxy http://${proxy} (${variable}) returned ${status} for eu.test:8443; ${remedy}`,
    });
  });

  it.each([
    ['http', 'SSH-2.0-OpenSSH\r\n', 'its response is not valid HTTP'],
    ['socks5', 'HTTP/1.1 400 Bad Request\r\n\r\n', 'its response is not SOCKS5'],
    ['socks5', '', 'it closed the connection'],
    ['socks5', '\u0005', 'it closed the connection'],
  ])('is named if it is no %s proxy and sends %j', async (kind, answer, reason) => {
    useProxyVariables({ [variable]: `${kind}://${await answering(answer)}` });
    expect((await problemOf(url))?.message).toContain(
      `(${variable}) cannot be used for eu.test:8443: ${reason}; check that it is a proxy of this scheme`,
    );
  });

  it('is named if it is down', async () => {
    useProxyVariables({ [variable]: await closedAddress() });
    expect((await problemOf(url))?.message).toContain(
      `(${variable}) cannot be used for eu.test:8443: connection refused`,
    );
  });

  it('is named if it is silent', async () => {
    const proxy = await start(createServer());
    useProxyVariables({ [variable]: proxy });
    expect((await problemOf(url, {}, 20))?.message).toContain(
      `timed out after 0.02 s through the proxy http://${proxy}`,
    );
  });
});

it('ends an endless response of a proxy', async () => {
  useProxyVariables({ HTTPS_PROXY: await answering(`HTTP/1.1 200 OK\r\n${'A: b\r\n'.repeat(4_000)}\r\n`) });
  expect((await problemOf('https://eu.test'))?.message).toContain('its response is not valid HTTP');
});

it("passes on the server's own error through a proxy for plain HTTP", async () => {
  const refusal = 'HTTP/1.1 403 Forbidden\r\nContent-Type: application/json\r\n\r\n{"message":"not you"}';
  useProxyVariables({ HTTP_PROXY: await answering(refusal) });
  expect(await problemOf('http://eu.test')).toEqual({
    respondent: 'server',
    status: 403,
    message: 'http://eu.test returned 403: not you',
  });
});

it("says that a proxy may inspect TLS if the certificate is not from the mesh's CA", async () => {
  const inspector = addressOf(new URL(`http://${await start(createTlsServer(await selfSigned('inspector')))}`));
  const proxy = createHttpServer().on('connect', (_request, client) => {
    client.write('HTTP/1.1 200 OK\r\n\r\n');
    client.pipe(connect(inspector).on('error', () => undefined)).pipe(client);
  });
  useProxyVariables({ HTTPS_PROXY: await start(proxy) });
  const problem = await problemOf('https://eu.test', { tls: { ca: (await makeCa()).cert } });
  expect(problem?.message).toMatch(/not from the given certificate authority; or .*\(HTTPS_PROXY\) may inspect TLS/);
});

it('names a load balancer as the possible cause of a closed TLS handshake, and of a bare 503', async () => {
  expect((await problemOf(`https://${await answering('')}`))?.message).toContain('a load balancer does so');
  const unavailable = await answering('HTTP/1.1 503 Unavailable\r\nRetry-After: 3\r\n\r\n');
  expect(await problemOf(`http://${unavailable}`)).toMatchObject({
    message: expect.stringContaining('a load balancer or ingress does not reach it'),
    retryAfter: '3',
  });
});

it.each([
  ['IPv4', [1, 10, 0, 0, 1]],
  ['IPv6', [4, ...Buffer.alloc(16)]],
  ['a name', [3, 2, 97, 98]],
])('keeps the bytes that follow a SOCKS5 reply with %s', async (_what, bound) => {
  const replies = Buffer.from([5, 0, 5, 0, 0, ...bound, 0, 1, ...Buffer.from('early')]);
  const proxy = createServer({ allowHalfOpen: true }, (socket) => socket.resume().end(replies));
  useProxyVariables({ HTTP_PROXY: `socks5://${await start(proxy)}` });
  expect(await text(await dialUrl(new URL('http://eu.test')))).toBe('early');
});

function asServer(): readonly ProxyTrouble[] {
  const troubles: ProxyTrouble[] = [];
  onTestFinished(enableDirectFallback((trouble) => troubles.push(trouble)));
  return troubles;
}

async function site(): Promise<URL> {
  const address = await start(createHttpServer((_request, response) => response.end('direct')));
  return new URL(`http://${address.replace('127.0.0.1', 'eu.test')}`);
}

const get = async (url: URL, method = 'GET') =>
  sendRequest(url, { ...LIMITS, method }, { lookup: toLoopback }).then(
    ({ body }) => String(body),
    (error: unknown) => failureReason(error, url.href),
  );

describe('a server with an injected proxy variable', () => {
  it.each([
    ['refuses', async () => answering('HTTP/1.1 407 Who\r\n\r\n'), 'returned 407'],
    ['is down', async () => `socks5://${await closedAddress()}`, 'connection refused'],
    ['is not valid', async () => 'ftp://proxy.test', 'HTTP_PROXY must begin with'],
  ])('connects directly and warns once if the proxy %s, which a command does not', async (_how, proxy, reason) => {
    useProxyVariables({ HTTP_PROXY: await proxy() });
    const url = await site();
    expect(await get(url)).toContain(reason);
    const troubles = asServer();
    expect([await get(url), await get(url)]).toEqual(['direct', 'direct']);
    expect(troubles).toEqual([{ server: url.host, reason: expect.stringContaining(reason), isBypassed: true }]);
  });

  it('connects directly if the proxy is silent, and closes the connection to it', async () => {
    const silent = createServer((socket) => socket.resume());
    useProxyVariables({ HTTP_PROXY: await start(silent) });
    const [url, troubles] = [await site(), asServer()];
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
    onTestFinished(() => void vi.useRealTimers());
    const closed = new Promise((resolve) => {
      silent.on('connection', (socket) =>
        socket.on('close', resolve).on('data', () => vi.advanceTimersByTime(FALLBACK_MS)),
      );
    });
    expect(await get(url)).toBe('direct');
    await closed;
    expect(troubles).toMatchObject([{ reason: expect.stringContaining('does not connect within 1.5 s') }]);
  });

  it('does not connect directly if the proxy works, and does not repeat a forwarded POST', async () => {
    const [url, troubles] = [await site(), asServer()];
    useProxyVariables({ HTTP_PROXY: await answering('HTTP/1.1 200 OK\r\n\r\nproxied') });
    expect(await get(url)).toBe('proxied');
    useProxyVariables({ HTTP_PROXY: await answering('HTTP/1.1 502 Bad\r\nContent-Type: text/html\r\n\r\n') });
    expect(await get(url, 'POST')).toContain('returned 502');
    expect(troubles).toEqual([]);
  });

  it('reports the failure of the proxy if a direct connection fails too', async () => {
    useProxyVariables({ HTTPS_PROXY: await answering('HTTP/1.1 403 Forbidden\r\n\r\n') });
    const troubles = asServer();
    const url = new URL(`https://${(await closedAddress()).replace('127.0.0.1', 'eu.test')}`);
    expect(await get(url)).toContain('returned 403');
    expect(troubles).toMatchObject([{ isBypassed: false }]);
  });

  it('never asks the proxy for the agent beside the auth server', async () => {
    useProxyVariables({ HTTP_PROXY: await answering('HTTP/1.1 200 OK\r\n\r\n[]') });
    const ended = new AbortController();
    onTestFinished(() => ended.abort());
    // A name that is too long for DNS fails without a query.
    const agent = { url: `http://${'a'.repeat(64)}.test` };
    await expect(memberlistOf(agent, ended.signal)()).rejects.toThrow('no memberlist');
  });

  it('like a command, connects directly if the proxy of ALL_PROXY fails, because kubectl ignores it', async () => {
    useProxyVariables({ ALL_PROXY: `socks5://${await closedAddress()}` });
    expect(await get(await site())).toBe('direct');
  });
});

import dns from 'node:dns';
import { createServer } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import { createServer as createTcpServer, Socket } from 'node:net';
import { afterEach, expect, onTestFinished, test, vi } from 'vitest';
import { probeUrl } from '../../../src/platform/net/url-probe.ts';
import { listen } from '../../helpers/node/api-monitor.ts';
import { makeCa, makeNodeCertificate } from '../../helpers/platform/certificates.ts';
import { useProxyVariables } from '../../helpers/platform/proxy-variables.ts';

const outcomeOf = async (url: string, ownAddress = '127.0.0.1:7946') =>
  (await probeUrl(url, ownAddress, 2_000)).outcome;
const peerOutcome = async () => outcomeOf('https://peer.test', 'eu.test:7946');
const resolveTo = (address: string) => vi.spyOn(dns.promises, 'lookup').mockResolvedValue([{ address }] as never);
/** Other names do not exist, and the name server never replies for an empty address. */
const resolveNames = (addresses: Record<string, string>) =>
  vi.spyOn(dns.promises, 'lookup').mockImplementation((async (name: string) => {
    if (addresses[name] === undefined) throw Object.assign(new Error(name), { code: 'ENOTFOUND' });
    if (addresses[name] === '') await new Promise((resolve) => onTestFinished(() => resolve(undefined)));
    return [{ address: addresses[name], family: 4 }];
  }) as never);

afterEach(() => void vi.restoreAllMocks());

test('URL check: errors of gateways and of servers differ; it sends no credentials and follows no redirect', async () => {
  const seen = new Set<string>();
  const { url, stop } = await listen(
    createServer(({ method, url: path = '', headers }, response) => {
      seen.add(`${method} ${headers.authorization}`);
      if (path !== '/silent') response.writeHead(Number(path.slice(1)), { location: '/503' }).end();
    }),
  );
  for (const path of [200, 302, 405, 501]) expect(await outcomeOf(`${url}/${path}`)).toBe('response');
  expect(await outcomeOf(`${url}/404`)).toBe('notFound');
  for (const path of [502, 503, 504, 520, 521, 522, 523, 530])
    expect(await outcomeOf(`${url}/${path}`)).toBe('gatewayError');
  for (const path of [500, 505, 519, 531, 599]) expect(await outcomeOf(`${url}/${path}`)).toBe('serverError');
  expect(await outcomeOf(`${url}/silent`)).toBe('timeout');
  await outcomeOf(`${url.replace('//', '//user:secret@')}/200`);
  expect([...seen]).toEqual(['HEAD undefined']);
  stop();
  expect(await outcomeOf(url)).toBe('noConnection');
});

test.each([
  { 'x-amzn-waf-action': 'challenge' },
  { 'x-amzn-waf-action': 'captcha' },
  { 'cf-mitigated': 'challenge' },
  { 'x-vercel-mitigated': 'challenge' },
])('URL check: a challenge is no failure, whatever its status: %j', async (headers) => {
  const { url } = await listen(
    createServer(({ url: path = '' }, response) => response.writeHead(Number(path.slice(1)), headers).end()),
  );
  for (const path of [202, 403, 404, 405, 429, 500, 503]) expect(await outcomeOf(`${url}/${path}`)).toBe('refusal');
});

test.each([
  [{}, 'response'],
  [{ requestCert: true }, 'refusal'],
])('URL check: a server of an unknown authority with %j gives a %s', async (options, outcome) => {
  const certificate = await makeNodeCertificate('acme', 'shop', await makeCa());
  const server = createTlsServer({ ...certificate, ...options }, (_, response) => response.end());
  expect(await outcomeOf((await listen(server, 'https')).url)).toBe(outcome);
});

test('URL check: no socket connects to a local address, whether it is in the URL or comes from DNS', async () => {
  useProxyVariables({});
  const connect = vi.spyOn(Socket.prototype, 'connect').mockImplementation(() => {
    throw new Error('no packet leaves this test');
  });
  for (const address of ['127.0.0.1', '::1', '::ffff:7f00:1', '0.0.0.0', '::', '169.254.7.7', 'fe80::1']) {
    resolveTo(address);
    for (const host of [address.includes(':') ? `[${address}]` : address, 'peer.test', 'localhost', '2130706433'])
      expect(await outcomeOf(`http://${host}`, 'eu.test:7946'), `${address} ${host}`).toBe('unknown');
  }
  expect(await outcomeOf('http://169.254.7.7')).toBe('unknown');
  expect(connect).not.toHaveBeenCalled();
  resolveTo('192.0.2.1');
  expect(await outcomeOf('http://peer.test', 'eu.test:7946')).toBe('noConnection');
  expect(connect).toHaveBeenCalledOnce();
});

test('URL check: a proxy that is down or forbids the request gives no verdict, but its 503 does', async () => {
  let status = 503;
  const { url, stop } = await listen(
    createTcpServer((socket) =>
      socket.on('error', () => undefined).once('data', () => socket.end(`HTTP/1.1 ${status} No\r\n\r\n`)),
    ),
  );
  resolveNames({ 'proxy.test': '127.0.0.1' });
  useProxyVariables({ HTTPS_PROXY: url.replace('127.0.0.1', 'proxy.test') });
  expect(await peerOutcome()).toBe('noConnection');
  for (status of [403, 520, 522, 530]) expect(await peerOutcome()).toBe('unknown');
  stop();
  expect(await peerOutcome()).toBe('unknown');
});

test('URL check: a proxy gets no request for a name with a local address, but for those that only it resolves', async () => {
  const requested: unknown[] = [];
  const proxy = createServer(({ url }, response) => response.end(String(requested.push(url))));
  proxy.on('connect', ({ url }, socket) => socket.end(String(requested.push(url))));
  const { url } = await listen(proxy);
  useProxyVariables({ HTTP_PROXY: url, HTTPS_PROXY: url });
  resolveNames({
    'loopback.test': '127.0.0.1',
    'link-local.test': '169.254.7.7',
    'public.test': '192.0.2.1',
    'silent.test': '',
  });
  for (const target of ['http://loopback.test/admin', 'https://loopback.test', 'http://link-local.test'])
    expect(await outcomeOf(target, 'eu.test:7946'), target).toBe('unknown');
  expect(requested).toEqual([]);

  const allowed = ['http://public.test/', 'http://outside.test/', 'http://silent.test/', 'http://behind-silent.test/'];
  for (const target of allowed) expect(await outcomeOf(target, 'eu.test:7946'), target).toBe('response');
  expect(requested).toEqual(allowed);
});

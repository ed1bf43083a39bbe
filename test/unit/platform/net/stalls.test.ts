import { once } from 'node:events';
import { createServer } from 'node:net';
import { createServer as createTlsServer } from 'node:tls';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { millis } from '../../../../src/base/brands.ts';
import { NOT_CONFIGURED, probe } from '../../../../src/checks/probes/api-server/probe.ts';
import { addressOf, type DialOptions, dial, withinLimits } from '../../../../src/platform/net/dial.ts';
import { sendRequest } from '../../../../src/platform/net/http-client.ts';
import { JsonClient } from '../../../../src/platform/net/json-client.ts';
import { GrpcConnection } from '../../../../src/transport/grpc/connection.ts';
import { freeze } from '../../../helpers/general/fake-time.ts';
import { selfSigned } from '../../../helpers/platform/certificates.ts';
import { listen } from '../../../helpers/sign-in/auth-servers.ts';

const LIMIT_MS = 1_000;
const expire = (): void => void vi.advanceTimersByTime(LIMIT_MS);

/** Starts a server that sends only `greeting`. The time limit runs out when it has got the first bytes after that. */
async function silentServer(scheme = 'http', greeting?: string) {
  const server = createServer((socket) => {
    socket.on('error', () => undefined);
    if (greeting === undefined) socket.once('data', expire);
    else socket.once('data', () => socket.once('data', expire).write(greeting));
  });
  const url = new URL(`${scheme}://${await listen(server)}`);
  freeze('setTimeout', 'clearTimeout', 'performance');
  return { url, address: addressOf(url) };
}

describe('a timeout names the step that has stalled', () => {
  it.each<[string, DialOptions, RegExp]>([
    ['resolving', { lookup: () => queueMicrotask(expire) }, /^DNS lookup timed out/],
    [
      'connecting',
      { onStep: ({ kind }) => kind === 'connecting' && queueMicrotask(expire) },
      /^connection timed out .*firewall/,
    ],
    ['the TLS handshake', { tls: {} }, /^connected, but the TLS handshake timed out .*MTU/],
  ])('%s', async (step, options, expected) => {
    const { address } = await silentServer();
    const host = step === 'resolving' ? 'localhost' : address.host;
    await expect(dial({ ...address, host }, { ...options, timeoutMs: LIMIT_MS })).rejects.toThrow(expected);
  });

  it.each([
    [{}, undefined, /opening the tunnel timed out .*\(the proxy/],
    [{ socks: {} }, undefined, /opening the tunnel timed out .*\(the proxy/],
    [{ target: 'eu' }, undefined, /opening the tunnel timed out .*\(the gateway/],
    [{ tls: {} }, undefined, /the TLS handshake with the proxy timed out/],
    [{}, 'HTTP/1.1 200 OK\r\n\r\n', /^connected, but the TLS handshake timed out after 1 s through the proxy \S+ \(/],
  ])('through the proxy %j, which responds %j', async (kind, greeting, expected) => {
    const { address } = await silentServer('http', greeting);
    const proxy = { address, ...kind } as DialOptions['proxy'];
    await expect(dial(address, { proxy, tls: {}, timeoutMs: LIMIT_MS })).rejects.toThrow(expected);
  });

  it.each([
    ['http', false, 'the response'],
    ['http', true, 'the response'],
    ['https', false, 'the TLS handshake'],
    ['https', true, 'the TLS handshake'],
  ])('of a request over %s, without a pool: %s', async (scheme, closesConnections, step) => {
    const { url: server } = await silentServer(scheme);
    const ended = new AbortController();
    onTestFinished(() => ended.abort());
    const client = new JsonClient({ server, closesConnections }, ended.signal, LIMIT_MS);
    expect(await client.send({ method: 'GET', path: '/' })).toMatchObject({
      error: { detail: expect.stringContaining(`connected, but ${step} timed out after 1 s (`) },
    });
  });

  it('if the limit is that of a caller', async () => {
    const { url } = await silentServer();
    const request = async (signal: AbortSignal) => sendRequest(url, { maxBytes: 0, timeoutMs: 60_000, signal });
    await expect(withinLimits({ timeoutMs: LIMIT_MS }, request)).rejects.toThrow(/the response timed out after 1 s/);
  });

  it('if the limit is a signal', async () => {
    const server = createServer();
    const url = new URL(`http://${await listen(server)}`);
    const ended = new AbortController();
    const response = sendRequest(url, { maxBytes: 0, timeoutMs: 60_000, signal: ended.signal });
    await once((await once(server, 'connection'))[0], 'data');
    ended.abort(new DOMException('as of AbortSignal.timeout', 'TimeoutError'));
    await expect(response).rejects.toThrow(/^connected, but the response timed out \(/);
  });

  it('in the published check of an API server', async () => {
    const { url } = await silentServer();
    expect(await probe(url.href, { authority: undefined, token: NOT_CONFIGURED, timeoutMs: LIMIT_MS })).toMatchObject({
      status: 'UNREACHABLE',
      message: expect.stringMatching(/^connected, but the response timed out \(/),
    });
  });

  it('of gossip, and blames neither a load balancer nor a firewall for silence after the connection', async () => {
    const { address } = await silentServer();
    const connection = new GrpcConnection(address, { connectTimeout: millis(LIMIT_MS) });
    const reply = await connection.ask('/any', Buffer.alloc(0), millis(60_000));
    expect(reply).toMatchObject({ detail: expect.stringMatching(/connected, but the response timed out .*MTU/) });
    expect(JSON.stringify(reply)).not.toMatch(/balancer|firewall/);
  });
});

it('a request through a gateway has twice the time limit, but a silent gateway only the limit itself', async () => {
  const detailAfter = async (greeting?: string): Promise<unknown> => {
    const gateway = createTlsServer(issued, (socket) => {
      socket
        .on('error', () => undefined)
        .once('data', () => {
          if (greeting === undefined) expire();
          else socket.once('data', () => vi.advanceTimersByTime(2 * LIMIT_MS)).write(greeting);
        });
    });
    const proxy = { url: `https://${await listen(gateway)}`, target: 'eu' };
    const options = { server: new URL('http://eu.invalid'), proxy, tls: { ca: issued.cert } };
    const response = await new JsonClient(options, new AbortController().signal, LIMIT_MS).send({
      method: 'GET',
      path: '/',
    });
    return response.ok || response.error.detail;
  };
  const issued = await selfSigned('localhost');
  freeze('setTimeout', 'clearTimeout');
  expect(await detailAfter()).toMatch(/^opening the tunnel timed out after 1 s/);
  expect(await detailAfter('HTTP/1.1 200 OK\r\n\r\n')).toMatch(/^connected, but the response timed out after 2 s/);
});

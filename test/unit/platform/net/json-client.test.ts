import { once } from 'node:events';
import { createServer } from 'node:http';
import { createServer as createTcpServer, type Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import { describe, expect, onTestFinished, test } from 'vitest';
import { JsonClient } from '../../../../src/platform/net/json-client.ts';
import { AuthApi } from '../../../../src/sign-in/api-client/auth-api.ts';
import { listen } from '../../../helpers/sign-in/auth-servers.ts';

const HOUR_MS = 3_600_000;

test('JsonClient: the end of the program cancels a request without waiting for its timeout', async () => {
  const silent = createServer();
  const server = new URL(`http://${await listen(silent)}`);
  const ended = new AbortController();
  const response = new JsonClient({ server }, ended.signal, HOUR_MS).send({ method: 'GET', path: '/' });
  await once(silent, 'request');
  ended.abort(new Error('stopped'));
  expect(await response).toMatchObject({ ok: false, error: { message: expect.stringContaining('stopped') } });
});

test('JsonClient: many requests at once share four connections', async () => {
  let connections = 0;
  const api = createServer(({ url }, response) => response.end(JSON.stringify(url)));
  api.on('connection', () => {
    connections += 1;
  });
  const ended = new AbortController();
  onTestFinished(() => ended.abort());
  const client = new JsonClient({ server: new URL(`http://${await listen(api)}/below/`) }, ended.signal);
  const paths = Array.from({ length: 40 }, (_, at) => `/${at}`);
  const responses = await Promise.all(paths.map(async (path) => client.send({ method: 'GET', path })));
  expect(responses).toMatchObject(paths.map((path) => ({ ok: true, value: { status: 200, body: `/below${path}` } })));
  expect(connections).toBe(4);
});

test('JsonClient: the timeout holds for requests that wait for a connection or a TLS handshake', async () => {
  const server = new URL(`https://${await listen(createTcpServer())}`);
  const client = new JsonClient({ server }, new AbortController().signal, 20);
  const responses = await Promise.all(Array.from({ length: 9 }, async () => client.send({ method: 'GET', path: '/' })));
  const detail = expect.stringMatching(/^[\w ,]*timed out after 0\.02 s/);
  const error = {
    message: expect.stringMatching(`${server.origin} cannot be reached: .*timed out after 0.02 s`),
    detail,
  };
  expect(responses).toEqual(Array.from({ length: 9 }, () => ({ ok: false, error })));
});

/** It echoes the first request of each connection, and ends the connection at the second. */
async function serveOnce(end: (socket: Socket) => unknown) {
  const used = new WeakSet<Socket>();
  const state = { proofs: [] as unknown[], endsAll: false };
  const server = createServer((request, response) => {
    const { socket, headers } = request;
    state.proofs.push(headers['dpop']);
    const isEnded = state.endsAll || used.has(socket);
    used.add(socket);
    void text(request).then((body) => (isEnded ? end(socket) : response.end(body || '{}')));
  });
  const ended = new AbortController();
  onTestFinished(() => ended.abort());
  const url = `http://${await listen(server)}`;
  return { state, url, ended: ended.signal, client: new JsonClient({ server: new URL(url) }, ended.signal) };
}

describe('JsonClient: a server that ends a kept connection', () => {
  const POST = { method: 'POST', path: '/', body: { name: 'a' } } as const;

  test.each([
    ['closes', (socket: Socket) => socket.end()],
    ['resets', (socket: Socket) => socket.resetAndDestroy()],
  ])('gets the request again on a new connection, if it %s all the idle ones', async (_how, end) => {
    const { state, client } = await serveOnce(end);
    await Promise.all([client.send(POST), client.send(POST), client.send(POST)]);
    expect(await client.send(POST)).toMatchObject({ ok: true, value: { body: POST.body } });
    expect(state.proofs).toHaveLength(5);
  });

  test('gets it only once more, and not at all after a failure on a new connection', async () => {
    const { state, client } = await serveOnce((socket) => socket.end());
    await client.send(POST);
    state.endsAll = true;
    expect([(await client.send(POST)).ok, state.proofs.length]).toEqual([false, 3]);
    expect([(await client.send(POST)).ok, state.proofs.length]).toEqual([false, 4]);
  });

  test('does not get it again if it has begun to respond', async () => {
    const { state, client } = await serveOnce((socket) => socket.end('HTTP/1.1 20'));
    await client.send(POST);
    expect([(await client.send(POST)).ok, state.proofs.length]).toEqual([false, 2]);
  });

  test('gets a new proof with it, because an auth server accepts each only once', async () => {
    const { state, url, ended } = await serveOnce((socket) => socket.end());
    const credentials = { headers: async () => ({ dpop: `proof ${state.proofs.length}` }) };
    const api = new AuthApi({ url, mesh: 'acme', id: 'eu' }, credentials, ended);
    expect([(await api.ticket()).ok, (await api.ticket()).ok]).toEqual([true, true]);
    expect(state.proofs).toEqual(['proof 0', 'proof 1', 'proof 2']);
  });
});

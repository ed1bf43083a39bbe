import { once } from 'node:events';
import { type ClientRequest, createServer as createHttpServer, type IncomingMessage } from 'node:http';
import { createServer, type Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import { expect, test } from 'vitest';
import { dialUrl } from '../../../../src/platform/net/dial.ts';
import { ConnectionPool, rawRequest } from '../../../../src/platform/net/raw-http.ts';
import { webSocketOver } from '../../../../src/sign-in/gateway/web-socket.ts';
import { listen } from '../../../helpers/sign-in/auth-servers.ts';

const OPTIONS = { headers: { host: 'server' } };

async function bodyOf(request: ClientRequest): Promise<string> {
  const [response] = (await once(request.on('error', () => undefined).end(), 'response')) as [IncomingMessage];
  return text(response);
}

/** A connection on which a response waits in the kernel. */
async function refusedEarly(): Promise<Socket> {
  const server = createServer();
  const url = new URL(`http://${await listen(server)}`);
  const [[peer], socket] = await Promise.all([once(server, 'connection'), dialUrl(url)]);
  (peer as Socket)
    .on('error', () => undefined)
    .resume()
    .write('HTTP/1.1 503 Busy\r\ncontent-length: 4\r\nconnection: close\r\n\r\nbusy');
  return socket;
}

test('a request takes a new connection on which bytes wait', async () => {
  expect(await bodyOf(rawRequest(await refusedEarly(), OPTIONS))).toBe('busy');
});

test('a pool takes a new connection on which bytes wait', async () => {
  expect(await bodyOf(rawRequest(new ConnectionPool(refusedEarly), OPTIONS))).toBe('busy');
});

test('a WebSocket takes a new connection on which bytes wait', async () => {
  await expect(once(webSocketOver(await refusedEarly(), 'server/'), 'open')).rejects.toThrow('503');
});

test.each([
  ['a request', (socket: Socket, headers: Record<string, string>) => rawRequest(socket, { headers })],
  ['a WebSocket', (socket: Socket, headers: Record<string, string>) => webSocketOver(socket, 'server/', { headers })],
])('%s with an invalid header closes its connection', async (_what, begin) => {
  const socket = await dialUrl(new URL(`http://${await listen(createServer())}`));
  expect(() => begin(socket, { authorization: 'Bearer €' })).toThrow('Invalid character');
  expect(socket.destroyed).toBe(true);
});

test('a pool closes a connection that has been idle for its timeout', async () => {
  const server = createHttpServer((_request, response) => response.end('ok'));
  server.keepAliveTimeout = 0;
  const url = new URL(`http://${await listen(server)}`);
  const closed = once(server, 'connection').then(async ([socket]) => once(socket, 'close'));
  const pool = new ConnectionPool(async () => dialUrl(url), { timeout: 10 });
  expect(await bodyOf(rawRequest(pool, OPTIONS))).toBe('ok');
  await closed;
});

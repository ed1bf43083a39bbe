import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import { expect, it, onTestFinished, vi } from 'vitest';
import { WebSocketServer } from 'ws';
import { batchesOf } from '../../../../../src/sign-in/gateway/proxy/batches.ts';
import { ClusterClient } from '../../../../../src/sign-in/gateway/proxy/client.ts';
import { openTerminal } from '../../../../../src/sign-in/gateway/streams/terminal.ts';
import { untilStill } from '../../../../helpers/general/eventually.ts';
import { HANG_MS } from '../../../../helpers/general/patience.ts';
import { listen } from '../../../../helpers/sign-in/auth-servers.ts';

const CHUNKS = 20_000;

/** @param place of the API server of the cluster `eu` */
function clientOf(place: string): ClusterClient {
  return new ClusterClient({
    config: { mesh: 'acme', nodeId: 'eu' },
    access: { server: new URL(`http://${place}`), tls: {} },
    fetchMemberlist: async () => [],
    certificate: () => undefined,
    watch: { followToken: () => undefined },
  });
}

const REQUEST = { cluster: 'eu', method: 'GET', path: '/', headers: {}, token: 'x' };
const CHUNKED = 'HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n';

async function lengthOf(batches: AsyncIterable<Buffer>): Promise<number> {
  let bytes = 0;
  for await (const { length } of batches) bytes += length;
  return bytes;
}

it('a response in chunks of one byte that nobody reads holds no chunks, and few bytes', async () => {
  const response = `${CHUNKED}${'1\r\nx\r\n'.repeat(10 * CHUNKS)}0\r\n\r\n`;
  const server = createServer((socket) => socket.once('data', () => socket.end(response)));
  const { answer } = await clientOf(await listen(server)).send({ ...REQUEST, signal: new AbortController().signal });
  const batches = batchesOf(answer);
  await vi.waitUntil(() => batches.isFull, HANG_MS);
  await untilStill('what is read', () => answer.socket.bytesRead);
  expect(answer).toMatchObject({ readableLength: 0, complete: false });
  expect(await lengthOf(batches)).toBe(10 * CHUNKS);
});

it('a connection whose response has ended unread serves the next request', async () => {
  const body = 'x'.repeat(64 << 10);
  let connections = 0;
  const server = createServer((socket) => {
    connections += 1;
    socket.on('data', () => socket.write(`HTTP/1.1 200 OK\r\nContent-Length: ${body.length}\r\n\r\n${body}`));
    onTestFinished(() => void socket.destroy());
  });
  const client = clientOf(await listen(server));
  const ask = async () => (await client.send({ ...REQUEST, signal: new AbortController().signal })).answer;
  const answer = await ask();
  const first = batchesOf(answer);
  await once(answer, 'close');
  const second = batchesOf(await ask());
  expect([await lengthOf(first), await lengthOf(second), connections]).toEqual([body.length, body.length, 1]);
});

it('a slow reader gets what arrived before the cluster reset the connection, and then an error', async () => {
  const server = createServer((socket) => socket.once('data', () => socket.write(`${CHUNKED}4\r\nhalf\r\n`)));
  const connected = once(server, 'connection');
  const { answer } = await clientOf(await listen(server)).send({ ...REQUEST, signal: new AbortController().signal });
  const batches = batchesOf(answer)[Symbol.asyncIterator]();
  ((await connected) as [Socket])[0].resetAndDestroy();
  await vi.waitUntil(() => answer.closed, HANG_MS);
  expect(String((await batches.next()).value)).toBe('half');
  await expect(batches.next()).rejects.toThrow('The answer was cut off.');
});

it('an idle connection on which the cluster goes on sending is closed', async () => {
  const server = createServer((socket) => {
    socket.once('data', () => socket.write('HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok'));
  });
  const connected = once(server, 'connection');
  const { signal } = new AbortController();
  const request = { cluster: 'eu', method: 'GET', path: '/', headers: {}, token: 'x', signal };
  const { answer } = await clientOf(await listen(server)).send(request);
  expect(await text(answer)).toBe('ok');
  const [socket] = (await connected) as [Socket];
  socket.on('error', () => undefined).write('more');
  await vi.waitUntil(() => socket.closed, HANG_MS);
});

it('a terminal that nobody reads holds few messages', async () => {
  const sockets = new WebSocketServer({ port: 0, host: '127.0.0.1' });
  onTestFinished(() => sockets.close());
  sockets.on('connection', (socket) => {
    for (let at = 0; at < 200; at += 1) socket.send(Buffer.alloc(10_000, 1));
  });
  await once(sockets, 'listening');
  const { port } = sockets.address() as AddressInfo;
  const { signal } = new AbortController();
  const request = { cluster: 'eu', path: '/', headers: {}, token: 'x', signal };
  const socket = await clientOf(`127.0.0.1:${port}`).openWebSocket(request, 'v4');
  let messages = 0;
  socket.on('message', () => (messages += 1));
  await openTerminal(socket, 'eu');
  await vi.waitUntil(() => messages > 0, HANG_MS);
  await untilStill('the number of messages', () => messages);
  expect(messages).toBeLessThan(30);
  socket.terminate();
});

it('a WebSocket to a cluster that sends pings and never reads the pongs is closed', async () => {
  const sockets = new WebSocketServer({ port: 0, host: '127.0.0.1' });
  onTestFinished(() => sockets.close());
  sockets.on('connection', (_socket, { socket }) => {
    const pings = Buffer.from(`897d${'00'.repeat(125)}`.repeat(CHUNKS / 10), 'hex');
    const send = (error?: Error | null): unknown => error ?? socket.write(pings, send);
    socket.pause();
    send();
  });
  await once(sockets, 'listening');
  const { port } = sockets.address() as AddressInfo;
  const { signal } = new AbortController();
  const client = clientOf(`127.0.0.1:${port}`);
  const socket = await client.openWebSocket({ cluster: 'eu', path: '/', headers: {}, token: 'x', signal }, 'v4');
  await once(socket, 'close', { signal: AbortSignal.timeout(HANG_MS) });
});

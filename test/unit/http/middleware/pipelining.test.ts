import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { setImmediate } from 'node:timers/promises';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { WebSocket } from 'ws';
import { Connections } from '../../../../src/platform/net/connections.ts';
import { eventually } from '../../../helpers/general/eventually.ts';
import { served, toldBy } from '../api/watch/served.ts';
import { MEMBERLIST, member } from '../fixture.ts';
import { GET, sent } from './raw-requests.ts';

const UPGRADE = GET('/ws', 'Connection: Upgrade\r\nUpgrade: websocket\r\n');

async function closed(socket: Socket): Promise<void> {
  await eventually({ what: 'it is closed', read: () => socket.destroyed, until: Boolean });
}

describe('pipelined requests', () => {
  it('are answered in order, up to eight at a time', async () => {
    const { answers } = await sent(GET('/livez').repeat(7) + GET('/nowhere'));
    const statuses = (): string[] => answers().match(/HTTP\/1\.1 \d+/g) ?? [];
    await eventually({ what: 'eight answers', read: statuses, until: ({ length }) => length === 8 });
    expect(statuses().at(-1)).toBe('HTTP/1.1 404');
  });

  it('close the connection when there are more than eight, because their answers would wait in memory', async () => {
    const { socket } = await sent(GET('/never') + GET(MEMBERLIST).repeat(8));
    await closed(socket);
  });

  it('are not handled once the connection is closed', async () => {
    const { socket, seen } = await sent(GET('/never') + GET('/livez').repeat(2_000));
    await closed(socket);
    expect(seen()).toBe(8);
  });

  it('end when the connection closes, so that nothing keeps them in memory', async () => {
    const { socket, open } = await sent(GET('/never').repeat(3));
    const count = (): number => open.size;
    await eventually({ what: 'three requests', read: count, until: (size) => size === 3 });
    socket.destroy();
    await eventually({ what: 'all have ended', read: count, until: (size) => size === 0 });
  });

  it('cannot start a watch, which nothing would end when the client disconnects', async () => {
    const { socket, metrics } = await sent(GET('/never') + GET(`${MEMBERLIST}?watch=true`) + UPGRADE);
    // The upgrade behind the watch closes the connection.
    await closed(socket);
    const { values } = await metrics.watchers.get();
    expect(values.map(({ value }) => value)).toEqual([0, 0]);
  });

  it('cannot upgrade the connection while an answer is pending', async () => {
    const { socket } = await sent(GET('/never') + UPGRADE);
    await closed(socket);
  });
});

/** Opens a connection to an app of {@link served}, and waits for the first bytes of a response. */
async function asked(address: string, path: string): Promise<Socket> {
  const socket = connect({ port: Number(address.split(':')[1]), host: '127.0.0.1' }).on('error', () => undefined);
  onTestFinished(() => void socket.destroy());
  socket.write(GET(path));
  await once(socket.resume(), 'data');
  return socket;
}

describe('a client that floods many connections', () => {
  it('does not end the watches and WebSockets of its address, which a load balancer gives to all users', async () => {
    const { address, port, watch } = await served();
    const events = watch();
    const webSocket = new WebSocket(`ws://${address}/ws`);
    onTestFinished(() => webSocket.terminate());
    await once(webSocket, 'open');
    const { length } = await toldBy(events, 2);
    const [idle, ...others] = await Promise.all([0, 1, 2, 3, 4].map(async () => asked(address, '/livez')));
    for (const socket of others) socket.write(GET('/livez').repeat(50));
    await closed(idle as Socket);
    port.put(member('new'));
    expect((await toldBy(events, length + 1)).at(-1)).toContain('new');
    webSocket.send(JSON.stringify({ type: 'ping' }));
    const [message] = await once(webSocket, 'message');
    expect(JSON.parse(String(message))).toMatchObject({ type: 'pong' });
  });

  it('can not go on at once over the connections of its watches', async () => {
    const { address, app } = await served();
    const open = async () => asked(address, `${MEMBERLIST}?watch=true`);
    const watches = await Promise.all(Array.from({ length: 8 }, open));
    const read = new Set<Socket>();
    app.server.on('request', ({ socket }) => read.add(socket));
    vi.useFakeTimers({ toFake: ['setTimeout'] });
    onTestFinished(() => void vi.useRealTimers());
    const untilClosed = async (count: number): Promise<void> => {
      while (watches.filter(({ destroyed }) => destroyed).length < count) await setImmediate();
    };
    for (const socket of watches) socket.write(GET('/livez').repeat(50));
    await untilClosed(4);
    expect(read.size).toBe(4);
    vi.advanceTimersByTime(1_000);
    await untilClosed(5);
  });
});

const head = (coding = 'chunked', path = '/api/v1alpha1/local/join'): string =>
  `POST ${path} HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Type: application/json\r\nTransfer-Encoding: ${coding}\r\n\r\n`;
const chunks = (...texts: string[]): string =>
  texts.map((text) => `${text.length.toString(16)}\r\n${text}\r\n`).join('');

describe('a chunked request body', () => {
  const JOIN = '{"targets":["10.0.0.1:7946"]}';

  it.each([
    ['in 1,024 chunks of a byte', head() + chunks(...JOIN.padEnd(1_024).split(''), ''), /^HTTP\S+ 202 /],
    ['of 64 KiB', head() + chunks(JOIN.padEnd(1 << 16), ''), /^HTTP\S+ 202 /],
    ['of more than 64 KiB, before its end', head() + chunks(JOIN.padEnd(1 << 16), ' '), /^HTTP\S+ 413 /],
    ['with another coding', head('gzip, chunked') + chunks(JOIN, ''), /^HTTP\S+ 400 .*Transfer-Encoding/s],
  ])('%s gets its response, and the connection is closed', async (_what, request, response) => {
    const { socket, answers } = await sent(request);
    await new Promise((resolve) => socket.once('close', resolve));
    expect(answers()).toMatch(response);
  });

  it.each([
    ['with a route', head()],
    ['without a route', head('chunked', '/x')],
  ])('in more than 1,024 small chunks gets 413 %s, and the connection is closed', async (_what, request) => {
    const { socket, answers, sendApart } = await sent(request);
    const closing = new Promise((resolve) => socket.once('close', resolve));
    await sendApart(socket, chunks(' ').repeat(1_025));
    await closing;
    expect(answers()).toMatch(/^HTTP\S+ 413 .*Too many chunks/s);
  });

  it('shares a quota of small chunks with the other requests of its client, also behind a trusted proxy', async () => {
    const { socket, answers, sendApart } = await sent(GET('/livez'), { trustedProxies: ['127.0.0.1'] });
    await eventually({ what: 'a response', read: answers, until: (text) => text.includes('}') });
    const clock = vi.spyOn(performance, 'now').mockReturnValue(performance.now());
    onTestFinished(() => clock.mockRestore());
    const statusFor = async (client: string): Promise<number> => {
      const request = head().replace('Host:', `X-Forwarded-For: ${client}\r\nHost:`);
      const own = connect({ port: socket.remotePort ?? 0, host: '127.0.0.1' }).on('error', () => undefined);
      const responding = once(own, 'data');
      own.write(request);
      await sendApart(own, chunks(...JOIN.padEnd(1_000).split(''), ''));
      const [response] = await responding;
      own.destroy();
      return Number(String(response).split(' ')[1]);
    };
    const statuses: number[] = [];
    for (let count = 0; count < 13; count += 1) statuses.push(await statusFor('192.0.2.1'));
    expect(statuses).toEqual([...Array.from({ length: 8 }, () => 202), 413, 413, 413, 413, 413]);
    expect(await statusFor('192.0.2.2')).toBe(202);
  });

  it('counts towards the memory of all connections until it is complete', async () => {
    const reasons: string[] = [];
    const connections = new Connections({ connections: 10, heldBytes: 100_000 }, (reason) => reasons.push(reason));
    const { socket, sendApart } = await sent(head(), { connections });
    const closing = new Promise((resolve) => socket.once('close', resolve));
    await sendApart(socket, chunks('a').repeat(1_000));
    await closing;
    expect(reasons).toEqual(['too_much_memory']);
  });
});

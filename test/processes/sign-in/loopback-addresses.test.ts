/** These tests need a second address on loopback: 127.0.0.2, which macOS lacks, or ::1. */
import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import { expect, it, onTestFinished, vi } from 'vitest';
import { serveLoopback } from '../../../src/sign-in/login/credentials/loopback.ts';
import { eventually } from '../../helpers/general/eventually.ts';
import { reservePorts } from '../../helpers/general/ports.ts';
import { GET, sent } from '../../unit/http/middleware/raw-requests.ts';

const isServed = async (socket: Socket): Promise<boolean> =>
  new Promise((resolve) => {
    socket.once('data', () => resolve(true)).write(GET('/livez'), (error) => error && resolve(false));
    socket.once('close', () => resolve(false));
  });

it('a client that floods many connections loses its idle connections with the fourth and gets no new one, while other clients keep theirs', async () => {
  const { socket: idle, answers } = await sent(GET('/livez'));
  await eventually({ what: 'a response', read: answers, until: (text) => text.includes('}') });
  const port = idle.remotePort ?? 0;
  const open = async (localAddress: string): Promise<Socket> => {
    const socket = connect({ port, host: '127.0.0.1', localAddress });
    onTestFinished(() => void socket.destroy());
    await once(socket.on('error', () => undefined).resume(), 'connect');
    return socket;
  };
  const flood = async (): Promise<void> => {
    const socket = await open('127.0.0.1');
    await new Promise((resolve) => socket.once('close', resolve).write(GET('/never').repeat(9)));
  };
  // The refusal must not run out on a slow machine.
  const clock = vi.spyOn(performance, 'now').mockReturnValue(performance.now());
  onTestFinished(() => clock.mockRestore());
  const other = await open('127.0.0.2');
  for (let floods = 1; floods < 4; floods += 1) await flood();
  expect(await isServed(idle)).toBe(true);
  await flood();
  const late = await open('127.0.0.1');
  expect([await isServed(late), await isServed(idle), await isServed(other)]).toEqual([false, false, true]);
});

it('a redirect to localhost skips a port that another program has on ::1, and arrives at both addresses', async () => {
  const ports = await reservePorts(2);
  const other = createServer().listen(ports[0], '::1');
  await once(other, 'listening');
  onTestFinished(() => void other.close());
  const server = await serveLoopback('localhost', ports, (_request, response) => response.end('here'));
  onTestFinished(() => server.close());
  expect(server.port).toBe(ports[1]);
  for (const host of ['127.0.0.1', '[::1]'])
    expect(await (await fetch(`http://${host}:${server.port}`)).text()).toBe('here');
});

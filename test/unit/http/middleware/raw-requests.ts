import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { setImmediate } from 'node:timers/promises';
import type { FastifyReply } from 'fastify';
import { onTestFinished } from 'vitest';
import type { Metrics } from '../../../../src/metrics/metrics.ts';
import { setUp } from '../fixture.ts';

export const GET = (path: string, more = ''): string => `GET ${path} HTTP/1.1\r\nHost: 127.0.0.1\r\n${more}\r\n`;

/** Sends requests in one packet. */
export async function sent(
  text: string,
  options: Parameters<typeof setUp>[0] = {},
): Promise<{
  readonly socket: Socket;
  readonly answers: () => string;
  readonly metrics: Metrics;
  /** How many requests the app has received. */
  readonly seen: () => number;
  /** Requests that have not ended. */
  readonly open: ReadonlySet<FastifyReply>;
  /** Sends each chunk of a body when the app has read the one before: Node.js joins chunks that arrive together. */
  readonly sendApart: (client: Socket, chunks: string) => Promise<void>;
}> {
  const { app, metrics } = setUp({ rateLimit: { rate: 1_000, burst: 1_000 }, ...options });
  const open = new Set<FastifyReply>();
  let seen = 0;
  app.addHook('onRequest', async (_request, reply) => {
    seen += 1;
    open.add(reply);
    reply.raw.once('close', () => open.delete(reply));
  });
  app.after(() => {
    app.get('/never', async () => new Promise(() => undefined));
  });
  onTestFinished(async () => {
    socket.destroy();
    await app.close();
  });
  const accepted = new Map<number | undefined, Socket>();
  app.server.on('connection', (each: Socket) => accepted.set(each.remotePort, each));
  const sendApart = async (client: Socket, chunks: string): Promise<void> => {
    if (client.connecting) await once(client, 'connect');
    for (const [chunk] of chunks.matchAll(/\w+\r\n.*\r\n/g)) {
      if (!client.writable) return;
      client.setNoDelay().write(chunk);
      while (client.writable && accepted.get(client.localPort)?.bytesRead !== client.bytesWritten) await setImmediate();
    }
  };
  const { port } = new URL(await app.listen({ port: 0, host: '127.0.0.1' }));
  const socket = connect({ port: Number(port), host: '127.0.0.1' });
  let answers = '';
  socket.on('error', () => undefined).on('data', (bytes) => (answers += bytes.toString()));
  socket.write(text);
  return { socket, answers: () => answers, metrics, open, seen: () => seen, sendApart };
}

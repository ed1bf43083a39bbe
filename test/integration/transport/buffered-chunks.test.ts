/** `read()` returns only one of a socket's buffered chunks. */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { millis } from '../../../src/base/brands.ts';
import { judgeFirstBytes } from '../../../src/platform/net/first-bytes.ts';
import { GrpcConnection } from '../../../src/transport/grpc/connection.ts';
import type { ProvenPeer } from '../../../src/transport/socket/peer-socket.ts';
import { HANG_MS } from '../../helpers/general/patience.ts';
import { agentsOf } from '../../helpers/node/agents.ts';
import { FRAME, frame, PREFACE, settings } from '../../helpers/transport/guard/frames.ts';

/** A GOAWAY frame with PROTOCOL_ERROR, which destroys a session at once. */
const GOAWAY = frame(FRAME.goaway, 0, 0, Buffer.from([0, 0, 0, 0, 0, 0, 0, 1]));

/** Returns a connected socket in whose buffer these chunks wait. */
async function socketWith(...chunks: readonly Buffer[]): Promise<Socket> {
  const server = createServer((accepted) => accepted.on('error', () => undefined).resume());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const socket = connect((server.address() as AddressInfo).port, '127.0.0.1');
  onTestFinished(() => {
    socket.destroy();
    server.close();
  });
  await once(socket, 'connect');
  for (const chunk of chunks) socket.push(chunk);
  return socket;
}

test('the first bytes are judged with all chunks that wait', async () => {
  const socket = await socketWith(Buffer.from('ab'), Buffer.from('cd'), Buffer.from('ef'));
  const seen = await new Promise((resolve) =>
    judgeFirstBytes(
      socket,
      () => 'accepted',
      (_isAccepted, head) => resolve(String(head)),
    ),
  );
  expect(seen).toBe('abcdef');
  expect(String(socket.read())).toBe('abcdef');
});

test('a client outlasts a peer whose first chunk ends the session', async () => {
  const socket = await socketWith(Buffer.concat([settings(), GOAWAY]), settings());
  const errors: unknown[] = [];
  const note = (error: unknown) => void errors.push(error);
  process.on('uncaughtException', note);
  onTestFinished(() => void process.off('uncaughtException', note));
  const connection = new GrpcConnection({ socket, peer: {} as ProvenPeer }, { connectTimeout: millis(HANG_MS) });
  expect(await connection.ask('/any/Method', Buffer.alloc(0), millis(HANG_MS))).toMatchObject({ ok: false });
  expect(errors).toEqual([]);
});

test('an agent outlasts a client whose first chunk ends the session', async (context) => {
  const agent = await agentsOf(context).start('node');
  const open = (): Socket => connect(Number(agent.gossip.split(':')[1]), '127.0.0.1').on('error', () => undefined);
  for (let count = 0; count < 20; count += 1) {
    // This is more than one read takes, so a second chunk arrives before the session exists.
    const socket = open().end(Buffer.concat([PREFACE, settings(), GOAWAY, Buffer.alloc(200_000)]));
    await new Promise((resolve) => socket.resume().once('close', resolve));
  }
  expect(agent.logged('UNCAUGHT_EXCEPTION')).toEqual([]);
  const socket = open().end(Buffer.concat([PREFACE, settings()]));
  onTestFinished(() => void socket.destroy());
  const [response]: Buffer[] = await once(socket, 'data');
  expect(response?.[3]).toBe(FRAME.settings);
});

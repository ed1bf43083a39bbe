import { once } from 'node:events';
import { Socket } from 'node:net';
import { setImmediate as nextIteration } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { nodeId } from '../../../../src/base/brands.ts';
import { HandshakeStream } from '../../../../src/transport/tls/handshake-stream.ts';
import { Turns } from '../../../../src/transport/turns.ts';
import { freezeCpuTime } from '../../../helpers/general/fake-time.ts';

/** A TLS record with this length, its head included. */
function record(length: number): Buffer {
  const bytes = Buffer.alloc(length);
  bytes.writeUInt16BE(length - 5, 3);
  return bytes;
}

/** A stream above a connection without a peer, and what comes out of it. Every chunk takes a whole turn. */
function setUp() {
  let now = 0;
  const turns = new Turns(() => {
    now += 20;
    return now;
  });
  turns.take({ untakenBytes: 0, waiting: new Set() }, () => undefined);
  const socket = new Socket();
  const cost = { ms: 0 };
  const stream = new HandshakeStream(socket, turns, (ms) => {
    cost.ms += ms;
  });
  const seen: (number | string)[] = [];
  stream.on('data', (chunk: Buffer) => seen.push(chunk.length));
  stream.on('end', () => seen.push('end'));
  stream.on('error', (error) => seen.push(error.message));
  return { socket, stream, seen, cost };
}

test('what a peer has sent before it closes the connection is still read', async () => {
  const { socket, stream, seen } = setUp();
  socket.emit('data', record(100));
  socket.emit('end');
  socket.emit('close', false);
  await once(stream, 'close');
  expect(seen).toEqual([100, 'end']);
});

test('it is no error to end a connection that has ended', async () => {
  const { socket, stream, seen } = setUp();
  socket.end();
  stream.end();
  await nextIteration();
  expect(seen).toEqual([]);
  expect(stream.writableFinished).toBe(true);
});

test('OpenSSL gets 4 KB before the TLS handshake has ended, and everything after it', async () => {
  const { socket, stream, seen } = setUp();
  stream.once('data', () => stream.secured(nodeId('n')));
  socket.emit('data', Buffer.concat([record(4_096), record(5_904)]));
  socket.emit('end');
  await once(stream, 'end');
  expect(seen).toEqual([4_096, 4_096, 1_808, 'end']);
});

test('no more bytes are read while a part of the last ones waits', async () => {
  const { socket, stream } = setUp();
  stream.once('data', () => stream.secured(nodeId('n')));
  socket.emit('data', Buffer.concat([record(4_096), record(40_960)]));
  const whilePartsWaited = new Set<boolean>();
  while (stream.waiting.size > 0) {
    whilePartsWaited.add(socket.isPaused());
    await nextIteration();
  }
  expect([...whilePartsWaited]).toEqual([true]);
  await nextIteration();
  expect(socket.isPaused()).toBe(false);
});

test('OpenSSL gets nothing more from a peer that was refused', async () => {
  const { socket, stream, seen } = setUp();
  stream.once('data', () => stream.secured(undefined));
  socket.emit('data', Buffer.concat([record(100), record(5_904)]));
  socket.emit('end');
  await once(stream, 'end');
  expect(seen).toEqual([100, 'end']);
});

test('a TLS handshake with more than 4 KB fails', async () => {
  const { socket, stream, seen } = setUp();
  socket.emit('data', Buffer.concat([record(4_000), record(6_000)]));
  await new Promise((resolve) => stream.once('close', resolve));
  expect(seen).toEqual([4_000, 'the handshake takes more than 4096 bytes']);
});

test('a connection that breaks before its TLS handshake begins does no harm', async () => {
  const socket = new Socket();
  const stream = new HandshakeStream(socket, new Turns());
  socket.emit('error', new Error('read ECONNRESET'));
  await new Promise((resolve) => stream.once('close', resolve));
  expect(socket.destroyed).toBe(true);
});

/** What a handshake that fails after this work costs its peer. */
async function costOf(work: () => unknown): Promise<number> {
  const { socket, stream, cost } = setUp();
  stream.on('data', work);
  socket.emit('data', record(100));
  socket.emit('close', false);
  await new Promise((resolve) => stream.once('close', resolve));
  return cost.ms;
}

test('a failed TLS handshake costs its peer only CPU time, not the time for which other processes ran', async () => {
  const spend = freezeCpuTime();
  const least = await costOf(() => undefined);
  expect(await costOf(() => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 10))).toBe(least);
  expect(await costOf(() => spend(7))).toBe(least + 7);
});

test('a TLS handshake costs its peer something until it has succeeded', async () => {
  const { socket, stream, cost } = setUp();
  stream.on('data', () => undefined);
  socket.emit('data', record(100));
  await nextIteration();
  const before = cost.ms;
  stream.once('data', () => stream.secured(nodeId('n')));
  socket.emit('data', record(100));
  await once(stream, 'data');
  await nextIteration();
  expect(before).toBeGreaterThan(0);
  expect(cost.ms).toBe(0);
});

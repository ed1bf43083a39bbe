import { Socket } from 'node:net';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { FairHandshakes } from '../../../../src/transport/port/fair-handshakes.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** @param costMs the CPU time with which each handshake begins */
function setUp(costMs: number) {
  const begun: { readonly socket: Socket; readonly charge: (ms: number) => void }[] = [];
  const handshakes = new FairHandshakes((socket, charge) => {
    begun.push({ socket, charge });
    charge(costMs);
  });
  const connect = (remoteAddress: string, count = 1): readonly Socket[] => {
    const sockets = Array.from({ length: count }, () =>
      Object.defineProperty(new Socket(), 'remoteAddress', { value: remoteAddress }),
    );
    for (const socket of sockets) handshakes.add(socket);
    return sockets;
  };
  return { begun, connect };
}

test('an address makes 32 TLS handshakes at a time, and does not delay others', () => {
  const { begun, connect } = setUp(1);
  connect('10.0.0.1', 40);
  expect(begun).toHaveLength(32);
  connect('10.0.0.2');
  expect(begun.at(-1)?.socket.remoteAddress).toBe('10.0.0.2');
  begun[0]?.charge(-1);
  expect(begun).toHaveLength(34);
});

test('TLS handshakes of an address that do not succeed take at most a twentieth of the time', () => {
  const { begun, connect } = setUp(5);
  connect('10.0.0.1', 1_000);
  const atOnce = begun.length;
  vi.advanceTimersByTime(60_000);
  expect(((begun.length - atOnce) * 5) / 60_000).toBeCloseTo(1 / 20);
});

test('a TLS handshake that fails late is paid off like any other', () => {
  const { begun, connect } = setUp(1);
  connect('10.0.0.1');
  vi.advanceTimersByTime(4_000);
  begun[0]?.charge(1_000);
  connect('10.0.0.1');
  vi.advanceTimersByTime(19_000);
  expect(begun).toHaveLength(1);
  vi.advanceTimersByTime(1_000);
  expect(begun).toHaveLength(2);
});

test('a member gets in although its address has thousands of connections that wait for a TLS handshake', () => {
  const { begun, connect } = setUp(1);
  connect('10.0.0.1', 2_000);
  const [member] = connect('10.0.0.1');
  vi.advanceTimersByTime(100);
  expect(begun.map(({ socket }) => socket)).toContain(member);
});

test('a connection that closes while it waits makes no TLS handshake', () => {
  const { begun, connect } = setUp(1);
  const next = connect('10.0.0.1', 34).at(-1);
  next?.emit('close', false);
  begun[0]?.charge(-1);
  expect(begun).toHaveLength(33);
  expect(begun.at(-1)?.socket).not.toBe(next);
});

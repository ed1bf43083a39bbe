import { EventEmitter } from 'node:events';
import type { Socket } from 'node:net';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { Metadata, type ServerInterceptingCallInterface } from '@grpc/grpc-js';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { MeteredCalls } from '../../../../src/transport/grpc/metered-calls.ts';
import { asIs } from '../../../../src/transport/grpc/service.ts';
import { Turns } from '../../../../src/transport/turns.ts';

/** The memory that is counted for an open call, whatever is sent. */
const CALL_BYTES = 8_192;
const PEER = '192.0.2.1:50000';

/** A connection whose number of received bytes the test sets. */
class FakeSocket extends EventEmitter {
  readonly remoteAddress = '192.0.2.1';
  readonly remotePort = 50_000;
  bytesRead = 0;
  isOpen = true;

  get destroyed(): boolean {
    return !this.isOpen;
  }

  destroy(): void {
    this.isOpen = false;
    this.emit('close');
  }
}

function setUp() {
  const used: string[] = [];
  const refused: string[] = [];
  // A constant clock, so that the load of the machine has no effect.
  const turns = new Turns(() => 0);
  const calls = new MeteredCalls(
    { used: (remote) => used.push(remote), refused: (reason) => refused.push(reason) },
    turns,
  );
  const socket = new FakeSocket();
  const heldBytes = calls.add(socket as unknown as Socket);

  /** Opens a call like gRPC, and returns functions for its events. */
  const call = (kind: 'unary' | 'stream') => {
    const handled: unknown[] = [];
    let below: Parameters<ServerInterceptingCallInterface['start']>[0] | undefined;
    let taken: (() => void) | undefined;
    const transport: Partial<ServerInterceptingCallInterface> = {
      getPeer: () => PEER,
      start: (listener) => {
        below = listener;
        listener.onReceiveMetadata(new Metadata());
      },
      sendMetadata: () => undefined,
      sendMessage: (_message, callback) => {
        taken = callback;
      },
    };
    const method = {
      path: '/x',
      requestStream: kind === 'stream',
      responseStream: kind === 'stream',
      requestDeserialize: asIs,
      responseSerialize: asIs,
    };
    const intercepted = calls.interceptor(method, transport as ServerInterceptingCallInterface);
    intercepted.start({
      onReceiveMetadata: () => undefined,
      onReceiveMessage: (message) => handled.push(message),
      onReceiveHalfClose: () => handled.push('whole'),
      onCancel: () => undefined,
    });
    return {
      handled,
      receive: (bytes: number) => {
        socket.bytesRead += bytes;
        below?.onReceiveMessage(Buffer.alloc(bytes));
        if (kind === 'unary') below?.onReceiveHalfClose();
      },
      answer: (bytes: number) => intercepted.sendMessage(Buffer.alloc(bytes), () => undefined),
      taken: () => taken?.(),
      end: () => below?.onCancel(),
    };
  };
  return { socket, heldBytes, call, admit: () => calls.admit(PEER), used, refused };
}

beforeEach(() => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
});
afterEach(() => {
  vi.useRealTimers();
});

describe('the memory held for a connection to the gossip port', () => {
  it('includes the bytes of incomplete messages', () => {
    const { socket, heldBytes, call } = setUp();
    const [first, second] = [call('unary'), call('unary')];
    socket.bytesRead += 5_000;
    expect(heldBytes()).toBe(5_000 + 2 * CALL_BYTES);
    // Which call the bytes belong to is unknown while another one may be incomplete.
    first.receive(100);
    expect(heldBytes()).toBe(5_100 + 2 * CALL_BYTES);
    first.end();
    second.receive(100);
    second.end();
    expect(heldBytes()).toBe(0);
  });

  it('does not include messages that were refused before they were complete', () => {
    const { socket, heldBytes, call } = setUp();
    const refused = call('unary');
    socket.bytesRead += 6_000_000;
    refused.end();
    call('unary');
    expect(heldBytes()).toBe(CALL_BYTES);
  });

  it('does not grow with the number of messages on an open stream', () => {
    const { heldBytes, call } = setUp();
    const stream = call('stream');
    for (let message = 0; message < 1_000; message += 1) stream.receive(100);
    expect(heldBytes()).toBe(CALL_BYTES);
  });

  it('does not include the late answer to a call that the peer has cancelled, and does not wait for it', () => {
    const { socket, heldBytes, call } = setUp();
    const probe = call('unary');
    probe.receive(100);
    probe.end();
    probe.answer(100);
    expect(heldBytes()).toBe(0);
    vi.advanceTimersByTime(30_000);
    expect(socket.isOpen).toBe(true);
  });

  it('includes answers until the peer takes them or the call ends', () => {
    const { heldBytes, call } = setUp();
    const [patient, gone] = [call('stream'), call('stream')];
    patient.answer(300);
    gone.answer(500);
    expect(heldBytes()).toBe(800 + 2 * CALL_BYTES);
    patient.taken();
    expect(heldBytes()).toBe(500 + 2 * CALL_BYTES);
    gone.end();
    expect(heldBytes()).toBe(CALL_BYTES);
  });
});

describe('a connection to the gossip port that does not take its answers', () => {
  it('has no further message handled until it does, and waiting messages count as held memory', async () => {
    const { heldBytes, call } = setUp();
    const [first, second] = [call('unary'), call('unary')];
    first.receive(10);
    first.answer(1_000_000);
    second.receive(200);
    await nextTurn();
    expect(second.handled).toEqual([Buffer.alloc(200)]);
    expect(heldBytes()).toBe(1_000_200 + 2 * CALL_BYTES);
    first.taken();
    await nextTurn();
    expect(second.handled).toEqual([Buffer.alloc(200), 'whole']);
    expect(heldBytes()).toBe(2 * CALL_BYTES);
  });

  it('is closed after 30 s', () => {
    const { socket, call } = setUp();
    const stream = call('stream');
    vi.advanceTimersByTime(3_600_000);
    stream.answer(10);
    vi.advanceTimersByTime(29_000);
    expect(socket.isOpen).toBe(true);
    vi.advanceTimersByTime(2_000);
    expect(socket.isOpen).toBe(false);
  });
});

describe('a call to the gossip port', () => {
  it('closes its connection if its message is not complete within 30 s', () => {
    const { socket, call, refused } = setUp();
    call('unary');
    vi.advanceTimersByTime(31_000);
    expect(socket.isOpen).toBe(false);
    expect(refused).toEqual(['stalled']);
  });

  it('is not reported after its connection has closed', () => {
    const { socket, call, refused } = setUp();
    call('stream').answer(10);
    socket.destroy();
    vi.advanceTimersByTime(31_000);
    expect(refused).toEqual([]);
  });

  it('closes its connection if more than 32 start in one turn of the event loop', async () => {
    const { socket, admit, refused } = setUp();
    const begin = (calls: number): void => {
      for (let begun = 0; begun < calls; begun += 1) admit();
    };
    begin(32);
    await nextTurn();
    begin(32);
    expect(socket.isOpen).toBe(true);
    begin(1);
    expect(socket.isOpen).toBe(false);
    expect(refused).toContain('too_many_calls');
  });

  it('marks its connection as used with a complete message, and is reported if it ends without one', () => {
    const { call, used, refused } = setUp();
    const [whole, given] = [call('unary'), call('unary')];
    whole.receive(10);
    whole.end();
    given.end();
    expect([used, refused]).toEqual([[PEER], ['unread']]);
  });
});

import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import {
  Client,
  credentials,
  Metadata,
  Server,
  ServerCredentials,
  type ServerDuplexStream,
  type ServiceError,
  status,
} from '@grpc/grpc-js';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { millis, nodeId, unixMillis } from '../../../src/base/brands.ts';
import { MAX_CONNECTIONS } from '../../../src/gossip/contract/config.ts';
import type { DeltaAnswer, Diff, Heartbeat } from '../../../src/gossip/contract/messages.ts';
import { CallStream } from '../../../src/transport/grpc/call-stream.ts';
import { ClientPool } from '../../../src/transport/grpc/client-pool.ts';
import { GrpcConnection } from '../../../src/transport/grpc/connection.ts';
import { GossipServer } from '../../../src/transport/grpc/gossip-server.ts';
import type { CallOutcome } from '../../../src/transport/grpc/outcome.ts';
import { asIs, gossipService, type Incoming, STREAM_STEPS } from '../../../src/transport/grpc/service.ts';
import { decodeStepRequest, decodeStepResponse } from '../../../src/wire/decode.ts';
import { encodeStep, encodeStepRefusal } from '../../../src/wire/encode.ts';
import type { Step, StepMessage, StepRefusal } from '../../../src/wire/step.ts';
import { eventually } from '../../helpers/general/eventually.ts';
import { freeze } from '../../helpers/general/fake-time.ts';
import { HANG_MS } from '../../helpers/general/patience.ts';
import { closedAddress } from '../../helpers/general/ports.ts';
import { localNode } from '../../helpers/node/local-node.ts';
import { FRAME, frame, settings } from '../../helpers/transport/guard/frames.ts';

const { sendHeartbeat, sendDiff, probe } = gossipService({ bytes: () => undefined, delta: () => undefined });
/** The deadline of calls. Tests that need it to pass move a frozen clock. */
const TIMEOUT = millis(HANG_MS);

const HTTP2_PREFACE = 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n';
/** Frame types of RFC 9113, section 6. */
const SETTINGS = 4;
const GOAWAY = 7;
const WINDOW_UPDATE = 8;

/** A heartbeat received on a stream. */
interface ReceivedHeartbeat {
  readonly number: number;
  readonly heartbeat: Incoming<Heartbeat>;
}
/** An answer sent on a stream. */
interface SentAnswer {
  readonly number: number;
  readonly diff: Diff;
}
/** A stream of a peer that decodes all messages as heartbeats. */
type Stream = ServerDuplexStream<ReceivedHeartbeat, SentAnswer>;
/** A stream of a peer that decodes no messages. */
type RawStream = ServerDuplexStream<Buffer, Buffer>;

function heartbeatFrom(source: string, mesh = 'default'): Heartbeat {
  return { source: nodeId(source), mesh, sentAt: unixMillis(Date.now()), digest: new Map() };
}

/** An answer whose source names the sender of the heartbeat. */
function diffTo(heartbeat: Incoming<Heartbeat>): Diff {
  const source = nodeId(`to-${sourceOf(heartbeat)}`);
  return { source, mesh: 'default', delta: [], digest: new Map(), pushOnly: false };
}

function answerTo({ number, heartbeat }: ReceivedHeartbeat): SentAnswer {
  return { number, diff: diffTo(heartbeat) };
}

function sourceOf(heartbeat: Incoming<Heartbeat>): string {
  return heartbeat.ok ? heartbeat.value.message.source : 'nobody';
}

/** A test peer. It takes `delayMs` to answer a unary call. */
async function peer(
  stream: (stream: Stream) => void,
  delayMs = 0,
): Promise<{ address: string; calls: () => number; server: Server }> {
  const server = new Server();
  const calls = serveHeartbeats(server, stream, delayMs);
  return { address: await listening(server), calls, server };
}

/** Lets a server answer heartbeats, and returns a function that counts the unary calls. */
function serveHeartbeats(server: Server, stream: (stream: Stream) => void, delayMs = 0): () => number {
  let calls = 0;
  const unary = (call: { request: Incoming<Heartbeat> }, reply: (error: ServiceError | null, answer: Diff) => void) => {
    calls += 1;
    setTimeout(() => reply(null, diffTo(call.request)), delayMs);
  };
  const streamed = {
    ...STREAM_STEPS,
    requestDeserialize: (bytes: Buffer): ReceivedHeartbeat => {
      const { number, message } = opened(bytes);
      return { number, heartbeat: sendHeartbeat.requestDeserialize(message) };
    },
    responseSerialize: ({ number, diff }: SentAnswer) =>
      encodeStep({ number, step: 'heartbeat', message: sendHeartbeat.responseSerialize(diff) }),
  };
  server.addService({ SendHeartbeat: sendHeartbeat, Streamed: streamed }, { SendHeartbeat: unary, Streamed: stream });
  return () => calls;
}

/** A test peer that sends the bytes of `answer` for each message on a stream, if there are any. */
async function rawPeer(
  answer: (asked: StepMessage) => Buffer | undefined,
): Promise<{ address: string; streams: () => number }> {
  const server = new Server();
  let streams = 0;
  server.addService(
    { Steps: STREAM_STEPS },
    {
      Steps: (stream: RawStream) => {
        streams += 1;
        stream.on('data', (request: Buffer) => {
          const bytes = answer(opened(request));
          if (bytes !== undefined) stream.write(bytes);
        });
        stream.on('end', () => stream.end());
      },
    },
  );
  return { address: await listening(server), streams: () => streams };
}

async function listening(server: Server): Promise<string> {
  const port = await new Promise<number>((resolve, reject) => {
    server.bindAsync('127.0.0.1:0', ServerCredentials.createInsecure(), (error, bound) =>
      error === null ? resolve(bound) : reject(error),
    );
  });
  onTestFinished(() => server.forceShutdown());
  return `127.0.0.1:${port}`;
}

function opened(bytes: Buffer): StepMessage {
  const decoded = decodeStepRequest(bytes);
  if (!decoded.ok) throw new Error(decoded.error.detail);
  return decoded.value;
}

function newPool({ streams = true } = {}): ClientPool {
  const pool = new ClientPool(TIMEOUT, { streams });
  onTestFinished(() => pool.close());
  return pool;
}

async function sendHeartbeatTo(pool: ClientPool, address: string, source: string): Promise<string> {
  return resultOf(await pool.call(sendHeartbeat, address, 'pooled', heartbeatFrom(source)));
}

/** Sends a broadcast to a peer, as `n` of the default mesh. */
async function sendBroadcastTo(pool: ClientPool, address: string, mesh = 'default'): Promise<string> {
  const message = { source: nodeId('n'), mesh, delta: [], digest: new Map(), pushOnly: true };
  return resultOf(await pool.call(sendDiff, address, 'pooled', message));
}

function resultOf(outcome: CallOutcome<Diff | DeltaAnswer>): string {
  if (!outcome.ok) return outcome.reason;
  return outcome.answer.ok ? outcome.answer.value.message.source : 'unreadable';
}

/**
 * Stops the timers until the test ends.
 *
 * @returns a function that waits until the calls have got as far as the test needs, and then lets time pass
 */
function stopTime(): (when: () => boolean, ms?: number) => Promise<void> {
  freeze('setTimeout', 'clearTimeout');
  return async (when, ms = TIMEOUT) => {
    await eventually({ what: String(when), read: when, until: Boolean });
    vi.advanceTimersByTime(ms);
  };
}

/** A test peer that answers a heartbeat on a stream only when the test calls its function in `held`. */
async function holdingPeer(): Promise<{ address: string; streams: readonly Stream[]; held: readonly (() => void)[] }> {
  const streams: Stream[] = [];
  const held: (() => void)[] = [];
  const { address } = await peer((stream) => {
    streams.push(stream);
    stream.on('data', (asked: ReceivedHeartbeat) => held.push(() => stream.write(answerTo(asked))));
  });
  return { address, streams, held };
}

const answering = (stream: Stream): void => {
  stream.on('data', (asked: ReceivedHeartbeat) => stream.write(answerTo(asked)));
  stream.on('end', () => stream.end());
};

describe('heartbeats to one peer', () => {
  test('go over one stream, and each gets its own answer', async () => {
    let streams = 0;
    const { address, calls } = await peer((stream) => {
      streams += 1;
      answering(stream);
    });
    const pool = newPool();
    const names = ['a', 'b', 'c', 'd'];
    expect(await Promise.all(names.map(async (name) => sendHeartbeatTo(pool, address, name)))).toEqual(
      names.map((name) => `to-${name}`),
    );
    expect(await sendHeartbeatTo(pool, address, 'e')).toBe('to-e');
    expect([streams, calls()]).toEqual([1, 0]);
  });

  test('are unary calls to a peer that lacks the stream, which is tried only once', async () => {
    let streams = 0;
    const { address, calls } = await peer((stream) => {
      streams += 1;
      stream.emit('error', { code: status.UNIMPLEMENTED, details: '' });
    });
    const pool = newPool();
    const first = await Promise.all(['a', 'b'].map(async (name) => sendHeartbeatTo(pool, address, name)));
    expect([...first, await sendHeartbeatTo(pool, address, 'c')]).toEqual(['to-a', 'to-b', 'to-c']);
    expect([streams, calls()]).toEqual([1, 3]);
  });

  test('return to the stream after both kinds of call were refused, as by a proxy without a route', async () => {
    const server = new Server();
    const address = await listening(server);
    const pool = newPool();
    expect(await sendHeartbeatTo(pool, address, 'a')).toBe('refused');
    const calls = serveHeartbeats(server, answering);
    expect([await sendHeartbeatTo(pool, address, 'b'), calls()]).toEqual(['to-b', 0]);
  });

  test('are unary calls when streams are off', async () => {
    const { address, calls } = await peer(answering);
    expect(await sendHeartbeatTo(newPool({ streams: false }), address, 'a')).toBe('to-a');
    expect(calls()).toBe(1);
  });

  test('over a fresh connection are unary calls', async () => {
    const { address, calls } = await peer(answering);
    const pool = newPool();
    expect(resultOf(await pool.call(sendHeartbeat, address, 'fresh', heartbeatFrom('a')))).toBe('to-a');
    expect(calls()).toBe(1);
  });

  test('over a fresh connection with a late answer time out, then receive it, and the next ones use the connection', async () => {
    const { address, calls } = await peer(answering, TIMEOUT * 1.4);
    const pass = stopTime();
    const pool = newPool();
    const late: string[] = [];
    const outcome = pool.call(sendHeartbeat, address, 'fresh', heartbeatFrom('a'), {
      late: (answer) => void late.push(resultOf({ ok: true, answer })),
    });
    await pass(() => calls() === 1);
    expect([resultOf(await outcome), pool.isConnected(address)]).toEqual(['timeout', false]);
    vi.advanceTimersByTime(TIMEOUT / 2);
    await eventually({ what: 'the answer', read: () => late, until: ({ length }) => length > 0 });
    expect([...late, pool.isConnected(address)]).toEqual(['to-a', true]);
  });

  test('without an answer time out, and after three timeouts in a row the next one uses a new connection', async () => {
    const streams: Stream[] = [];
    const { address } = await peer((stream) => {
      streams.push(stream);
      if (streams.length > 1) answering(stream);
      else stream.on('data', () => undefined);
    });
    const pool = newPool();
    const pass = stopTime();
    const unanswered = Promise.all(['a', 'b', 'c'].map(async (name) => sendHeartbeatTo(pool, address, name)));
    await pass(() => streams.length === 1);
    expect(await unanswered).toEqual(Array.from({ length: 3 }, () => 'timeout'));
    expect(await sendHeartbeatTo(pool, address, 'd')).toBe('to-d');
    expect(streams).toHaveLength(2);
    await eventually({
      what: 'the first stream is cancelled',
      read: () => streams[0]?.cancelled,
      until: (cancelled) => cancelled === true,
    });
  });

  test('with late answers time out, then receive the answers, and keep the connection', async () => {
    const { address, streams, held } = await holdingPeer();
    const pool = newPool();
    const pass = stopTime();
    const late: string[] = [];
    for (const [index, name] of ['a', 'b', 'c', 'd', 'e'].entries()) {
      const outcome = pool.call(sendHeartbeat, address, 'pooled', heartbeatFrom(name), {
        late: (answer) => void late.push(resultOf({ ok: true, answer })),
      });
      await pass(() => held.length > index);
      expect(resultOf(await outcome)).toBe('timeout');
      held[index]?.();
      await eventually({ what: 'the late answer', read: () => late, until: ({ length }) => length > index });
    }
    expect(late).toEqual(['to-a', 'to-b', 'to-c', 'to-d', 'to-e']);
    expect(streams).toHaveLength(1);
  });

  test('have separate deadlines, and a late answer is not taken for the next one', async () => {
    const { address, held } = await holdingPeer();
    const pool = newPool();
    const pass = stopTime();
    const first = sendHeartbeatTo(pool, address, 'a');
    await pass(() => held.length === 1, (TIMEOUT * 3) / 4);
    const second = sendHeartbeatTo(pool, address, 'b');
    await pass(() => held.length === 2, TIMEOUT / 2);
    for (const answer of held) answer();
    expect([await first, await second]).toEqual(['timeout', 'to-b']);
  });

  test('continue while another call opens a fresh connection to the same address', async () => {
    const { address } = await peer(answering);
    const pool = newPool();
    const contact = sendHeartbeatTo(pool, address, 'b');
    const reconnect = pool.call(sendHeartbeat, address, 'fresh', heartbeatFrom('c'));
    expect([await contact, resultOf(await reconnect), await sendHeartbeatTo(pool, address, 'd')]).toEqual([
      'to-b',
      'to-c',
      'to-d',
    ]);
  });

  test('fail with the status that ends the stream', async () => {
    const { address } = await peer((stream) => {
      stream.on('data', () => stream.emit('error', { code: status.FAILED_PRECONDITION, details: 'another mesh' }));
    });
    expect(await sendHeartbeatTo(newPool(), address, 'a')).toBe('refused');
  });

  test('fail at once when the peer is down, and reach it after a restart', async () => {
    const { address, server } = await peer(answering);
    const pool = newPool();
    expect(await sendHeartbeatTo(pool, address, 'a')).toBe('to-a');
    server.forceShutdown();
    expect(await sendHeartbeatTo(pool, address, 'b')).toBe('unreachable');
    const node = localNode({ id: 'back', bind: address });
    onTestFinished(async () => node.stop());
    await node.start();
    expect(await sendHeartbeatTo(pool, address, 'c')).toBe('back');
  });

  test('learn that the peer has gone as soon as it closes the connection, and not when there was none', async () => {
    const { address, server } = await peer(answering);
    const told: string[] = [];
    const pool = new ClientPool(TIMEOUT, { disconnected: (from) => told.push(from) });
    onTestFinished(() => pool.close());
    expect(await sendHeartbeatTo(pool, address, 'a')).toBe('to-a');
    server.forceShutdown();
    await eventually({
      what: 'the end is told',
      read: () => told,
      until: ({ length }) => length > 0,
    });
    expect(await sendHeartbeatTo(pool, address, 'b')).toBe('connection_refused');
    expect(told).toEqual([address]);
  });

  test('keep the connection while indirect probes at the peer time out', async () => {
    let streams = 0;
    const { address, server } = await peer((stream) => {
      streams += 1;
      answering(stream);
    });
    const probed = vi.fn<() => void>();
    server.addService({ Probe: probe }, { Probe: probed });
    const pass = stopTime();
    const pool = newPool();
    expect(await sendHeartbeatTo(pool, address, 'a')).toBe('to-a');
    const message = { source: nodeId('a'), mesh: 'default', target: nodeId('gone') };
    const asked = Array.from({ length: 5 }, async () => pool.call(probe, address, 'pooled', message));
    await pass(() => probed.mock.calls.length === 5);
    const outcomes = await Promise.all(asked);
    expect(outcomes.map((outcome) => !outcome.ok && outcome.reason)).toEqual(
      Array.from({ length: 5 }, () => 'timeout'),
    );
    expect(await sendHeartbeatTo(pool, address, 'b')).toBe('to-b');
    expect(streams).toBe(1);
  });

  test('get their own answers when these come in another order', async () => {
    const { address } = await peer((stream) => {
      const answers: SentAnswer[] = [];
      stream.on('data', (asked: ReceivedHeartbeat) => {
        answers.unshift(answerTo(asked));
        if (answers.length === 4) for (const answer of answers) stream.write(answer);
      });
    });
    const pool = newPool();
    const names = ['a', 'b', 'c', 'd'];
    expect(await Promise.all(names.map(async (name) => sendHeartbeatTo(pool, address, name)))).toEqual(
      names.map((name) => `to-${name}`),
    );
  });

  test('receive their own late answer after others have been answered', async () => {
    let answerFirst: (() => void) | undefined;
    const { address } = await peer((stream) => {
      stream.on('data', (asked: ReceivedHeartbeat) => {
        if (answerFirst === undefined) answerFirst = () => stream.write(answerTo(asked));
        else stream.write(answerTo(asked));
      });
    });
    const pool = newPool();
    const late: string[] = [];
    const sendAndCollectLate = async (name: string): Promise<string> =>
      resultOf(
        await pool.call(sendHeartbeat, address, 'pooled', heartbeatFrom(name), {
          late: (answer) => void late.push(`${name}: ${resultOf({ ok: true, answer })}`),
        }),
      );
    const pass = stopTime();
    const first = sendAndCollectLate('a');
    await pass(() => answerFirst !== undefined);
    expect([await first, await sendAndCollectLate('b'), await sendAndCollectLate('c')]).toEqual([
      'timeout',
      'to-b',
      'to-c',
    ]);
    answerFirst?.();
    expect(await sendAndCollectLate('d')).toBe('to-d');
    expect(late).toEqual(['a: to-a']);
  });

  test('are not affected by one that is never answered', async () => {
    let streams = 0;
    const numbers: number[] = [];
    const { address } = await peer((stream) => {
      streams += 1;
      stream.on('data', (asked: ReceivedHeartbeat) => {
        numbers.push(asked.number);
        if (numbers.length > 1) stream.write(answerTo(asked));
      });
    });
    const pool = newPool();
    const pass = stopTime();
    const lost = sendHeartbeatTo(pool, address, 'lost');
    const others = Array.from({ length: 300 }, (_, index) => `n${index}`);
    for (const name of others.slice(0, 150)) expect(await sendHeartbeatTo(pool, address, name)).toBe(`to-${name}`);
    await pass(() => numbers.length === 151);
    expect(await lost).toBe('timeout');
    for (const name of others.slice(150)) expect(await sendHeartbeatTo(pool, address, name)).toBe(`to-${name}`);
    expect(streams).toBe(1);
    // Numbers stay small, and the number of the unanswered heartbeat is not used again.
    expect([Math.max(...numbers), numbers.lastIndexOf(1)]).toEqual([127, 0]);
  });

  test('ignore unexpected and duplicate answers', async () => {
    let streams = 0;
    const { address } = await peer((stream) => {
      streams += 1;
      stream.on('data', ({ number, heartbeat }: ReceivedHeartbeat) => {
        const diff = { ...diffTo(heartbeat), source: nodeId('forged') };
        for (const wrong of [0, number + 1, 128, 2 ** 32 - 1]) stream.write({ number: wrong, diff });
        stream.write(answerTo({ number, heartbeat }));
        stream.write({ number, diff });
      });
    });
    const pool = newPool();
    for (let turn = 0; turn < 300; turn += 1) expect(await sendHeartbeatTo(pool, address, 'a')).toBe('to-a');
    expect(streams).toBe(1);
  });

  test('use a second stream when 127 are unanswered, and each gets its own answer', async () => {
    const held: (() => void)[] = [];
    let streams = 0;
    const { address } = await peer((stream) => {
      streams += 1;
      stream.on('data', (asked: ReceivedHeartbeat) => {
        held.push(() => stream.write(answerTo(asked)));
        if (held.length === 128) for (const answer of held) answer();
      });
    });
    const pool = newPool();
    const names = Array.from({ length: 128 }, (_, index) => `n${index}`);
    expect(await Promise.all(names.map(async (name) => sendHeartbeatTo(pool, address, name)))).toEqual(
      names.map((name) => `to-${name}`),
    );
    expect(streams).toBe(2);
  });
});

test('a stream with 127 missing answers accepts no more messages, and closes after the last timeout', async () => {
  const { address, streams, held } = await holdingPeer();
  const pass = stopTime();
  const told: string[] = [];
  const port = Number(address.split(':').at(-1));
  const connection = new GrpcConnection({ host: '127.0.0.1', port }, { connectTimeout: TIMEOUT });
  onTestFinished(() => connection.destroy());
  const stream = new CallStream(connection, (code) => told.push(`closing: ${status[code]}`));
  const ask = async (): Promise<string> => {
    const reply = await stream.send({
      step: 'diff',
      message: Buffer.alloc(0),
      timeout: TIMEOUT,
      late: () => undefined,
    });
    return reply.ok ? 'answered' : (status[reply.code] ?? 'unknown');
  };
  const asked = async (times: number): Promise<ReadonlySet<string>> => {
    const total = held.length + times;
    const replies = Promise.all(Array.from({ length: times }, ask));
    await pass(() => held.length === total);
    return new Set(await replies);
  };
  expect(await asked(126)).toEqual(new Set(['DEADLINE_EXCEEDED']));
  expect([told, streams.filter(({ cancelled }) => cancelled)]).toEqual([[], []]);
  expect(await asked(1)).toEqual(new Set(['DEADLINE_EXCEEDED']));
  expect(told).toEqual(['closing: OK']);
  await eventually({
    what: 'the stream is cancelled',
    read: () => streams[0]?.cancelled,
    until: (cancelled) => cancelled === true,
  });
});

test('a connection carries any number of calls: none is reset after its answer', async () => {
  const { address } = await peer(() => undefined);
  const port = Number(address.split(':').at(-1));
  const connection = new GrpcConnection({ host: '127.0.0.1', port }, { connectTimeout: TIMEOUT });
  onTestFinished(() => connection.destroy());
  const request = sendHeartbeat.requestSerialize(heartbeatFrom('a'));
  // Node.js closes a connection with more than 1,000 resets.
  const ask = async (): Promise<boolean> => (await connection.ask(sendHeartbeat.path, request, TIMEOUT)).ok;
  for (let round = 0; round < 30; round += 1) {
    expect(await Promise.all(Array.from({ length: 50 }, ask))).not.toContain(false);
  }
});

test('a peer that sends more than 1,000 unexpected answers is disconnected and avoided, and other connections stay open', async () => {
  const flood = await peer((stream) => {
    stream.on('data', ({ number, heartbeat }: ReceivedHeartbeat) => {
      // The connection forgets one of them each second.
      for (let count = 0; count < 1_100; count += 1) stream.write({ number: number + 1, diff: diffTo(heartbeat) });
      stream.write(answerTo({ number, heartbeat }));
    });
  });
  let streams = 0;
  const honest = await peer((stream) => {
    streams += 1;
    answering(stream);
  });
  const pool = newPool();
  expect(await sendHeartbeatTo(pool, honest.address, 'a')).toBe('to-a');
  expect([await sendHeartbeatTo(pool, flood.address, 'b'), await sendHeartbeatTo(pool, flood.address, 'c')]).toEqual([
    'bad_answer',
    'unreachable',
  ]);
  expect([await sendHeartbeatTo(pool, honest.address, 'd'), streams]).toEqual(['to-d', 1]);
});

test.for(['fresh', 'pooled'] as const)(
  'a %s connection to a silent address is closed when its calls time out',
  async (connection) => {
    let opened = 0;
    let open = 0;
    const silent = createServer((socket) => {
      opened += 1;
      open += 1;
      socket.resume().on('close', () => {
        open -= 1;
      });
    }).listen(0, '127.0.0.1');
    onTestFinished(() => void silent.close());
    await once(silent, 'listening');
    const address = `127.0.0.1:${(silent.address() as AddressInfo).port}`;
    const pool = newPool();
    const pass = stopTime();
    const calls = Array.from({ length: 3 }, async () =>
      pool.call(sendHeartbeat, address, connection, heartbeatFrom('a')),
    );
    const connections = connection === 'fresh' ? 3 : 1;
    await pass(() => opened === connections);
    expect((await Promise.all(calls)).map((outcome) => !outcome.ok && outcome.reason)).toEqual(
      Array.from({ length: 3 }, () => 'timeout'),
    );
    // A fresh connection waits for a late answer.
    if (connection === 'fresh') vi.advanceTimersByTime(2 * TIMEOUT);
    await eventually({ what: 'all are closed', read: () => open, until: (count) => count === 0 });
    expect(opened).toBe(connections);
  },
);

test.for([
  { what: 'floods with pings', sends: Array<Buffer>(20_000).fill(frame(FRAME.ping, 0, 0, Buffer.alloc(8))) },
  { what: 'sends a frame of the wrong size', sends: [frame(FRAME.ping, 0, 0, Buffer.alloc(3))] },
])('a connection closes when the peer $what, even while calls start', async ({ sends }) => {
  const hostile = createServer((socket) => {
    socket.on('error', () => undefined).resume();
    socket.write(Buffer.concat([settings(), ...sends]));
  }).listen(0, '127.0.0.1');
  onTestFinished(() => void hostile.close());
  await once(hostile, 'listening');
  const { port } = hostile.address() as AddressInfo;
  const connection = new GrpcConnection({ host: '127.0.0.1', port }, { connectTimeout: TIMEOUT });
  onTestFinished(() => connection.destroy());
  let isUp = false;
  while (connection.isOpen) {
    await nextTurn();
    isUp ||= connection.isUp;
    if (isUp) new CallStream(connection, () => undefined).close();
  }
  expect(isUp).toBe(true);
});

test('a silent address gets the first frames of HTTP/2 and nothing else', async () => {
  const received: Buffer[] = [];
  const silent = createServer().listen(0, '127.0.0.1');
  onTestFinished(() => void silent.close());
  await once(silent, 'listening');
  const address = `127.0.0.1:${(silent.address() as AddressInfo).port}`;
  const pass = stopTime();
  const pool = newPool();
  const outcome = sendHeartbeatTo(pool, address, 'a');
  const [socket] = (await once(silent, 'connection')) as [Socket];
  socket.on('data', (bytes: Buffer) => received.push(bytes));
  await pass(() => received.length > 0);
  expect(await outcome).toBe('timeout');
  pool.close();
  await once(socket, 'close');
  const sent = Buffer.concat(received);
  const types = new Set<number | undefined>();
  for (let at = HTTP2_PREFACE.length; at < sent.length; at += 9 + sent.readUIntBE(at, 3)) types.add(sent[at + 3]);
  expect(sent.toString('latin1').startsWith(HTTP2_PREFACE)).toBe(true);
  // It belongs to the closing.
  types.delete(GOAWAY);
  expect(types).toEqual(new Set([SETTINGS, WINDOW_UPDATE]));
});

test('a full pool closes its least recently used connection, and reports that', async () => {
  const streams: Stream[] = [];
  const serve = (stream: Stream): void => {
    streams.push(stream);
    answering(stream);
  };
  const addresses = await Promise.all(
    Array.from({ length: MAX_CONNECTIONS + 1 }, async () => (await peer(serve)).address),
  );
  const turns = [...addresses.slice(0, 2), ...addresses.slice(0, 1), ...addresses.slice(2)];
  const reported: string[] = [];
  const pool = new ClientPool(TIMEOUT, { disconnected: (address) => reported.push(address) });
  onTestFinished(() => pool.close());
  for (const address of turns) expect(await sendHeartbeatTo(pool, address, 'a')).toBe('to-a');
  await eventually({
    what: 'a connection is closed',
    read: () => streams.map(({ cancelled }) => cancelled),
    until: (cancelled) => cancelled.includes(true),
  });
  expect(streams.flatMap(({ cancelled }, index) => (cancelled ? [index] : []))).toEqual([1]);
  expect(reported).toEqual([addresses[1]]);

  const together = await Promise.all([1, 2, 3].map(async () => (await peer(serve)).address));
  await Promise.all(together.map(async (address) => sendHeartbeatTo(pool, address, 'a')));
  expect(together.filter((address) => pool.isConnected(address))).toEqual(together);
  expect(reported).toEqual([1, 0, 2, 3].map((index) => addresses[index]));
});

test('a call to a name that is invalid in a URL times out without an exception', async () => {
  let chunks = 0;
  const proxy = createServer((socket) => {
    socket.once('data', () => socket.write('HTTP/1.1 200 OK\r\n\r\n'));
    socket.on('data', () => (chunks += 1)).on('error', () => undefined);
  });
  proxy.listen(0, '127.0.0.1');
  onTestFinished(() => void proxy.close());
  await once(proxy, 'listening');
  const address = { host: '127.0.0.1', port: (proxy.address() as AddressInfo).port };
  const pool = new ClientPool(TIMEOUT, { proxy: { address } });
  onTestFinished(() => pool.close());
  const pass = stopTime();
  const outcome = sendHeartbeatTo(pool, 'foo.0x1:7946', 'a');
  // HTTP/2 has begun in the tunnel.
  await pass(() => chunks > 1);
  expect(await outcome).toBe('timeout');
});

describe('both steps of a handshake', () => {
  const envelope = { source: nodeId('peer'), mesh: 'default', delta: [] };
  const answer = {
    heartbeat: sendHeartbeat.responseSerialize({ ...envelope, digest: new Map(), pushOnly: false }),
    diff: sendDiff.responseSerialize(envelope),
  };
  const answered = ({ number, step }: StepMessage): Buffer =>
    encodeStep({ number, step, message: step === 'diff' ? answer.diff : answer.heartbeat });

  test('use the same stream', async () => {
    const steps: Step[] = [];
    const { address, streams } = await rawPeer((asked) => {
      steps.push(asked.step);
      return answered(asked);
    });
    const pool = newPool();
    expect([await sendHeartbeatTo(pool, address, 'a'), await sendBroadcastTo(pool, address)]).toEqual(['peer', 'peer']);
    expect(await Promise.all([sendHeartbeatTo(pool, address, 'b'), sendBroadcastTo(pool, address)])).toEqual([
      'peer',
      'peer',
    ]);
    expect([steps, streams()]).toEqual([['heartbeat', 'diff', 'heartbeat', 'diff'], 1]);
  });

  test('continue on the same stream when one of them is never answered', async () => {
    let asked = 0;
    const { address, streams } = await rawPeer((step) => {
      asked += 1;
      return asked === 1 ? undefined : answered(step);
    });
    const pool = newPool();
    const pass = stopTime();
    const lost = sendHeartbeatTo(pool, address, 'a');
    await pass(() => asked === 1);
    expect([await lost, await sendBroadcastTo(pool, address)]).toEqual(['timeout', 'peer']);
    expect([await sendHeartbeatTo(pool, address, 'b'), await sendBroadcastTo(pool, address), streams()]).toEqual([
      'peer',
      'peer',
      1,
    ]);
  });

  test('fail alone when the answer belongs to the other step', async () => {
    const { address, streams } = await rawPeer(({ number }) =>
      encodeStep({ number, step: 'diff', message: answer.diff }),
    );
    const pool = newPool();
    expect(
      await Promise.all([
        sendBroadcastTo(pool, address),
        sendHeartbeatTo(pool, address, 'a'),
        sendBroadcastTo(pool, address),
      ]),
    ).toEqual(['peer', 'bad_answer', 'peer']);
    expect(streams()).toBe(1);
  });

  test('fail alone when they are refused, with any status code', async () => {
    const { address, streams } = await rawPeer((asked) => {
      const code = asked.number === 2 ? status.FAILED_PRECONDITION : 2 ** 32 - 1;
      const refusal = { number: asked.number, step: 'refused', code, detail: '' } as const;
      return asked.step === 'diff' ? encodeStepRefusal(refusal) : answered(asked);
    });
    const pool = newPool();
    const steps = [
      sendHeartbeatTo(pool, address, 'a'),
      sendBroadcastTo(pool, address),
      sendBroadcastTo(pool, address),
      sendHeartbeatTo(pool, address, 'b'),
    ];
    expect(await Promise.all(steps)).toEqual(['peer', 'refused', 'refused', 'peer']);
    expect(streams()).toBe(1);
  });

  test('keep the connection when all are refused', async () => {
    const { address, streams } = await rawPeer(({ number }) =>
      encodeStepRefusal({ number, step: 'refused', code: status.FAILED_PRECONDITION, detail: 'another mesh' }),
    );
    const pool = newPool();
    for (let turn = 0; turn < 5; turn += 1) expect(await sendBroadcastTo(pool, address)).toBe('refused');
    expect(streams()).toBe(1);
  });

  test('fail together when an answer is unreadable, and the peer is then avoided', async () => {
    const { address, streams } = await rawPeer(({ step }) => (step === 'diff' ? Buffer.alloc(0) : undefined));
    const pool = newPool();
    expect(await Promise.all([sendHeartbeatTo(pool, address, 'a'), sendBroadcastTo(pool, address)])).toEqual([
      'bad_answer',
      'bad_answer',
    ]);
    expect([await sendBroadcastTo(pool, address), streams()]).toEqual(['unreachable', 1]);
  });
});

/** All answers of a node to messages on one stream. */
async function answersTo(
  address: string,
  messages: readonly Buffer[],
): Promise<readonly (StepMessage | StepRefusal)[]> {
  const stream = rawClient(address).makeBidiStreamRequest(STREAM_STEPS.path, asIs, asIs, new Metadata(), {});
  for (const message of messages) stream.write(message);
  stream.end();
  const answers: (StepMessage | StepRefusal)[] = [];
  for await (const bytes of stream) {
    const decoded = decodeStepResponse(bytes as Buffer);
    if (decoded.ok) answers.push(decoded.value);
  }
  return answers;
}

function rawClient(address: string): Client {
  const client = new Client(address, credentials.createInsecure());
  onTestFinished(() => client.close());
  return client;
}

async function started(id: string): Promise<{ address: string; stop: () => Promise<void> }> {
  const node = localNode({ id });
  let stopped = false;
  const stop = async (): Promise<void> => {
    if (!stopped) await node.stop();
    stopped = true;
  };
  onTestFinished(stop);
  await node.start();
  return { address: node.address, stop };
}

describe('a node', () => {
  test('answers messages on a stream, and refuses those from another mesh', async () => {
    const { address } = await started('n');
    const pool = newPool();
    expect(await sendHeartbeatTo(pool, address, 'a')).toBe('n');
    expect(resultOf(await pool.call(sendHeartbeat, address, 'pooled', heartbeatFrom('a', 'elsewhere')))).toBe(
      'refused',
    );
    expect(await sendHeartbeatTo(pool, address, 'a')).toBe('n');
    expect(await sendBroadcastTo(pool, address)).toBe('n');
    expect(await sendBroadcastTo(pool, address, 'elsewhere')).toBe('refused');
    expect(await sendBroadcastTo(pool, address)).toBe('n');
  });

  test('answers each message with its number, and continues after refused ones', async () => {
    const { address } = await started('n');
    const message = sendHeartbeat.requestSerialize(heartbeatFrom('a'));
    const foreign = sendHeartbeat.requestSerialize(heartbeatFrom('a', 'elsewhere'));
    const steps = [
      encodeStep({ number: 7, step: 'heartbeat', message }),
      encodeStep({ number: 7, step: 'heartbeat', message: foreign }),
      encodeStep({ number: 0, step: 'heartbeat', message }),
      Buffer.concat([Buffer.from([10, message.length]), message]),
      encodeStep({ number: 2 ** 32 - 1, step: 'diff', message: Buffer.from([0xff]) }),
      encodeStep({ number: 3, step: 'heartbeat', message }),
    ];
    const { FAILED_PRECONDITION, INVALID_ARGUMENT } = status;
    expect(
      (await answersTo(address, steps)).map((step) => [step.number, 'code' in step ? step.code : step.step]),
    ).toEqual([
      [7, 'heartbeat'],
      [7, FAILED_PRECONDITION],
      [0, 'heartbeat'],
      [0, 'heartbeat'],
      [2 ** 32 - 1, INVALID_ARGUMENT],
      [3, 'heartbeat'],
    ]);
  });

  test('accepts no connections before it has started', async () => {
    const dataDir = await mkdtemp(join(tmpdir(), 'muster-stream-'));
    onTestFinished(async () => rm(dataDir, { recursive: true }));
    const snapshot = join(dataDir, 'snapshot.json');
    execFileSync('mkfifo', [snapshot]);
    const address = await closedAddress();
    const node = localNode({ id: 'n', bind: address, dataDir });
    onTestFinished(async () => node.stop());
    const started = node.start();
    const pool = newPool();
    expect(await sendHeartbeatTo(pool, address, 'a')).toBe('connection_refused');
    await writeFile(snapshot, '');
    await started;
    expect([await sendHeartbeatTo(pool, address, 'b'), await sendBroadcastTo(pool, address)]).toEqual(['n', 'n']);
  });

  test('stops without waiting for idle streams', async () => {
    const { address, stop } = await started('n');
    expect(await sendHeartbeatTo(newPool(), address, 'a')).toBe('n');
    // The time that open calls get to finish never passes.
    freeze('setTimeout', 'clearTimeout');
    await expect(stop()).resolves.toBeUndefined();
  });

  test('refuses a message whose handler throws, and reports the error', async () => {
    const refused: unknown[] = [];
    const server = new GossipServer({
      traffic: { bytes: () => undefined, delta: () => undefined },
      input: () => {
        throw new Error('a mistake of ours');
      },
      refusedMessage: (reason, _remote, detail) => refused.push([reason, detail]),
      droppedRecords: () => undefined,
    });
    onTestFinished(async () => server.stop());
    const address = `127.0.0.1:${await server.listen({ host: '127.0.0.1', port: 0 })}`;
    expect(await sendHeartbeatTo(newPool(), address, 'a')).toBe('refused');
    expect(await sendHeartbeatTo(newPool({ streams: false }), address, 'a')).toBe('refused');
    expect(refused).toEqual(Array.from({ length: 2 }, () => ['handler_failed', 'Error: a mistake of ours']));
  });
});

import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { millis, nodeId, unixMillis } from '../../../src/base/brands.ts';
import { ClientPool } from '../../../src/transport/grpc/client-pool.ts';
import { GrpcConnection } from '../../../src/transport/grpc/connection.ts';
import { GossipServer } from '../../../src/transport/grpc/gossip-server.ts';
import { gossipService } from '../../../src/transport/grpc/service.ts';
import { eventually } from '../../helpers/general/eventually.ts';
import { freeze } from '../../helpers/general/fake-time.ts';

const traffic = { bytes: () => undefined, delta: () => undefined };
const { sendHeartbeat, probe } = gossipService(traffic);
const TIMEOUT = millis(1_000);
const IDLE_MS = 4_000;
/** The header of an HTTP/2 ping, in hex (RFC 9113, section 6.7). */
const PING_HEAD = '000008060000000000';
const ENVELOPE = { source: nodeId('peer'), mesh: 'default' };

/** A connection through the relay. */
interface Flow {
  readonly near: Socket;
  readonly far: Socket;
  /** The bytes of the client since the flow was forgotten. */
  held?: Buffer[];
}

/**
 * A peer behind a relay that forgets its flows on request, and a pool that has called it once. The clock stands still.
 */
async function setUp() {
  const server: GossipServer = new GossipServer({
    traffic,
    refusedMessage: () => undefined,
    droppedRecords: () => undefined,
    input: (input) => {
      const diff = { ...ENVELOPE, delta: [], digest: new Map(), pushOnly: false };
      if (input.kind === 'heartbeatReceived')
        server.answer({ kind: 'answerHeartbeat', call: input.call, message: diff });
      if (input.kind === 'probeReceived') {
        server.answer({ kind: 'answerProbe', call: input.call, message: { ...ENVELOPE, reached: true } });
      }
      return undefined;
    },
  });
  const port = await server.listen({ host: '127.0.0.1', port: 0 });
  const flows: Flow[] = [];
  let dropsAll = false;
  const relay = createServer((near) => {
    const flow: Flow = { near, far: connect(port, '127.0.0.1'), ...(dropsAll && { held: [] }) };
    flows.push(flow);
    for (const socket of [near, flow.far]) socket.setNoDelay().on('error', () => undefined);
    near.on('data', (bytes: Buffer) => flow.held?.push(bytes) ?? flow.far.write(bytes));
    flow.far.on('data', (bytes) => flow.held ?? near.write(bytes));
  });
  await once(relay.listen(0, '127.0.0.1'), 'listening');
  const address = `127.0.0.1:${(relay.address() as AddressInfo).port}`;
  const pool = new ClientPool(TIMEOUT);
  onTestFinished(async () => {
    pool.close();
    relay.close();
    for (const { near, far } of flows) for (const socket of [near, far]) socket.destroy();
    await server.stop();
  });
  freeze('setTimeout', 'clearTimeout', 'performance');
  const call = async (kind: 'heartbeat' | 'probe' = 'heartbeat'): Promise<string> => {
    const outcome = await (kind === 'probe'
      ? pool.call(probe, address, 'pooled', { ...ENVELOPE, target: nodeId('other') })
      : pool.call(sendHeartbeat, address, 'pooled', {
          ...ENVELOPE,
          sentAt: unixMillis(Date.now()),
          digest: new Map(),
        }));
    return outcome.ok ? 'answered' : outcome.reason;
  };
  expect(await call()).toBe('answered');
  /** Makes the newest flow lose all bytes. */
  const forget = ({ andNewOnes = false } = {}): Flow => {
    dropsAll = andNewOnes;
    return Object.assign(flows.at(-1) as Flow, { held: [] });
  };
  return { port, flows, call, forget };
}

async function until(condition: () => boolean): Promise<void> {
  await eventually({ what: String(condition), read: condition, until: Boolean });
}

function release(flow: Flow): void {
  for (const bytes of flow.held ?? []) flow.far.write(bytes);
  delete flow.held;
}

describe('a call over an idle connection', () => {
  test('keeps the connection if it works', async () => {
    const { flows, call } = await setUp();
    vi.advanceTimersByTime(IDLE_MS);
    expect([await call(), await call(), flows.length]).toEqual(['answered', 'answered', 1]);
  });

  test('takes no ping if the response is prompt, unless it is a probe', async () => {
    const { flows, call } = await setUp();
    let sent = '';
    flows[0]?.near.on('data', (bytes: Buffer) => (sent += bytes.toString('hex')));
    const hasPinged = async (kind: 'heartbeat' | 'probe'): Promise<boolean> => {
      vi.advanceTimersByTime(IDLE_MS);
      await call(kind);
      return sent.includes(PING_HEAD);
    };
    expect([await hasPinged('heartbeat'), await hasPinged('heartbeat'), await hasPinged('probe')]).toEqual([
      false,
      false,
      true,
    ]);
  });

  test('is repeated over one new connection if NAT drops its packets, and the stale one is closed', async () => {
    const { flows, call, forget } = await setUp();
    const stale = forget();
    vi.advanceTimersByTime(IDLE_MS);
    const calls = Promise.all([call(), call('probe'), call()]);
    vi.advanceTimersByTime(TIMEOUT / 2);
    expect([await calls, flows.length]).toEqual([['answered', 'answered', 'answered'], 2]);
    vi.advanceTimersByTime(TIMEOUT / 2);
    await until(() => stale.near.destroyed);
  });

  test('is repeated at once if NAT resets the connection', async () => {
    const { flows, call, forget } = await setUp();
    const { near } = forget();
    near.once('data', () => near.resetAndDestroy());
    vi.advanceTimersByTime(IDLE_MS);
    expect([await call(), flows.length]).toEqual(['answered', 2]);
  });

  test('is repeated only once if the peer has vanished', async () => {
    const { flows, call, forget } = await setUp();
    forget({ andNewOnes: true });
    vi.advanceTimersByTime(IDLE_MS);
    const outcome = call();
    vi.advanceTimersByTime(TIMEOUT / 2);
    await until(() => flows.length === 2);
    vi.advanceTimersByTime(TIMEOUT);
    expect([await outcome, flows.length]).toEqual(['timeout', 2]);
  });

  test('takes the answer of a peer that is only slow, and is not repeated for a while after that', async () => {
    const { flows, call, forget } = await setUp();
    const slow = forget({ andNewOnes: true });
    vi.advanceTimersByTime(IDLE_MS);
    const first = call();
    vi.advanceTimersByTime(TIMEOUT / 2);
    await until(() => flows.length === 2);
    release(slow);
    expect(await first).toBe('answered');
    release(flows[1] as Flow);
    expect(await call()).toBe('answered');

    forget();
    vi.advanceTimersByTime(IDLE_MS);
    const second = call();
    vi.advanceTimersByTime(TIMEOUT);
    expect([await second, flows.length]).toEqual(['timeout', 2]);
  });
});

test('a call over a connection in use is not repeated: its failure counts at once', async () => {
  const { flows, call, forget } = await setUp();
  forget();
  const outcome = call();
  vi.advanceTimersByTime(TIMEOUT);
  expect([await outcome, flows.length]).toEqual(['timeout', 1]);
});

test('keepalive pings of a server never add up to a flood on an unused connection', async () => {
  const { port } = await setUp();
  const connection = new GrpcConnection({ host: '127.0.0.1', port }, { connectTimeout: TIMEOUT });
  onTestFinished(() => connection.destroy());
  for (let seconds = 0; seconds < 2_000; seconds += 1) {
    connection.countUnexpected();
    connection.checkPeer();
  }
  expect(connection.isOpen).toBe(true);
});

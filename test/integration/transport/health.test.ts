import { once } from 'node:events';
import { connect as connectHttp2 } from 'node:http2';
import { connect, type Socket } from 'node:net';
import { Client, compressionAlgorithms, credentials, Metadata, status } from '@grpc/grpc-js';
import { afterAll, beforeAll, describe, expect, type TestContext, test } from 'vitest';
import { TRANSPORT_MESSAGE_BYTES } from '../../../src/transport/grpc/options.ts';
import { asIs } from '../../../src/transport/grpc/service.ts';
import { eventually } from '../../helpers/general/eventually.ts';
import type { AgentProcess } from '../../helpers/node/agent-process.ts';
import { Agents, agentsOf } from '../../helpers/node/agents.ts';
import {
  callHeaders,
  END_HEADERS,
  END_STREAM,
  FRAME,
  frame,
  grpcMessage,
  PREFACE,
  settings,
} from '../../helpers/transport/guard/frames.ts';

const EMPTY_SETTINGS = settings();
/** The offset of the type in a frame header. */
const FRAME_TYPE = 3;
const HEALTH = '/grpc.health.v1.Health';
const GOSSIP = 'muster.gossip.v1alpha1.GossipService';

const ignore = (): void => undefined;
const agents = new Agents();
let agent: AgentProcess;

beforeAll(async () => {
  agent = await agents.start('node');
});
afterAll(async () => agents.dispose());

describe.concurrent('the gossip port', () => {
  test('answers health checks for itself and its service', async () => {
    expect(await checkHealth(agent.gossip, '')).toBe('SERVING');
    expect(await checkHealth(agent.gossip, GOSSIP)).toBe('SERVING');
    await expect(checkHealth(agent.gossip, 'some.other.Service')).rejects.toMatchObject({ code: status.NOT_FOUND });
  });

  test('sends NOT_SERVING to health watches when it stops', async (context) => {
    const stopping = await agentsOf(context).start('stopping');
    const seen = watchHealth(stopping.gossip, GOSSIP, context);
    const seenOfUnknown = watchHealth(stopping.gossip, 'some.other.Service', context);
    const shows = async (statuses: readonly string[]): Promise<number> =>
      eventually({
        what: statuses.join(' → '),
        read: () => seen.join(),
        until: (text) => text === statuses.join(),
      });
    await shows(['SERVING']);
    stopping.kill('SIGTERM');
    await shows(['SERVING', 'NOT_SERVING']);
    expect(new Set(seenOfUnknown)).toStrictEqual(new Set(['SERVICE_UNKNOWN']));
  });

  test('serves a connection whose HTTP/2 preface arrives in pieces, and others in the meantime', async (context) => {
    const opening = Buffer.concat([PREFACE, EMPTY_SETTINGS]);
    const connections = await Promise.all(
      Array.from(PREFACE, async (_byte, split) => {
        const socket = await connectTo(agent.gossip, context);
        socket.write(opening.subarray(0, split + 1));
        return { socket, rest: opening.subarray(split + 1) };
      }),
    );
    // The agent has read the first pieces before it answers this call.
    expect(await checkHealth(agent.gossip, '')).toBe('SERVING');
    const answers = connections.map(async ({ socket, rest }) => {
      socket.write(rest);
      const [answer]: Buffer[] = await once(socket, 'data');
      return answer?.[FRAME_TYPE];
    });
    expect(await Promise.all(answers)).toStrictEqual(connections.map(() => EMPTY_SETTINGS[FRAME_TYPE]));
  });

  test('survives calls that are started and reset in one packet', async (context) => {
    const cancel = frame(FRAME.reset, 0, 1, Buffer.from([0, 0, 0, 8]));
    for (let count = 0; count < 20; count += 1) {
      for (const method of [`/${GOSSIP}/SendHeartbeat`, '/no.such.Service/Method']) {
        const socket = await connectTo(agent.gossip, context);
        const call = callHeaders(1, method, END_HEADERS + END_STREAM);
        socket.write(Buffer.concat([PREFACE, settings(), call, cancel]));
        await once(socket, 'data');
        socket.destroy();
      }
    }
    expect(await checkHealth(agent.gossip, '')).toBe('SERVING');
    expect(agent.logged('UNCAUGHT_EXCEPTION')).toStrictEqual([]);
  });

  test('refuses a malformed health check', async () => {
    await expect(checkHealth(agent.gossip, '', Buffer.from([0xff]))).rejects.toMatchObject({
      code: status.INTERNAL,
    });
  });

  test('refuses compressed messages: a few bytes could expand to millions', async (context) => {
    const client = new Client(agent.gossip, credentials.createInsecure(), {
      'grpc.default_compression_algorithm': compressionAlgorithms.gzip,
    });
    context.onTestFinished(() => client.close());
    const code = await new Promise((resolve) => {
      client.makeUnaryRequest(`${HEALTH}/Check`, asIs, asIs, askFor(GOSSIP), new Metadata(), (error) =>
        resolve(error?.code),
      );
    });
    expect(code).toBe(status.UNIMPLEMENTED);
  });

  test('closes a connection when unfinished messages hold more than 32 MiB', async (context) => {
    const unfinished = grpcMessage(Buffer.alloc(TRANSPORT_MESSAGE_BYTES - 1), false, TRANSPORT_MESSAGE_BYTES);
    const headers = { ':method': 'POST', ':path': `/${GOSSIP}/SendHeartbeat`, 'content-type': 'application/grpc' };
    // 10 MiB each.
    const closed = Array.from({ length: 4 }, async () => {
      const session = connectHttp2(`http://${agent.gossip}`, { maxSessionMemory: 64 }).on('error', ignore);
      context.onTestFinished(() => session.destroy());
      for (let calls = 0; calls < 8; calls += 1) session.request(headers).on('error', ignore).write(unfinished);
      return new Promise((resolve) => session.once('close', resolve));
    });
    await Promise.race(closed);
    await eventually({
      what: 'the reason in the log',
      read: () => agent.logged('MESSAGE_REFUSED').map(({ reason }) => reason),
      until: (reasons) => reasons.includes('too_much_memory'),
    });
  });
});

/** A connection that ends with the test. */
async function connectTo(address: string, context: TestContext): Promise<Socket> {
  const [host, port] = address.split(':');
  const socket = connect({ host: host ?? '', port: Number(port), noDelay: true });
  context.onTestFinished(() => void socket.destroy());
  await once(socket, 'connect');
  return socket;
}

/** Asks `grpc.health.v1.Health/Check`, as a Kubernetes probe does. */
async function checkHealth(address: string, service: string, request = askFor(service)): Promise<unknown> {
  const client = new Client(address, credentials.createInsecure());
  try {
    return await new Promise((resolve, reject) => {
      client.makeUnaryRequest(`${HEALTH}/Check`, asIs, statusOf, request, new Metadata(), (error, answer) =>
        error === null ? resolve(answer) : reject(error),
      );
    });
  } finally {
    client.close();
  }
}

/** Follows `grpc.health.v1.Health/Watch` until the end of the test. The returned array grows with every status. */
function watchHealth(address: string, service: string, context: TestContext): readonly string[] {
  const client = new Client(address, credentials.createInsecure());
  const seen: string[] = [];
  const call = client.makeServerStreamRequest(`${HEALTH}/Watch`, asIs, statusOf, askFor(service));
  call.on('data', (status: string) => seen.push(status));
  // The stream ends with the agent.
  call.on('error', () => client.close());
  context.onTestFinished(() => client.close());
  return seen;
}

/** A `HealthCheckRequest`. */
function askFor(service: string): Buffer {
  const name = Buffer.from(service);
  return Buffer.concat([Buffer.from([0x0a, name.length]), name]);
}

/** What a `HealthCheckResponse` says: its one field is the number of the status. */
function statusOf(bytes: Buffer): string {
  expect(bytes).toHaveLength(2);
  return ['UNKNOWN', 'SERVING', 'NOT_SERVING', 'SERVICE_UNKNOWN'][bytes[1] ?? 0] ?? 'another';
}

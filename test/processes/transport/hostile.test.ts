import { connect } from 'node:net';
import pLimit from 'p-limit';
import { afterAll, beforeAll, describe, expect } from 'vitest';
import { encodeStep } from '../../../src/wire/encode.ts';
import { eventually } from '../../helpers/general/eventually.ts';
import { HANG_MS } from '../../helpers/general/patience.ts';
import { procedure } from '../../helpers/general/procedure.ts';
import type { ViewRecorder } from '../../helpers/gossip/view-recorder.ts';
import { type AgentProcess, allHealthy } from '../../helpers/node/agent-process.ts';
import { Agents } from '../../helpers/node/agents.ts';
import { expectMemoryBack, MEASURABLE, memoryInUse } from '../../helpers/node/measurable.ts';
import { expectSurvival } from '../../helpers/node/survival.ts';
import { HostileBytes } from '../../helpers/transport/hostile-bytes.ts';
import { RawGossip } from '../../helpers/transport/raw-gossip.ts';

/** Compiled code and caches. A leak of one kind of large message is more. */
const MAX_GROWTH_MIB = 8;
const TIMES = 50;
/** Heartbeats from a client that reads no answers. */
const FLOOD = 50_000;
const TIMES_LARGE = 12;
/** Large ones are sent one at a time, because a node closes connections that hold too much. */
const AT_ONCE = 8;

/** A hostile message, with the expected answer and counter. */
interface Attack {
  readonly what: string;
  readonly send: () => Promise<string>;
  readonly answer: string;
  readonly counter: 'messages' | 'records';
  readonly reason: string;
  readonly large?: true;
}

describe('hostile peers', () => {
  const agents = new Agents(MEASURABLE);
  let target: AgentProcess;
  let other: AgentProcess;
  let recorders: readonly ViewRecorder[];
  let client: RawGossip;
  let bytes: HostileBytes;
  const step = procedure();

  beforeAll(async () => {
    [target, other] = await agents.startPair(['target', 'other'], '--api-endpoint', 'https://api.example.com');
    recorders = [target, other].map((agent) => agents.record(agent));
    client = new RawGossip(target.gossip);
    bytes = await HostileBytes.load(agents.mesh);
  });

  afterAll(async () => {
    client.close();
    await agents.dispose();
  });

  function call(method: 'SendHeartbeat' | 'SendDiff', message: Buffer): () => Promise<string> {
    return async () => client.call(method, message);
  }

  function attacks(): readonly Attack[] {
    const refused = { answer: 'INVALID_ARGUMENT', counter: 'messages' } as const;
    const exhausted = { answer: 'RESOURCE_EXHAUSTED', counter: 'messages', large: true } as const;
    const dropped = { answer: 'OK', counter: 'records' } as const;
    return [
      {
        what: 'random bytes',
        send: async () => sendBytes(target.gossip, bytes.noise()),
        answer: 'closed',
        counter: 'messages',
        reason: 'not_http2',
      },
      { what: 'malformed protobuf', send: call('SendHeartbeat', bytes.malformed()), ...refused, reason: 'malformed' },
      {
        what: 'malformed protobuf on a stream',
        send: async () => client.stream(bytes.malformed()),
        ...refused,
        reason: 'malformed',
      },
      {
        what: 'a malformed heartbeat on a stream',
        send: async () => client.stream(encodeStep({ number: 1, step: 'heartbeat', message: bytes.malformed() })),
        ...refused,
        reason: 'malformed',
      },
      {
        what: 'a malformed diff on a stream',
        send: async () => client.stream(encodeStep({ number: 1, step: 'diff', message: bytes.malformed() })),
        ...refused,
        reason: 'malformed',
      },
      { what: 'a malformed diff', send: call('SendDiff', bytes.malformed()), ...refused, reason: 'malformed' },
      { what: 'no envelope', send: call('SendHeartbeat', bytes.withoutEnvelope()), ...refused, reason: 'no_envelope' },
      {
        what: 'no source',
        send: call('SendHeartbeat', bytes.heartbeat({ srcId: '' })),
        ...refused,
        reason: 'bad_source',
      },
      {
        what: 'a source id of 1 MB',
        send: call('SendHeartbeat', bytes.heartbeat({ srcId: 's'.repeat(1_000_000) })),
        ...refused,
        reason: 'bad_source',
        large: true,
      },
      {
        what: 'another mesh',
        send: call('SendHeartbeat', bytes.heartbeat({ mesh: 'elsewhere' })),
        answer: 'FAILED_PRECONDITION',
        counter: 'messages',
        reason: 'wrong_mesh',
      },
      {
        what: 'a version of 2^64 - 1',
        send: call('SendDiff', bytes.largestVersion()),
        ...dropped,
        reason: 'version_unsafe',
      },
      {
        what: 'a version of next week',
        send: call('SendDiff', bytes.versionAhead()),
        ...dropped,
        reason: 'version_ahead',
      },
      {
        what: 'a record with an id of 1 MB',
        send: call('SendDiff', bytes.recordWithLongId(1_000_000)),
        ...dropped,
        reason: 'id_invalid',
        large: true,
      },
      {
        what: '12,000 digest entries',
        send: call('SendHeartbeat', bytes.crowd(12_000)),
        ...exhausted,
        reason: 'too_many_members',
      },
      { what: '1.1 MB', send: call('SendHeartbeat', bytes.padded(1_100_000)), ...exhausted, reason: 'too_large' },
      { what: '6 MB', send: call('SendHeartbeat', bytes.padded(6_000_000)), ...exhausted, reason: 'unread' },
      {
        what: '6 MB on a stream',
        send: async () => client.stream(bytes.padded(6_000_000)),
        ...exhausted,
        reason: 'unread',
      },
    ];
  }

  step('get the right status, are counted, and do not make the memory grow', async () => {
    const kinds = attacks();
    const before = await target.metrics();
    const memoryBefore = await memoryInUse(target);

    await attackAll(kinds);

    const after = await target.metrics();
    await expectMemoryBack(target, memoryBefore, MAX_GROWTH_MIB);
    const rises = kinds.map(({ what, counter, reason }) => {
      const name = `muster_${counter}_refused_total`;
      return { what, rise: after.value(name, { reason }) - before.value(name, { reason }) };
    });
    expect(rises).toStrictEqual(kinds.map((attack) => ({ what: attack.what, rise: expectedRise(kinds, attack) })));
  });

  step('that do not read their answers get backpressure', async () => {
    const heartbeat = encodeStep({ number: 1, step: 'heartbeat', message: bytes.heartbeat() });
    const received = async (): Promise<number> =>
      (await target.metrics()).value('muster_grpc_received_bytes_total', {});
    const before = await received();
    const endFlood = client.flood(heartbeat, FLOOD);
    let taken = 0;
    await eventually({
      what: 'the agent reads no further heartbeats',
      read: async () => ((await received()) - before) / heartbeat.length,
      until: (now) => {
        const hasStopped = now > 100 && now - taken < 10;
        taken = now;
        return hasStopped;
      },
    });
    endFlood();
    expect(taken).toBeLessThan(FLOOD / 2);
    expect(target.isRunning).toBe(true);
  });

  step('get no member shown DEAD, and add none', async () => {
    await Promise.all(
      [target, other].map(async (agent) => agent.waitFor(allHealthy('other', 'target'), HANG_MS, 'both')),
    );
    for (const recorder of recorders) {
      for (const id of ['stranger', 'endless', 'ahead']) expect(recorder.states(id)).toStrictEqual([]);
    }
    await expectSurvival([target, other]);
    expect(target.other).toStrictEqual([]);
  });

  step('cause at most one log line a minute for each reason', () => {
    const lines = [...target.logged('MESSAGE_REFUSED'), ...target.logged('RECORD_REFUSED')];
    const reasons = new Set(attacks().map(({ reason }) => reason));
    expect(new Set(lines.map((line) => line['reason']))).toStrictEqual(reasons);
    const minutes = Math.ceil((performance.now() - target.readyAt) / 60_000);
    const tooOften = [...reasons].filter(
      (reason) => lines.filter((line) => line['reason'] === reason).length > minutes,
    );
    expect(tooOften).toStrictEqual([]);
    expect(target.log.filter(({ level }) => level === 'error' || level === 'fatal')).toStrictEqual([]);
  });
});

/** How often an attack is made. */
function timesOf({ large }: Attack): number {
  return large === true ? TIMES_LARGE : TIMES;
}

/** The expected rise of the counter of an attack. Some attacks share one. */
function expectedRise(kinds: readonly Attack[], { counter, reason }: Attack): number {
  const same = kinds.filter((attack) => attack.counter === counter && attack.reason === reason);
  return same.reduce((sum, attack) => sum + timesOf(attack), 0);
}

/** Makes every attack its number of times and checks every answer. */
async function attackAll(kinds: readonly Attack[]): Promise<void> {
  for (const attack of kinds) {
    const times = timesOf(attack);
    const limit = pLimit(attack.large === true ? 1 : AT_ONCE);
    const answers = await Promise.all(Array.from({ length: times }, async () => limit(attack.send)));
    const odd = answers.filter((answer) => answer !== attack.answer);
    expect({ what: attack.what, odd }).toStrictEqual({ what: attack.what, odd: [] });
  }
}

/** Sends bytes and waits until the other side closes. */
async function sendBytes(address: string, bytes: Buffer): Promise<string> {
  const [host, port] = address.split(':');
  return new Promise((resolve) => {
    const socket = connect({ host: host ?? '', port: Number(port) });
    socket.on('error', () => undefined);
    socket.on('close', () => resolve('closed'));
    socket.write(bytes);
  });
}

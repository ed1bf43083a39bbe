/**
 * The two ends of links without a core, with real TLS on loopback. A test makes the checks that otherwise run once a
 * second.
 */
import type { Socket } from 'node:net';
import { expect, onTestFinished, vi } from 'vitest';
import { millis, nodeId, unixMillis } from '../../../src/base/brands.ts';
import type { Input } from '../../../src/gossip/contract/input.ts';
import type { Envelope, Heartbeat } from '../../../src/gossip/contract/messages.ts';
import type { HttpProxy } from '../../../src/platform/net/proxy.ts';
import { outboundAddress } from '../../../src/store/outbound-address.ts';
import { MemberRecord } from '../../../src/store/record.ts';
import type { Ticker } from '../../../src/transport/alpn/link.ts';
import { ClientPool } from '../../../src/transport/grpc/client-pool.ts';
import { GossipServer, type GossipServerOptions, type StepStream } from '../../../src/transport/grpc/gossip-server.ts';
import { LastErrors } from '../../../src/transport/grpc/last-errors.ts';
import type { CallOutcome } from '../../../src/transport/grpc/outcome.ts';
import { gossipService } from '../../../src/transport/grpc/service.ts';
import { MemberLinks } from '../../../src/transport/links/member-links.ts';
import { RelayLinks } from '../../../src/transport/links/relay-links.ts';
import { routeCalls } from '../../../src/transport/links/route-calls.ts';
import { HANG_MS } from '../general/patience.ts';
import { type Issued, makeCa } from '../platform/certificates.ts';
import { certificateOf, MESH } from './linked-nodes.ts';
import { openMeshTls } from './mesh-tls.ts';

const TRAFFIC = { bytes: () => undefined, delta: () => undefined };
const { sendHeartbeat } = gossipService(TRAFFIC);

let authority: Promise<Issued> | undefined;
const certificates = new Map<string, Issued>();

/** The CA that all ends trust. */
export async function meshCa(): Promise<Issued> {
  authority ??= makeCa();
  return authority;
}

export async function until(check: () => unknown): Promise<void> {
  await vi.waitFor(check, { timeout: HANG_MS, interval: 2 });
}

export function heartbeatOf(source: string): Heartbeat {
  return { source: nodeId(source), mesh: MESH, sentAt: unixMillis(1), digest: new Map() };
}

function senderOf(outcome: CallOutcome<Envelope>): string {
  if (!outcome.ok) return outcome.reason;
  return outcome.answer.ok ? outcome.answer.value.message.source : outcome.answer.error.code;
}

/** What both ends have. */
async function endOf(id: string, given?: Issued) {
  const ca = await meshCa();
  const credentials = given ?? certificates.get(id) ?? (await certificateOf(id, ca));
  if (given === undefined) certificates.set(id, credentials);
  const clock = { aheadMs: 0 };
  const tls = await openMeshTls({ id, credentials, ca, now: () => unixMillis(Date.now() + clock.aheadMs) });
  onTestFinished(() => tls.close());
  const inputs: string[] = [];
  const causes: string[] = [];
  const refusals: string[] = [];
  const checks: (() => void)[] = [];
  const ticker: Ticker = (check) => {
    checks.push(check);
    return () => undefined;
  };
  const options = {
    tls,
    ticker,
    gossipInterval: millis(1_000),
    input: (input: Input) => void inputs.push(`${input.kind} ${'peer' in input ? input.peer : ''}`),
    log: {
      lost: (_peer: string, cause: string) => void causes.push(cause),
      failed: (_peer: string, _address: string, cause: string) => void causes.push(cause),
    },
  };
  const tick = (seconds = 1): void => {
    for (let second = 0; second < seconds; second += 1) for (const check of checks) check();
  };
  const serve = (more: Partial<GossipServerOptions>): GossipServer => {
    const server = new GossipServer({
      tls,
      traffic: TRAFFIC,
      input: () => undefined,
      refusedMessage: (reason) => void refusals.push(reason),
      droppedRecords: () => undefined,
      ...more,
    });
    onTestFinished(async () => server.stop());
    return server;
  };
  return { id: nodeId(id), tls, clock, inputs, causes, refusals, options, tick, serve };
}

export async function startRelay(id = 'hub', { capacity = 10, timeout = HANG_MS, relays = true } = {}) {
  const end = await endOf(id);
  const links = new MemberLinks({
    ...end.options,
    capacity,
    timeout: millis(timeout),
    lastErrors: new LastErrors(),
    serve: (...step) => server.serveStep(...step),
  });
  const relay: GossipServerOptions['relay'] = {
    accept: (link) => links.accept(link),
    linked: () => links.size,
    expected: () => capacity,
  };
  const behaviour = { isHolding: false, calls: 0, responseBytes: 0 };
  const server: GossipServer = end.serve({
    relay: relays ? relay : undefined,
    input: (input) => {
      behaviour.calls += 1;
      if (behaviour.isHolding) return undefined;
      const envelope = { source: end.id, mesh: MESH };
      if (input.kind === 'heartbeatReceived') {
        const claim = { version: 1, state: 'HEALTHY', left: false, address: 'a:1' } as MemberRecord;
        const delta =
          behaviour.responseBytes === 0
            ? []
            : [new MemberRecord(end.id, claim, new Uint8Array(behaviour.responseBytes))];
        server.answer({
          kind: 'answerHeartbeat',
          call: input.call,
          message: { ...envelope, delta, digest: new Map(), pushOnly: false },
        });
      } else if (input.kind === 'probeReceived') {
        server.answer({ kind: 'answerProbe', call: input.call, message: { ...envelope, reached: true } });
      }
      return undefined;
    },
  });
  const port = await server.listen({ host: '127.0.0.1', port: 0 });
  onTestFinished(() => links.stop());
  /** Returns the sender of the response, or why there is none. */
  const call = async (member: string, source = id): Promise<string> =>
    senderOf(await links.call(sendHeartbeat, outboundAddress(nodeId(member)), heartbeatOf(source)));
  return { ...end, links, call, behaviour, address: `127.0.0.1:${port}` };
}

type Relay = Awaited<ReturnType<typeof startRelay>>;

interface MemberOptions {
  readonly credentials?: Issued;
  readonly proxy?: HttpProxy;
  readonly isReplica?: boolean;
  readonly isTwoWay?: boolean;
  readonly timeout?: number;
}

export async function startMember(
  id = 'edge',
  { credentials, proxy, isReplica = false, isTwoWay = true, timeout = HANG_MS }: MemberOptions = {},
) {
  const end = await endOf(id, credentials);
  const behaviour = { answersAs: id, isHolding: false, calls: 0, probes: 0 };
  const held: (() => void)[] = [];
  const server: GossipServer = end.serve({
    isOutbound: true,
    input: (input) => {
      if (input.kind === 'probeReceived') {
        behaviour.probes += 1;
        const message = { source: end.id, mesh: MESH, reached: true };
        server.answer({ kind: 'answerProbe', call: input.call, message });
      }
      if (input.kind !== 'heartbeatReceived') return undefined;
      behaviour.calls += 1;
      const message = {
        source: nodeId(behaviour.answersAs),
        mesh: MESH,
        delta: [],
        digest: new Map(),
        pushOnly: false,
      };
      const answer = (): void => server.answer({ kind: 'answerHeartbeat', call: input.call, message });
      if (behaviour.isHolding) held.push(answer);
      else answer();
      return undefined;
    },
  });
  const sockets: Socket[] = [];
  const reverseStreams: StepStream[] = [];
  const links = new RelayLinks({
    ...end.options,
    proxy,
    isReplica,
    callTimeout: isTwoWay ? millis(timeout) : undefined,
    serve: (socket, relay, takeReverse) => {
      sockets.push(socket);
      server.serveLink(socket, relay, (stream) => {
        reverseStreams.push(stream);
        takeReverse?.(stream);
      });
    },
  });
  onTestFinished(() => links.stop());
  /** Waits for the result of one attempt, and after a success for the relay too. */
  const link = async (relay: Relay, address = relay.address): Promise<string | undefined> => {
    const opened = (): number => relay.inputs.filter((input) => input === `linkOpened ${id}`).length;
    const [before, openedBefore] = [end.inputs.length, opened()];
    links.open(relay.id, address);
    await until(() => expect(end.inputs.length).toBeGreaterThan(before));
    if (end.inputs[before] === `linkClosed ${relay.id}`) return end.causes.at(-1);
    await until(() => expect(opened()).toBeGreaterThan(openedBefore));
    return undefined;
  };
  const pool = new ClientPool(millis(HANG_MS), { tls: end.tls, proxy, isLinked: (peer) => links.carriesCalls(peer) });
  onTestFinished(() => pool.close());
  const clients = routeCalls(pool, undefined, links);
  /** Returns the sender of the response, or why there is none. */
  const call = async (address: string, source = id): Promise<string> =>
    senderOf(await clients.call(sendHeartbeat, address, 'pooled', heartbeatOf(source)));
  return { ...end, links, link, clients, call, behaviour, held, sockets, reverseStreams };
}

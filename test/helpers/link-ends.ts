/** The two ends of links without a core, with real TLS on loopback. A test makes the checks that otherwise run once a second. */
import type { Socket } from 'node:net';
import { expect, onTestFinished, vi } from 'vitest';
import { millis, nodeId, unixMillis } from '../../src/base/brands.ts';
import type { Input } from '../../src/gossip/input.ts';
import type { HttpProxy } from '../../src/net/proxy.ts';
import { GossipServer, type GossipServerOptions } from '../../src/node/grpc/gossip-server.ts';
import { LastErrors } from '../../src/node/grpc/last-errors.ts';
import { gossipService } from '../../src/node/grpc/service.ts';
import { MemberLinks } from '../../src/node/links/member-links.ts';
import type { Ticker } from '../../src/node/links/protocol.ts';
import { RelayLinks } from '../../src/node/links/relay-links.ts';
import { outboundAddress } from '../../src/store/outbound-address.ts';
import { type Issued, makeCa } from './certificates.ts';
import { certificateOf, MESH } from './linked-nodes.ts';
import { openMeshTls } from './mesh-tls.ts';
import { HANG_MS } from './patience.ts';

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
  const links = new MemberLinks({ ...end.options, capacity, timeout: millis(timeout), lastErrors: new LastErrors() });
  const relay: GossipServerOptions['relay'] = {
    accept: (link) => links.accept(link),
    linked: () => links.size,
    expected: () => capacity,
  };
  const port = await end.serve(relays ? { relay } : {}).listen({ host: '127.0.0.1', port: 0 });
  onTestFinished(() => links.stop());
  /** Returns the sender of the response, or why there is none. */
  const call = async (member: string, source = id): Promise<string> => {
    const heartbeat = { source: nodeId(source), mesh: MESH, sentAt: unixMillis(1), digest: new Map() };
    const outcome = await links.call(sendHeartbeat, outboundAddress(nodeId(member)), heartbeat);
    if (!outcome.ok) return outcome.reason;
    return outcome.answer.ok ? outcome.answer.value.message.source : outcome.answer.error.code;
  };
  return { ...end, links, call, address: `127.0.0.1:${port}` };
}

type Relay = Awaited<ReturnType<typeof startRelay>>;

export async function startMember(
  id = 'edge',
  { credentials, proxy, isReplica = false }: { credentials?: Issued; proxy?: HttpProxy; isReplica?: boolean } = {},
) {
  const end = await endOf(id, credentials);
  const behaviour = { answersAs: id, isHolding: false, calls: 0 };
  const held: (() => void)[] = [];
  const server: GossipServer = end.serve({
    input: (input) => {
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
  const links = new RelayLinks({
    ...end.options,
    proxy,
    isReplica,
    serve: (socket, relay) => {
      sockets.push(socket);
      server.serveLink(socket, relay);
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
  return { ...end, links, link, behaviour, held, sockets };
}

import { readdir } from 'node:fs/promises';
import { get } from 'node:http';
import { setTimeout as delay } from 'node:timers/promises';
import { expect } from 'vitest';
import { nodeId, unixMillis, type Version } from '../../../../src/base/brands.ts';
import { DEFAULT_GOSSIP_CONFIG } from '../../../../src/gossip/contract/config.ts';
import { type Delta, DeltaBuilder } from '../../../../src/store/delta.ts';
import { MemberRecord, type PeerState } from '../../../../src/store/record.ts';
import { encodeDiff, encodeHeartbeatRequest } from '../../../../src/wire/encode.ts';
import { encodeMetadata } from '../../../../src/wire/metadata.ts';
import { eventually } from '../../general/eventually.ts';
import { HANG_MS } from '../../general/patience.ts';
import type { Exit } from '../../general/program.ts';
import type { AgentProcess, LogLine, MemberJson } from '../../node/agent-process.ts';
import { Agents } from '../../node/agents.ts';
import { expectMemoryBack, MEASURABLE, memoryInUse } from '../../node/measurable.ts';
import { expectSurvival } from '../../node/survival.ts';
import { RawGossip } from '../raw-gossip.ts';
import { Stranger } from './stranger.ts';

const IDS = ['target', 'peer-b', 'peer-c'] as const;
/** Members that are listed besides the three agents. */
const MEMBERS = 1_000 - IDS.length;
/** Time after which a node that does not respond counts as hung, ms. */
export const ANSWER_MS = 20_000;
/** Memory that a node may hold for clients that are still connected, MiB. */
const MAX_HELD_MIB = 150;
/** Memory that may remain in use after the inputs, MiB: the cached responses, and longer metadata that members got. */
const MAX_GROWTH_MIB = 40;
/** Allows for changing connections between the three agents. */
const SPARE_DESCRIPTORS = 6;

/**
 * Three agents, one of which (`target`) receives all kinds of input, and the checks that must succeed after any of
 * them.
 */
export class WatchedMesh {
  readonly target: AgentProcess;
  readonly stranger: Stranger;
  /** Method and path of all endpoints of the agent, except the one that makes it leave the mesh. */
  readonly routes: readonly string[];
  readonly #agents: Agents;
  readonly #all: readonly AgentProcess[];
  #inUse = 0;
  #descriptors = 0;
  #version = 0;

  private constructor(agents: Agents, all: readonly [AgentProcess, ...AgentProcess[]], routes: readonly string[]) {
    this.#agents = agents;
    this.#all = all;
    this.target = all[0];
    this.stranger = new Stranger(this.target);
    this.routes = routes;
  }

  /** Starts a mesh of 1,000 members: the three agents, and others that have left. */
  static async start(): Promise<WatchedMesh> {
    const agents = new Agents(MEASURABLE);
    const all = await agents.startThree(IDS, '--api-endpoint', 'https://api.example.com', '--dead-retention', '24h');
    const mesh = new WatchedMesh(agents, all, await routesOf(all[0]));
    await mesh.#addMembers();
    await mesh.#answersOthers();
    mesh.#inUse = await memoryInUse(mesh.target);
    mesh.#descriptors = await descriptorsOf(mesh.target);
    return mesh;
  }

  get name(): string {
    return this.#agents.mesh;
  }

  /** An empty heartbeat, as a new node may send it. */
  heartbeat(): Buffer {
    return encodeHeartbeatRequest({
      source: nodeId('newcomer'),
      mesh: this.name,
      sentAt: unixMillis(Date.now()),
      digest: new Map(),
    });
  }

  /** Updates the metadata of some members, with approximately the given size. */
  async change(members: number, metadataBytes = 100): Promise<void> {
    await this.#push(this.#members(members, metadataBytes, 'DEAD'));
  }

  /** Adds a member with this address, so that the agents contact it. */
  async invite(address: string): Promise<void> {
    const claim = { version: Date.now() as Version, state: 'HEALTHY', left: false, address } as const;
    const metadata = encodeMetadata({ apiEndpoint: '', apiPort: 443, labels: {} });
    await this.#push([new MemberRecord(nodeId('guest'), claim, metadata)]);
  }

  /**
   * Checks that other clients are served after an input, and that its connections, which are still open, hold bounded
   * memory.
   */
  async expectService(): Promise<void> {
    await this.#answersOthers();
    await expectMemoryBack(this.target, this.#inUse, MAX_HELD_MIB);
  }

  /** Checks that descriptors and memory return to normal after a kind of input, when its connections are closed. */
  async expectRecovery(): Promise<void> {
    await eventually({
      what: `descriptors are back at ${this.#descriptors}`,
      read: async () => descriptorsOf(this.target),
      until: (count) => count <= this.#descriptors + SPARE_DESCRIPTORS,
    });
    await expectMemoryBack(this.target, this.#inUse, MAX_GROWTH_MIB);
    await expectSurvival(this.#all);
    expectNoErrors(this.#all.flatMap(({ log }) => log));
  }

  /** Sends SIGTERM to the agent while clients are connected. */
  async terminate(): Promise<Exit | 'hangs'> {
    this.target.kill('SIGTERM');
    return Promise.race([this.target.exited, delay(ANSWER_MS, 'hangs' as const, { ref: false })]);
  }

  async dispose(): Promise<void> {
    this.stranger.hangUp();
    await this.#agents.dispose();
  }

  /** Checks that a new client is served at both ports. */
  async #answersOthers(): Promise<void> {
    const client = new RawGossip(this.target.gossip);
    const gossip = await client.call('SendHeartbeat', this.heartbeat(), ANSWER_MS).finally(() => client.close());
    const http = await statusOf(`http://${this.target.http}/livez`);
    if (gossip !== 'OK' || http !== 200) throw new Error(`others are not served: gossip ${gossip}, HTTP ${http}`);
  }

  /** Adds members that join and leave. They are listed, but the agents do not contact them. */
  async #addMembers(): Promise<void> {
    // Agents ignore the leave of a member that they do not know, so the members must join first.
    for (const state of ['HEALTHY', 'DEAD'] as const) {
      await this.#push(this.#members(MEMBERS, 100, state));
      const isComplete = (members: readonly MemberJson[]): boolean =>
        members.filter(({ id, peerState }) => id.startsWith('member-') && peerState === state).length === MEMBERS;
      await Promise.all(this.#all.map(async (agent) => agent.waitFor(isComplete, HANG_MS, `all ${state}`)));
    }
  }

  /** New records of the first `count` members that were added. */
  #members(count: number, metadataBytes: number, state: PeerState): readonly MemberRecord[] {
    this.#version = Math.max(this.#version + 1, Date.now());
    const claim = { version: this.#version as Version, state, left: state === 'DEAD' };
    return Array.from({ length: Math.min(count, MEMBERS) }, (_, index) => {
      const labels = { env: 'prod', region: 'eu-west-1', version: String(this.#version) };
      for (let at = 0; at * 130 < metadataBytes - 100; at += 1)
        Object.assign(labels, { [`k${at}`.padEnd(63, 'x')]: 'v'.repeat(63) });
      const metadata = encodeMetadata({ apiEndpoint: `https://api.member-${index}.example.com`, apiPort: 443, labels });
      return new MemberRecord(nodeId(`member-${index}`), { ...claim, address: `127.0.0.1:${index + 1}` }, metadata);
    });
  }

  /** Sends records, in as many messages as a node would. */
  async #push(records: readonly MemberRecord[]): Promise<void> {
    let delta = new DeltaBuilder(DEFAULT_GOSSIP_CONFIG.maxDeltaBytes);
    for (const record of records) {
      if (delta.add(record)) continue;
      await this.#pushDelta(delta.build());
      delta = new DeltaBuilder(DEFAULT_GOSSIP_CONFIG.maxDeltaBytes);
      delta.add(record);
    }
    await this.#pushDelta(delta.build());
  }

  async #pushDelta(delta: Delta): Promise<void> {
    const client = new RawGossip(this.target.gossip);
    const message = { source: nodeId('registrar'), mesh: this.name, delta, digest: new Map(), pushOnly: true };
    const status = await client.call('SendDiff', encodeDiff(message), ANSWER_MS).finally(() => client.close());
    if (status !== 'OK') throw new Error(`a change of members was answered with ${status}`);
  }
}

function expectNoErrors(log: readonly LogLine[]): void {
  expect(log.filter(({ level }) => level === 'error' || level === 'fatal')).toStrictEqual([]);
}

async function descriptorsOf({ pid }: AgentProcess): Promise<number> {
  return (await readdir(`/proc/${pid}/fd`)).length;
}

/** The endpoints in the agent's OpenAPI document, and its HTML pages. */
async function routesOf(agent: AgentProcess): Promise<readonly string[]> {
  const document = (await (await agent.get('/api/v1alpha1/openapi.json')).json()) as { paths: Record<string, object> };
  const described = Object.entries(document.paths).flatMap(([path, methods]) =>
    Object.keys(methods).map((method) => `${method.toUpperCase()} ${path.replace('{id}', 'member-1')}`),
  );
  const pages = [
    'GET /',
    'GET /members/member-1',
    'GET /api/v1alpha1/try',
    'GET /login',
    'POST /login',
    'POST /logout',
  ];
  return [...described.filter((route) => !route.endsWith('/leave')), ...pages];
}

/** Sends a request over a separate connection. */
async function statusOf(url: string): Promise<number | string | undefined> {
  return new Promise((resolve) => {
    const request = get(url, { agent: false, timeout: ANSWER_MS }, (answer) => {
      answer.resume();
      resolve(answer.statusCode);
    });
    request.once('timeout', () => request.destroy(new Error('no answer')));
    request.once('error', ({ message }) => resolve(message));
  });
}

import { createPrivateKey } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import { expect } from 'vitest';
import { nodeId, unixMillis, type Version } from '../../../../src/base/brands.ts';
import { MAX_DELTA_RECORDS } from '../../../../src/store/delta.ts';
import { MemberRecord, type PeerState } from '../../../../src/store/record.ts';
import { signRecord } from '../../../../src/transport/signing/record-signature.ts';
import { encodeDiff, encodeHeartbeatRequest, encodeProbeRequest } from '../../../../src/wire/encode.ts';
import { encodeMetadata } from '../../../../src/wire/metadata.ts';
import { eventually } from '../../general/eventually.ts';
import { HANG_MS } from '../../general/patience.ts';
import { type AgentProcess, allHealthy, type MemberJson } from '../../node/agent-process.ts';
import { Agents } from '../../node/agents.ts';
import { type Issued, parsed } from '../../platform/certificates.ts';
import { RawGossip } from '../raw-gossip.ts';

const IDS = ['a', 'b', 'c'] as const;
/** Longer than the agents' real endpoints, so that its record wins at the same version. */
export const FALSE_ENDPOINT = 'https://evil.example.com:6443/longer-than-what-the-owner-says';

/** The metadata of a new member. */
const UNKNOWN = { apiEndpoint: '', apiPort: 443, labels: {} };

/** A false record of a member. Missing fields have the member's current values, or defaults for a new member. */
export interface FalseRecord {
  readonly id: string;
  readonly version?: number;
  readonly state?: PeerState;
  readonly left?: boolean;
  readonly forgotten?: boolean;
  readonly address?: string;
  readonly endpoint?: string;
}

/** A mesh of three agents, and an attacker that sends valid gossip messages with false content. */
export class AttackedMesh {
  readonly agents: Agents;
  /** `a`, `b` and `c`. The first one receives the false records. */
  readonly all: readonly [AgentProcess, AgentProcess, AgentProcess];
  readonly #clients = new Map<AgentProcess, RawGossip>();
  #certificate: Issued | undefined;
  #sign = (record: MemberRecord): MemberRecord => record;

  private constructor(agents: Agents, all: readonly [AgentProcess, AgentProcess, AgentProcess]) {
    this.agents = agents;
    this.all = all;
  }

  static async start({ certificates = false } = {}): Promise<AttackedMesh> {
    const agents = new Agents();
    if (certificates) await Promise.all(IDS.map(async (id) => agents.certify(id)));
    return new AttackedMesh(agents, await agents.startThree(IDS, '--label', 'env=prod'));
  }

  /** Makes the attacker use new connections, with this certificate or in plaintext. It also signs the false records. */
  attackWith(certificate: Issued | undefined): void {
    this.#hangUp();
    this.#certificate = certificate;
    this.#sign = certificate === undefined ? (record) => record : signer(this.agents.mesh, certificate);
  }

  /** Waits until every agent shows the correct state of the three agents, and no other member. */
  async expectUnharmed(): Promise<void> {
    await Promise.all(this.all.map(async (agent) => agent.waitFor(isUnharmed, HANG_MS, 'the correct members')));
  }

  async shown(id: string, agent: AgentProcess = this.all[0]): Promise<MemberJson | undefined> {
    return (await agent.memberlist()).find((member) => member.id === id);
  }

  /** Sends false records to the first agent, as `source`. */
  async sendRecords(records: readonly FalseRecord[], source = 'liar'): Promise<void> {
    const known = new Map((await this.all[0].memberlist()).map((member) => [member.id, member]));
    const delta = records.map(({ id, endpoint, ...changes }) => {
      const { version = Date.now(), address = '127.0.0.1:9', state = UNKNOWN } = known.get(id) ?? {};
      const claim = {
        state: 'HEALTHY' as const,
        left: false,
        address,
        ...changes,
        version: (changes.version ?? version) as Version,
      };
      const metadata = encodeMetadata({
        ...state,
        apiEndpoint: endpoint ?? state.apiEndpoint,
        relays: [],
        tunnelRelays: [],
      });
      return this.#sign(new MemberRecord(nodeId(id), claim, metadata));
    });
    for (let at = 0; at < delta.length; at += MAX_DELTA_RECORDS) {
      const part = delta.slice(at, at + MAX_DELTA_RECORDS);
      const message = { ...this.#envelope(source), delta: part, digest: new Map(), pushOnly: true };
      // A rejected message would make the test meaningless.
      expectOk(await this.#clientOf(this.all[0]).call('SendDiff', encodeDiff(message)));
    }
  }

  /** Sends a heartbeat from `source` to an agent. */
  async sendHeartbeat(source: string, agent: AgentProcess = this.all[0]): Promise<void> {
    const message = { ...this.#envelope(source), sentAt: unixMillis(Date.now()), digest: new Map() };
    expectOk(await this.#clientOf(agent).call('SendHeartbeat', encodeHeartbeatRequest(message)));
  }

  /** Asks the first agent for an indirect probe of a member. @returns the gRPC status */
  async probe(target: string, deadlineMs: number): Promise<string> {
    const message = { ...this.#envelope('liar'), target: nodeId(target) };
    return this.#clientOf(this.all[0]).call('Probe', encodeProbeRequest(message), deadlineMs);
  }

  /** Repeats an action for some time. */
  async repeat(forMs: number, everyMs: number, act: () => Promise<void>): Promise<void> {
    const endsAt = performance.now() + forMs;
    while (performance.now() < endsAt) {
      await act();
      await delay(everyMs);
    }
  }

  /** Waits until a member meets a condition in the memberlists of all three agents. */
  async allShow(id: string, isSo: (member: MemberJson | undefined) => boolean): Promise<void> {
    await eventually({
      what: `all show the expected state of ${id}`,
      // Among thousands of false members, a change can take many cycles.
      deadlineMs: 8 * HANG_MS,
      read: async () => Promise.all(this.all.map(async (agent) => this.shown(id, agent))),
      until: (shown) => shown.every(isSo),
    });
  }

  /** Removes a member that has left from all memberlists. */
  async forget(id: string): Promise<void> {
    await this.allShow(id, (member) => member?.left === true);
    await this.all[0].send('DELETE', `/api/v1alpha1/members/${id}`);
    await this.allShow(id, (member) => member === undefined);
  }

  async dispose(): Promise<void> {
    this.#hangUp();
    await this.agents.dispose();
  }

  #clientOf(agent: AgentProcess): RawGossip {
    const client = this.#clients.get(agent) ?? new RawGossip(agent.gossip, this.#certificate);
    this.#clients.set(agent, client);
    return client;
  }

  #hangUp(): void {
    for (const client of this.#clients.values()) client.close();
    this.#clients.clear();
  }

  #envelope(source: string) {
    return { source: nodeId(source), mesh: this.agents.mesh };
  }
}

function signer(mesh: string, certificate: Issued): (record: MemberRecord) => MemberRecord {
  const key = createPrivateKey(certificate.key);
  const { raw } = parsed(certificate);
  return (record) => record.provenBy({ certificate: raw, signature: signRecord(mesh, record, key) });
}

const areHealthy = allHealthy(...IDS);

function isUnharmed(members: readonly MemberJson[]): boolean {
  return areHealthy(members) && members.every(({ state: { apiEndpoint } }) => apiEndpoint === '');
}

function expectOk(status: string): void {
  expect(status, 'the status of the false message').toBe('OK');
}

import { eventually } from '../../helpers/general/eventually.ts';
import { HANG_MS } from '../../helpers/general/patience.ts';
import type { AgentProcess } from '../../helpers/node/agent-process.ts';
import { Agents } from '../../helpers/node/agents.ts';
import { GOSSIP_PORT, type Host, Network } from './network.ts';
import { MeshRecord, type Shown } from './record.ts';
import { Relay } from './relay.ts';

export const HTTP_PORT = 8080;

/** Hosts in a network of their own, the agents on them, and a record of their memberlists. */
export class Lab {
  readonly network: Network;
  readonly agents = new Agents();
  readonly record = new MeshRecord(this.agents);

  readonly #relays: Relay[] = [];

  constructor(hostCount: number, privateCount = 0) {
    this.network = new Network(hostCount, privateCount);
  }

  get hosts(): readonly Host[] {
    return this.network.hosts;
  }

  /** @throws {Error} when there is no such host */
  host(index: number): Host {
    const host = this.hosts.at(index);
    if (host === undefined) throw new Error(`the lab has no host ${index}`);
    return host;
  }

  /**
   * Starts an agent on a host, with the defaults of the protocol, waits until it is ready, and then records its
   * memberlist.
   *
   * @param within a command that starts the agent within the host's namespace
   */
  async start(host: Host, flags: readonly string[] = [], within: readonly string[] = []): Promise<AgentProcess> {
    const agent = await this.startUnwatched(host, flags, within);
    this.record.watch(agent);
    return agent;
  }

  /**
   * Like `start`, but without the record, because the first HTTP response costs an agent a third as much as its start.
   */
  async startUnwatched(
    host: Host,
    flags: readonly string[] = [],
    within: readonly string[] = [],
  ): Promise<AgentProcess> {
    const http = ['--http-bind', `${host.management}:${HTTP_PORT}`, '--http-insecure'];
    const places = ['--gossip-bind', host.gossip, '--gossip-insecure', ...http];
    const agent = this.agents.launchInside([...host.inside, ...within], host.name, ...places, ...flags);
    return agent.ready(4 * HANG_MS);
  }

  /**
   * Starts an agent on each host, with the first one as the bootstrap node, and waits until all show each other.
   *
   * @param within like that of `start`
   */
  async startMesh(hosts: readonly Host[], within: readonly string[] = []): Promise<readonly AgentProcess[]> {
    const [first, ...others] = hosts;
    if (first === undefined) return [];
    const introducer = await this.start(first, [], within);
    const join = ['--join', first.gossip];
    const joined = await Promise.all(others.map(async (host) => this.start(host, join, within)));
    const agents = [introducer, ...joined];
    await this.formed(agents);
    return agents;
  }

  /**
   * Waits until each agent shows exactly these agents as HEALTHY, apart from members that have left.
   *
   * @returns how long it took, in milliseconds
   */
  async formed(agents: readonly AgentProcess[]): Promise<number> {
    const ids = agents.map(({ id }) => id);
    return eventually({
      what: `all of ${ids.join()} show each other HEALTHY`,
      deadlineMs: 4 * HANG_MS,
      read: async () => {
        for (const agent of agents) {
          const present = (await agent.memberlist()).filter(({ left }) => left !== true);
          const isWhole =
            present.length === ids.length &&
            present.every(({ id, peerState }) => peerState === 'HEALTHY' && ids.includes(id));
          if (!isWhole) return `${agent.id} shows ${present.map(({ id, peerState }) => `${id} ${peerState}`).join()}`;
        }
        return undefined;
      },
      until: (difference) => difference === undefined,
    });
  }

  /**
   * Waits until each of the viewers has shown each of the members in a state since a moment.
   *
   * @returns how long after that moment the last one did, in milliseconds
   */
  async shown(since: number, viewers: readonly Host[], members: readonly Host[], state: Shown): Promise<number> {
    const read = (): number => this.record.allShown(since, idsOf(viewers), idsOf(members), state);
    await eventually({
      what: `${idsOf(viewers).join()} show ${idsOf(members).join()} as ${state}`,
      // An overloaded node takes eight times as long for a verdict.
      deadlineMs: 8 * HANG_MS,
      read,
      until: (ms) => !Number.isNaN(ms),
    });
    return read();
  }

  /**
   * Starts an agent on a host with a high latency to all others.
   *
   * @param delayMs one-way latency of connections to it
   */
  async startFarAway(host: Host, delayMs: number, flags: readonly string[] = []): Promise<AgentProcess> {
    const relay = await Relay.listen(this.network.observer, { host: host.management, port: GOSSIP_PORT }, delayMs);
    this.#relays.push(relay);
    return this.start(host, ['--gossip-bind', `0.0.0.0:${GOSSIP_PORT}`, '--gossip-advertise', relay.address, ...flags]);
  }

  async dispose(): Promise<void> {
    for (const relay of this.#relays) relay.close();
    try {
      await this.agents.dispose();
    } finally {
      this.network.remove();
    }
  }
}

/** The ids of the agents on some hosts. */
export function idsOf(hosts: readonly Host[]): readonly string[] {
  return hosts.map(({ name }) => name);
}

/** What a lab lasts for: the context of one test, or all tests that share it (shared-sites.ts). */
export interface Lifetime {
  readonly onTestFailed: (report: () => void) => void;
  readonly onTestFinished: (cleanUp: () => Promise<void> | void) => void;
}

/**
 * Creates the lab of one test. It is removed after the test. If the test fails, the last log lines of the agents are
 * printed.
 */
export function labOf({ onTestFailed, onTestFinished }: Lifetime, hostCount: number): Lab {
  const lab = new Lab(hostCount);
  onTestFailed(() => {
    process.stderr.write(`${lab.agents.describe()}\n`);
  });
  onTestFinished(async () => lab.dispose());
  return lab;
}

import { once } from 'node:events';
import { createServer, get } from 'node:http';
import type { AddressInfo } from 'node:net';
import { createInterface } from 'node:readline';
import type { TestContext } from 'vitest';
import { eventually } from '../general/eventually.ts';
import { reservePorts } from '../general/ports.ts';
import { tlsSettings } from '../platform/certificates.ts';
import { programOf } from '../released/release.ts';
import { Balancer } from '../transport/balancer.ts';
import { AgentProcess, MEMBERLIST, type MemberJson } from './agent-process.ts';
import { type Agents, agentsOf } from './agents.ts';

/** An agent, and the server beside it. */
export interface Pod {
  readonly agent: AgentProcess;
  readonly serverPort: number;
  /** Whether the server passes the check with this number. */
  passes: (check: number) => boolean;
  /** Ends the agent, and takes it out of the balancer. */
  readonly stop: (signal?: NodeJS.Signals) => Promise<void>;
}

interface PodOptions {
  /** `today`, or a release. */
  readonly build?: string;
  readonly works?: boolean;
  readonly release?: string;
  readonly more?: readonly string[];
}

interface Cluster {
  readonly balancer: Balancer;
  readonly address: string;
  readonly env: Readonly<Record<string, string>>;
}

/** Signed members whose pods stand behind a balancer and check a server. Each joins the first two. */
export class SidecarMesh {
  readonly #context: TestContext;
  readonly #agents: Agents;
  readonly #clusters = new Map<string, Cluster>();

  constructor(context: TestContext) {
    this.#context = context;
    this.#agents = agentsOf(context);
  }

  async start(
    id: string,
    { build = 'today', works = true, release = 'old', more = [] }: PodOptions = {},
  ): Promise<Pod> {
    const { balancer, address, env } = await this.#cluster(id);
    const behaviour: Pick<Pod, 'passes'> = { passes: () => works };
    let checks = 0;
    const server = createServer((_request, response) => {
      checks += 1;
      response.writeHead(behaviour.passes(checks) ? 200 : 503).end();
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    this.#context.onTestFinished(() => server.close().closeAllConnections());
    const { port: serverPort } = server.address() as AddressInfo;
    const [port = 0] = await reservePorts(1);
    const flags = [
      ['--replicated', '--mesh', this.#agents.mesh, '--label', `release=${release}`],
      ['--gossip-bind', `127.0.0.1:${port}`, '--gossip-advertise', address],
      ['--service-url', 'https://shop.example', '--service-check-url', `http://127.0.0.1:${serverPort}`],
      [...this.#clusters.values()].slice(0, 2).flatMap((cluster) => ['--join', cluster.address]),
      // No request may leave this machine.
      ['--check-last-known=false'],
      more,
    ].flat();
    const agent = await this.#agents.add(new AgentProcess(id, flags, { ...(await programOf(build)), env })).ready();
    balancer.backends.add(port);
    const stop = async (signal: NodeJS.Signals = 'SIGTERM'): Promise<void> => {
      agent.kill(signal);
      await agent.exited;
      balancer.backends.delete(port);
    };
    return Object.assign(behaviour, { agent, serverPort, stop });
  }

  /** Collects every entry of a member that an agent shows from now on, by a watch. */
  async watch({ agent }: Pod, id: string): Promise<readonly MemberJson[]> {
    const seen: MemberJson[] = [];
    const request = get(`http://${agent.http}${MEMBERLIST}?watch=true`, (response) => {
      const lines = createInterface({ input: response }).on('error', () => undefined);
      lines.on('line', (line) => {
        if (!line.startsWith('data: ')) return;
        const { member } = JSON.parse(line.slice('data: '.length)) as { member?: MemberJson };
        if (member?.id === id) seen.push(member);
      });
    }).on('error', () => undefined);
    this.#context.onTestFinished(() => void request.destroy());
    await eventually({ what: `the watch has ${id}`, read: () => seen.length, until: Boolean });
    return seen;
  }

  async #cluster(id: string): Promise<Cluster> {
    const known = this.#clusters.get(id);
    if (known !== undefined) return known;
    const balancer = new Balancer();
    this.#context.onTestFinished(() => balancer.close());
    const env = { ...tlsSettings(await this.#agents.certify(id), await this.#agents.ca), MUSTER_HTTP_RATE: '1000000' };
    const cluster = { balancer, address: await balancer.listen(), env };
    this.#clusters.set(id, cluster);
    return cluster;
  }
}

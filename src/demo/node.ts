import { type AgentAddresses, type AgentNetwork, DemoAgent } from './agent.ts';
import type { DemoCluster } from './clusters.ts';
import type { DemoNetwork } from './network.ts';

export type ProcessState = 'starting' | 'running' | 'paused' | 'ended';

export class StartFailed extends Error {
  override readonly name = 'StartFailed';
  /** The agent's standard error, safe to print. */
  readonly errors: readonly string[];

  constructor({ cluster, errors }: DemoAgent, reason: string) {
    super(`the agent of ${cluster.name} did not start: ${reason}`);
    this.errors = errors;
  }
}

/** The end of a process that the demo did not stop. */
export interface UnexpectedEnd {
  readonly pid: number | undefined;
  readonly how: string;
}

interface DemoNodeOptions {
  /** The entry point of the command `muster`. */
  readonly program: string;
  readonly cluster: DemoCluster;
  readonly certificate: AgentNetwork['certificate'];
  /** The proxies between the agents. When absent, the agent connects to its peers directly and cannot be cut off. */
  readonly network: DemoNetwork | undefined;
}

/** A cluster of the demo. Its process may be replaced, its name and addresses stay the same. */
export class DemoNode {
  readonly cluster: DemoCluster;
  readonly #options: DemoNodeOptions;
  #proxy: string | undefined;
  #agent: DemoAgent | undefined;
  #addresses: AgentAddresses | undefined;
  #isReady = false;
  #isEndWanted = false;
  #onUnexpectedEnd: (end: UnexpectedEnd) => void = () => undefined;

  constructor(options: DemoNodeOptions) {
    this.cluster = options.cluster;
    this.#options = options;
  }

  get pid(): number | undefined {
    return this.#agent?.pid;
  }

  get process(): ProcessState {
    if (this.#agent?.running !== true) return 'ended';
    if (this.#agent.paused) return 'paused';
    return this.#isReady ? 'running' : 'starting';
  }

  get isCut(): boolean {
    return this.#options.network?.isCut(this.cluster.name) ?? false;
  }

  /** The agent's addresses. They are known once it has been ready for the first time. */
  get addresses(): AgentAddresses {
    if (this.#addresses === undefined) throw new Error(`${this.cluster.name} was never ready`);
    return this.#addresses;
  }

  onUnexpectedEnd(listener: (end: UnexpectedEnd) => void): void {
    this.#onUnexpectedEnd = listener;
  }

  /**
   * Starts a process and waits until it is ready.
   *
   * @param join gossip addresses of other agents
   * @throws {StartFailed} when it does not become ready
   */
  async start(join: readonly string[]): Promise<void> {
    const { program, certificate, network } = this.#options;
    this.#proxy ??= await network?.attach(this.cluster.name);
    const settings = { join, proxy: this.#proxy, certificate, previous: this.#addresses };
    const agent = new DemoAgent(program, this.cluster, settings);
    this.#agent = agent;
    this.#isReady = false;
    this.#isEndWanted = false;
    const ready = await agent.ready;
    if (!ready.ok) throw new StartFailed(agent, ready.error);
    this.#isReady = true;
    this.#addresses = ready.value;
    network?.register(this.cluster.name, ready.value.gossip);
    void this.#reportEnd(agent);
  }

  kill(): void {
    this.#isEndWanted = true;
    this.#agent?.kill();
  }

  pause(): void {
    this.#agent?.pause();
  }

  resume(): void {
    this.#agent?.resume();
  }

  /** Stops the agent with a graceful leave. Resolves when the process has ended. */
  async stop(): Promise<void> {
    this.#isEndWanted = true;
    await this.#agent?.stop();
  }

  async #reportEnd(agent: DemoAgent): Promise<void> {
    const how = await agent.ended;
    if (!this.#isEndWanted) this.#onUnexpectedEnd({ pid: agent.pid, how });
  }
}

import { randomUUID } from 'node:crypto';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'vitest';
import { HANG_MS } from '../general/patience.ts';
import { endProcess } from '../general/program.ts';
import { ViewRecorder } from '../gossip/view-recorder.ts';
import { type Issued, makeCa, makeNodeCertificate, tlsSettings } from '../platform/certificates.ts';
import { AgentProcess, allHealthy } from './agent-process.ts';

/** All requests of a test come from the same address, so the rate limit must be high. */
const UNLIMITED = { MUSTER_HTTP_RATE: '1000000' };

/**
 * The agents of a test or of a test file, with a unique mesh name. {@link Agents.dispose} ends them and removes their
 * files.
 */
export class Agents {
  readonly mesh = `test-${randomUUID()}`;
  readonly #agents: AgentProcess[] = [];
  readonly #recorders: ViewRecorder[] = [];
  readonly #directories: string[] = [];
  /** Environment variables by node id. */
  readonly #certificates = new Map<string, Readonly<Record<string, string>>>();
  #ca: Promise<Issued> | undefined;
  readonly #env: Readonly<Record<string, string>>;

  /** @param env environment variables for every agent, in addition to the required ones */
  constructor(env: Readonly<Record<string, string>> = {}) {
    this.#env = env;
  }

  /** The CA of the mesh. */
  get ca(): Promise<Issued> {
    this.#ca ??= makeCa();
    return this.#ca;
  }

  /** Issues a certificate for a node of the mesh. An agent that starts with this id later uses it. */
  async certify(id: string): Promise<Issued> {
    const issuer = await this.ca;
    const issued = await makeNodeCertificate(this.mesh, id, issuer);
    this.#certificates.set(id, tlsSettings(issued, issuer));
    return issued;
  }

  /** Starts an agent without waiting for it. */
  launch(id: string, ...flags: readonly string[]): AgentProcess {
    return this.launchInside([], id, ...flags);
  }

  /** Starts an agent through another command, such as `ip netns exec NAME`. */
  launchInside(inside: readonly string[], id: string, ...flags: readonly string[]): AgentProcess {
    const agent = new AgentProcess(id, ['--mesh', this.mesh, ...flags], {
      env: { ...UNLIMITED, ...this.#env, ...this.#certificates.get(id) },
      inside,
    });
    return this.add(agent);
  }

  /** Takes over an agent that was started in another way. */
  add(agent: AgentProcess): AgentProcess {
    this.#agents.push(agent);
    return agent;
  }

  /** Starts an agent and waits until it is ready. */
  async start(id: string, ...flags: readonly string[]): Promise<AgentProcess> {
    return this.launch(id, ...flags).ready();
  }

  /** Starts two agents, with the first as the bootstrap node, and waits until they list each other. */
  async startPair(ids: readonly [string, string], ...flags: readonly string[]): Promise<[AgentProcess, AgentProcess]> {
    const first = await this.start(ids[0], ...flags);
    const second = await this.start(ids[1], '--join', first.gossip, ...flags);
    await Promise.all([first, second].map(async (agent) => agent.waitFor(allHealthy(...ids), HANG_MS, 'the pair')));
    return [first, second];
  }

  /** Starts three agents, with the first as the bootstrap node, and waits until all list each other. */
  async startThree(
    ids: readonly [string, string, string],
    ...flags: readonly string[]
  ): Promise<[AgentProcess, AgentProcess, AgentProcess]> {
    const first = await this.start(ids[0], ...flags);
    const join = ['--join', first.gossip, ...flags];
    const [second, third] = await Promise.all([this.start(ids[1], ...join), this.start(ids[2], ...join)]);
    const all: [AgentProcess, AgentProcess, AgentProcess] = [first, second, third];
    await Promise.all(all.map(async (agent) => agent.waitFor(allHealthy(...ids), HANG_MS, 'the three')));
    return all;
  }

  /** Records the memberlist of an agent from now on. */
  record(agent: AgentProcess, pollMs?: number): ViewRecorder {
    const recorder = new ViewRecorder(agent, pollMs);
    this.#recorders.push(recorder);
    return recorder;
  }

  /** Creates an empty temporary directory. */
  async directory(): Promise<string> {
    const directory = await mkdtemp(join(tmpdir(), 'muster-test-'));
    this.#directories.push(directory);
    return directory;
  }

  /** The state of all agents and their last output. */
  describe(): string {
    return this.#agents.map((agent) => agent.describe()).join('\n');
  }

  /** Kills all running agents and removes all directories. */
  async dispose(): Promise<void> {
    for (const agent of this.#agents) if (agent.isRunning) endProcess(agent);
    await Promise.all(this.#agents.map(async (agent) => agent.exited));
    await Promise.all(this.#recorders.map(async (recorder) => recorder.stop()));
    await Promise.all(this.#directories.map(async (path) => rm(path, { recursive: true, force: true })));
  }
}

/** The agents of a single test. They end with the test, and their last output is printed if it fails. */
export function agentsOf({ onTestFailed, onTestFinished }: TestContext): Agents {
  const agents = new Agents();
  onTestFailed(() => {
    process.stderr.write(`${agents.describe()}\n`);
  });
  onTestFinished(async () => agents.dispose());
  return agents;
}

import { type ChildProcess, spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import * as z from 'zod';
import { parseJson } from '../../base/json.ts';
import { err, ok, type Result } from '../../base/result.ts';
import { DEMO_VARIABLE } from '../../platform/process/demo-agent.ts';
import { visible } from '../terminal/text.ts';
import { DEMO_MESH } from './certificates.ts';
import type { DemoCluster } from './clusters.ts';
import type { DemoNetwork } from './network.ts';

/** Maximum time from the start of an agent until it is ready. */
const READY_TIMEOUT_MS = 30_000;
/** Maximum time for a graceful leave. After that the agent is killed. */
const STOP_TIMEOUT_MS = 7_000;
const ANY_PORT = '127.0.0.1:0';
/** How many characters to keep from the end of an agent's standard error, to explain why the agent did not start. */
const KEPT_ERRORS = 4_096;

/** The addresses of a ready agent. */
interface AgentAddresses {
  /** The agent's `host:port`, for `--join`. An outbound cluster has a placeholder address. */
  readonly gossip: string;
  /** The URL of the agent's web page. */
  readonly http: URL;
}

const READY_LINE = z.object({ msg: z.literal('ready'), gossipAddress: z.string(), httpAddress: z.string() });

export type ProcessState = 'starting' | 'running' | 'paused' | 'ended';

export class StartFailed extends Error {
  override readonly name = 'StartFailed';
  /** The last lines of the agent's standard error, safe to print. */
  readonly errors: readonly string[];

  constructor(cluster: string, reason: string, stderr: string) {
    super(`the agent of ${cluster} did not start: ${reason}`);
    this.errors = stderr
      .split('\n')
      .map((line) => visible(line.trimEnd()))
      .filter((line) => line !== '');
  }
}

interface DemoNodeOptions {
  /** The entry point of the command `muster`. */
  readonly program: string;
  readonly cluster: DemoCluster;
  /** Settings with the certificate of the cluster, as environment variables. */
  readonly certificate: Readonly<Record<string, string>>;
  /** The proxies between the agents. When absent, the agent connects to its peers directly and cannot be cut off. */
  readonly network: DemoNetwork | undefined;
}

/**
 * A cluster of the demo, whose agent runs in a separate process. The process may be replaced; the name and the
 * addresses stay the same.
 *
 * The agent has its own process group, so that Ctrl-C at the terminal signals only the demo, which then stops the
 * agents gracefully. An IPC channel to the demo makes the agent stop even when the demo is killed.
 */
export class DemoNode {
  readonly cluster: DemoCluster;
  /**
   * Called when the agent exits although the demo has not stopped it. The argument is the exit code or the signal, such
   * as `exit code 1` or `SIGKILL`.
   */
  onUnexpectedEnd: ((how: string) => void) | undefined;
  readonly #options: DemoNodeOptions;
  /** The proxy for connections to peers, `host:port`. */
  #proxy: string | undefined;
  #addresses: AgentAddresses | undefined;
  #child: ChildProcess | undefined;
  #ended: Promise<string> | undefined;
  #state: Exclude<ProcessState, 'paused'> = 'ended';
  #isEndWanted = false;
  /**
   * A shell process that exists while the agent is paused. It sends SIGCONT to the agent when its own standard input
   * closes, which also happens when the demo is killed.
   */
  #waker: ChildProcess | undefined;

  constructor(options: DemoNodeOptions) {
    this.cluster = options.cluster;
    this.#options = options;
  }

  get pid(): number | undefined {
    return this.#child?.pid;
  }

  get process(): ProcessState {
    return this.#waker === undefined ? this.#state : 'paused';
  }

  get isCut(): boolean {
    return this.#options.network?.isCut(this.cluster.name) ?? false;
  }

  /** The agent's addresses. They are known once it has been ready for the first time. */
  get addresses(): AgentAddresses {
    if (this.#addresses === undefined) throw new Error(`${this.cluster.name} was never ready`);
    return this.#addresses;
  }

  /**
   * Starts a process and waits until it is ready. The previous process must have ended.
   *
   * @param join gossip addresses of reachable agents
   * @throws {StartFailed} when it does not become ready
   */
  async start(join: readonly string[]): Promise<void> {
    const { program, certificate, network } = this.#options;
    this.#proxy ??= await network?.attach(this.cluster.name);
    const child = spawn(process.execPath, [...process.execArgv, program, ...this.#agentArguments(join)], {
      stdio: ['ignore', 'pipe', 'pipe', 'ipc'],
      detached: true,
      windowsHide: true,
      env: { ...withoutSettings(process.env), ...certificate, [DEMO_VARIABLE]: String(process.pid) },
    });
    let stderr = '';
    child.stderr?.setEncoding('utf8').on('data', (chunk: string) => {
      stderr = (stderr + chunk).slice(-KEPT_ERRORS);
    });
    this.#child = child;
    this.#state = 'starting';
    this.#isEndWanted = false;
    this.#ended = this.#whenEnded(child);
    const ready = await whenReady(child, this.#ended);
    if (!ready.ok) throw new StartFailed(this.cluster.name, ready.error, stderr);
    this.#state = 'running';
    this.#addresses = ready.value;
    network?.register(this.cluster.name, ready.value.gossip);
  }

  /** Kills the process without a graceful leave. */
  kill(): void {
    this.#isEndWanted = true;
    this.#child?.kill('SIGKILL');
  }

  /**
   * Stops the process with SIGSTOP. It continues after {@link DemoNode.resume} or when the demo ends, even if the demo
   * is killed.
   */
  pause(): void {
    if (this.#state === 'ended' || this.#waker !== undefined) return;
    const waker = spawn('/bin/sh', ['-c', 'read -r _; kill -CONT "$0" 2>/dev/null', String(this.pid)], {
      stdio: ['pipe', 'ignore', 'ignore'],
      detached: true,
    });
    waker.once('error', () => this.resume());
    this.#waker = waker;
    this.#child?.kill('SIGSTOP');
  }

  resume(): void {
    // Send SIGCONT only to a paused agent. Windows cannot pause one and has no such signal, so `kill` would throw
    // there.
    if (this.#waker === undefined) return;
    this.#child?.kill('SIGCONT');
    this.#waker.stdin?.end();
    this.#waker = undefined;
  }

  /** Stops the agent with a graceful leave, or kills it after the timeout. Resolves when the process has ended. */
  async stop(): Promise<void> {
    if (this.#state === 'ended') return;
    this.#isEndWanted = true;
    this.resume();
    this.#child?.kill('SIGTERM');
    const kill = setTimeout(() => this.#child?.kill('SIGKILL'), STOP_TIMEOUT_MS);
    await this.#ended;
    clearTimeout(kill);
  }

  async #whenEnded(child: ChildProcess): Promise<string> {
    const how = await new Promise<string>((resolve) => {
      child.once('close', (code, signal) => resolve(signal ?? `exit code ${code}`));
      child.once('error', (error) => {
        if (child.pid === undefined) resolve(visible(error.message));
      });
    });
    const isUnexpected = this.#state === 'running' && !this.#isEndWanted;
    this.#state = 'ended';
    this.resume();
    if (isUnexpected) this.onUnexpectedEnd?.(how);
    return how;
  }

  /** Returns the agent's command line. After a restart, the agent binds to the same addresses as before. */
  #agentArguments(join: readonly string[]): string[] {
    const { name, apiEndpoint, apiPort, serviceUrl, labels, annotations, outbound } = this.cluster;
    const settings = {
      'node-id': name,
      mesh: DEMO_MESH,
      'log-format': 'json',
      ...(outbound ? { outbound: 'true' } : { 'gossip-bind': this.#addresses?.gossip ?? ANY_PORT }),
      'http-bind': this.#addresses?.http.host ?? ANY_PORT,
      ...(this.#proxy === undefined ? {} : { 'gossip-proxy': this.#proxy }),
      'api-endpoint': apiEndpoint,
      'api-port': String(apiPort),
      'service-url': serviceUrl,
      'service-check-url': serviceUrl,
    };
    return [
      'agent',
      '--http-allow-writes',
      ...Object.entries(settings).flatMap(([flag, value]) => [`--${flag}`, value]),
      ...Object.entries(labels).flatMap(([key, value]) => ['--label', `${key}=${value}`]),
      ...Object.entries(annotations).flatMap(([key, value]) => ['--annotation', `${key}=${value}`]),
      ...join.flatMap((address) => ['--join', address]),
    ];
  }
}

/** Resolves when the agent is ready, or with the reason why it did not start. */
async function whenReady(child: ChildProcess, ended: Promise<string>): Promise<Result<AgentAddresses, string>> {
  return new Promise((resolve) => {
    const late = setTimeout(
      () => resolve(err(`it was not ready after ${READY_TIMEOUT_MS / 1_000} s`)),
      READY_TIMEOUT_MS,
    );
    const settle = (outcome: Result<AgentAddresses, string>): void => {
      clearTimeout(late);
      resolve(outcome);
    };
    void ended.then((how) => settle(err(`it ended with ${how}`)));
    if (child.stdout === null) return;
    // The log is read to its end, because a full pipe would block the agent.
    createInterface({ input: child.stdout }).on('line', (line) => {
      const ready = READY_LINE.safeParse(parseJson(line)).data;
      if (ready !== undefined)
        settle(ok({ gossip: ready.gossipAddress, http: new URL(`http://${ready.httpAddress}/`) }));
    });
  });
}

/**
 * The environment without `MUSTER_` variables, which may be set for the user's own agent and must not configure the
 * demo.
 */
function withoutSettings(env: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  return Object.fromEntries(Object.entries(env).filter(([name]) => !name.startsWith('MUSTER_')));
}

import { type ChildProcess, spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import * as z from 'zod';
import { err, ok, type Result } from '../base/result.ts';
import { visible } from '../terminal/text.ts';
import { DEMO_MESH } from './certificates.ts';
import type { DemoCluster } from './clusters.ts';

/** Maximum time from the start of an agent until it is ready. */
const READY_TIMEOUT_MS = 30_000;
/** Maximum time for a graceful leave. After that the agent is killed. */
const STOP_TIMEOUT_MS = 7_000;
const ANY_PORT = '127.0.0.1:0';
/** Number of characters kept from the end of an agent's standard error, which says why it ended. */
const KEPT_ERRORS = 4_096;

/** The addresses of a ready agent. */
export interface AgentAddresses {
  /** `host:port`, for `--join`; of an outbound cluster its placeholder. */
  readonly gossip: string;
  /** The URL of its web page. */
  readonly http: URL;
}

/** The network settings of an agent. */
export interface AgentNetwork {
  /** Gossip addresses of reachable agents. */
  readonly join: readonly string[];
  /** The proxy for connections to peers, `host:port`. */
  readonly proxy?: string | undefined;
  /** Settings with the certificate of the cluster, as environment variables. */
  readonly certificate: Readonly<Record<string, string>>;
  /** The addresses of the cluster's previous process, which the new one reuses. */
  readonly previous?: AgentAddresses | undefined;
}

const READY_LINE = z.object({ msg: z.literal('ready'), gossipAddress: z.string(), httpAddress: z.string() });

/**
 * An agent in a separate process. It has its own process group, so that Ctrl-C at the terminal signals only the demo, which then stops the
 * agents gracefully. An IPC channel to the demo makes the agent stop even when the demo is killed.
 */
export class DemoAgent {
  readonly cluster: DemoCluster;
  /** Resolves when the agent is ready, or with the reason why it did not start. */
  readonly ready: Promise<Result<AgentAddresses, string>>;
  /** Resolves with the exit code or the signal: `exit code 1` or `SIGKILL`. */
  readonly ended: Promise<string>;
  readonly #child: ChildProcess;
  /**
   * Exists while the agent is paused. This shell process sends SIGCONT to the agent when its standard input closes, which also happens when
   * the demo is killed.
   */
  #waker: ChildProcess | undefined;
  #errors = '';
  #running = true;

  /** @param program the entry point of the command `muster` */
  constructor(program: string, cluster: DemoCluster, network: AgentNetwork) {
    this.cluster = cluster;
    this.#child = spawn(process.execPath, [...process.execArgv, program, ...agentArguments(cluster, network)], {
      stdio: ['ignore', 'pipe', 'pipe', 'ipc'],
      detached: true,
      windowsHide: true,
      env: { ...withoutSettings(process.env), ...network.certificate },
    });
    this.#child.stderr?.setEncoding('utf8').on('data', (chunk: string) => {
      this.#errors = (this.#errors + chunk).slice(-KEPT_ERRORS);
    });
    this.ended = this.#whenEnded();
    this.ready = this.#whenReady();
  }

  get pid(): number | undefined {
    return this.#child.pid;
  }

  get running(): boolean {
    return this.#running;
  }

  /** Whether the process is stopped by SIGSTOP. */
  get paused(): boolean {
    return this.#running && this.#waker !== undefined;
  }

  /** Kills the process without a graceful leave. */
  kill(): void {
    this.#child.kill('SIGKILL');
  }

  /** Stops the process with SIGSTOP. It continues after {@link DemoAgent.resume} or when the demo ends, even if the demo is killed. */
  pause(): void {
    if (!this.#running || this.#waker !== undefined) return;
    const waker = spawn('/bin/sh', ['-c', 'read -r _; kill -CONT "$0" 2>/dev/null', String(this.pid)], {
      stdio: ['pipe', 'ignore', 'ignore'],
      detached: true,
    });
    waker.once('error', () => this.resume());
    this.#waker = waker;
    this.#child.kill('SIGSTOP');
  }

  resume(): void {
    // Windows has no such signal, and `kill` would throw.
    if (this.#waker === undefined) return;
    this.#child.kill('SIGCONT');
    this.#waker.stdin?.end();
    this.#waker = undefined;
  }

  /** The last lines of its standard error, safe to print. */
  get errors(): readonly string[] {
    return this.#errors
      .split('\n')
      .map((line) => visible(line.trimEnd()))
      .filter((line) => line !== '');
  }

  /** Stops the agent with a graceful leave, or kills it after the timeout. Resolves when the process has ended. */
  async stop(): Promise<void> {
    if (!this.#running) return;
    this.resume();
    this.#child.kill('SIGTERM');
    const kill = setTimeout(() => this.#child.kill('SIGKILL'), STOP_TIMEOUT_MS);
    await this.ended;
    clearTimeout(kill);
  }

  async #whenEnded(): Promise<string> {
    return new Promise((resolve) => {
      const end = (how: string): void => {
        this.#running = false;
        this.resume();
        resolve(how);
      };
      this.#child.once('close', (code, signal) => end(signal ?? `exit code ${code}`));
      this.#child.once('error', (error) => {
        if (this.#child.pid === undefined) end(visible(error.message));
      });
    });
  }

  async #whenReady(): Promise<Result<AgentAddresses, string>> {
    return new Promise((resolve) => {
      const late = setTimeout(
        () => resolve(err(`it was not ready after ${READY_TIMEOUT_MS / 1_000} s`)),
        READY_TIMEOUT_MS,
      );
      const settle = (outcome: Result<AgentAddresses, string>): void => {
        clearTimeout(late);
        resolve(outcome);
      };
      void this.ended.then((how) => settle(err(`it ended with ${how}`)));
      if (this.#child.stdout === null) return;
      // The log is read to its end, because a full pipe would block the agent.
      createInterface({ input: this.#child.stdout }).on('line', (line) => {
        const addresses = addressesIn(line);
        if (addresses !== undefined) settle(ok(addresses));
      });
    });
  }
}

function agentArguments(
  { name, apiEndpoint, apiPort, labels, outbound }: DemoCluster,
  { join, proxy, previous }: AgentNetwork,
): string[] {
  const settings = {
    'node-id': name,
    mesh: DEMO_MESH,
    'log-format': 'json',
    ...(outbound ? { outbound: 'true' } : { 'gossip-bind': previous?.gossip ?? ANY_PORT }),
    'http-bind': previous?.http.host ?? ANY_PORT,
    ...(proxy === undefined ? {} : { 'gossip-proxy': proxy }),
    'api-endpoint': apiEndpoint,
    'api-port': String(apiPort),
  };
  return [
    'agent',
    '--http-allow-writes',
    ...Object.entries(settings).flatMap(([flag, value]) => [`--${flag}`, value]),
    ...Object.entries(labels).flatMap(([key, value]) => ['--label', `${key}=${value}`]),
    ...join.flatMap((address) => ['--join', address]),
  ];
}

/** The environment without `MUSTER_` variables, which may be set for the user's own agent and must not configure the demo. */
function withoutSettings(env: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  return Object.fromEntries(Object.entries(env).filter(([name]) => !name.startsWith('MUSTER_')));
}

function addressesIn(line: string): AgentAddresses | undefined {
  try {
    const parsed = READY_LINE.safeParse(JSON.parse(line));
    if (!parsed.success) return undefined;
    return { gossip: parsed.data.gossipAddress, http: new URL(`http://${parsed.data.httpAddress}/`) };
  } catch {
    return undefined;
  }
}

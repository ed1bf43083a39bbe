import { type ChildProcess, spawn } from 'node:child_process';
import type { Result } from '../../base/result.ts';
import { SUPERVISED } from '../../platform/process/supervision.ts';
import { causeOfExit, type Exit } from './cause.ts';
import { heapVariables, isNearMemoryLimit } from './memory.ts';
import type { AgentMessage, Binds, Reports, SupervisorMessage } from './messages.ts';
import { writeError } from './output.ts';

const CHECK_S = 2;
/**
 * How many seconds the agent may take to ask for its port (`START_S`), and how long it may then be unresponsive
 * (`HANG_S`), before it is killed.
 */
const START_S = 60;
const HANG_S = 20;
/**
 * How long to wait for a report from the agent. The limits are below the default timeouts of the kubelet (1 s) and
 * Prometheus (10 s).
 */
const REPORT_MS = { probes: 500, metrics: 8_000 };
/** How many callers may wait for one report. Each holds memory, even if its client has gone. */
const MAX_CALLERS = 256;
const MAX_STDERR_CHARACTERS = 8_192;

interface Request {
  readonly report: Promise<unknown>;
  readonly resolve: (report: unknown) => void;
  callers: number;
}

/** One run of the agent. It is killed if it hangs or takes too much memory. */
export class AgentChild {
  /** Resolves with the exit status and its cause when the agent has ended. Never rejects. */
  readonly ended: Promise<Exit & { readonly cause: string }>;
  readonly #process: ChildProcess;
  /**
   * The pending requests to the agent, one for each kind of report. Callers share them, so that a flood of probes
   * cannot fill the IPC channel.
   */
  readonly #requests = new Map<keyof Reports, Request>();
  #hasStarted = false;
  #isReloadDue = false;
  /**
   * How long the agent has sent nothing. It is advanced by each check and not read from the clock, so that a frozen
   * container does not look like a hanging agent.
   */
  #silentSeconds = 0;
  #cause: string | undefined;

  /**
   * @param args the arguments with which Node.js runs the agent
   * @param handOver releases the HTTP port, and returns the address of the metrics
   * @throws {Error} for some of the reasons why the system cannot start a process
   */
  constructor(args: readonly string[], handOver: (binds: Binds) => Promise<Result<string | undefined, string>>) {
    // The agent stops when its IPC channel closes, so it does not outlive the supervisor.
    const child = spawn(process.execPath, args, {
      env: { ...process.env, ...heapVariables(), MUSTER_SUPERVISE: SUPERVISED },
      stdio: ['inherit', 'inherit', 'pipe', 'ipc'],
    });
    this.#process = child;
    let stderr = '';
    child.stderr?.setEncoding('utf8').on('data', (text: string) => {
      writeError(text);
      stderr += text.slice(0, MAX_STDERR_CHARACTERS - stderr.length);
    });
    child.on('error', (error) => {
      this.#cause ??= error.message;
    });
    child.on('message', (message: AgentMessage) => {
      this.#silentSeconds = 0;
      if (message.type === 'report') {
        this.#requests.get(message.name)?.resolve(message.report);
        this.#requests.delete(message.name);
        return;
      }
      this.#hasStarted = true;
      if (this.#isReloadDue) this.reload();
      void handOver(message.binds).then((metrics) => this.#send({ type: 'handover', metrics }));
    });
    const checks = setInterval(() => this.#check(), CHECK_S * 1_000);
    this.ended = new Promise((resolve) => {
      child.once('close', (code, signal) => {
        clearInterval(checks);
        for (const request of this.#requests.values()) request.resolve(undefined);
        resolve({ code, signal, cause: this.#cause ?? causeOfExit({ code, signal }, stderr) });
      });
    });
  }

  /** Whether the agent has asked for its port. From then on it handles signals and requests. */
  get hasStarted(): boolean {
    return this.#hasStarted;
  }

  /** @returns undefined if the agent does not listen, or does not respond in time */
  async report<Name extends keyof Reports>(name: Name): Promise<Reports[Name] | undefined> {
    if (!this.#hasStarted) return undefined;
    const request = this.#requests.get(name) ?? this.#request(name);
    request.callers += 1;
    if (request.callers > MAX_CALLERS) return undefined;
    return request.report as Promise<Reports[Name] | undefined>;
  }

  /**
   * Sends the agent SIGHUP to reload its configuration. The signal is deferred until the agent has started, because
   * without a handler it would end the process.
   */
  reload(): void {
    this.#isReloadDue = !this.#hasStarted;
    if (this.#hasStarted) this.#process.kill('SIGHUP');
  }

  /**
   * Passes a signal on to the agent. An agent that has not started is killed instead, because it has nothing to finish
   * and may be blocked.
   */
  stop(signal: NodeJS.Signals): void {
    this.#process.kill(this.#hasStarted ? signal : 'SIGKILL');
  }

  #request(name: keyof Reports): Request {
    let resolve: Request['resolve'];
    const report = new Promise((settle) => {
      const timer = setTimeout(settle, REPORT_MS[name]);
      resolve = (value): void => {
        clearTimeout(timer);
        settle(value);
      };
    });
    const request: Request = { report, resolve: (value) => resolve(value), callers: 0 };
    this.#requests.set(name, request);
    this.#send({ type: 'request', name });
    return request;
  }

  #check(): void {
    const patience = this.#hasStarted ? HANG_S : START_S;
    this.#silentSeconds += CHECK_S;
    if (this.#silentSeconds > patience) this.#kill(`it did not respond for ${patience} s`);
    else if (isNearMemoryLimit(this.#process.pid)) this.#kill('it nearly reached the memory limit of its container');
    else void this.report('probes');
  }

  #kill(cause: string): void {
    this.#cause ??= cause;
    this.#process.kill('SIGKILL');
  }

  /**
   * Sends a message to the agent. The empty callback ignores the error of a closed channel, in which case the agent has
   * already ended.
   */
  #send(message: SupervisorMessage): void {
    this.#process.send(message, () => undefined);
  }
}

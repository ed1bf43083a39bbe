import { err, ok, type Result } from '../../base/result.ts';
import { rawMessageOf } from '../../base/text.ts';
import { watchFiles } from '../../platform/files/watch.ts';
import { ExitCode } from '../../platform/process/exit-code.ts';
import { Backoff } from './backoff.ts';
import { AgentChild } from './child.ts';
import { SupervisorListener } from './listener.ts';
import type { Binds, Reports } from './messages.ts';
import { log } from './output.ts';
import { type AgentView, respondForAgent, respondToMonitor } from './responses.ts';
import type { SupervisorSettings } from './settings.ts';

/** How long the startup probe, and so the pod's server, waits for an agent that is neither ready nor has failed. */
const MAX_WAIT_MS = 30_000;

/**
 * Runs the agent as a child process, and restarts it until told to stop (docs/reference/health.md, "Supervision"). The
 * supervisor never hands over the metrics port, so it can serve probes there whatever state the agent is in.
 */
export class Supervisor implements AgentView {
  readonly #args: readonly string[];
  readonly #settings: SupervisorSettings;
  readonly #http = new SupervisorListener(async (request) => respondForAgent(request, this));
  readonly #metrics = new SupervisorListener(async (request) => respondToMonitor(request, this));
  readonly #backoff = new Backoff();
  #child: AgentChild | undefined;
  /** The HTTP and metrics addresses of the last agent that has started. */
  #binds: Binds | undefined;
  #cause = 'it is starting';
  #isAwaited = true;
  #isStopping = false;

  /** @param args the arguments with which Node.js runs the agent */
  constructor(args: readonly string[], settings: SupervisorSettings) {
    this.#args = args;
    this.#settings = settings;
  }

  get cause(): string {
    return this.#cause;
  }

  get isAwaited(): boolean {
    return this.#isAwaited && performance.now() < MAX_WAIT_MS;
  }

  async report<Name extends keyof Reports>(name: Name): Promise<Reports[Name] | undefined> {
    // Serve metrics only if the agent's configuration has a metrics address. Otherwise the port serves only the probes.
    if (name === 'metrics' && this.#binds?.metrics === undefined) return undefined;
    const report: Reports[Name] | undefined = await this.#child?.report(name);
    if (report !== undefined) this.#cause = 'it does not respond';
    if (report !== undefined && 'readiness' in report && report.readiness.status === 'ready') this.#isAwaited = false;
    return report;
  }

  /** @returns the exit code, after {@link stop} */
  async run(): Promise<ExitCode> {
    let unwatch: (() => void) | undefined;
    void this.#holdPorts();
    for (;;) {
      const startedAt = performance.now();
      const { cause, isClean } = await this.#runAgent();
      if (this.#isStopping) return isClean ? ExitCode.ok : ExitCode.failed;
      this.#cause = cause;
      this.#isAwaited = false;
      void this.#holdPorts();
      unwatch ??= watchFiles(this.#settings.files, () => this.#backoff.reset());
      const restartInMs = this.#backoff.after(performance.now() - startedAt);
      log('error', { code: 'AGENT_DOWN', cause, restartInMs }, 'the agent has exited, and will be restarted');
      await this.#backoff.wait();
      if (this.#isStopping) return ExitCode.ok;
    }
  }

  /** Makes the agent reload its configuration, or starts it at once if it is down. */
  reload(): void {
    this.#child?.reload();
    this.#backoff.reset();
  }

  stop(signal: NodeJS.Signals): void {
    this.#isStopping = true;
    this.#child?.stop(signal);
    this.#backoff.reset();
  }

  async #runAgent(): Promise<{ readonly cause: string; readonly isClean: boolean }> {
    try {
      const child = new AgentChild(this.#args, async (binds) => this.#handOver(binds));
      this.#child = child;
      const { cause, code, signal } = await child.ended;
      // SIGTERM counts as a clean exit, because an agent with blocked threads ends itself with that signal.
      return { cause, isClean: code === ExitCode.ok || signal === 'SIGTERM' || !child.hasStarted };
    } catch (error) {
      return { cause: rawMessageOf(error), isClean: true };
    } finally {
      this.#child = undefined;
    }
  }

  /**
   * Binds the ports while the agent does not serve them. The metrics port, which has the probes, is bound first in case
   * both settings name the same port. Errors are ignored, because the agent reports them.
   */
  async #holdPorts(): Promise<void> {
    const { http, metrics } = this.#settings;
    await this.#metrics.hold(metrics);
    if (this.#child?.hasStarted === true) return;
    await this.#http.hold(http.length > 0 || this.#binds === undefined ? http : [this.#binds.http]);
  }

  async #handOver(binds: Binds): Promise<Result<string | undefined, string>> {
    this.#binds = binds;
    const [metrics] = await Promise.all([binds.metrics && this.#metrics.moveTo(binds.metrics), this.#http.release()]);
    if (metrics?.ok !== false) return ok(metrics?.value);
    return err(
      `${metrics.error.message}; choose another address with --metrics-bind, MUSTER_METRICS_BIND or metrics.bind in the file`,
    );
  }
}

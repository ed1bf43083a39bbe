import { isDeepStrictEqual } from 'node:util';
import type { Logger } from 'pino';
import type { AuthConfig } from '../config/auth.ts';
import type { RequestError } from '../net/json-client.ts';
import { LEASE_MS } from '../security/tunnel-report.ts';
import { agentClient } from './agent.ts';

const RENEWAL_MS = LEASE_MS / 3;
/** An agent that has just started publishes nothing of the auth server until it has a report. */
const RETRY_MS = 1_000;
/** As long as the clocks of two hosts may differ. */
const LIFETIME_MS = 10 * 60_000;

export interface ReportOptions {
  readonly config: Pick<AuthConfig, 'agent'>;
  readonly logger: Logger;
  /** Ends the reports. The agent publishes the last one until its lease runs out. */
  readonly ended: AbortSignal;
}

interface ReportKind<Content> {
  readonly path: string;
  /** For the log: what the report is on, and what follows if the agent does not take it. */
  readonly subject: string;
  readonly consequence: string;
  /** What the agent assumes without a report. */
  readonly initial: Content;
  /** Undefined if there is nothing to send. */
  readonly encode: (
    content: Content,
    order: { startedAt: number; sequence: number; until: number },
  ) => string | undefined;
}

/** Tells the agent of this cluster what to publish: at each change, and again before its lease runs out. */
export class LeasedReport<Content> {
  readonly #options: ReportOptions;
  readonly #kind: ReportKind<Content>;
  readonly #send: ReturnType<typeof agentClient>;
  readonly #startedAt = performance.timeOrigin + performance.now();
  #content: Content;
  #sequence = 0;
  #timer: NodeJS.Timeout | undefined;
  #sending: Promise<void> | undefined;
  #isDue = false;
  /** Monotonic time of the first of the failures in a row. */
  #failingSince: number | undefined;
  #hasWarned = false;

  constructor(options: ReportOptions, kind: ReportKind<Content>) {
    const { config, ended } = options;
    this.#options = options;
    this.#kind = kind;
    this.#content = kind.initial;
    this.#send = agentClient(config.agent, ended, RENEWAL_MS);
    ended.addEventListener('abort', () => clearTimeout(this.#timer), { once: true });
  }

  /** Resolves when no report is on its way. */
  get sent(): Promise<void> {
    return this.#sending ?? Promise.resolve();
  }

  /** Does nothing if the content is unchanged. */
  set(content: Content): void {
    if (isDeepStrictEqual(content, this.#content)) return;
    this.#content = content;
    this.renew();
  }

  /** Sends the report now, or after the present one. */
  renew(): void {
    clearTimeout(this.#timer);
    this.#isDue = true;
    this.#sending ??= this.#report();
  }

  async #report(): Promise<void> {
    const { ended } = this.#options;
    let problem: RequestError | undefined;
    do {
      this.#isDue = false;
      problem = await this.#sendOnce().catch((error: unknown) => ({ message: String(error) }));
      // A released agent does not have the route.
      if (!ended.aborted) this.#log(problem?.status === 404 ? undefined : problem);
    } while (this.#isDue && !ended.aborted);
    this.#sending = undefined;
    if (ended.aborted) return;
    const isPassing = problem !== undefined && (problem.status === undefined || problem.status === 429);
    this.#timer = setTimeout(() => this.renew(), isPassing ? RETRY_MS : RENEWAL_MS).unref();
  }

  async #sendOnce(): Promise<RequestError | undefined> {
    this.#sequence += 1;
    const order = { startedAt: this.#startedAt, sequence: this.#sequence, until: Date.now() + LIFETIME_MS };
    const report = this.#kind.encode(this.#content, order);
    if (report === undefined) return undefined;
    const response = await this.#send({ method: 'PUT', path: this.#kind.path, body: { report } });
    return response.ok ? undefined : response.error;
  }

  /** Warns once, when the lease has run out. Agent and auth server start in any order. */
  #log(problem: RequestError | undefined): void {
    const { logger } = this.#options;
    const { subject, consequence } = this.#kind;
    if (problem === undefined) {
      if (this.#hasWarned)
        logger.info({ code: 'AGENT_REPORT_ACCEPTED' }, `the agent takes the report on ${subject} again`);
      this.#failingSince = undefined;
      this.#hasWarned = false;
      return;
    }
    this.#failingSince ??= performance.now();
    if (this.#hasWarned || performance.now() - this.#failingSince < LEASE_MS) return;
    this.#hasWarned = true;
    logger.warn(
      { code: 'AGENT_REPORT_FAILED', problem: problem.message },
      `the agent does not take the report on ${subject}, so ${consequence}`,
    );
  }
}

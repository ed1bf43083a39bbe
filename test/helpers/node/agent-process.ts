import type { ChildProcess } from 'node:child_process';
import { createInterface, type Interface } from 'node:readline';
import { eventually } from '../general/eventually.ts';
import { HANG_MS, START_MS } from '../general/patience.ts';
import { type Exit, exitOf, type ProgramOptions, startMuster } from '../general/program.ts';
import { MetricsText } from '../platform/metrics-text.ts';

const LOG_LINES_SHOWN = 30;
export const MEMBERLIST = '/api/v1alpha1/memberlist';

/** A member in the JSON of the memberlist. */
export interface MemberJson {
  readonly id: string;
  readonly address: string;
  readonly lastSeen: string;
  readonly version: number;
  readonly state: {
    readonly apiEndpoint: string;
    readonly apiPort: number;
    readonly labels: Readonly<Record<string, string>>;
    readonly annotations?: Readonly<Record<string, string>>;
    readonly musterVersion?: string;
    readonly relays?: readonly string[];
    readonly tunnelRelays?: readonly string[];
  };
  readonly category?: string;
  readonly peerState: 'HEALTHY' | 'SUSPECTED_DEAD' | 'DEAD';
  readonly since: string;
  readonly apiServer: { readonly status: string; readonly since?: string; readonly message?: string };
  readonly service?: {
    readonly url?: string;
    readonly status: string;
    readonly message?: string;
    readonly cause?: string;
    readonly responds?: boolean;
    readonly heldBack?: boolean;
    readonly neverWorked?: boolean;
  };
  readonly serviceMaintenance?: string;
  readonly isLocal: boolean;
  readonly left?: boolean;
  readonly reachability: 'direct' | 'indirect';
  readonly lastError?: string;
}

/** A line of an agent's log. */
export interface LogLine {
  readonly level: string;
  readonly msg: string;
  readonly code?: string;
  readonly [field: string]: unknown;
}

interface Ready {
  readonly nodeId: string;
  readonly mesh: string;
  readonly gossipAddress: string;
  readonly httpAddress: string;
}

export interface AgentOptions extends Omit<ProgramOptions, 'bound'> {
  /** Leaves out `--http-allow-writes`. */
  readonly lacksAllowWrites?: boolean;
  /**
   * Runs `muster up FILE`, which takes no flags. `http`: where the test reaches the agent. The log includes that of the
   * auth server.
   */
  readonly up?: { readonly file: string; readonly http: string };
}

/** A real agent in a separate process, on free loopback ports unless its flags set others. */
export class AgentProcess {
  readonly id: string;
  readonly log: LogLine[] = [];
  /** Output on either stream that is not a log line. */
  readonly other: string[] = [];
  /** Resolves when the process has ended. */
  readonly exited: Promise<Exit>;
  readonly #child: ChildProcess;
  readonly #lines: Interface;
  readonly #http: string | undefined;
  #exit: Exit | undefined;
  #ready: Ready | undefined;
  #readyAt = 0;

  /** @param flags appended to the default flags, so they override them */
  constructor(id: string, flags: readonly string[], options: AgentOptions = {}) {
    this.id = id;
    const standard = [
      '--node-id',
      id,
      '--gossip-bind',
      '127.0.0.1:0',
      '--http-bind',
      '127.0.0.1:0',
      ...(options.lacksAllowWrites === true ? [] : ['--http-allow-writes']),
    ];
    const { up } = options;
    const args = up === undefined ? ['agent', ...standard, '--log-format', 'json', ...flags] : ['up', up.file];
    const child = startMuster(args, { ...options, bound: true });
    this.#http = up?.http;
    this.#child = child;
    this.#lines = createInterface({ input: child.stdout }).on('line', (line) => this.#takeLine(line));
    createInterface({ input: child.stderr }).on('line', (line) => this.other.push(line));
    this.exited = exitOf(child).then((exit) => {
      this.#exit = exit;
      return exit;
    });
  }

  get pid(): number {
    return this.#child.pid ?? Number.NaN;
  }

  /** The address of its gossip server. */
  get gossip(): string {
    return this.#known.gossipAddress;
  }

  /** The address of its HTTP server. */
  get http(): string {
    return this.#http ?? this.#known.httpAddress;
  }

  /** Monotonic time of its `ready` line, in milliseconds. */
  get readyAt(): number {
    return this.#readyAt;
  }

  /** The log without the lines that only say that the machine is busy. */
  get steadyLog(): readonly LogLine[] {
    return this.log.filter(({ code }) => code !== 'LATE_CYCLE');
  }

  get isRunning(): boolean {
    return this.#exit === undefined;
  }

  get #known(): Ready {
    if (this.#ready === undefined) throw new Error(`${this.id} is not ready yet`);
    return this.#ready;
  }

  /** Waits for the `ready` line. */
  async ready(deadlineMs = START_MS): Promise<this> {
    await eventually({
      what: `${this.id} is ready`,
      deadlineMs,
      read: () => this.#ready,
      until: (ready) => ready !== undefined || !this.isRunning,
      show: () => this.describe(),
    });
    if (this.#ready === undefined) throw new Error(`it ended before it was ready: ${this.describe()}`);
    return this;
  }

  async get(path: string, headers: Readonly<Record<string, string>> = {}): Promise<Response> {
    return fetch(`http://${this.http}${path}`, { headers, signal: AbortSignal.timeout(HANG_MS) });
  }

  /** Sends a request, optionally with a JSON body. */
  async send(method: string, path: string, body?: object, timeoutMs = HANG_MS): Promise<Response> {
    return fetch(`http://${this.http}${path}`, {
      method,
      signal: AbortSignal.timeout(timeoutMs),
      ...(body === undefined ? {} : { headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) }),
    });
  }

  async memberlist(): Promise<readonly MemberJson[]> {
    const answer = await this.get(MEMBERLIST);
    return (await answer.json()) as MemberJson[];
  }

  async metrics(): Promise<MetricsText> {
    const answer = await this.get('/metrics');
    return new MetricsText(await answer.text());
  }

  /**
   * Waits until the memberlist meets a condition.
   *
   * @returns how long it took, in milliseconds
   */
  async waitFor(until: (members: readonly MemberJson[]) => boolean, deadlineMs: number, what: string): Promise<number> {
    return eventually({
      what: `${this.id}: ${what}`,
      deadlineMs,
      read: async () => this.memberlist(),
      until,
      show: describeMembers,
    });
  }

  /** The log lines with a given code. */
  logged(code: string): readonly LogLine[] {
    return this.log.filter((line) => line.code === code);
  }

  /**
   * The states in which it has shown a member, in order. Unlike a poll, the log misses none. `gone`: no longer listed.
   */
  statesOf(member: string): readonly unknown[] {
    const changes = this.logged('MEMBER_CHANGED').filter((line) => line['member'] === member);
    return changes.filter(({ from, to }) => from !== to).map(({ to }) => to ?? 'gone');
  }

  /** Waits until it has made this many more successful handshakes. */
  async handshakes(count: number): Promise<void> {
    const read = async (): Promise<number> => (await this.metrics()).value('muster_handshake_duration_seconds_count');
    const before = await read();
    await eventually({ what: `${this.id}: ${count} more handshakes`, read, until: (now) => now >= before + count });
  }

  /** Reads no more of the log. */
  ignoreLog(): void {
    this.#lines.pause();
  }

  kill(signal: NodeJS.Signals): void {
    this.#child.kill(signal);
  }

  /** The state of the process and its last output, for a failed test. */
  describe(): string {
    const end = this.#exit === undefined ? 'runs' : `ended with ${this.#exit.code ?? this.#exit.signal}`;
    const lines = [...this.log.slice(-LOG_LINES_SHOWN).map((line) => JSON.stringify(line)), ...this.other];
    return [`${this.id} (${end}):`, ...lines].join('\n  ');
  }

  #takeLine(line: string): void {
    let parsed: LogLine;
    try {
      parsed = JSON.parse(line) as LogLine;
    } catch {
      this.other.push(line);
      return;
    }
    this.log.push(parsed);
    if (parsed.msg !== 'ready' || 'authAddress' in parsed) return;
    this.#readyAt = performance.now();
    this.#ready = parsed as LogLine & Ready;
  }
}

/** Whether the memberlist has exactly these members, all HEALTHY. */
export function allHealthy(...ids: readonly string[]): (members: readonly MemberJson[]) => boolean {
  const wanted = ids.toSorted().join();
  return (members) =>
    members.map(({ id }) => id).join() === wanted && members.every(({ peerState }) => peerState === 'HEALTHY');
}

function describeMembers(members: readonly MemberJson[]): string {
  const shown = members.map(
    ({ id, peerState, left, address }) => `${id} ${peerState}${left === true ? ' left' : ''} at ${address}`,
  );
  return shown.join(', ') || 'nobody';
}

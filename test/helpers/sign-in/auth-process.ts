import { eventually } from '../general/eventually.ts';
import { HANG_MS, START_MS } from '../general/patience.ts';
import { type Exit, exitOf, type ProgramOptions, startMuster } from '../general/program.ts';

const AUTH_SERVER = ['auth-server', '--auth-bind', '127.0.0.1:0', '--log-format', 'json'];

/** A real `muster auth-server` on a free loopback port, or another command that starts one. */
export class AuthProcess {
  /** Everything that it has written. */
  output = '';
  readonly exited: Promise<Exit>;
  readonly #child: ReturnType<typeof startMuster>;
  readonly #hasAgent: boolean;

  constructor(flags: readonly string[], command: readonly string[] = AUTH_SERVER, options: ProgramOptions = {}) {
    this.#child = startMuster([...command, ...flags], { ...options, bound: true });
    this.#hasAgent = command[0] === 'up';
    for (const stream of [this.#child.stdout, this.#child.stderr]) {
      stream.on('data', (text: string) => {
        this.output += text;
      });
    }
    this.exited = exitOf(this.#child);
  }

  get pid(): number | undefined {
    return this.#child.pid;
  }

  /** As bound; undefined before it is ready. */
  get address(): string | undefined {
    return /"authAddress":"([^"]+)"/.exec(this.output)?.[1];
  }

  /** `muster up` starts the auth server and the agent side by side, so either may be ready first. */
  async ready(): Promise<this> {
    await eventually({
      what: this.#hasAgent ? 'the auth server and the agent are ready' : 'the auth server is ready',
      deadlineMs: START_MS,
      read: () => this.address,
      until: (address) => address !== undefined && (!this.#hasAgent || this.output.includes('"gossipAddress"')),
      show: () => this.output,
    });
    return this;
  }

  async send(method: string, path: string, token?: string, body?: object, headers = {}): Promise<Response> {
    return fetch(`http://${this.address}/api/v1alpha1${path}`, {
      method,
      headers: {
        ...headers,
        ...(token === undefined ? {} : { authorization: `Bearer ${token}` }),
        ...(body === undefined ? {} : { 'content-type': 'application/json' }),
      },
      ...(body === undefined ? {} : { body: JSON.stringify(body) }),
      signal: AbortSignal.timeout(HANG_MS),
    });
  }

  /** Repeats a request until the account is ready. */
  async whenReady(method: string, path: string, token: string, headers = {}): Promise<Response> {
    let answer: Response | undefined;
    await eventually({
      what: `${path} is ready`,
      read: async () => {
        answer = await this.send(method, path, token, undefined, headers);
        return answer.status;
      },
      until: (status) => status === 200,
    });
    if (answer === undefined) throw new Error('no answer');
    return answer;
  }

  kill(signal: NodeJS.Signals): void {
    this.#child.kill(signal);
  }
}

import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, readFileSync, symlinkSync } from 'node:fs';
import { delimiter, dirname, join, resolve } from 'node:path';
import { createInterface } from 'node:readline';

/** The sections whose programs poll the services. */
export const CONSUMERS = ['Python', 'TypeScript', 'Go', 'Java', 'Shell'];
/** The first start compiles Go's standard library. */
export const BUILD_MS = 400_000;

/** A program of examples/README.md, started by the commands of its section. */
export class Example {
  readonly name: string;
  /** Every list of URLs that it has printed. */
  readonly lists: (readonly string[])[] = [];
  /** Its standard error. */
  log = '';
  readonly exited: Promise<unknown>;
  isRunning = true;
  readonly #child: ChildProcessWithoutNullStreams;

  constructor(name: string, commands: string, cwd: string, env: NodeJS.ProcessEnv) {
    this.name = name;
    // In a process group of its own, because `npx` and `go run` start the program as their child.
    this.#child = spawn('bash', ['-ec', commands], { cwd, env, detached: true });
    createInterface({ input: this.#child.stdout }).on('line', (line) => this.lists.push(line.match(/\S+/g) ?? []));
    this.#child.stderr.on('data', (chunk: Buffer) => (this.log += String(chunk)));
    this.exited = new Promise((done) => this.#child.once('close', done)).finally(() => {
      this.isRunning = false;
    });
  }

  kill(): void {
    const { pid } = this.#child;
    if (this.isRunning && pid !== undefined) killQuietly(-pid);
  }
}

/** A copy of examples/ in a built checkout, so that the commands leave nothing in the repository. */
export class Examples {
  readonly folder: string;
  readonly env: NodeJS.ProcessEnv;
  readonly #started: Example[] = [];
  readonly #killAll = (): void => {
    for (const example of this.#started) example.kill();
    const file = join(this.folder, 'haproxy/haproxy.pid');
    if (existsSync(file)) killQuietly(Number.parseInt(readFileSync(file, 'utf8'), 10));
  };

  /** @param root an empty folder */
  constructor(root: string, env: NodeJS.ProcessEnv) {
    this.folder = join(root, 'examples');
    cpSync('examples', this.folder, { recursive: true, filter: (path) => !/\.(?:sock|pid)$/.test(path) });
    cpSync('package.json', join(root, 'package.json'));
    for (const name of ['dist', 'node_modules']) symlinkSync(resolve(name), join(root, name));
    mkdirSync(join(root, 'bin'));
    symlinkSync(resolve('dist/src/cli/main.js'), join(root, 'bin/muster'));
    // Debian installs haproxy in a folder that only root has in its PATH.
    const path = [join(root, 'bin'), dirname(process.execPath), process.env['PATH'], '/usr/sbin'];
    this.env = { ...process.env, PATH: path.join(delimiter), ...env };
    process.once('exit', this.#killAll);
  }

  /** Starts the commands of a section of the README. */
  start(name: string, env: NodeJS.ProcessEnv = {}): Example {
    const commands = exampleCommands().get(name);
    if (commands === undefined) throw new Error(`examples/README.md has no commands under "${name}"`);
    const example = new Example(name, commands, this.folder, { ...this.env, ...env });
    this.#started.push(example);
    return example;
  }

  async stop(): Promise<void> {
    for (const example of this.#started) example.kill();
    await Promise.all(this.#started.map(async ({ exited }) => exited));
    process.off('exit', this.#killAll);
    this.#killAll();
  }
}

/** The commands of the README, by their heading. */
export function exampleCommands(): ReadonlyMap<string, string> {
  const sections = readFileSync('examples/README.md', 'utf8').split(/^## /m);
  return new Map(
    sections.flatMap((section) => {
      const [name = ''] = section.split('\n');
      const commands = /^```sh\n(.*?)^```/ms.exec(section)?.[1];
      return commands === undefined ? [] : [[name, commands] as const];
    }),
  );
}

function killQuietly(pid: number): void {
  try {
    process.kill(pid, 'SIGKILL');
  } catch {
    // It has ended already.
  }
}

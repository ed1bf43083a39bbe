import { type ChildProcessByStdio, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Readable } from 'node:stream';
import { fileURLToPath } from 'node:url';
import { HANG_MS } from './patience.ts';

/** The built command, or a deliberately broken one. */
const MUSTER = process.env['TESTED_PROGRAM'] ?? 'dist/src/cli/main.js';
/**
 * Where `npm run coverage` collects what the processes ran. The flag makes V8 ignore the code cache, whose functions it
 * cannot measure.
 */
const COVERAGE = process.env['TESTED_COVERAGE'];
const NODE = COVERAGE === undefined ? [process.execPath] : [process.execPath, '--no-flush-bytecode'];
/** The option of Node.js that keeps the program from asking DNS for names such as `shop.example.com`. */
const WITHOUT_MADE_UP_NAMES = `--require=${fileURLToPath(new URL('made-up-names.cjs', import.meta.url))}`;
/** Timeout for commands that end by themselves. */
const RUN_MS = 2 * HANG_MS;

/** How a process ended. */
export interface Exit {
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
}

/** The exit code and output of a command. */
export interface Finished extends Exit {
  readonly stdout: string;
  readonly stderr: string;
}

/** Options for starting the program. */
export interface ProgramOptions {
  /** The path of another build; default: the one in `dist`. */
  readonly program?: string;
  /** The path of another Node.js; default: the one that runs the tests. */
  readonly node?: string;
  /** Environment variables in addition to the required ones. No other variables are inherited. */
  readonly env?: Readonly<Record<string, string>>;
  /** Whether the program ends with this process, even if this one is killed. */
  readonly bound?: boolean;
  /** A command that starts the program in another environment: `ip netns exec NAME`. */
  readonly inside?: readonly string[];
}

/** Starts `muster` without the environment of the test run, which may contain settings and proxies. */
export function startMuster(
  args: readonly string[],
  options: ProgramOptions = {},
): ChildProcessByStdio<null, Readable, Readable> {
  const inherited = ['PATH', 'HOME', 'TMPDIR', 'TZ'].map((name) => [name, process.env[name]]);
  const { inside = [] } = options;
  const command = [
    ...inside,
    ...(options.node === undefined ? NODE : [options.node]),
    // A network namespace may have a DNS server that knows such names.
    ...(inside.some((word) => /^(?:netns|nsenter|unshare)$/.test(word)) ? [] : [WITHOUT_MADE_UP_NAMES]),
    options.program ?? MUSTER,
    ...args,
  ];
  // Tests reuse the names of meshes and members, so an agent must not keep its state in a shared home.
  const state = args[0] === 'up' || args[0] === 'agent' ? mkdtempSync(join(tmpdir(), 'muster-state-')) : undefined;
  const child = spawn(command[0] ?? process.execPath, command.slice(1), {
    env: { ...Object.fromEntries(inherited), NODE_V8_COVERAGE: COVERAGE, XDG_STATE_HOME: state, ...options.env },
    stdio: ['ignore', 'pipe', 'pipe', ...(options.bound === true ? (['ipc'] as const) : [])],
  }) as ChildProcessByStdio<null, Readable, Readable>;
  if (state !== undefined) child.once('exit', () => rmSync(state, { recursive: true, force: true }));
  child.stdout.setEncoding('utf8');
  child.stderr.setEncoding('utf8');
  return child;
}

/**
 * Ends a process after its test. A killed process reports no coverage, so it gets time to exit while that is measured.
 */
export function endProcess(child: { kill: (signal: NodeJS.Signals) => unknown }): void {
  if (COVERAGE === undefined) return void child.kill('SIGKILL');
  child.kill('SIGTERM');
  setTimeout(() => child.kill('SIGKILL'), 10_000).unref();
}

/** Waits until a process has ended and all its output has been read. */
export async function exitOf(child: ChildProcessByStdio<null, Readable, Readable>): Promise<Exit> {
  const [code, signal] = (await once(child, 'close')) as [Exit['code'], Exit['signal']];
  return { code, signal };
}

/** Runs `muster` until it ends, or kills it after the timeout. */
export async function runMuster(args: readonly string[], options: ProgramOptions = {}): Promise<Finished> {
  const child = startMuster(args, options);
  let stdout = '';
  let stderr = '';
  child.stdout.on('data', (text: string) => {
    stdout += text;
  });
  child.stderr.on('data', (text: string) => {
    stderr += text;
  });
  const overdue = setTimeout(() => child.kill('SIGKILL'), RUN_MS);
  const exit = await exitOf(child);
  clearTimeout(overdue);
  return { ...exit, stdout, stderr };
}

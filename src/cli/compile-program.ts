import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { Script } from 'node:vm';
import { wantsSupervisor } from '../platform/process/supervision.ts';

/** The first arguments of `muster` that `frequent.cjs` handles. src/cli/frequent-main.ts registers them. */
export const FREQUENT_COMMANDS: ReadonlySet<string> = new Set([
  'members',
  'services',
  'describe',
  'info',
  'events',
  'wait',
  'version',
  '--version',
]);

/**
 * Returns the path of the bundle that runs a command line: the supervisor, the agent, the frequent commands or the
 * whole program.
 *
 * @param folder the folder of `main.js`
 * @param argv as in `process.argv`
 */
export function programFor(folder: string, argv: readonly string[]): string {
  if (wantsSupervisor(argv)) return join(folder, 'supervisor.cjs');
  const [, , command = ''] = argv;
  if (command === 'agent') return join(folder, 'agent.cjs');
  return join(folder, FREQUENT_COMMANDS.has(command) ? 'frequent.cjs' : 'program.cjs');
}

/** The long-running servers that are started from `program.cjs`, the bundle with all commands. */
const SERVER_COMMANDS = new Set(['up', 'auth-server']);

/** Whether a command runs as a service. Those gain little from a faster start, and must write no cache in their pod. */
export function isLongRunning(command = ''): boolean {
  return command === 'agent' || command === 'sync' || SERVER_COMMANDS.has(command);
}

/**
 * Returns the path of a program's V8 code cache. The servers have a separate cache, because V8 loads a whole cache at
 * the start, and the servers' code would slow down every short command.
 *
 * @param command the first argument of `muster`
 */
export function codeCacheOf(program: string, command = ''): string {
  return SERVER_COMMANDS.has(command) ? `${program}.server.cache` : `${program}.cache`;
}

/**
 * Compiles a bundled CommonJS program with the V8 code cache that was written at build time. Call it only on the
 * Node.js of the build. With other flags, V8 rejects the cache and compiles without it. This function never writes the
 * cache.
 *
 * @param program the file, which evaluates to a function with the parameters of a CommonJS module. It must be ASCII,
 *   because it is read as one byte per character; esbuild escapes other characters, except in regular expressions
 * @param command the first argument of `muster`, which chooses the cache
 * @throws {Error} when the program cannot be read or is not valid JavaScript
 */
export function compileProgram(program: string, command?: string): Script {
  const cachedData = readIfThere(codeCacheOf(program, command));
  return new Script(readFileSync(program, 'latin1'), {
    filename: program,
    ...(cachedData === undefined ? {} : { cachedData }),
  });
}

/** Runs a compiled program as `require` would. */
export function runProgram(script: Script, program: string): void {
  const run = script.runInThisContext() as (...scope: readonly unknown[]) => void;
  const module = { exports: {} };
  run(module.exports, createRequire(program), module, program, dirname(program));
}

function readIfThere(file: string): Buffer | undefined {
  try {
    return readFileSync(file);
  } catch {
    return undefined;
  }
}

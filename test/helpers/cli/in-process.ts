import { CommanderError } from 'commander';
import pLimit from 'p-limit';
import { vi } from 'vitest';
import { buildProgram } from '../../../src/cli/program.ts';
import type { Finished } from '../general/program.ts';

/** Commands share the streams, the environment and the exit code of this process. */
const inTurn = pLimit(1);

interface Variables {
  readonly MUSTER_HTTP?: string;
  readonly MUSTER_TOKEN?: string;
}

/**
 * Runs a command in this process, which saves the start of one. Only for commands that end by themselves and use
 * standard output only as a stream.
 *
 * @param env the variables with which the command finds its agent
 */
export async function runInProcess(args: readonly string[], env: Variables = {}): Promise<Finished> {
  return inTurn(async () => run(args, env));
}

/** Works like {@link runInProcess}, but standard output is a terminal of 80 columns, without colours. */
export async function runOnTerminal(args: readonly string[], env: Variables = {}): Promise<Finished> {
  return inTurn(async () => {
    const { isTTY, columns } = process.stdout;
    Object.assign(process.stdout, { isTTY: true, columns: 80 });
    return run(args, env).finally(() => Object.assign(process.stdout, { isTTY, columns }));
  });
}

async function run(args: readonly string[], env: Variables): Promise<Finished> {
  const written = { stdout: '', stderr: '' };
  const spies = (['stdout', 'stderr'] as const).map((name) =>
    vi.spyOn(process[name], 'write').mockImplementation((text) => {
      written[name] += String(text);
      return true;
    }),
  );
  // A command listens for errors of standard output until its process ends.
  const listen = vi.spyOn(process.stdout, 'on').mockReturnThis();
  for (const name of Object.keys(process.env)) if (name.startsWith('MUSTER_')) vi.stubEnv(name, undefined);
  vi.stubEnv('NO_COLOR', '1');
  vi.stubEnv('MUSTER_HTTP', env.MUSTER_HTTP);
  vi.stubEnv('MUSTER_TOKEN', env.MUSTER_TOKEN);
  try {
    await buildProgram().parseAsync(args, { from: 'user' });
    return { code: Number(process.exitCode ?? 0), signal: null, ...written };
  } catch (error) {
    if (error instanceof CommanderError && error.exitCode === 0) return { code: 0, signal: null, ...written };
    throw error;
  } finally {
    process.exitCode = undefined;
    vi.unstubAllEnvs();
    for (const spy of [...spies, listen]) spy.mockRestore();
  }
}

import { spawnSync } from 'node:child_process';

/**
 * Runs a command and waits for its end.
 *
 * @param input standard input of the command
 * @returns standard output of the command
 * @throws {Error} when it cannot be started or fails, with the command and its standard error
 */
export function run(command: readonly [string, ...string[]], input = ''): string {
  const [file, ...args] = command;
  const { error, status, stdout, stderr } = spawnSync(file, args, { input, encoding: 'utf8' });
  const said = error?.message ?? stderr.trim();
  if (error !== undefined || status !== 0) throw new Error(`${command.join(' ')}: ${said || `exit ${status}`}`);
  return stdout;
}

/** Runs many `ip` commands with one process. It stops at the first that fails. */
export function ip(lines: readonly string[], namespace?: string): void {
  const inside = namespace === undefined ? [] : ['-n', namespace];
  run(['ip', ...inside, '-batch', '-'], lines.join('\n'));
}

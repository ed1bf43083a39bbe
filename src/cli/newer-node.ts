// An older Node.js runs this module, so it must use nothing that Node.js 18 lacks.
import { spawnSync } from 'node:child_process';
import { delimiter, isAbsolute, join } from 'node:path';
import { LEAST_NODE } from '../base/least-node.ts';

/**
 * The commands without which kubectl does not work. A server is not among them, because the signals for it would reach
 * only the waiting process.
 */
const COMMANDS_FOR_KUBECTL = new Set(['credential', 'login']);
const PROBE_MS = 5_000;

/**
 * Runs a command that kubectl needs with the first Node.js on the PATH that is new enough. A project's shell often puts
 * an older one first.
 *
 * @returns the exit code; undefined for any other command, or if there is no such Node.js
 */
export function runWithNewerNode({ argv, env }: NodeJS.Process): number | undefined {
  if (!COMMANDS_FOR_KUBECTL.has(argv[2] ?? '')) return undefined;
  // Skip relative folders, as kubectl does, because the current folder may be somebody else's checkout.
  const folders = (env['PATH'] ?? '').split(delimiter).filter((folder) => isAbsolute(folder));
  const node = folders.map((folder) => join(folder, 'node')).find(isNewEnough);
  return node === undefined ? undefined : (spawnSync(node, argv.slice(1), { stdio: 'inherit' }).status ?? 1);
}

function isNewEnough(node: string): boolean {
  const { status, stdout } = spawnSync(node, ['--version'], { encoding: 'utf8', timeout: PROBE_MS });
  return status === 0 && Number.parseInt(stdout.slice('v'.length), 10) >= LEAST_NODE;
}

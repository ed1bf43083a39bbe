import { readFileSync } from 'node:fs';
import { run } from './command.ts';

/** The prefix of all namespaces of the suite. The id of the process that owns it follows. */
const PREFIX = 'muster-e2e-';
const OWNER = new RegExp(`^${PREFIX}(\\d+)-`);

/** The name of a namespace, or of a file system's source, that belongs to this process. */
export function namespaceName(name: string): string {
  return `${PREFIX}${process.pid}-${name}`;
}

/**
 * Removes the namespaces and file systems of the suite whose processes no longer run. A killed run leaves them.
 */
export function sweepNamespaces(): void {
  for (const name of namespaces()) {
    const owner = Number(OWNER.exec(name)?.[1]);
    if (!isRunning(owner)) deleteNamespace(name);
  }
  for (const line of readFileSync('/proc/self/mounts', 'utf8').split('\n')) {
    const [source = '', path = ''] = line.split(' ');
    if (OWNER.test(source) && !isRunning(Number(OWNER.exec(source)?.[1]))) run(['umount', '--lazy', path]);
  }
}

function deleteNamespace(name: string): void {
  try {
    run(['ip', 'netns', 'delete', name]);
  } catch (error) {
    // Another test file may sweep at the same time.
    if (namespaces().includes(name)) throw error;
  }
}

function namespaces(): readonly string[] {
  const names = run(['ip', 'netns', 'list']).split('\n');
  return names.flatMap((line) => line.split(' ')[0] ?? []).filter((name) => OWNER.test(name));
}

function isRunning(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch {
    return false;
  }
}

import { type ChildProcess, spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';

/** The last `count` cores that this process may use, as a list for `taskset`; fewer if there are not so many. */
export function lastCores(count: number): string {
  const allowed = /^Cpus_allowed_list:\s*(.+)$/m.exec(readFileSync('/proc/self/status', 'utf8'))?.[1] ?? '0';
  const cores = allowed.split(',').flatMap((range) => {
    const [first = 0, last = first] = range.split('-').map(Number);
    return Array.from({ length: last - first + 1 }, (_, index) => first + index);
  });
  return cores.slice(-count).join();
}

/** Starts a process that uses all it can get of one of these cores for `ms`. */
export function keepBusy(cores: string, ms: number): ChildProcess {
  const loop = `const end = Date.now() + ${ms}; while (Date.now() < end);`;
  return spawn('taskset', ['--cpu-list', cores, process.execPath, '--eval', loop], { stdio: 'ignore' });
}

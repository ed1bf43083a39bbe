import { readdirSync, readFileSync } from 'node:fs';

/** Kernel ticks a second, as `getconf CLK_TCK` has it on Linux everywhere. */
const TICKS = 100;

/** CPU time that a process has had, ms. */
export function cpuMs(pid: number): number {
  const afterName = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ').at(-1) ?? '';
  const [user, system] = afterName.split(' ').slice(11, 13).map(Number);
  return (((user ?? 0) + (system ?? 0)) * 1_000) / TICKS;
}

/** The same to the nanosecond, without threads that have ended. */
export function exactCpuMs(pid: number): number {
  const ofThread = (id: string): number =>
    Number.parseInt(readFileSync(`/proc/${pid}/task/${id}/schedstat`, 'utf8'), 10);
  return readdirSync(`/proc/${pid}/task`).reduce((sum, id) => sum + ofThread(id), 0) / 1e6;
}

/** Memory that a process has resident, MiB. */
export function rssMiB(pid: number): number {
  return statusMiB(pid, 'VmRSS');
}

/** The resident memory that no file backs, MiB. Processes share the rest, which is mostly the code of Node.js. */
export function privateMiB(pid: number): number {
  return statusMiB(pid, 'RssAnon');
}

function statusMiB(pid: number, field: string): number {
  const [, kib] = new RegExp(`^${field}:\\s+(\\d+) kB$`, 'm').exec(readFileSync(`/proc/${pid}/status`, 'utf8')) ?? [];
  return Number(kib) / 1_024;
}

/** Bytes that a process has written to disks, in whole pages. Pipes, sockets and a tmpfs do not count. */
export function diskBytes(pid: number): number {
  return Number(/^write_bytes: (\d+)$/m.exec(readFileSync(`/proc/${pid}/io`, 'utf8'))?.[1]);
}

/** Bytes that have gone over loopback, with all headers, each packet once. */
export function loopbackBytes(): number {
  const counters = /^\s*lo:\s*(.*)$/m.exec(readFileSync('/proc/net/dev', 'utf8'))?.[1] ?? '';
  return Number(counters.trim().split(/\s+/)[0]);
}

/** Adds up a figure of a process and its children, such as a supervisor and its agent. */
export function withChildren(pid: number, figureOf: (pid: number) => number): number {
  return [pid, ...childrenOf(pid)].reduce((sum, each) => sum + figureOf(each), 0);
}

/** The processes that one has started. */
export function childrenOf(pid: number): number[] {
  return readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').split(' ').filter(Boolean).map(Number);
}

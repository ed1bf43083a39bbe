import { isSupervised } from './supervision.ts';

/** The variable in which `muster demo` gives its own process id to the agents that it starts. It is not a setting. */
export const DEMO_VARIABLE = 'STARTED_BY_MUSTER_DEMO';

/**
 * Whether this process is an agent of `muster demo`, whose whole mesh runs on this machine. The variable counts only if
 * it names the parent, and that parent holds an IPC channel and is no supervisor. So it has no effect if it is
 * inherited, or copied into a manifest.
 */
export function isDemoAgent(): boolean {
  return process.env[DEMO_VARIABLE] === String(process.ppid) && 'connected' in process && !isSupervised();
}

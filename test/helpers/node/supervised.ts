import { readFileSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import type { TestContext } from 'vitest';
import { eventually } from '../general/eventually.ts';
import { HANG_MS, START_MS } from '../general/patience.ts';
import { reservePorts } from '../general/ports.ts';
import { exitOf, type ProgramOptions, runMuster, startMuster } from '../general/program.ts';
import { MEMBERLIST } from './agent-process.ts';

/**
 * Starts `muster agent` with a supervisor and the variables of the sidecar, on free ports of loopback. It lasts until
 * the test ends.
 */
export async function startSupervised(context: TestContext, options: ProgramOptions = {}, ...flags: readonly string[]) {
  const [gossipPort, httpPort = 0, metricsPort = 0] = await reservePorts(3);
  const env = {
    MUSTER_SUPERVISE: 'true',
    MUSTER_NODE_ID: 'eu',
    MUSTER_REPLICATED: 'true',
    MUSTER_GOSSIP_BIND: `127.0.0.1:${gossipPort}`,
    MUSTER_HTTP_BIND: `127.0.0.1:${httpPort}`,
    MUSTER_HTTP: `http://127.0.0.1:${httpPort}`,
    MUSTER_METRICS_BIND: `127.0.0.1:${metricsPort}`,
    ...options.env,
  };
  const supervisor = startMuster(['agent', ...flags], { ...options, env, bound: true });
  const { pid } = supervisor;
  let output = '';
  for (const stream of [supervisor.stdout, supervisor.stderr]) {
    stream.on('data', (text: string) => {
      output += text;
    });
  }
  const exited = exitOf(supervisor);
  context.onTestFailed(() => void process.stderr.write(output));
  context.onTestFinished(async () => {
    supervisor.kill('SIGTERM');
    supervisor.kill('SIGINT');
    await exited;
  });
  const probe = async (path: string): Promise<string> => get(metricsPort, path);
  return {
    supervisor,
    httpPort,
    metricsPort,
    /** Resolves when both processes have ended, since they share their output. */
    exited,
    output: () => output,
    probe,
    memberlist: async () => get(httpPort, MEMBERLIST),
    /** Runs a command as `kubectl exec` does, with the variables of the container. */
    exec: async (...args: readonly string[]) => runMuster(args, { env }),
    agentPid: (): number => {
      const child = Number(readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8'));
      if (child > 0) return child;
      throw new Error('the supervisor has no child');
    },
    /**
     * Waits for the startup probe, and then keeps probing. The returned function stops that, and gives the failures.
     */
    startKubelet: async (): Promise<() => Promise<readonly string[]>> => {
      await untilMatch(async () => probe('/readyz'), /^200/);
      const end = new AbortController();
      context.onTestFinished(() => end.abort());
      const failures = (async () => {
        const responses: string[] = [];
        while (!end.signal.aborted) {
          responses.push(await probe('/livez'), await probe('/readyz'));
          await delay(20);
        }
        return responses.filter((response) => !response.startsWith('200'));
      })();
      return async () => {
        end.abort();
        return failures;
      };
    },
  };
}

export async function untilMatch(read: () => Promise<string> | string, pattern: RegExp): Promise<void> {
  await eventually({ what: String(pattern), deadlineMs: START_MS, read, until: (text) => pattern.test(text) });
}

/** Returns the status and the body, or the error. */
async function get(port: number, path: string): Promise<string> {
  return fetch(`http://127.0.0.1:${port}${path}`, { signal: AbortSignal.timeout(HANG_MS) })
    .then(async (response) => `${response.status} ${await response.text()}`)
    .catch(String);
}

import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout as delay } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { makeCa, tlsSettings } from '../test/helpers/platform/certificates.ts';
import { certificateOf, MESH } from '../test/helpers/transport/linked-nodes.ts';
import type { Bench, BenchOptions } from './harness/bench.ts';
import { withoutSettings } from './harness/environment.ts';
import type { MembersRequest } from './links/members.ts';
import { musterProgram } from './mesh/muster.ts';
import { cpuMs, rssMiB } from './mesh/process-figures.ts';

const MEMBERS = fileURLToPath(new URL('./links/members.ts', import.meta.url));
const MEMBERS_IN_PROCESS = 50;

const UNITS = {
  'members with a link': 'members',
  'members shown DEAD meanwhile': 'members',
  'memory of the relay alone': 'MiB',
  'memory of the relay with its links, highest while idle': 'MiB',
  'CPU of the idle relay': 'ms/s',
} as const;

type Figures = Record<keyof typeof UNITS, number>;

/**
 * One relay, which is a real agent, with outbound members that share processes. All have certificates and the default
 * settings.
 */
export const links: Bench = async (options) => {
  const runs: Figures[] = [];
  for (let run = 0; run < options.runs; run += 1) runs.push(await measure(options));
  return (Object.keys(UNITS) as (keyof Figures)[]).map((what) => ({
    what,
    unit: UNITS[what],
    values: runs.map((figures) => figures[what]),
  }));
};

async function measure({ program, nodes = 10, settle = 10, idle = 20, note }: BenchOptions): Promise<Figures> {
  const ca = await makeCa();
  const settings = { ...tlsSettings(await certificateOf('node-0', ca), ca), MUSTER_MESH: MESH };
  const dead = new Set<string>();
  const relay = await musterProgram(program, undefined, new Map([['node-0', settings]])).start(
    0,
    undefined,
    (sight, member) => {
      if (sight === 'dead') dead.add(member);
    },
  );
  const pid = relay.process.pid ?? Number.NaN;
  const crowds: ChildProcess[] = [];
  const ask = async (crowd: ChildProcess, start: MembersRequest['start']): Promise<number> => {
    crowd.send({ start, ca: ca.cert, relay: relay.address } satisfies MembersRequest);
    const [response] = await Promise.race([once(crowd, 'message'), once(crowd, 'exit').then(() => [])]);
    if (typeof response !== 'number') throw new Error('a process with members has ended');
    return response;
  };
  try {
    const alone = rssMiB(pid);
    for (let started = 0; started < nodes; started += MEMBERS_IN_PROCESS) {
      note(`${started} of ${nodes} members have started`);
      const ids = Array.from(
        { length: Math.min(MEMBERS_IN_PROCESS, nodes - started) },
        (_, at) => `edge-${started + at}`,
      );
      const members = await Promise.all(ids.map(async (id) => ({ id, credentials: await certificateOf(id, ca) })));
      const crowd = fork(MEMBERS, { env: withoutSettings() });
      crowds.push(crowd);
      await ask(crowd, members);
    }
    await delay(settle * 1_000);
    const [cpuBefore, idleFrom] = [cpuMs(pid), performance.now()];
    let highest = 0;
    for (let second = 0; second < idle; second += 1) {
      await delay(1_000);
      highest = Math.max(highest, rssMiB(pid));
    }
    const cpu = ((cpuMs(pid) - cpuBefore) * 1_000) / (performance.now() - idleFrom);
    const linked = await Promise.all(crowds.map(async (crowd) => ask(crowd, [])));
    return {
      'members with a link': linked.reduce((sum, count) => sum + count, 0),
      'members shown DEAD meanwhile': dead.size,
      'memory of the relay alone': alone,
      'memory of the relay with its links, highest while idle': highest,
      'CPU of the idle relay': cpu,
    };
  } finally {
    for (const child of [relay.process, ...crowds]) child.kill('SIGKILL');
  }
}

import { execFile } from 'node:child_process';
import { mkdir, mkdtempDisposable, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { MEMBERLIST_PATH } from '../src/memberlist/json/paths.ts';
import { credentialFile, LOGIN_DIR, storedText } from '../src/sign-in/login/profile/credential-file.ts';
import type { BenchOptions } from './harness/bench.ts';
import { type Contestant, compare } from './harness/compare.ts';
import { withoutSettings } from './harness/environment.ts';
import type { Figure } from './harness/figure.ts';

const START = 'a bare start';
const REQUEST = 'a bare request';
const DAY_MS = 86_400_000;
const EXEC_CREDENTIAL = { apiVersion: 'client.authentication.k8s.io/v1', kind: 'ExecCredential' };

/** The running agent that the commands ask. */
interface Agent {
  readonly id: string;
  readonly httpAddress: string;
}

/** The arguments of each timed command, and the ceiling that it is set against. */
function commandsFor({ id }: Agent): readonly (readonly [args: readonly string[], ceiling: string])[] {
  return [
    [['members'], REQUEST],
    [['services'], REQUEST],
    [['describe', id], REQUEST],
    [['wait', '--for', 'ready'], REQUEST],
    [['events'], REQUEST],
    [['info'], REQUEST],
    [['credential', '--mesh', 'acme', id], START],
    [['version'], START],
    [['--help'], START],
    [['completion', 'bash'], START],
  ];
}

/** Measures the CPU time of commands from exec to exit, in turn with a Node.js that does the least possible. */
export async function commandStarts(
  { runs, program, rival, otherNode }: BenchOptions,
  agent: Agent,
): Promise<Figure[]> {
  await using work = await mkdtempDisposable(join(tmpdir(), 'muster-bench-'));
  const folder = work.path;
  const [empty, request] = [join(folder, 'empty.cjs'), join(folder, 'request.cjs')];
  const url = `http://${agent.httpAddress}${MEMBERLIST_PATH}`;
  await writeFile(empty, '');
  await writeFile(request, `require('node:http').get('${url}', (response) => response.pipe(process.stdout));`);
  await storeToken(credentialFile(folder, 'acme', agent.id));
  const env = {
    XDG_CACHE_HOME: folder,
    MUSTER_HTTP: agent.httpAddress,
    // This is how kubectl calls `muster credential`.
    KUBERNETES_EXEC_INFO: JSON.stringify({ ...EXEC_CREDENTIAL, spec: { interactive: false } }),
  };
  const contestantsOf = (node: string, suffix: string): Contestant[] => {
    const timed = (what: string, args: readonly string[], ceiling?: string): Contestant => ({
      what: what + suffix,
      unit: 'CPU ms',
      against: ceiling && ceiling + suffix,
      measure: async () => cpuMsOf([node, ...args], args[1] === 'credential' ? { ...env, [LOGIN_DIR]: folder } : env),
    });
    return [
      timed(START, [empty]),
      timed(REQUEST, [request]),
      ...commandsFor(agent).flatMap(([args, ceiling]) => {
        const own = timed(`muster ${args[0]}`, [program, ...args], ceiling);
        return rival === undefined ? [own] : [own, timed(`muster ${args[0]}, the rival`, [rival, ...args], ceiling)];
      }),
    ];
  };
  const ofOther = otherNode === undefined ? [] : contestantsOf(otherNode, ', other Node.js');
  // The first run of a command on another version of Node.js fills the compile cache.
  await compare(ofOther, 1);
  return await compare([...contestantsOf(process.execPath, ''), ...ofOther], runs);
}

/** Stores a valid token, as `muster login` does. */
async function storeToken(file: string): Promise<void> {
  const until = Date.now() + DAY_MS;
  const status = { token: 'x'.repeat(1_000), expirationTimestamp: new Date(until).toISOString() };
  await mkdir(dirname(file));
  await writeFile(file, storedText({ ...EXEC_CREDENTIAL, status }, { until }));
}

/**
 * Runs a command to its end, and returns its user and system time. Node.js cannot read those of a child, but bash can.
 */
async function cpuMsOf(command: readonly string[], variables: NodeJS.ProcessEnv): Promise<number> {
  const env = { ...withoutSettings(), ...variables, TIMEFORMAT: '%3U %3S', LC_NUMERIC: 'C' };
  const { stderr } = await promisify(execFile)('bash', ['-c', 'time "$@"', 'bash', ...command], { env });
  const [, user, system] = /([\d.]+) ([\d.]+)\n$/.exec(stderr) ?? [];
  return (Number(user) + Number(system)) * 1_000;
}

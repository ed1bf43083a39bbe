/** Runs the flags of docs/operate/tuning.md, "A fixed schedule", on real agents. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, test } from 'vitest';
import { codeBlock } from '../../cluster/lab/manual.ts';
import { eventually } from '../../helpers/general/eventually.ts';
import { FAST, HANG_MS } from '../../helpers/general/patience.ts';
import { allHealthy } from '../../helpers/node/agent-process.ts';
import { agentsOf } from '../../helpers/node/agents.ts';

const COMMAND = codeBlock('operate/tuning.md', 'Gossip settings', 'sh', '--gossip-schedule');
const [NO_RETENTION = ''] = /--dead-retention[^`]+/.exec(readFileSync('docs/operate/tuning.md', 'utf8')) ?? [];
const FLAGS = [...COMMAND.trim().split(' ').slice(2), ...NO_RETENTION.split(' ')];

/** The parts of a line of `muster agent --record` that show whom the agent has called. */
interface Step {
  readonly input?: { readonly kind: string };
  readonly effects?: readonly { readonly kind: string; readonly address?: string }[];
}

/** Returns how many peers the recorded agent has called each time that its timer made it call any. */
function peersPerInterval(recording: string): readonly number[] {
  // The last line is empty, or is still being written.
  const lines = readFileSync(recording, 'utf8').split('\n').slice(0, -1);
  return lines
    .map((line) => JSON.parse(line) as Step)
    .filter(({ input }) => input?.kind === 'wake')
    .map(({ effects = [] }) => effects.filter(({ kind }) => kind === 'sendHeartbeat'))
    .map((calls) => new Set(calls.map(({ address }) => address)).size)
    .filter((count) => count > 0);
}

describe.concurrent('the documented flags for the plain design', () => {
  test('call three peers in each interval, wait for the thresholds, and remove a dead member', async (context) => {
    const { expect } = context;
    const agents = agentsOf(context);
    const recording = join(await agents.directory(), 'a.ndjson');
    // The interval keeps its default, because with a shorter one the thresholds decide under either schedule.
    const a = await agents.start('a', ...FLAGS, '--record', recording);
    const joined = async (id: string) => agents.start(id, ...FLAGS, '--join', a.gossip);
    const [b, c, d, crashing] = await Promise.all([joined('b'), joined('c'), joined('d'), joined('e')]);
    const survivors = [a, b, c, d];
    for (const agent of survivors) await agent.waitFor(allHealthy('a', 'b', 'c', 'd', 'e'), HANG_MS, 'all five');

    await eventually({
      what: 'a calls three of its four peers in four intervals in a row',
      read: () => peersPerInterval(recording).slice(-4),
      until: (counts) => counts.join() === '3,3,3,3',
    });

    crashing.kill('SIGKILL');
    for (const agent of survivors) await agent.waitFor(allHealthy('a', 'b', 'c', 'd'), 2 * HANG_MS, 'e is removed');
    const fewestFailures = (wanted: string): number | undefined =>
      survivors
        .flatMap((agent) => agent.logged('ACCUSED'))
        .filter(({ member, state }) => member === 'e' && state === wanted)
        .map(({ failures }) => Math.floor(Number(failures)))
        .toSorted((one, other) => one - other)[0];
    await expect.poll(() => ['SUSPECTED_DEAD', 'DEAD'].map(fewestFailures), { timeout: HANG_MS }).toEqual([5, 10]);

    d.kill('SIGTERM');
    await a.waitFor(allHealthy('a', 'b', 'c'), HANG_MS, 'd is removed after its leave');
  });

  test('make an agent that reaches nobody forget the other servers', async (context) => {
    const { expect } = context;
    const agents = agentsOf(context);
    const a = await agents.start('a', ...FLAGS, ...FAST);
    const server = `http://${a.http}/readyz`;
    const service = ['--service-url', server, '--service-check-url', server];
    const b = await agents.start('b', ...FLAGS, ...FAST, ...service, '--join', a.gossip);
    const services = () =>
      expect.poll(async () => (await a.get('/api/v1alpha1/services')).json(), { timeout: HANG_MS });
    await services().toMatchObject([{ id: 'b' }]);
    b.kill('SIGKILL');
    await services().toEqual([]);
  });
});

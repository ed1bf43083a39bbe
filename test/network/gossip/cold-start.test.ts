// @module-tag alone
import { expect, test } from 'vitest';
import { eventually } from '../../helpers/general/eventually.ts';
import { measured } from '../../helpers/general/measured.ts';
import { HANG_MS } from '../../helpers/general/patience.ts';
import type { AgentProcess } from '../../helpers/node/agent-process.ts';
import { idsOf, labOf } from '../lab/lab.ts';

const NODES = 30;
/** Cold starts in a row: `E2E_STARTS=20`. */
const STARTS = Number(process.env['E2E_STARTS'] ?? 1);

/** The number of members that an agent has logged, itself included. */
function membersLogged(agent: AgentProcess): number {
  return new Set(agent.logged('MEMBER_CHANGED').map((line) => line['member'])).size;
}

test.for(Array.from({ length: STARTS }, (_, index) => index + 1))(
  'thirty nodes that start at once with one bootstrap node form a mesh: %i',
  async (_, context) => {
    const lab = labOf(context, NODES);
    const [seed, ...others] = lab.hosts;
    if (seed === undefined) throw new Error('no hosts');
    const launchedAt = performance.now();
    const agents = await Promise.all([
      lab.startUnwatched(seed),
      ...others.map(async (host) => lab.startUnwatched(host, ['--join', seed.gossip])),
    ]);
    // This reads the logs, because thirty first HTTP responses at the same time would cost as much as what is measured.
    await eventually({
      what: 'each of the thirty has logged all members',
      deadlineMs: 4 * HANG_MS,
      read: () => agents.filter((agent) => membersLogged(agent) < NODES),
      until: (late) => late.length === 0,
      show: (late) => late.map((agent) => `${agent.id} has logged ${membersLogged(agent)}`).join(),
    });
    for (const agent of agents) lab.record.watch(agent);
    await lab.formed(agents);
    const everyone = idsOf(lab.hosts);
    expect(lab.record.showings({ states: ['DEAD', 'gone'] })).toStrictEqual([]);
    const formedAt = launchedAt + lab.record.allShown(launchedAt, everyone, everyone, 'HEALTHY');
    const readyAt = Math.max(...agents.map((agent) => agent.readyAt));
    measured('cold start of thirty: all ready', readyAt - launchedAt);
    measured('cold start of thirty: formed after the last is ready', formedAt - readyAt);
  },
);

import { expect, test } from 'vitest';
import { eventually } from '../../helpers/general/eventually.ts';
import { measured } from '../../helpers/general/measured.ts';
import { HANG_MS } from '../../helpers/general/patience.ts';
import type { AgentProcess } from '../../helpers/node/agent-process.ts';
import { idsOf, type Lab, labOf } from '../lab/lab.ts';
import { AFTERMATH_MS, keepUp, lasting, times } from '../lab/lengths.ts';
import type { Host } from '../lab/network.ts';
import { NOT_HEALTHY } from '../lab/record.ts';

const NODES = 10;

test.for([
  { fate: 'refuse connections', vanish: false },
  { fate: 'vanish', vanish: true },
])(
  'three of ten hosts that are killed and $fate are shown DEAD everywhere, and no other is suspected',
  async (row, context) => {
    const { fate, vanish } = row;
    const lab = labOf(context, NODES);
    const [survivors, victims] = [lab.hosts.slice(0, 7), lab.hosts.slice(7)];
    const agents = await lab.startMesh(lab.hosts);
    const killedAt = performance.now();
    if (vanish) lab.network.cut(survivors, victims);
    for (const agent of agents.slice(7)) agent.kill('SIGKILL');
    measured(`three of ten ${fate}: DEAD everywhere`, await lab.shown(killedAt, survivors, victims, 'DEAD'));
    await keepUp(AFTERMATH_MS);
    expect(lab.record.showings({ since: killedAt, members: idsOf(survivors), states: NOT_HEALTHY })).toStrictEqual([]);
  },
);

test('a stopped process is shown DEAD, returns, and suspects no other node', async (context) => {
  const lab = labOf(context, NODES);
  const [stopped, others] = [lab.host(0), lab.hosts.slice(1)];
  const agents = await lab.startMesh(lab.hosts);
  const stoppedAt = performance.now();
  agents[0]?.kill('SIGSTOP');
  await keepUp(lasting({ ci: 0, full: 30 }));
  measured('stopped: DEAD everywhere', await lab.shown(stoppedAt, others, [stopped], 'DEAD'));
  const continuedAt = performance.now();
  agents[0]?.kill('SIGCONT');
  await lab.formed(agents);
  measured('stopped: back everywhere', await lab.shown(continuedAt, others, [stopped], 'HEALTHY'));
  await keepUp(AFTERMATH_MS);
  expect(lab.record.showings({ since: stoppedAt, members: idsOf(others), states: NOT_HEALTHY })).toStrictEqual([]);
  expect(lab.record.lines('REFUTED', stoppedAt, idsOf(others))).toStrictEqual([]);
});

test('a node that is killed and restarted again and again is shown with its new labels', async (context) => {
  const lab = labOf(context, NODES);
  const agents = [...(await lab.startMesh(lab.hosts))];
  const lives = times({ ci: 4, full: 100 });
  for (let life = 1; life <= lives; life += 1) {
    const which = life % 2 === 0 ? 0 : NODES - 1;
    measured('new labels everywhere', await restart(lab, agents, which, `life=${life}`, 'SIGKILL'));
  }
  await eventually({
    what: 'no handshake fails any more',
    read: async () => {
      const before = await failedHandshakes(agents);
      await keepUp(5_000);
      return (await failedHandshakes(agents)) - before;
    },
    until: (failures) => failures === 0,
  });
});

test('during a rolling restart every node shows all members HEALTHY but the one that restarts', async (context) => {
  const lab = labOf(context, NODES);
  const agents = [...(await lab.startMesh(lab.hosts))];
  for (const [index, host] of lab.hosts.entries()) {
    const since = performance.now();
    await restart(lab, agents, index, 'life=2', 'SIGTERM');
    await lab.formed(agents);
    const members = idsOf(lab.hosts.filter((other) => other !== host));
    expect(lab.record.showings({ since, members, states: NOT_HEALTHY })).toStrictEqual([]);
  }
});

/**
 * Ends an agent and restarts it with a label. Returns the time from its readiness until all agents show the label, ms.
 */
async function restart(
  lab: Lab,
  agents: AgentProcess[],
  which: number,
  label: string,
  signal: NodeJS.Signals,
): Promise<number> {
  const host = lab.host(which);
  agents[which]?.kill(signal);
  await agents[which]?.exited;
  const reborn = await lab.start(host, ['--join', bootstrapOf(lab, host), '--label', label]);
  agents[which] = reborn;
  const [key = '', value] = label.split('=');
  await Promise.all(
    agents.map(async (agent) =>
      agent.waitFor(
        (members) =>
          members.some(
            ({ id, state, peerState }) => id === reborn.id && state.labels[key] === value && peerState === 'HEALTHY',
          ),
        HANG_MS,
        `${host.name} has ${label}`,
      ),
    ),
  );
  return performance.now() - reborn.readyAt;
}

function bootstrapOf(lab: Lab, self: Host): string {
  const others = lab.hosts.filter((host) => host !== self).slice(0, 3);
  return others.map(({ gossip }) => gossip).join(',');
}

async function failedHandshakes(agents: readonly AgentProcess[]): Promise<number> {
  const scrapes = await Promise.all(agents.map(async (agent) => agent.metrics()));
  return scrapes.reduce((total, metrics) => total + metrics.sum('muster_handshake_failures_total'), 0);
}

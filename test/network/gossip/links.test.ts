import { setTimeout as delay } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { eventually } from '../../helpers/general/eventually.ts';
import { measured } from '../../helpers/general/measured.ts';
import { HANG_MS } from '../../helpers/general/patience.ts';
import type { AgentProcess } from '../../helpers/node/agent-process.ts';
import { idsOf, labOf } from '../lab/lab.ts';
import { keepUp, lasting } from '../lab/lengths.ts';
import { NOT_HEALTHY } from '../lab/record.ts';

const NODES = 10;
/** One-way latency. A round trip of 300 ms is about the longest between two places on Earth. */
const FAR_MS = 150;

test('a link that is cut in both directions changes no state, and is shown as indirect at its ends', async (context) => {
  const lab = labOf(context, NODES);
  const [a, b] = [lab.host(0), lab.host(1)];
  const agents = await lab.startMesh(lab.hosts);
  const ends = agents.slice(0, 2);
  await linkIs(ends, 'direct');
  const cutAt = performance.now();
  lab.network.cut([a], [b]);
  measured('link A–B cut: indirect at both ends', await linkIs(ends, 'indirect'));
  await keepUp(lasting({ ci: 20, full: 120 }));
  await linkIs(ends, 'indirect');
  await lab.formed(agents);
  lab.network.heal();
  measured('link A–B healed: direct at both ends', await linkIs(ends, 'direct'));
  expect(lab.record.showings({ since: cutAt, states: NOT_HEALTHY })).toStrictEqual([]);
  expect(lab.record.lines('REFUTED', cutAt)).toStrictEqual([]);
});

test('a node that hears nobody, but can send, does not get others suspected', async (context) => {
  const lab = labOf(context, NODES);
  const [deaf, others] = [lab.host(0), lab.hosts.slice(1)];
  const agents = await lab.startMesh(lab.hosts);
  const cutAt = performance.now();
  lab.network.cutOneWay(others, [deaf]);
  await keepUp(lasting({ ci: 0, full: 120 }));
  await lab.shown(cutAt, [deaf], others, 'DEAD');
  await eventually({
    what: 'it reports that it is isolated',
    read: async () => (await agents[0]?.get('/readyz'))?.json(),
    until: (readiness) => (readiness as { isolated?: boolean }).isolated === true,
  });
  lab.network.heal();
  measured('hears nobody: healed', await lab.formed(agents));
  const accused = lab.record.showings({
    since: cutAt,
    viewers: idsOf(others),
    members: idsOf(others),
    states: NOT_HEALTHY,
  });
  expect(accused).toStrictEqual([]);
});

test('20 % packet loss gets no node declared DEAD', async (context) => {
  const lab = labOf(context, NODES);
  const agents = await lab.startMesh(lab.hosts);
  const lossAt = performance.now();
  lab.network.lose(20);
  await keepUp(lasting({ ci: 25, full: 120 }));
  lab.network.heal();
  await lab.formed(agents);
  expect(lab.record.showings({ since: lossAt, states: ['DEAD', 'gone'] })).toStrictEqual([]);
  measured('20 % loss: false suspicions', lab.record.lines('ACCUSED', lossAt).length, 'accusations');
});

test('a latency of 150 ms gets no node suspected, and a leave is shown everywhere', async (context) => {
  const lab = labOf(context, NODES);
  const [first, ...others] = lab.hosts;
  if (first === undefined) throw new Error('no hosts');
  const seed = await lab.startFarAway(first, FAR_MS);
  const join = ['--join', seed.gossip];
  const agents = [seed, ...(await Promise.all(others.map(async (host) => lab.startFarAway(host, FAR_MS, join))))];
  await lab.formed(agents);
  const formedAt = performance.now();
  await keepUp(lasting({ ci: 12, full: 120 }));
  const leavingAt = performance.now();
  agents.at(-1)?.kill('SIGTERM');
  const rest = agents.slice(0, -1);
  await lab.formed(rest);
  const left = await lab.shown(leavingAt, lab.hosts.slice(0, -1), lab.hosts.slice(-1), 'DEAD');
  measured('150 ms one way: a leave is known everywhere', left);
  const accused = lab.record.showings({ since: formedAt, members: rest.map(({ id }) => id), states: NOT_HEALTHY });
  expect(accused).toStrictEqual([]);
  expect(lab.record.lines('ACCUSED', formedAt)).toStrictEqual([]);
});

test.for([
  { unreachable: 'one peer', from: 1, to: 2 },
  { unreachable: 'all peers', from: 1, to: 4 },
])('shutdown: SIGTERM ends an agent while $unreachable cannot be reached', async ({ from, to }, context) => {
  const lab = labOf(context, 4);
  const [agent] = await lab.startMesh(lab.hosts);
  if (agent === undefined) throw new Error('no agents');
  lab.network.cut([lab.host(0)], lab.hosts.slice(from, to));
  // By then the old connections are given up, and new ones wait for an answer to their first packet.
  await keepUp(8_000);
  const askedAt = performance.now();
  agent.kill('SIGTERM');
  // Without its own deadline, the agent would wait until the kernel gives up a connection: two minutes.
  const exit = await Promise.race([agent.exited, delay(HANG_MS, 'hangs', { ref: false })]);
  expect(exit).toStrictEqual({ code: 0, signal: null });
  measured('SIGTERM with dropped packets to the exit', performance.now() - askedAt);
  expect(agent.logged('STOPPED')).toHaveLength(1);
});

/** Waits until two agents show each other with this reachability. */
async function linkIs(ends: readonly AgentProcess[], wanted: 'direct' | 'indirect'): Promise<number> {
  const took = ends.map(async (agent) =>
    agent.waitFor(
      (members) =>
        ends.every(({ id }) => id === agent.id || members.find((member) => member.id === id)?.reachability === wanted),
      4 * HANG_MS,
      `the other end is ${wanted}`,
    ),
  );
  return Math.max(...(await Promise.all(took)));
}

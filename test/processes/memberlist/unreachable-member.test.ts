import { expect, onTestFinished, test } from 'vitest';
import { outputOf } from '../../helpers/admin/invited-mesh.ts';
import { eventually } from '../../helpers/general/eventually.ts';
import { START_MS } from '../../helpers/general/patience.ts';
import { reservePorts } from '../../helpers/general/ports.ts';
import { runMuster } from '../../helpers/general/program.ts';
import { type AgentProcess, MEMBERLIST } from '../../helpers/node/agent-process.ts';
import { namedAgents } from '../../helpers/node/named-agents.ts';
import { Balancer } from '../../helpers/transport/balancer.ts';

const GAUGE = 'muster_member_unreachable';

const shownBy = async (agent: AgentProcess) => (await agent.memberlist()).find(({ id }) => id === 'closed');
const seriesOf = async (agent: AgentProcess) =>
  (await (await agent.get('/metrics')).text()).match(/(?<=^muster_member_unreachable\{member=")\w+/gm);

async function untilGaugeIs(value: number, agents: readonly AgentProcess[]): Promise<void> {
  await eventually({
    what: `${GAUGE} ${value} at all agents`,
    read: async () => Promise.all(agents.map(async (agent) => (await agent.metrics()).sum(GAUGE))),
    until: (sums) => sums.every((sum) => sum === value),
    deadlineMs: START_MS,
  });
}

test(
  'six signed agents and an outbound one: callers name the member that calls out behind a closed port, until it opens',
  async () => {
    const { start } = namedAgents();
    const balancer = new Balancer();
    onTestFinished(() => balancer.close());
    const [seedPort, port = 0] = await reservePorts(2);
    const options = { env: { MUSTER_GOSSIP_INTERVAL: '1s', MUSTER_RPC_TIMEOUT: '1s' } };
    const join = ['--join', `127.0.0.1:${seedPort}`];
    const first = await start('a', ['--gossip-bind', `127.0.0.1:${seedPort}`], options);
    const others = [first, ...(await Promise.all(['b', 'c', 'd', 'e'].map(async (id) => start(id, join, options))))];
    const outbound = await start('shop', [...join, '--outbound'], options);
    const flags = [...join, '--gossip-bind', `127.0.0.1:${port}`, '--gossip-advertise', await balancer.listen()];
    const closed = await start('closed', flags, options);

    await untilGaugeIs(1, others);
    for (const agent of others) {
      const link = { from: agent.id, to: 'closed', via: [], severity: 'warning', reason: expect.stringMatching(/\w/) };
      await expect
        .poll(async () => shownBy(agent), { timeout: START_MS })
        .toMatchObject({ health: 'HEALTHY', unreachable: true, path: { kind: 'none' }, brokenLinks: [link] });
    }
    const sentence = 'a hears from closed, but cannot connect back (';
    expect((await runMuster(['members', '--http', `http://${first.http}`])).stderr).toContain(sentence);
    expect(await outputOf(['describe', 'closed', '--http', `http://${first.http}`])).toContain(sentence);
    for (const path of [MEMBERLIST, '/members/closed']) {
      const page = await (await first.get(path, { accept: 'text/html' })).text();
      expect(page.replaceAll(/<[^>]*>/g, '')).toContain(sentence);
    }
    // A series with 0 from an agent that never calls the member would silence the alert.
    expect(await seriesOf(closed)).toEqual(['a', 'b', 'c', 'd', 'e']);
    expect(await seriesOf(outbound)).toBeNull();

    balancer.backends.add(port);
    await untilGaugeIs(0, others);
    await expect.poll(async () => shownBy(first), { timeout: START_MS }).not.toHaveProperty('brokenLinks');
  },
  4 * START_MS,
);

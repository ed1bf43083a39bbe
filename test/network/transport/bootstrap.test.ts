import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { eventually } from '../../helpers/general/eventually.ts';
import { measured } from '../../helpers/general/measured.ts';
import { HANG_MS } from '../../helpers/general/patience.ts';
import { allHealthy } from '../../helpers/node/agent-process.ts';
import { DnsServer } from '../lab/dns.ts';
import { idsOf, labOf } from '../lab/lab.ts';
import { keepUp } from '../lab/lengths.ts';
import { NOT_HEALTHY } from '../lab/record.ts';

test('a bootstrap name is resolved again until it has the right address', async (context) => {
  const lab = labOf(context, 4);
  const [seed, nobody, comer] = [lab.host(0), lab.host(2), lab.host(3)];
  const mesh = await lab.startMesh(lab.hosts.slice(0, 2));
  const dns = await DnsServer.listen(lab.network.observer);
  context.onTestFinished(() => dns.close());
  const resolver = join(await lab.agents.directory(), 'resolv.conf');
  await writeFile(resolver, `nameserver ${lab.network.observer}\noptions timeout:1 attempts:2\n`);
  const withResolver = ['sh', '-c', 'mount --bind "$0" /etc/resolv.conf && exec "$@"', resolver];

  const agent = await lab.start(comer, ['--join', 'dns://seed.example.test:7946'], withResolver);
  for (const answer of [[], 'NXDOMAIN', [nobody.address]] as const) {
    dns.answer = answer;
    const before = dns.asked;
    await eventually({
      what: `the name is asked for again while the answer is ${JSON.stringify(answer)}`,
      read: () => dns.asked,
      until: (asked) => asked >= before + 2,
    });
    expect((await agent.memberlist()).map(({ id }) => id)).toStrictEqual([comer.name]);
  }
  dns.answer = [seed.address];
  const took = await lab.formed([...mesh, agent]);
  measured('bootstrap name: joined after the right answer', took);
});

test('two nodes with one id: every node reports it, and the others show one of them without a suspicion', async (context) => {
  const lab = labOf(context, 10);
  const [first, second, others] = [lab.host(0), lab.host(9), lab.hosts.slice(1, 9)];
  const [original, ...otherAgents] = await lab.startMesh(lab.hosts.slice(0, 9));
  const doubledAt = performance.now();
  const double = await lab.start(second, ['--node-id', first.name, '--join', lab.host(1).gossip]);
  for (const agent of [original, double, ...otherAgents]) {
    if (agent === undefined) throw new Error('no agent');
    await eventually({
      what: `${agent.id} reports the duplicate in /readyz`,
      deadlineMs: 4 * HANG_MS,
      read: async () => (await agent.get('/readyz')).json(),
      until: (readiness) => (readiness as { duplicateIds?: unknown }).duplicateIds !== undefined,
    });
    expect(agent.logged('DUPLICATE_ID')).not.toStrictEqual([]);
    expect((await agent.metrics()).value('muster_duplicate_id_total')).toBeGreaterThan(0);
  }
  measured('two nodes with one id: all report it', performance.now() - doubledAt);
  await keepUp(5_000);
  const nine = allHealthy(first.name, ...idsOf(others));
  for (const agent of otherAgents) {
    await agent.waitFor(nine, HANG_MS, 'nine HEALTHY');
    const kept = (await agent.memberlist()).find(({ id }) => id === first.name);
    expect([first.gossip, second.gossip]).toContain(kept?.address);
  }
  expect(lab.record.showings({ since: doubledAt, viewers: idsOf(others), states: NOT_HEALTHY })).toStrictEqual([]);
});

test('another mesh at the address of a dead member is refused and counted, and no records are exchanged', async (context) => {
  const lab = labOf(context, 11);
  const [members, reused, elsewhere] = [lab.hosts.slice(0, 9), lab.host(9), lab.host(10)];
  const agents = await lab.startMesh(lab.hosts.slice(0, 10));
  const killedAt = performance.now();
  agents.at(-1)?.kill('SIGKILL');
  await agents.at(-1)?.exited;
  const other = ['--mesh', `${lab.agents.mesh}-other`];
  const otherMesh = [
    await lab.start(elsewhere, [...other, '--node-id', 'stranger-0']),
    await lab.start(reused, [...other, '--node-id', 'stranger-1', '--join', elsewhere.gossip]),
  ];
  const reusedAgent = otherMesh[1];
  await eventually({
    what: 'the other mesh refuses calls to the former member',
    read: async () => reusedAgent?.metrics(),
    until: (metrics) => (metrics?.value('muster_messages_refused_total', { reason: 'wrong_mesh' }) ?? 0) > 0,
    show: () => 'none refused',
  });
  const dead = await lab.shown(killedAt, members, [reused], 'DEAD');
  measured('address reused by another mesh: the former member DEAD', dead);
  // Nodes also try to reach a dead member.
  await keepUp(3_000);
  for (const agent of otherMesh)
    await agent.waitFor(allHealthy('stranger-0', 'stranger-1'), HANG_MS, 'only the members of the other mesh');
  const otherIds = ['stranger-0', 'stranger-1'];
  expect(lab.record.showings({ viewers: idsOf(members), members: otherIds })).toStrictEqual([]);
  const ours = { viewers: idsOf([elsewhere]), members: idsOf(lab.hosts.slice(0, 10)) };
  expect(lab.record.showings(ours)).toStrictEqual([]);
  expect(
    lab.record.showings({ since: killedAt, viewers: idsOf(members), members: idsOf(members), states: NOT_HEALTHY }),
  ).toStrictEqual([]);
});

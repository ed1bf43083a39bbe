import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import { eventually } from '../../helpers/general/eventually.ts';
import { measured } from '../../helpers/general/measured.ts';
import { HANG_MS } from '../../helpers/general/patience.ts';
import { idsOf } from '../lab/lab.ts';
import { AFTERMATH_MS, keepUp, lasting } from '../lab/lengths.ts';
import type { Host } from '../lab/network.ts';
import { OutboundMesh } from '../lab/outbound-mesh.ts';
import { NOT_HEALTHY, type Shown } from '../lab/record.ts';
import { connectionsOf } from '../lab/sockets.ts';
import { TunnelUser } from '../lab/tunnel-user.ts';

/** A relay judges the members that name it from this long after its start. */
const GRACE_MS = 15_000;

let mesh: OutboundMesh;

beforeAll(async () => {
  mesh = new OutboundMesh({ relays: 2, bystanders: 1, outbound: 4, authServers: 1, exit: { natIdleSeconds: 30 } });
  await mesh.prepare();
}, 10 * HANG_MS);

beforeEach(async (context) => {
  mesh.shownIfFailed(context);
  mesh.lab.network.heal();
  await mesh.startAll();
}, 10 * HANG_MS);

afterAll(async () => mesh.dispose());

test('one of two relays is killed: no outbound member is shown DEAD, tunnels work, and all link to it after its restart', async () => {
  const [survivor, victim] = [mesh.lab.host(0), mesh.lab.host(1)];
  const others = without([victim]);
  const user = await TunnelUser.signIn(mesh, survivor, mesh.spoke(0));
  const killedAt = performance.now();
  await mesh.stop([victim], 'SIGKILL');
  (await user.download()).destroy();
  measured('one relay killed: a new tunnel works', performance.now() - killedAt);
  measured('one relay killed: DEAD everywhere', await mesh.lab.shown(killedAt, others, [victim], 'DEAD'));
  await keepUp(lasting({ ci: 0, full: 60 }));

  const { readyAt } = await mesh.start(victim);
  await mesh.linked();
  measured('one relay killed: linked again after ready', performance.now() - readyAt);
  await keepUp(lasting({ ci: 3, full: 30 }));
  measured('one relay killed: suspicions of others', shownSince(killedAt, others, ['SUSPECTED_DEAD']).length, 'times');
  expect(shownSince(killedAt, others, ['DEAD', 'gone'])).toStrictEqual([]);
});

test('the NAT forgets all its mappings: the links are replaced, nobody is shown DEAD, and the old sockets close', async () => {
  const user = await TunnelUser.signIn(mesh, mesh.lab.host(0), mesh.spoke(0));
  // An unused connection to another member ends only by TCP keepalive, after three minutes.
  const leadsToRelay = (ends: string): boolean => mesh.relays.some(({ address }) => ends.includes(` ${address}:`));
  const forgotten = new Set(mesh.outbound.flatMap(connectionsOf).filter(leadsToRelay));
  const since = performance.now();
  mesh.lab.network.forgetMappings();
  await eventually({
    what: 'the outbound members have closed the forgotten connections to their relays',
    deadlineMs: 4 * HANG_MS,
    read: () => mesh.outbound.flatMap(connectionsOf).filter((ends) => forgotten.has(ends)),
    until: (open) => open.length === 0,
  });
  await eventually({
    what: 'a new tunnel works',
    read: async () => (await user.download()).destroy().destroyed,
    until: Boolean,
  });
  await mesh.linked();
  measured('NAT forgets: all links replaced', performance.now() - since);
  measured('NAT forgets: suspicions', shownSince(since, mesh.members, ['SUSPECTED_DEAD']).length, 'times');
  expect(shownSince(since, mesh.members, ['DEAD', 'gone'])).toStrictEqual([]);
});

test('outbound members that are killed, vanish or leave gracefully are shown DEAD everywhere, and no other is suspected', async () => {
  const [killed, vanished, leaver] = [mesh.spoke(1), mesh.spoke(2), mesh.spoke(3)];
  const others = without([killed, vanished, leaver]);
  await keepUp(Math.max(...mesh.relays.map((host) => mesh.agent(host).readyAt)) + GRACE_MS - performance.now());
  const since = performance.now();
  mesh.lab.network.cut([vanished], mesh.lab.hosts);
  await Promise.all([mesh.stop([killed, vanished], 'SIGKILL'), mesh.stop([leaver], 'SIGTERM')]);
  for (const [fate, host] of Object.entries({ leaves: leaver, killed, vanishes: vanished })) {
    measured(`outbound member ${fate}: DEAD everywhere`, await mesh.lab.shown(since, others, [host], 'DEAD'));
  }
  await keepUp(AFTERMATH_MS);
  expect(shownSince(since, others, NOT_HEALTHY)).toStrictEqual([]);
  expect(shownSince(since, [leaver], ['SUSPECTED_DEAD'])).toStrictEqual([]);
  for (const viewer of others) {
    const left = (await mesh.agent(viewer).memberlist()).filter((member) => member.left === true);
    expect(left.map(({ id }) => id)).toStrictEqual([leaver.name]);
  }
});

test('both relays are killed: no orphan stays HEALTHY, and after their restart all return but one that was killed meanwhile', async () => {
  const [lost, bystanders] = [mesh.spoke(3), mesh.bystanders];
  const killedAt = performance.now();
  await mesh.stop(mesh.relays, 'SIGKILL');
  const orphanedAfter = await mesh.lab.shown(killedAt, [...bystanders, ...mesh.outbound], mesh.outbound, 'DEAD');
  measured('both relays killed: orphans DEAD everywhere', orphanedAfter);
  const shown = await mesh.agent(mesh.lab.host(2)).memberlist();
  expect(shown.filter((member) => 'orphaned' in member).map(({ id }) => id)).toStrictEqual(idsOf(mesh.outbound));
  await mesh.stop([lost], 'SIGKILL');

  const restarted = await Promise.all(mesh.relays.map(async (host) => mesh.start(host)));
  const readyAt = Math.max(...restarted.map((agent) => agent.readyAt));
  const others = without([lost]);
  await mesh.linked(others);
  measured('both relays killed: all back after ready', performance.now() - readyAt);
  await keepUp(lasting({ ci: 3, full: 60 }));
  expect(shownSince(readyAt, [lost], ['HEALTHY'])).toStrictEqual([]);
});

function without(hosts: readonly Host[]): readonly Host[] {
  return mesh.members.filter((host) => !hosts.includes(host));
}

function shownSince(since: number, members: readonly Host[], states: readonly Shown[]): readonly object[] {
  return mesh.lab.record.showings({ since, members: idsOf(members), states });
}

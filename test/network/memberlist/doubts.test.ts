import { setTimeout as delay } from 'node:timers/promises';
import { expect, type TestContext, test } from 'vitest';
import { eventually } from '../../helpers/general/eventually.ts';
import { START_MS } from '../../helpers/general/patience.ts';
import { run } from '../lab/command.ts';
import { AFTERMATH_MS, keepUp, lasting } from '../lab/lengths.ts';
import { GOSSIP_PORT } from '../lab/network.ts';
import { BOTH_HEALTHY, DEMOTED, listsDuring, untilListed, WATCH_MS } from '../lab/site-reader.ts';
import { LARGE_LABELS, twoSites } from '../lab/two-sites.ts';

/** What the firewall of each reader does with its requests to the primary's URL. */
const FIREWALLS = ['drop', 'reject with tcp reset', 'accept'];

/** Two sites, whose standby has one pod behind each of the firewalls. */
async function firewalledReaders(context: TestContext) {
  const { lab, primary, standby } = await twoSites(context);
  const hosts = [...standby.hosts, lab.host(4)];
  /** Replaces the firewalls, which resets their counters. */
  const raiseFirewalls = (): void => {
    for (const [index, { inside }] of hosts.entries()) {
      const rule = `tcp dport ${primary.ingress.port} counter ${FIREWALLS[index]}`;
      const table = `table ip firewall { chain out { type filter hook output priority 0; ${rule}; }; }`;
      run([...inside, 'nft', `flush ruleset; ${table}`]);
    }
  };
  raiseFirewalls();
  // The URL has responded to the first pods, so for them a timeout or a refusal would count.
  standby.site.dropSecret();
  for (const index of [0, 1] as const) await standby.replace(index);
  const readers = [...standby.pods, await standby.site.start(lab.host(4), standby.key, standby.flags, 200)];
  standby.routeTo(hosts);
  await untilListed(readers, BOTH_HEALTHY);
  // A pod that has only just heard of the primary does not yet trust a READY that is in question.
  await Promise.all(readers.map(async ({ agent }) => agent.handshakes(8)));
  raiseFirewalls();
  const ports = `{ ${GOSSIP_PORT}, ${primary.gossipPort}, ${primary.ingress.port} }`;
  const addresses = `{ ${hosts.map(({ management }) => management).join()} }`;
  const paths = ['saddr', 'daddr'].flatMap((end) =>
    ['sport', 'dport'].map((port) => `ip ${end} ${addresses} tcp ${port} ${ports}`),
  );
  return {
    primary,
    readers,
    /** Drops the packets between the sites that match, both of gossip and of the ingress. */
    drop: (match: string) => lab.network.drop(paths.map((path) => `${path} ${match}`)),
    heal: () => lab.network.heal(),
    /** Without a request, a test would pass under any rule. */
    untilAllRequested: async () =>
      eventually({
        what: 'each reader has requested the URL',
        deadlineMs: START_MS,
        read: () => hosts.map(({ inside }) => run([...inside, 'nft', 'list table ip firewall'])),
        until: (tables) => tables.every((table) => /packets [1-9]/.test(table)),
      }),
    /** The lists of each reader, in the order of the firewalls, during a fault and for a while after it. */
    watch: async (fault: () => Promise<unknown>) => {
      const watched = fault().then(async () => delay(WATCH_MS));
      return Promise.all(readers.map(async (pod) => listsDuring(pod, watched)));
    },
  };
}

const movesIn = (lists: readonly (readonly string[])[]) =>
  lists.map((seen) => seen.filter((list) => !list.startsWith('primary')));
const NO_MOVES = FIREWALLS.map(() => []);

test('failed primary: a 503 moves the entry last before it is withdrawn', async (context) => {
  const { primary, standby } = await twoSites(context);
  await primary.site.untilSettled(primary.key);
  const fail = async (): Promise<void> => {
    // The readers get the healthy list first.
    await keepUp(AFTERMATH_MS);
    for (const server of [...primary.pods, primary.ingress]) server.status = 503;
    await untilListed(standby.pods, 'standby');
  };
  const failing = fail();
  for (const lists of await Promise.all(standby.pods.map(async (pod) => listsDuring(pod, failing))))
    expect(lists).toEqual([BOTH_HEALTHY, DEMOTED, 'standby']);

  for (const server of [...primary.pods, primary.ingress]) server.status = 200;
  await untilListed(standby.pods, BOTH_HEALTHY);
});

test('working primary: when a small MTU stalls the readers, it stays first for those that never reached it', async (context) => {
  const { primary, readers, drop, watch, untilAllRequested } = await firewalledReaders(context);
  const lists = await watch(async () => {
    drop('ip length > 1400');
    await primary.replace(0, ...LARGE_LABELS);
    await eventually({
      what: 'a reader is stalled',
      deadlineMs: START_MS,
      read: async () => Promise.all(readers.map(async ({ agent }) => (await agent.metrics()).value('muster_stalled'))),
      until: (values) => values.includes(1),
    });
    await untilAllRequested();
    // The URL has responded to the last reader, and no longer does. To that one, the MTU is like a new firewall.
    await untilListed(readers.slice(-1), DEMOTED);
  });
  expect(movesIn(lists.slice(0, -1))).toEqual(NO_MOVES.slice(0, -1));
});

test('working primary: it stays first at 20 % packet loss', async (context) => {
  const { drop, heal, watch } = await firewalledReaders(context);
  const lists = await watch(async () => {
    drop('numgen random mod 100 < 20');
    await keepUp(lasting({ ci: 30, full: 120 }));
    heal();
  });
  expect(movesIn(lists)).toEqual(NO_MOVES);
});

import { expect, test } from 'vitest';
import { eventually } from '../../helpers/general/eventually.ts';
import { HANG_MS, START_MS } from '../../helpers/general/patience.ts';
import { run } from '../lab/command.ts';
import { defaultSites } from '../lab/default-sites.ts';
import { HTTP_PORT, type Lab } from '../lab/lab.ts';
import { keepUp } from '../lab/lengths.ts';
import type { Host } from '../lab/network.ts';
import { HTTPS_PORT } from '../lab/nginx-ingress.ts';
import { bothBehindNginx, DEFAULT_SETTINGS } from '../lab/nginx-sites.ts';
import { stopPods } from '../lab/site.ts';
import { failuresAt, failuresSince, NO_FAILURE } from '../lab/site-history.ts';
import {
  BOTH_HEALTHY,
  DEMOTED,
  listsNotLedBy,
  PREFERRING_PRIMARY,
  summaryOf,
  untilListed,
  WATCH_MS,
} from '../lab/site-reader.ts';
import { SERVED_BY, userOf } from '../lab/site-user.ts';

// What a failed request means depends on what the cluster has seen at that URL before.

/** Each agent requests the URL at least three times meanwhile. */
const FIREWALLED_MS = 35_000;

/** One pod of the standby gets no response from the primary's ingress, and the other gets a reset. */
function raiseFirewalls(lab: Lab): void {
  const match = `ip daddr ${lab.host(6).management} tcp dport ${HTTPS_PORT} counter`;
  for (const [index, verdict] of ['drop', 'reject with tcp reset'].entries()) {
    const table = `table ip firewall { chain out { type filter hook output priority 0; ${match} ${verdict}; }; }`;
    run([...lab.host(2 + index).inside, 'nft', table]);
  }
}

test('unseen URL: a primary stays first in a cluster that has never reached it', async (context) => {
  const sites = await bothBehindNginx(context, { ...DEFAULT_SETTINGS, prepare: raiseFirewalls });
  const { standby } = sites;
  const user = await userOf(sites);
  expect(await listsNotLedBy('primary', standby.pods, keepUp(FIREWALLED_MS))).toEqual([]);
  for (const host of standby.hosts) {
    // The agent has tried, and it knows from its own URL that its network works.
    expect(run([...host.inside, 'nft', 'list ruleset'])).toMatch(/packets [1-9]/);
    expect(standby.nginx.testsOf(host, 200)).toBeGreaterThan(0);
  }
  for (const pod of standby.pods) {
    expect(await user.visitFirst(pod)).toBe(SERVED_BY.primary);
    expect(await failuresAt(pod, 'primary')).toEqual(NO_FAILURE);
  }
});

/** Asks from before the agent's start, and returns the first list that it hands out. */
async function firstListAt({ management }: Host): Promise<string> {
  let body = '';
  await eventually({
    what: 'the first list',
    deadlineMs: START_MS,
    read: async () => {
      const response = await fetch(`http://${management}:${HTTP_PORT}${PREFERRING_PRIMARY}`);
      body = await response.text();
      return response.status;
    },
    until: (status) => status === 200,
  });
  return summaryOf(body);
}

test('open fault: a new pod adopts it from the state Secret, and never lists the broken primary first', async (context) => {
  const { primary, standby, user } = await defaultSites(context);
  const { site, hosts, pods, key, flags, secret } = standby;
  const since = new Date();
  primary.nginx.respondWith(502);
  await untilListed(pods, DEMOTED, 2 * HANG_MS);
  await eventually({
    what: 'the Secret has the failure',
    deadlineMs: START_MS,
    read: secret.failedMembers,
    until: (ids) => ids.includes('primary'),
  });

  // No pod is left that has seen the URL working, and none writes the Secret as it stops.
  await stopPods(pods, 'SIGKILL');
  const [firstLists, started] = await Promise.all([
    Promise.all(hosts.map(firstListAt)),
    site.startBoth(key, flags, 200),
  ]);
  standby.serveFrom(started);
  expect(firstLists).toEqual(hosts.map(() => expect.stringMatching(/^standby/)));
  expect(await listsNotLedBy('standby', started, keepUp(WATCH_MS))).toEqual([]);
  await untilListed(started, DEMOTED);
  for (const pod of started) expect(await user.visitFirst(pod)).toBe(SERVED_BY.standby);

  primary.nginx.respondWith('the server');
  await untilListed(started, BOTH_HEALTHY);
  for (const pod of started) {
    expect(await user.visitFirst(pod)).toBe(SERVED_BY.primary);
    await expect.poll(async () => failuresSince(pod, 'primary', since), { timeout: HANG_MS }).toEqual(['ended']);
  }
});

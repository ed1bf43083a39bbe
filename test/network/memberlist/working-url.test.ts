import { expect, test } from 'vitest';
import { eventually } from '../../helpers/general/eventually.ts';
import { UNREADY_AFTER_MS, untilRequested } from '../lab/default-sites.ts';
import { AFTERMATH_MS, keepUp } from '../lab/lengths.ts';
import { ELSEWHERE } from '../lab/nginx-ingress.ts';
import { shareDefaultSites } from '../lab/shared-sites.ts';
import { failuresSince } from '../lab/site-history.ts';
import { listsNotLedBy, WATCH_MS } from '../lab/site-reader.ts';
import { SERVED_BY } from '../lab/site-user.ts';

// All sites have default settings. Something changes at the primary or its readers, but users are still served there.

/** Each agent requests the URL at least three times meanwhile. */
const SILENCE_MS = 35_000;

const sharedSites = shareDefaultSites();

/** The primary leads the list of each reader during some work, and afterwards has no outage and serves users. */
async function expectNoMove(work: () => Promise<void>): Promise<void> {
  const { allPods, user } = sharedSites();
  const since = new Date();
  const watched = work().then(async () => keepUp(AFTERMATH_MS));
  expect(await listsNotLedBy('primary', allPods(), watched)).toEqual([]);
  for (const pod of allPods()) {
    expect(await user.visitFirst(pod)).toBe(SERVED_BY.primary);
    expect(await failuresSince(pod, 'primary', since)).toEqual([]);
  }
}

test('working URL: a primary stays first if its root begins to redirect to another host', async () => {
  const { primary, hosts, user } = sharedSites();
  await expectNoMove(async () => {
    primary.nginx.respondWith(ELSEWHERE);
    expect(await user.visitPrimary()).toBe('302');
    // The second request would confirm a failure.
    await untilRequested(primary, hosts, 302, 2);
    await keepUp(AFTERMATH_MS);
    primary.nginx.respondWith('the server');
  });
});

test("working URL: a primary stays first while the agents' name server is silent, and when it returns", async () => {
  const { primary, dns, hosts, user } = sharedSites();
  await expectNoMove(async () => {
    for (const { management } of hosts) dns.ignoredClients.add(management);
    await keepUp(SILENCE_MS);
    expect(await user.visitPrimary()).toBe(SERVED_BY.primary);
    primary.nginx.forgetRequests();
    // A lookup that began in the silence now fails, while later ones succeed.
    dns.ignoredClients.clear();
    await untilRequested(primary, hosts, 200);
  });
});

test('working URL: a primary stays first with one bad pod of two, also before the kubelet notices', async () => {
  const { primary } = sharedSites();
  const [bad, good] = primary.pods;
  await primary.site.untilSettled(primary.key);
  await expectNoMove(async () => {
    const recoveries = bad.agent.logged('SERVICE_READY').length;
    bad.status = 503;
    await keepUp(UNREADY_AFTER_MS);
    primary.serveFrom([good]);
    await keepUp(WATCH_MS);
    bad.status = 200;
    const read = () => bad.agent.logged('SERVICE_READY').length;
    await eventually({ what: 'the pod has recovered', read, until: (count) => count > recoveries });
    primary.serveFrom(primary.pods);
  });
});

import { expect, test } from 'vitest';
import { eventually } from '../../helpers/general/eventually.ts';
import { type DefaultSites, UNREADY_AFTER_MS, untilRequested } from '../lab/default-sites.ts';
import { AFTERMATH_MS, keepUp } from '../lab/lengths.ts';
import { ELSEWHERE } from '../lab/nginx-ingress.ts';
import { shareDefaultSites } from '../lab/shared-sites.ts';
import type { SitePod } from '../lab/site.ts';
import { failuresSince } from '../lab/site-history.ts';
import { listsNotLedBy, WATCH_MS } from '../lab/site-reader.ts';
import { SERVED_BY } from '../lab/site-user.ts';

// All sites have default settings. Something changes at the primary or its readers, but users are still served there.

/** Each agent requests the URL at least three times meanwhile. */
const SILENCE_MS = 35_000;
const SERVER_START_MS = 3_000;
/** The ingress gets a pod's address this long after its server has started. */
const READY_AFTER_MS = 6_000;

const sharedSites = shareDefaultSites();

/** The primary leads the list of each reader during some work, and afterwards has no outage and serves users. */
async function expectNoMove(readers: readonly SitePod[], work: () => Promise<void>): Promise<void> {
  const { allPods, user } = sharedSites();
  const since = new Date();
  const watched = work().then(async () => keepUp(AFTERMATH_MS));
  expect(await listsNotLedBy('primary', readers, watched)).toEqual([]);
  for (const pod of allPods()) {
    expect(await user.visitFirst(pod)).toBe(SERVED_BY.primary);
    expect(await failuresSince(pod, 'primary', since)).toEqual([]);
  }
}

test.for([
  { name: 'redirect to a login page', response: 302, status: 302 },
  { name: 'redirect to another host', response: ELSEWHERE, status: 302 },
  { name: 'return 401', response: 401, status: 401 },
] as const)('working URL: a primary stays first if its root begins to $name', async ({ response, status }) => {
  const { primary, hosts, allPods, user } = sharedSites();
  await expectNoMove(allPods(), async () => {
    primary.nginx.respondWith(response);
    expect(await user.visitPrimary()).toBe(String(status));
    // The second request would confirm a failure.
    await untilRequested(primary, hosts, status, 2);
    await keepUp(AFTERMATH_MS);
    primary.nginx.respondWith('the server');
  });
});

test("working URL: a primary stays first while the agents' name server is silent, and when it returns", async () => {
  const { primary, dns, hosts, allPods, user } = sharedSites();
  await expectNoMove(allPods(), async () => {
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
  const { primary, allPods } = sharedSites();
  const [bad, good] = primary.pods;
  await primary.site.untilSettled(primary.key);
  await expectNoMove(allPods(), async () => {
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

/** As in Kubernetes, the server stops before its sidecar, and the next server starts after its own. */
async function rollPod({ primary }: DefaultSites, index: 0 | 1): Promise<void> {
  const { pods, serveFrom, replace } = primary;
  const others = pods.toSpliced(index, 1);
  serveFrom(others);
  pods[index].status = 503;
  await keepUp(AFTERMATH_MS);
  await replace(index, '--label=release=new');
  serveFrom(others);
  await keepUp(SERVER_START_MS);
  pods[index].status = 200;
  await keepUp(READY_AFTER_MS);
  serveFrom(pods);
}

test('working URL: a primary stays first in a rollout', async () => {
  const sites = sharedSites();
  await expectNoMove(sites.standby.pods, async () => {
    for (const index of [0, 1] as const) await rollPod(sites, index);
    await keepUp(WATCH_MS);
  });
});

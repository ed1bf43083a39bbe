import { writeFileSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { inspect } from 'node:util';
import { expect, type TestContext, test } from 'vitest';
import { eventually } from '../../helpers/general/eventually.ts';
import { HANG_MS } from '../../helpers/general/patience.ts';
import { SETTLED_MS } from '../../helpers/gossip/replicas.ts';
import { lastRelease } from '../../helpers/released/release.ts';
import { Balancer } from '../../helpers/transport/balancer.ts';
import { untilRequested } from '../lab/default-sites.ts';
import { keepUp } from '../lab/lengths.ts';
import type { Host } from '../lab/network.ts';
import { bothBehindNginx } from '../lab/nginx-sites.ts';
import type { SitePod } from '../lab/site.ts';
import { failuresAt, failuresSince } from '../lab/site-history.ts';
import { startSiteProxy } from '../lab/site-proxy.ts';
import { BOTH_HEALTHY, DEMOTED, ordersDuring, PREFERRING_PRIMARY, summaryOf, untilListed } from '../lab/site-reader.ts';
import { SERVED_BY, userOf } from '../lab/site-user.ts';
import { twoSites } from '../lab/two-sites.ts';

/** The sync between siblings rests after 40 cycles without a change. Nothing outside the core shows that. */
const RESTED_MS = 45_000;
/** Each mix of builds lasts for more than one period of the requests to URLs. */
const MIXED_MS = 12_000;
const READINESS_LAG_MS = 2_000;
const READERS_PORT = 7981;
const TOKEN = 'token'.repeat(8);

test('pods of the last release and of today agree through a rollout, a failure and a rollback, and readers see no gap', async (context) => {
  const old = lastRelease();
  const { primary, standby } = await twoSites(context, old);
  const pods = () => [...primary.pods, ...standby.pods];
  const untilAgreed = async (release: string | undefined) =>
    eventually({
      what: `all pods hold one version of the primary, with the label ${release}`,
      deadlineMs: 2 * SETTLED_MS,
      read: async () =>
        Promise.all(pods().map(async ({ agent }) => (await agent.memberlist()).find(({ id }) => id === 'primary'))),
      until: (held) =>
        held.every((one) => one && one.version === held[0]?.version && one.state.labels['release'] === release),
    });
  const replace = async (index: 0 | 1, build: string, release?: string, shown = release): Promise<void> => {
    await primary.site.useBuild(build);
    await primary.replace(index, ...(release === undefined ? [] : [`--label=release=${release}`]));
    await untilListed(primary.pods, BOTH_HEALTHY);
    await untilAgreed(shown);
  };
  const expectNoGap = async (work: Promise<void>) =>
    expect(await ordersDuring(standby.pods, work)).toEqual([BOTH_HEALTHY]);

  await expectNoGap(replace(0, 'today', 'new'));
  for (const recovering of primary.pods) {
    for (const pod of primary.pods) pod.status = 503;
    await untilListed(pods(), 'standby');
    recovering.status = 200;
    await untilListed(pods(), BOTH_HEALTHY);
  }
  primary.pods[0].status = 200;
  await eventually({
    what: 'the new pod passes its check again',
    read: () => primary.pods[0].agent.logged('SERVICE_READY').length,
    until: (count) => count >= 3,
  });
  await expectNoGap(replace(1, 'today', 'new'));
  await expectNoGap(delay(RESTED_MS));
  // Settings that were replaced return only when no pod has the newer ones.
  await expectNoGap(replace(0, old, undefined, 'new'));
  await expectNoGap(replace(1, old));
  const codes = ['DUPLICATE_ID', 'RECORD_REFUSED', 'REPLICA_IS_COPY'];
  expect(pods().flatMap(({ agent }) => codes.flatMap((code) => agent.logged(code)))).toEqual([]);
});

/** Two sites of the last release with default settings. A reader and the failover example use the standby's agents. */
async function sitesWithReaders(context: TestContext) {
  const tokens = await mkdtemp(join(tmpdir(), 'muster-readers-'));
  context.onTestFinished(async () => rm(tokens, { recursive: true }));
  const tokenFile = join(tokens, 'failover');
  writeFileSync(tokenFile, TOKEN);
  const flags = [`--http-readers-bind=0.0.0.0:${READERS_PORT}`, `--http-readers-dir=${tokens}`];
  const sites = await bothBehindNginx(context, { build: lastRelease(), primary: [], standby: flags });
  const { lab, primary, standby } = sites;

  const service = new Balancer();
  context.onTestFinished(() => service.close());
  const servicesUrl = `http://${await service.listen(lab.network.observer)}${PREFERRING_PRIMARY}`;
  const readFrom = (hosts: readonly Host[]): void => {
    service.backends.clear();
    for (const { management } of hosts) service.backends.add({ host: management, port: READERS_PORT });
  };
  readFrom(standby.hosts);
  const user = await userOf(sites);
  const proxy = await startSiteProxy(sites, context, { user, servicesUrl, tokenFile });

  const readList = async (): Promise<string> => {
    // Each request has a connection of its own, so that the reader meets both pods.
    const response = await fetch(servicesUrl, { headers: { authorization: `Bearer ${TOKEN}`, connection: 'close' } });
    const body = await response.text();
    return response.ok ? summaryOf(body) : `status ${response.status}`;
  };
  const visitProxy = async (): Promise<string> => {
    const response = await fetch(proxy.url);
    return `${response.status} ${await response.text()}`;
  };
  const rollTo = async (build: string): Promise<void> => {
    for (const site of [standby, primary])
      for (const index of [0, 1] as const) {
        if (site === standby) readFrom(standby.hosts.toSpliced(index, 1));
        await site.replaceBy(build, index);
        // The Service gets the new pod only after a readiness probe.
        await keepUp(READINESS_LAG_MS);
        readFrom(standby.hosts);
        await keepUp(MIXED_MS - READINESS_LAG_MS);
      }
  };
  return { primary, standby, proxy, readList, visitProxy, rollTo };
}

const causesAt = async (pod: SitePod) => (await failuresAt(pod, 'primary')).history.map(({ cause }) => cause);

/** All values that a function returns until some work has ended. */
async function valuesDuring(read: () => Promise<string>, work: Promise<unknown>): Promise<readonly string[]> {
  const seen = new Set<string>();
  const ended = work.then(() => true);
  do seen.add(await read().catch((error: unknown) => inspect(error)));
  while (!(await Promise.race([ended, delay(200, false)])));
  return [...seen];
}

test('rolling all pods from the last release and back costs a working primary no request, and keeps the history', async (context) => {
  const { primary, standby, proxy, readList, visitProxy, rollTo } = await sitesWithReaders(context);
  const pods = () => [...primary.pods, ...standby.pods];
  const patiently = { timeout: HANG_MS, interval: 500 };
  const untilServedBy = async (site: keyof typeof SERVED_BY) =>
    expect.poll(visitProxy, patiently).toBe(SERVED_BY[site]);
  const untilRecovered = async (failures: readonly string[]): Promise<void> => {
    await untilListed(pods(), BOTH_HEALTHY);
    await expect.poll(() => proxy.appliedLists().at(-1), patiently).toBe(BOTH_HEALTHY);
    await untilServedBy('primary');
    for (const pod of pods())
      await expect.poll(async () => failuresSince(pod, 'primary', new Date(0)), patiently).toEqual(failures);
  };
  const expectSmoothRoll = async (build: string): Promise<void> => {
    const applied = proxy.appliedLists();
    const rolled = rollTo(build);
    const [lists, visits] = await Promise.all([valuesDuring(readList, rolled), valuesDuring(visitProxy, rolled)]);
    // A starting agent returns 503 until its list is complete.
    expect
      .soft(
        lists.filter((list) => list !== 'status 503'),
        `the reader, to ${build}`,
      )
      .toEqual([BOTH_HEALTHY]);
    expect.soft(visits, `the proxy, to ${build}`).toEqual([SERVED_BY.primary]);
    expect.soft(proxy.appliedLists(), `the follower, to ${build}`).toEqual(applied);
  };
  /** No pod that has seen the failures outlasts the roll, so they can only come from the state Secrets. */
  const expectHistoryKept = async (build: string, failures: readonly string[]): Promise<void> => {
    const before = await causesAt(standby.pods[0]);
    await expectSmoothRoll(build);
    await untilRecovered(failures);
    expect(await causesAt(standby.pods[0])).toEqual(before);
    for (const pod of pods()) expect(await failuresSince(pod, 'standby', new Date(0))).toEqual([]);
  };

  for (const pod of primary.pods) pod.status = 503;
  await untilListed(pods(), 'standby');
  await untilServedBy('standby');
  for (const pod of primary.pods) pod.status = 200;
  await untilRecovered(['ended']);
  await expectHistoryKept('today', ['ended']);

  // A fault of the URL is stored with the history, so the last release gets it too.
  primary.nginx.forgetRequests();
  await untilRequested(primary, [...primary.hosts, ...standby.hosts], 200);
  primary.nginx.respondWith(502);
  await untilListed(pods(), DEMOTED, 2 * HANG_MS);
  await untilServedBy('standby');
  await keepUp(MIXED_MS);
  primary.nginx.respondWith('the server');
  await untilRecovered(['ended', 'ended']);
  await expectHistoryKept(lastRelease(), ['ended', 'ended']);
});

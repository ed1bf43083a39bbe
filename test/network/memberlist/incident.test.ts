import { writeFileSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, type TestContext, test } from 'vitest';
import { OUTAGES_PATH } from '../../../src/memberlist/json/paths.ts';
import { OUTAGES } from '../../../src/memberlist/json/response-shapes.ts';
import { startPipe } from '../../helpers/docs/slack.ts';
import { START_MS } from '../../helpers/general/patience.ts';
import { keepUp } from '../lab/lengths.ts';
import { type BothBehindNginx, bothBehindNginx, PUBLIC_CHECK } from '../lab/nginx-sites.ts';
import { type SitePod, stopPods, untilLogged } from '../lab/site.ts';
import { BOTH_HEALTHY, untilListed, untilPrimary } from '../lab/site-reader.ts';

const PATIENTLY = { timeout: START_MS, interval: 500 };
/** The servers are back just before their member publishes the failure, so it is published while no pod is ready. */
const CRASH_MS = 27_000;
/** By default, a kubelet probes every ten seconds. */
const READINESS_LAG_MS = 10_000;
const OF_SERVER = /^its server returned 503$/;
const OF_INGRESS = /^its public URL returned 404/;

/** Another cluster finds that a URL fails long before its member publishes why. */
const BEGAN =
  /^primary is out of use: (?:its URL|its health check|its public check|this agent could not connect|the host name)/;

/** Returns the outages of both members that a pod has in its history, oldest first. */
async function historyAt({ agent }: SitePod) {
  const { members } = OUTAGES.parse(await (await agent.get(OUTAGES_PATH)).json());
  return members
    .flatMap(({ id, outages }) => outages.map((outage) => ({ id, ...outage })))
    .toSorted((one, other) => one.start.localeCompare(other.start));
}

async function expectHistory(pods: readonly SitePod[], outages: readonly object[]): Promise<void> {
  await expect.poll(async () => Promise.all(pods.map(historyAt)), PATIENTLY).toMatchObject(pods.map(() => outages));
}

async function overridesFile(context: TestContext): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'muster-incident-'));
  context.onTestFinished(async () => rm(folder, { recursive: true }));
  const file = join(folder, 'overrides.yaml');
  writeFileSync(file, 'cluster: {}\n');
  return file;
}

async function untilPublished(pods: readonly SitePod[], cause: string): Promise<void> {
  await untilPrimary(
    pods,
    `has published "${cause}"`,
    ({ service }) => service?.status === 'NOT_READY' && service.message?.startsWith(cause) === true,
  );
}

async function crashServers({ primary }: BothBehindNginx): Promise<void> {
  for (const pod of primary.pods) pod.status = 503;
  await keepUp(READINESS_LAG_MS);
  primary.serveFrom([]);
  await keepUp(CRASH_MS - READINESS_LAG_MS);
  for (const pod of primary.pods) pod.status = 200;
  await Promise.all([keepUp(READINESS_LAG_MS), untilPublished(primary.pods, 'the health check returned 503')]);
  primary.serveFrom(primary.pods);
}

/** A new pod's server starts after its sidecar, and gets requests only after its next readiness probe. */
async function startPod({ primary }: BothBehindNginx, index: 0 | 1, ready: readonly SitePod[]): Promise<void> {
  const { site, hosts, key, flags, pods } = primary;
  pods[index] = await site.start(hosts[index], key, flags, 503);
  await keepUp(3_000);
  pods[index].status = 200;
  await keepUp(READINESS_LAG_MS);
  primary.serveFrom([...ready, pods[index]]);
}

async function replacePod(sites: BothBehindNginx, index: 0 | 1): Promise<void> {
  const { hosts, pods, routeTo, serveFrom } = sites.primary;
  const others = pods.toSpliced(index, 1);
  routeTo(hosts.toSpliced(index, 1));
  serveFrom(others);
  await stopPods([pods[index]], 'SIGTERM');
  await startPod(sites, index, others);
  routeTo(hosts);
}

test('an incident: the history of every pod and the messages give the true causes', async (context) => {
  const overrides = await overridesFile(context);
  const sites = await bothBehindNginx(context, { primary: [PUBLIC_CHECK, `--overrides-file=${overrides}`] });
  const { lab, primary, standby } = sites;
  const allPods = (): readonly SitePod[] => [...primary.pods, ...standby.pods];
  const { messages } = await startPipe(context, await lab.agents.directory(), () => standby.pods[0].agent.http);
  await primary.site.untilSettled(primary.key);
  const ended = { id: 'primary', count: 1, end: expect.any(String) };
  const crash = { ...ended, kind: 'failure', cause: expect.stringMatching(OF_SERVER) };
  const fault = { ...ended, kind: 'failure', cause: expect.stringMatching(OF_INGRESS) };
  const upgrade = { id: 'primary', kind: 'maintenance', cause: 'database upgrade' };

  await crashServers(sites);
  await untilListed(allPods(), BOTH_HEALTHY);
  await expectHistory(allPods(), [crash]);

  await replacePod(sites, 0);
  await replacePod(sites, 1);
  await untilListed(allPods(), BOTH_HEALTHY);
  await expectHistory(allPods(), [crash]);

  primary.nginx.respondWith(404);
  await untilPublished(allPods(), 'its public URL returned 404');
  primary.nginx.respondWith('the server');
  await untilListed(allPods(), BOTH_HEALTHY);
  await expectHistory(allPods(), [crash, fault]);
  // A recovery counts only once it has lasted. Maintenance before that would be reported as "out on purpose".
  await expect.poll(() => messages, PATIENTLY).toHaveLength(4);

  writeFileSync(overrides, 'cluster: { serviceMaintenance: database upgrade }\n');
  await untilListed(allPods(), 'standby');
  primary.serveFrom([]);
  await stopPods(primary.pods, 'SIGTERM');
  await untilPrimary(standby.pods, 'is dead', ({ peerState }) => peerState === 'DEAD');
  await keepUp(READINESS_LAG_MS);
  for (const { agent } of standby.pods)
    expect(await agent.memberlist()).toMatchObject([{ peerState: 'DEAD', category: 'MAINTENANCE' }, { id: 'standby' }]);
  await expectHistory(standby.pods, [crash, fault, upgrade]);

  await Promise.all([startPod(sites, 0, []), startPod(sites, 1, [])]);
  primary.serveFrom(primary.pods);
  await untilLogged(primary.pods, 'SERVICE_READY');
  writeFileSync(overrides, 'cluster: {}\n');
  await untilListed(allPods(), BOTH_HEALTHY);
  await expectHistory(allPods(), [crash, fault, { ...ended, ...upgrade }]);
  expect(messages).toEqual([
    expect.stringMatching(BEGAN),
    expect.stringMatching(/^The failure of primary ended after \d+ s: its server /),
    expect.stringMatching(BEGAN),
    expect.stringMatching(/^The failure of primary ended after \d+ s: its public URL returned 404/),
  ]);
});

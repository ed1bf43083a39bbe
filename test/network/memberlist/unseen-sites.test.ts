import { spawn } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, type TestContext, test } from 'vitest';
import { eventually } from '../../helpers/general/eventually.ts';
import { run } from '../lab/command.ts';
import { untilRequested } from '../lab/default-sites.ts';
import type { DnsServer } from '../lab/dns.ts';
import type { Lab } from '../lab/lab.ts';
import { keepUp } from '../lab/lengths.ts';
import type { Host } from '../lab/network.ts';
import { HTTPS_PORT } from '../lab/nginx-ingress.ts';
import { type BothBehindNginx, bothBehindNginx } from '../lab/nginx-sites.ts';
import type { SitePod } from '../lab/site.ts';
import { categoriesAt, failuresAt, NO_FAILURE } from '../lab/site-history.ts';
import { BOTH_HEALTHY, listsDuring, untilListed, untilPrimary, WATCH_MS } from '../lab/site-reader.ts';
import { SERVED_BY, userOf } from '../lab/site-user.ts';
import { listenersOf } from '../lab/sockets.ts';

// Both sites of a mesh of two serve their users all along, but some agents cannot see that at a URL. Neither a hint
// nor the end of a maintenance may turn that into a failure.

const REFUSE = 'reject with tcp reset';
const PROXY_PORT = 3128;
/** An agent has acted on a hint after this time, even if its requests time out. */
const HINT_MS = 8_000;

/** Replaces the firewall of some hosts by one with this verdict for their requests to an ingress. */
function filter(hosts: readonly Host[], ingress: Host, verdict: 'accept' | 'drop' | typeof REFUSE): void {
  const rule = `ip daddr ${ingress.management} tcp dport ${HTTPS_PORT} ${verdict}`;
  const table = `table ip firewall { chain out { type filter hook output priority 0; ${rule}; }; }`;
  for (const { inside } of hosts) run([...inside, 'nft', `flush ruleset; ${table}`]);
}

type Options = NonNullable<Parameters<typeof bothBehindNginx>[1]>;

/** Starts two sites with default settings, each with a file of overrides. */
async function startSites(context: TestContext, options: Options) {
  const folder = await mkdtemp(join(tmpdir(), 'muster-unseen-'));
  context.onTestFinished(async () => rm(folder, { recursive: true }));
  const setMaintenance = (id: string, reason: string): void =>
    writeFileSync(join(folder, id), `cluster: { serviceMaintenance: "${reason}" }\n`);
  const flagsOf = (id: string): readonly string[] => {
    setMaintenance(id, '');
    return [`--overrides-file=${join(folder, id)}`];
  };
  const sites = await bothBehindNginx(context, {
    ...options,
    primary: flagsOf('primary'),
    standby: flagsOf('standby'),
  });
  return { ...sites, setMaintenance, user: await userOf(sites) };
}

type Sites = Awaited<ReturnType<typeof startSites>>;

async function expectNoMove(readers: readonly SitePod[], work: Promise<unknown>): Promise<void> {
  const lists = await Promise.all(readers.map(async (pod) => listsDuring(pod, work)));
  expect(lists).toEqual(readers.map(() => [BOTH_HEALTHY]));
}

/** The primary's pods lose the way to their own ingress and get it back. They publish a hint each time. */
async function giveHints({ primary, standby }: Sites): Promise<void> {
  await primary.site.untilSettled(primary.key);
  for (const verdict of [REFUSE, 'accept'] as const) {
    const members = await standby.pods[0].agent.memberlist();
    const before = members.find(({ id }) => id === 'primary')?.version ?? 0;
    filter(primary.hosts, primary.ingressHost, verdict);
    await untilPrimary(standby.pods, 'has given a hint', ({ version }) => version > before);
    await keepUp(HINT_MS);
  }
}

/** Takes a site out and brings it back. It then returns to its place and keeps it, without a failure. */
async function expectReturnFromMaintenance(sites: Sites, id: 'primary' | 'standby', readers: readonly SitePod[]) {
  sites.setMaintenance(id, 'new disks');
  await untilListed(readers, id === 'primary' ? 'standby' : 'primary');
  sites.setMaintenance(id, '');
  await untilListed(readers, BOTH_HEALTHY);
  await expectNoMove(readers, keepUp(WATCH_MS));
  for (const pod of readers) expect(await failuresAt(pod, id)).toEqual(NO_FAILURE);
}

/** Starts a third pod of the standby, behind a tinyproxy that cannot reach the primary's ingress and returns 500. */
async function startBehindProxy(context: TestContext, { lab, inside, primary, standby }: BothBehindNginx) {
  const [podHost, proxyHost] = [lab.host(7), lab.host(8)];
  // An agent tries the direct way if its proxy fails.
  filter([proxyHost, podHost], primary.ingressHost, REFUSE);
  const settings = join(await lab.agents.directory(), 'tinyproxy.conf');
  writeFileSync(settings, `Listen ${proxyHost.management}\nPort ${PROXY_PORT}\n`);
  const [ip, ...within] = [...proxyHost.inside, ...inside];
  const proxy = spawn(ip, [...within, 'tinyproxy', '-d', '-c', settings], { stdio: 'ignore' });
  context.onTestFinished(() => void proxy.kill('SIGKILL'));
  await eventually({ what: 'tinyproxy listens', read: () => listenersOf(proxyHost).length, until: Boolean });
  standby.site.addVariables({
    HTTPS_PROXY: `http://${proxyHost.management}:${PROXY_PORT}`,
    NO_PROXY: `${lab.network.observer},pods`,
  });
  const pod = await standby.site.start(podHost, standby.key, standby.flags, 200);
  standby.routeTo([...standby.hosts, podHost]);
  await untilRequested(standby, [proxyHost], 200);
  return pod;
}

function hidePrimary(lab: Lab, dns: DnsServer): void {
  dns.hiddenNames.set(lab.host(2).management, 'primary.shop.test');
  filter([lab.host(3)], lab.host(6), 'drop');
}

test('unseen site: behind a private name, a firewall or a proxy, it keeps its place with a warning', async (context) => {
  const sites = await startSites(context, { hostCount: 9, prepare: hidePrimary });
  const { primary, standby, user } = sites;
  const readers = [...standby.pods, await startBehindProxy(context, sites)];
  await untilListed(readers, BOTH_HEALTHY);
  await untilRequested(primary, primary.hosts, 200);
  await untilPrimary(readers, 'has a URL that never worked', ({ service }) => service?.neverWorked === true);

  await expectNoMove(readers, giveHints(sites));
  await expectReturnFromMaintenance(sites, 'primary', readers);
  for (const pod of readers) {
    expect(await categoriesAt(pod)).toEqual({ primary: 'WARNING', standby: 'HEALTHY' });
    expect(await user.visitFirst(pod)).toBe(SERVED_BY.primary);
  }
});

test('unseen site: with 404 at its root, it keeps its place when its pods lose the way to its ingress', async (context) => {
  const sites = await startSites(context, { rootStatus: 404 });
  const { primary, standby } = sites;
  await untilRequested(primary, [...primary.hosts, ...standby.hosts], 404);

  await expectNoMove(standby.pods, giveHints(sites));
  await expectReturnFromMaintenance(sites, 'primary', standby.pods);
  for (const pod of standby.pods) expect(await categoriesAt(pod)).toEqual({ primary: 'HEALTHY', standby: 'HEALTHY' });
});

const blockWayBack = (lab: Lab): void => filter([lab.host(2), lab.host(3)], lab.host(5), 'drop');

// Neither URL has ever worked from its own pods, so they must give no hint. A 503 would confirm one.
test('unseen site: with 503 at its root, or without a way back to its ingress, it keeps its place', async (context) => {
  const sites = await startSites(context, { rootStatus: 503, prepare: blockWayBack });
  const { primary, standby, user } = sites;
  const pods = [...primary.pods, ...standby.pods];
  await expectNoMove(pods, untilRequested(primary, [...primary.hosts, ...standby.hosts], 503, 2));

  await expectReturnFromMaintenance(sites, 'primary', pods);
  await expectReturnFromMaintenance(sites, 'standby', pods);
  for (const pod of pods) expect(await categoriesAt(pod)).toMatchObject({ standby: 'HEALTHY' });
  expect(await user.visit(`https://${primary.name}/login`)).toMatch(/^200/);
  expect(await user.visit(`https://${standby.name}`)).toBe(SERVED_BY.standby);
});

import { expect, type TestContext, test } from 'vitest';
import { eventually } from '../../helpers/general/eventually.ts';
import { START_MS } from '../../helpers/general/patience.ts';
import { keepUp } from '../lab/lengths.ts';
import { type BothBehindNginx, bothBehindNginx, type NginxSite } from '../lab/nginx-sites.ts';
import { LAST_RESORT, listsDuring, untilListed, WATCH_MS } from '../lab/site-reader.ts';

const READS_PER_SECOND = 10;
const BLIP_MS = 2_000;
/**
 * This outlasts `serviceTolerance`, but is too short for the usual change of a published cause, which takes two updates
 * that are ten seconds apart.
 */
const CRASH_MS = 16_000;

/** Two sites that have both published that their health path is redirected. */
async function redirectedSites(context: TestContext): Promise<BothBehindNginx> {
  const sites = await bothBehindNginx(context);
  const { primary, standby } = sites;
  for (const { nginx } of [primary, standby]) nginx.respondWith(302);
  await Promise.all([primary, standby].map(async ({ site, key }) => site.untilSettled(key)));
  for (const { agent } of [...primary.pods, ...standby.pods])
    await agent.waitFor(
      (members) => members.every(({ service }) => service?.status === 'NOT_READY'),
      START_MS,
      'both members have published the failure',
    );
  await untilListed(standby.pods, LAST_RESORT);
  return sites;
}

/** Fails the servers for some time, and at least until each has failed one check. */
async function failServers(sites: readonly NginxSite[], ms: number): Promise<void> {
  const pods = sites.flatMap((site) => site.pods);
  for (const pod of pods) pod.status = 503;
  const before = pods.map(({ checks }) => checks);
  await keepUp(ms);
  await eventually({
    what: 'each server has failed a check',
    read: () => pods.map(({ checks }) => checks),
    until: (counts) => counts.every((count, index) => count !== before[index]),
  });
  for (const pod of pods) pod.status = 200;
}

async function listsAt({ pods }: NginxSite, work: Promise<unknown>) {
  return Promise.all(pods.map(async (pod) => listsDuring(pod, work, READS_PER_SECOND)));
}

test('last resort: a blip takes no site out, but a crash or a gateway error costs first place', async (context) => {
  const { primary, standby } = await redirectedSites(context);

  const blip = failServers([primary, standby], BLIP_MS).then(async () => keepUp(WATCH_MS));
  for (const lists of await listsAt(standby, blip)) expect.soft(lists, 'the blip').toEqual([LAST_RESORT]);
  await untilListed(standby.pods, LAST_RESORT);

  for (const lists of await listsAt(standby, failServers([primary], CRASH_MS))) {
    expect.soft(lists, 'the crash').toContainEqual(expect.stringMatching(/^standby/));
    expect.soft(lists, 'the crash').not.toContain('');
  }
  await untilListed(standby.pods, LAST_RESORT);

  primary.nginx.respondWith(503);
  await untilListed(standby.pods, 'standby (fails), primary (fails)');
});

import { expect, type TestContext, test } from 'vitest';
import { eventually } from '../../helpers/general/eventually.ts';
import { measured } from '../../helpers/general/measured.ts';
import { START_MS } from '../../helpers/general/patience.ts';
import { keepUp } from '../lab/lengths.ts';
import { type NginxSites, nginxSites } from '../lab/nginx-sites.ts';
import { stopPods } from '../lab/site.ts';
import { BOTH_HEALTHY, DEMOTED, FAILED_OVER, listsDuring, untilListed, WATCH_MS } from '../lab/site-reader.ts';
import { blockPorts } from '../lab/two-sites.ts';

/** A check outlasts this hang and passes, because it times out only after 5 s. */
const SHORT_HANG_MS = 4_900;

/** Reads the lists of the standby until nginx has given this status to a test from each of its pods. */
async function untilTested({ standby, nginx }: NginxSites, status: number): Promise<void> {
  await eventually({
    what: `each reader has got ${status}`,
    deadlineMs: START_MS,
    read: async () => {
      await untilListed(standby.pods, BOTH_HEALTHY);
      return standby.hosts.map((host) => nginx.testsOf(host, status));
    },
    until: (counts) => counts.every((count) => count > 0),
  });
}

/** The readers of these sites know that the primary's URL usually works. */
async function knownSites(context: TestContext): Promise<NginxSites> {
  const sites = await nginxSites(context, []);
  await untilTested(sites, 200);
  return sites;
}

/** Gives the readers new pods, which know nothing of the primary's URL. */
async function replaceReaders({ standby }: NginxSites): Promise<void> {
  standby.site.dropSecret();
  for (const index of [0, 1] as const) await standby.replace(index);
}

function hang({ primary }: NginxSites, ms: number): void {
  for (const pod of primary.pods) pod.pausedUntil = performance.now() + ms;
}

test('failing server: a primary that returns 500 moves last before it is withdrawn', async (context) => {
  const { primary, standby } = await knownSites(context);
  for (const pod of primary.pods) pod.status = 500;
  measured('500: the standby leads', await untilListed(standby.pods, DEMOTED));
  for (const pod of primary.pods) pod.status = 200;
  await untilListed(standby.pods, BOTH_HEALTHY);
});

test('failing server: a lost primary moves last, although its CDN responds', async (context) => {
  const { primary, standby, nginx } = await knownSites(context);
  nginx.respondWith(522);
  blockPorts(standby.hosts, [primary.gossipPort]);
  blockPorts(primary.hosts, [standby.gossipPort]);
  await stopPods(primary.pods, 'SIGKILL');
  await untilListed(standby.pods, FAILED_OVER);
});

test('failing server: a URL that always returns 500 stays first until its cluster withdraws it', async (context) => {
  const sites = await nginxSites(context, []);
  const { primary, standby, nginx } = sites;
  nginx.respondWith(500);
  await replaceReaders(sites);
  nginx.forgetRequests();
  await untilTested(sites, 500);
  for (const pod of primary.pods) pod.status = 503;
  const withdrawn = untilListed(standby.pods, 'standby');
  for (const lists of await Promise.all(standby.pods.map(async (pod) => listsDuring(pod, withdrawn))))
    expect(lists).toEqual([BOTH_HEALTHY, 'standby']);
});

test('failing server: a hang raises a doubt although a check has outlasted an earlier hang', async (context) => {
  const sites = await knownSites(context);
  const { primary, standby } = sites;
  // With the limit that this check would set, the next one would time out before it is overdue.
  for (const { delaysMs } of primary.pods) delaysMs.push(4_500);
  await keepUp(16_000);
  await untilListed(standby.pods, BOTH_HEALTHY);
  // No request at rest times out in such a hang, so only an overdue check can make the readers give up on the URL.
  hang(sites, SHORT_HANG_MS);
  const watched = keepUp(WATCH_MS);
  for (const lists of await Promise.all(standby.pods.map(async (pod) => listsDuring(pod, watched))))
    expect(lists).toContain(DEMOTED);
});

test('failing server: a hang moves the primary last although the first request to its URL has failed', async (context) => {
  const sites = await nginxSites(context, []);
  const { standby, nginx, dns } = sites;
  const { answer } = dns;
  dns.answer = 'NXDOMAIN';
  await replaceReaders(sites);
  await untilListed(standby.pods, BOTH_HEALTHY);
  // A reader that has requested its own URL first waits 10 s with that of the primary.
  await listsDuring(standby.pods[0], listsDuring(standby.pods[1], keepUp(12_000)));
  nginx.forgetRequests();
  dns.answer = answer;
  await untilTested(sites, 200);
  hang(sites, START_MS);
  measured('hang: the standby leads', await untilListed(standby.pods, DEMOTED));
});

import { type TestContext, test } from 'vitest';
import { eventually } from '../../helpers/general/eventually.ts';
import { measured } from '../../helpers/general/measured.ts';
import { START_MS } from '../../helpers/general/patience.ts';
import { keepUp } from '../lab/lengths.ts';
import { type NginxSites, nginxSites } from '../lab/nginx-sites.ts';
import { stopPods } from '../lab/site.ts';
import { BOTH_HEALTHY, DEMOTED, FAILED_OVER, listsDuring, untilListed } from '../lab/site-reader.ts';
import { blockPorts } from '../lab/two-sites.ts';

/** Reads the lists of the standby until nginx has given 200 to a test from each of its pods. */
async function untilTested({ standby, nginx }: NginxSites): Promise<void> {
  await eventually({
    what: 'each reader has got 200',
    deadlineMs: START_MS,
    read: async () => {
      await untilListed(standby.pods, BOTH_HEALTHY);
      return standby.hosts.map((host) => nginx.testsOf(host, 200));
    },
    until: (counts) => counts.every((count) => count > 0),
  });
}

/** The readers of these sites know that the primary's URL usually works. */
async function knownSites(context: TestContext): Promise<NginxSites> {
  const sites = await nginxSites(context, []);
  await untilTested(sites);
  return sites;
}

/** Gives the readers new pods, which know nothing of the primary's URL. */
async function replaceReaders({ standby }: NginxSites): Promise<void> {
  standby.site.dropSecret();
  for (const index of [0, 1] as const) await standby.replace(index);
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

test('failing server: a hang moves the primary last although the first request to its URL has failed', async (context) => {
  const sites = await nginxSites(context, []);
  const { primary, standby, nginx, dns } = sites;
  const { answer } = dns;
  dns.answer = 'NXDOMAIN';
  await replaceReaders(sites);
  await untilListed(standby.pods, BOTH_HEALTHY);
  // A reader that has requested its own URL first waits 10 s with that of the primary.
  await listsDuring(standby.pods[0], listsDuring(standby.pods[1], keepUp(12_000)));
  nginx.forgetRequests();
  dns.answer = answer;
  await untilTested(sites);
  for (const pod of primary.pods) pod.pausedUntil = performance.now() + START_MS;
  measured('hang: the standby leads', await untilListed(standby.pods, DEMOTED));
});

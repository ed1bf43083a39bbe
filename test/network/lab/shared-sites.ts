import { afterAll, beforeAll, beforeEach } from 'vitest';
import { type DefaultSites, defaultSites } from './default-sites.ts';
import { BOTH_HEALTHY, untilListed } from './site-reader.ts';

async function endFaults({ dns, primary, standby }: DefaultSites): Promise<void> {
  dns.deletedNames.clear();
  dns.ignoredClients.clear();
  for (const { nginx, pods, serveFrom } of [primary, standby]) {
    nginx.respondWith('the server');
    nginx.forgetRequests();
    await nginx.useCertificate();
    serveFrom(pods);
    for (const pod of pods) pod.status = 200;
  }
}

/**
 * Starts one mesh for all tests of a file. Each test finds it healthy, even if the previous one has failed.
 *
 * @returns a function that gives the mesh to a test
 */
export function shareDefaultSites(): () => DefaultSites {
  const reports: (() => void)[] = [];
  const cleanUps: (() => Promise<void> | void)[] = [];
  let sites: DefaultSites;
  beforeAll(async () => {
    sites = await defaultSites({
      onTestFailed: (report) => reports.push(report),
      onTestFinished: (cleanUp) => cleanUps.push(cleanUp),
    });
  });
  beforeEach(async ({ onTestFailed }) => {
    for (const report of reports) onTestFailed(report);
    await endFaults(sites);
    await untilListed(sites.allPods(), BOTH_HEALTHY);
  });
  afterAll(async () => {
    for (const cleanUp of cleanUps.toReversed()) await cleanUp();
  });
  return () => sites;
}

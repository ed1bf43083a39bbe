import { expect, test } from 'vitest';
import { DAY_MS } from '../../../src/base/duration.ts';
import { measured } from '../../helpers/general/measured.ts';
import { HANG_MS } from '../../helpers/general/patience.ts';
import type { DefaultSites } from '../lab/default-sites.ts';
import { keepUp } from '../lab/lengths.ts';
import { shareDefaultSites } from '../lab/shared-sites.ts';
import { failuresSince } from '../lab/site-history.ts';
import { BOTH_HEALTHY, DEMOTED, listsNotLedBy, untilListed, WATCH_MS } from '../lab/site-reader.ts';
import { SERVED_BY } from '../lab/site-user.ts';

// All sites have default settings, so none of them checks its own public URL.

/** This is far more than the 15 s in which a fault shows, and the minute for which a server can be held back. */
const DEADLINE_MS = 5 * HANG_MS;
const INGRESS_LAG_MS = 6_000;

const sharedSites = shareDefaultSites();

async function expectServed({ allPods, user }: DefaultSites, wanted: string): Promise<void> {
  for (const pod of allPods()) expect(await user.visitFirst(pod)).toBe(wanted);
}

/** Each pod has these failures of the primary in its history. */
async function expectFailures({ allPods }: DefaultSites, since: Date, wanted: readonly string[]): Promise<void> {
  const read = async () => Promise.all(allPods().map(async (pod) => failuresSince(pod, 'primary', since)));
  await expect.poll(read, { timeout: HANG_MS, interval: 1_000 }).toEqual(allPods().map(() => wanted));
}

// This test comes first: after an earlier fault, the URL could be held back for that reason alone.
test('recovery: a primary does not lead before its ingress sends it requests', async () => {
  const sites = sharedSites();
  const { primary, allPods, user } = sites;
  const since = new Date();
  for (const pod of primary.pods) pod.status = 503;
  primary.serveFrom([]);
  await untilListed(allPods(), 'standby');

  for (const pod of primary.pods) pod.status = 200;
  expect(await listsNotLedBy('standby', allPods(), keepUp(INGRESS_LAG_MS))).toEqual([]);
  expect(await user.visitPrimary()).toBe('502');
  await expectServed(sites, SERVED_BY.standby);

  primary.serveFrom(primary.pods);
  measured('lagging ingress: the primary leads again', await untilListed(allPods(), BOTH_HEALTHY, DEADLINE_MS));
  await expectServed(sites, SERVED_BY.primary);
  await expect.poll(async () => failuresSince(sites.standby.pods[0], 'primary', since)).toContain('ended');
});

interface Fault {
  readonly name: string;
  readonly begin: (sites: DefaultSites) => unknown;
  readonly end: (sites: DefaultSites) => unknown;
  /** What a user gets at the primary's URL meanwhile. */
  readonly symptom: RegExp;
}

const FAULTS: readonly Fault[] = [
  {
    name: 'a broken ingress',
    begin: ({ primary }) => primary.nginx.respondWith(502),
    end: ({ primary }) => primary.nginx.respondWith('the server'),
    symptom: /^502$/,
  },
  {
    name: 'an expired certificate',
    begin: async ({ primary }) =>
      primary.nginx.useCertificate({ from: new Date(Date.now() - 90 * DAY_MS), to: new Date(Date.now() - 1_000) }),
    end: async ({ primary }) => primary.nginx.useCertificate(),
    symptom: /certificate has expired/,
  },
  {
    name: 'a deleted name',
    begin: ({ dns, primary }) => dns.deletedNames.add(primary.name),
    end: ({ dns }) => dns.deletedNames.clear(),
    symptom: /Could not resolve host/,
  },
];

test.for(FAULTS)('broken URL: a primary whose check passes goes last, and returns: $name', async (fault) => {
  const sites = sharedSites();
  const { allPods, user } = sites;
  const since = new Date();
  await fault.begin(sites);
  expect(await user.visitPrimary()).toMatch(fault.symptom);
  measured(`${fault.name}: the standby leads`, await untilListed(allPods(), DEMOTED, DEADLINE_MS));
  await expectServed(sites, SERVED_BY.standby);
  expect(await listsNotLedBy('standby', allPods(), keepUp(WATCH_MS))).toEqual([]);
  await expectFailures(sites, since, ['lasts']);

  await fault.end(sites);
  measured(`${fault.name}: the primary leads again`, await untilListed(allPods(), BOTH_HEALTHY, DEADLINE_MS));
  await expectServed(sites, SERVED_BY.primary);
  await expectFailures(sites, since, ['ended']);
});

import { expect, test } from 'vitest';
import { startPipe } from '../../helpers/docs/slack.ts';
import { eventually } from '../../helpers/general/eventually.ts';
import { HANG_MS } from '../../helpers/general/patience.ts';
import { defaultSites } from '../lab/default-sites.ts';
import type { Lab } from '../lab/lab.ts';
import { keepUp } from '../lab/lengths.ts';
import { ELSEWHERE } from '../lab/nginx-ingress.ts';
import {
  ALL_HEALTHY,
  type BothBehindNginx,
  bothBehindNginx,
  type NginxSite,
  threeBehindNginx,
} from '../lab/nginx-sites.ts';
import { type SitePod, stopPods } from '../lab/site.ts';
import { cutGossip } from '../lab/site-faults.ts';
import { categoriesAt, failuresAt, failuresSince, NO_FAILURE } from '../lab/site-history.ts';
import {
  BOTH_HEALTHY,
  FAILED_OVER,
  listsDuring,
  listsNotLedBy,
  untilDead,
  untilListed,
  WATCH_MS,
} from '../lab/site-reader.ts';
import { SERVED_BY } from '../lab/site-user.ts';

const PATIENTLY = { timeout: HANG_MS, interval: 500 };

async function expectOngoingFailure(pod: SitePod, id: string): Promise<void> {
  const { history, events } = await failuresAt(pod, id);
  const found = { ends: history.map(({ end }) => end), events: events.map(({ kind }) => kind) };
  expect.soft(found, id).toEqual({ ends: [undefined], events: ['outageBegan'] });
}

/** The cut comes first, so that the end of the pods resets no connection. Each nginx keeps running. */
async function lose(
  lab: Lab,
  reader: NginxSite,
  lost: readonly NginxSite[],
  status: 404 | 500 | 522 | typeof ELSEWHERE,
): Promise<void> {
  cutGossip(lab, reader, lost);
  for (const { nginx } of lost) nginx.respondWith(status);
  await stopPods(
    lost.flatMap(({ pods }) => pods),
    'SIGKILL',
  );
}

/** An agent learns the usual response of a URL only while somebody reads a list that the URL leads. */
async function untilLearnt({ primary, standby }: BothBehindNginx, status: number): Promise<void> {
  await eventually({
    what: `the primary's root has returned ${status} to both pods of the standby`,
    read: async () => {
      await untilListed(standby.pods, BOTH_HEALTHY);
      return standby.hosts.map((host) => primary.nginx.testsOf(host, status));
    },
    until: (counts) => counts.every((count) => count > 0),
  });
}

test('two of three sites lost behind a CDN: the survivor reports their failures, and none of its own', async (context) => {
  const { lab, primary, standby, third } = await threeBehindNginx(context);
  await untilListed(standby.pods, ALL_HEALTHY);
  const { messages } = await startPipe(context, await lab.agents.directory(), () => standby.pods[0].agent.http);

  await lose(lab, standby, [primary, third], 522);
  await untilDead(standby.pods);
  await untilListed(standby.pods, `${FAILED_OVER}, third (remembered, fails)`);
  await keepUp(WATCH_MS);
  for (const pod of standby.pods) {
    expect.soft(await failuresAt(pod, 'standby')).toEqual(NO_FAILURE);
    for (const id of ['primary', 'third']) await expectOngoingFailure(pod, id);
    expect.soft(await categoriesAt(pod)).toMatchObject({ primary: 'FAILED', third: 'FAILED' });
  }
  const withoutCauses = () => messages.map((message) => message.split(':')[0] ?? '').toSorted();
  await expect.poll(withoutCauses, PATIENTLY).toEqual(['primary is out of use', 'third is out of use']);
});

test.for([404, 500] as const)(
  'mesh of two: a lost primary whose ingress returns %i goes last',
  async (status, context) => {
    const sites = await bothBehindNginx(context);
    const { lab, primary, standby } = sites;
    await untilLearnt(sites, 200);

    await lose(lab, standby, [primary], status);
    await untilDead(standby.pods);
    await untilListed(standby.pods, FAILED_OVER);
    // The error must not become the URL's usual response, however often it is repeated.
    const watched = keepUp(WATCH_MS);
    for (const lists of await Promise.all(standby.pods.map(async (pod) => listsDuring(pod, watched))))
      expect(lists).toEqual([FAILED_OVER]);
    for (const pod of standby.pods) await expectOngoingFailure(pod, 'primary');
  },
);

test('mesh of two: with default settings, a lost primary whose edge redirects goes last, and returns', async (context) => {
  const { lab, primary, standby, user } = await defaultSites(context);
  await lose(lab, standby, [primary], ELSEWHERE);
  expect(await user.visitPrimary()).toBe('302');
  await untilDead(standby.pods);
  await untilListed(standby.pods, FAILED_OVER, 2 * HANG_MS);
  expect(await listsNotLedBy('standby', standby.pods, keepUp(WATCH_MS))).toEqual([]);
  for (const pod of standby.pods) {
    expect(await user.visitFirst(pod)).toBe(SERVED_BY.standby);
    await expectOngoingFailure(pod, 'primary');
  }

  lab.network.heal();
  primary.serveFrom(await primary.site.startBoth(primary.key, primary.flags, 200));
  primary.nginx.respondWith('the server');
  await untilListed(standby.pods, BOTH_HEALTHY);
  for (const pod of standby.pods) {
    expect(await user.visitFirst(pod)).toBe(SERVED_BY.primary);
    await expect.poll(async () => failuresSince(pod, 'primary', new Date(0)), PATIENTLY).toEqual(['ended']);
  }
});

test('mesh of two: a primary whose root usually returns 404 stays first if only gossip is cut', async (context) => {
  const sites = await bothBehindNginx(context, { rootStatus: 404 });
  const { lab, primary, standby } = sites;
  await untilLearnt(sites, 404);

  cutGossip(lab, standby, [primary]);
  const watched = untilDead(standby.pods).then(async () => keepUp(WATCH_MS));
  for (const lists of await Promise.all(standby.pods.map(async (pod) => listsDuring(pod, watched)))) {
    expect(lists.filter((list) => !list.startsWith('primary'))).toEqual([]);
    expect(lists.at(-1)).toBe('primary (remembered, responds), standby');
  }
  for (const pod of standby.pods) expect(await failuresAt(pod, 'primary')).toEqual(NO_FAILURE);
});

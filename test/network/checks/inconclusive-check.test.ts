import { expect, test } from 'vitest';
import { eventually } from '../../helpers/general/eventually.ts';
import { HANG_MS, START_MS } from '../../helpers/general/patience.ts';
import type { MemberJson } from '../../helpers/node/agent-process.ts';
import { keepUp } from '../lab/lengths.ts';
import { BYPASSED_PATH, CACHED_PATH } from '../lab/nginx-ingress.ts';
import { type BothBehindNginx, bothBehindNginx, doctorAt } from '../lab/nginx-sites.ts';
import { untilLogged } from '../lab/site.ts';
import { BOTH_HEALTHY, LAST_RESORT, listsDuring, untilListed, untilPrimary, WATCH_MS } from '../lab/site-reader.ts';

function isReady(members: readonly MemberJson[], id: string): boolean {
  return members.some((member) => member.id === id && member.service?.status === 'READY');
}

/** Lets the primary's nginx respond with a status, until each pod has got it twice. */
async function respondTwice({ primary: { nginx, hosts } }: BothBehindNginx, status: 401 | 429): Promise<void> {
  const read = () => hosts.map((host) => nginx.checksOf(host, status));
  const before = read();
  nginx.respondWith(status);
  await eventually({
    what: `each pod has got ${status} twice`,
    deadlineMs: START_MS,
    read,
    until: (counts) => counts.every((count, index) => count >= (before[index] ?? 0) + 2),
  });
}

test('public check: a broken primary stays out across failed lookups and a 429, and returns behind its login gate', async (context) => {
  const sites = await bothBehindNginx(context);
  const { primary, standby, dns } = sites;
  primary.nginx.respondWith(503);
  await untilPrimary(standby.pods, 'has failed', ({ service }) => service?.status === 'NOT_READY');

  const sayNothing = async (): Promise<void> => {
    const { answer } = dns;
    dns.answer = 'SERVFAIL';
    await untilLogged(primary.pods, 'PUBLIC_CHECK_INCONCLUSIVE');
    expect(await doctorAt(sites.primary, sites.inside)).toContain("or the name's DNS zone is broken");
    await keepUp(WATCH_MS);
    dns.answer = answer;
    await respondTwice(sites, 429);
    primary.nginx.respondWith(503);
    await keepUp(WATCH_MS);
  };
  const played = sayNothing();
  const lists = await Promise.all(standby.pods.map(async (pod) => listsDuring(pod, played)));
  expect(lists).toEqual([['standby'], ['standby']]);

  primary.nginx.respondWith('the server');
  await untilListed([...primary.pods, ...standby.pods], BOTH_HEALTHY);
  await respondTwice(sites, 401);
  // A 401 ends a fault only at an agent that has seen it before, and agents request a URL less often than its check.
  await keepUp(WATCH_MS);
  primary.nginx.respondWith(503);
  await untilListed(standby.pods, 'standby');
  const refusals = () => Math.max(...primary.hosts.map((host) => primary.nginx.checksOf(host, 401)));
  const before = refusals();
  primary.nginx.respondWith(401);
  // The primary is held back for a minute now, because this was its second failure in a row.
  await untilPrimary(standby.pods, 'works', ({ service }) => service?.status === 'READY' && service.responds !== false);
  // Two minutes of inconclusive results, which end any failure, would be 24 requests.
  expect(refusals() - before).toBeLessThan(12);
  await untilListed(standby.pods, BOTH_HEALTHY);
});

test('public check: doctor warns of a cache that responds for a broken ingress, but not of one that obeys no-cache', async (context) => {
  const sites = await bothBehindNginx(context, {
    primary: [`--service-public-check=${CACHED_PATH}`],
    standby: [`--service-public-check=${BYPASSED_PATH}`],
  });
  const { primary, standby } = sites;
  await keepUp(WATCH_MS);
  const forwarded = await doctorAt(sites.standby, sites.inside);
  expect(forwarded).toContain('the URL returned 200');
  expect(forwarded).not.toContain('from a cache');

  primary.serveFrom([]);
  standby.serveFrom([]);
  const [{ agent }] = primary.pods;
  await agent.waitFor(
    (members) => isReady(members, 'primary') && !isReady(members, 'standby'),
    2 * HANG_MS,
    'only the standby fails its public check',
  );
  // nginx does not cache the root, so the primary's URL fails too, and the standby is listed as a last resort.
  await untilListed(primary.pods, LAST_RESORT);
  const cached = await doctorAt(sites.primary, sites.inside);
  expect(cached).toContain('the URL returned 200');
  expect(cached).toContain('the response came from a cache');
});

import { expect, test } from 'vitest';
import { keepUp } from '../lab/lengths.ts';
import { ALL_HEALTHY, addThirdSite, bothBehindNginx, type NginxSite } from '../lab/nginx-sites.ts';
import { listsDuring, untilListed, WATCH_MS } from '../lab/site-reader.ts';

const PERIOD_MS = 10_000;
const AT_REST_MS = 35_000;

test('requests to URLs: an agent sends few whether or not its list is read, and never any with checkLastKnown off', async (context) => {
  const both = await bothBehindNginx(context, { hostCount: 9, primary: [], standby: ['--check-last-known=false'] });
  const { primary, standby, third } = await addThirdSite(both, context, []);
  const ingresses = [primary.nginx, standby.nginx, third.nginx];
  /** How many requests each ingress has got from each pod of a site. */
  const requestsOf = ({ hosts }: NginxSite) => hosts.flatMap((host) => ingresses.map((each) => each.requestsOf(host)));
  const none = [0, 0, 0, 0, 0, 0];
  const readers = [...primary.pods, ...standby.pods];
  await untilListed(readers, ALL_HEALTHY);
  // An agent may request a URL out of turn when it first hears of it.
  await keepUp(PERIOD_MS);
  expect(requestsOf(standby)).toEqual(none);

  for (const nginx of ingresses) nginx.forgetRequests();
  const began = performance.now();
  const rest = keepUp(AT_REST_MS);
  await Promise.all(readers.map(async (pod) => listsDuring(pod, rest)));
  const counts = [...requestsOf(primary), ...requestsOf(third)];
  const periods = Math.ceil((performance.now() - began) / PERIOD_MS);
  expect(Math.min(...counts)).toBeGreaterThanOrEqual(2);
  expect(Math.max(...counts)).toBeLessThanOrEqual(periods + 1);

  // Any other agent would now have a doubt, and later hold the primary back until its URL responds.
  for (const pod of primary.pods) pod.status = 503;
  await untilListed(standby.pods, 'standby, third');
  for (const pod of primary.pods) pod.status = 200;
  await untilListed(standby.pods, ALL_HEALTHY);
  primary.nginx.respondWith(502);
  expect(await listsDuring(standby.pods[0], keepUp(WATCH_MS))).toEqual([ALL_HEALTHY]);
  expect(requestsOf(standby)).toEqual(none);
});

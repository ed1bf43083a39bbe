import { expect, test } from 'vitest';
import { eventually } from '../../helpers/general/eventually.ts';
import { measured } from '../../helpers/general/measured.ts';
import { HANG_MS, START_MS } from '../../helpers/general/patience.ts';
import { MEMBERLIST, type MemberJson } from '../../helpers/node/agent-process.ts';
import { untilRequested } from '../lab/default-sites.ts';
import { keepUp } from '../lab/lengths.ts';
import { labWithNames, type NginxSite, startBehindNginx } from '../lab/nginx-sites.ts';
import type { SitePod } from '../lab/site.ts';
import { startStandIns } from '../lab/stand-ins.ts';

// Nobody reads a list of services here. So an agent comes round to another member's URL only every 25 minutes, and
// learns of its fault in time only from that member's hint.

const STAND_INS = 300;
const JOINS_A_SECOND = 100;
const MAX_REQUESTS = 6;
/** A pod gives the hint only after this many errors in a row, which a reload of its ingress does not cause. */
const REQUESTS_BEFORE_HINT = 16;

async function untilPrimaryIs({ agent }: SitePod, holds: (member: MemberJson) => boolean): Promise<number> {
  return eventually({
    what: 'the primary has changed',
    deadlineMs: 2 * HANG_MS,
    read: async () => (await (await agent.get(`${MEMBERLIST}?id=primary`)).json()) as readonly MemberJson[],
    until: (members) => members.some(holds),
  });
}

/** Sends a site the records of the stand-ins, until each of its pods lists them all. */
async function introduce({ push, records }: Awaited<ReturnType<typeof startStandIns>>, site: NginxSite) {
  await eventually({
    what: 'the pods list all stand-ins',
    deadlineMs: START_MS,
    read: async () => {
      const lists = await Promise.all(site.pods.map(async ({ agent }) => agent.memberlist()));
      const listed = lists.map((members) => new Set(members.map(({ id }) => id)));
      const lacking = records.filter(({ id }) => !listed.every((ids) => ids.has(id)));
      if (lacking.length > 0) push(site.address, lacking.slice(0, JOINS_A_SECOND));
      await keepUp(1_000);
      return lacking.length;
    },
    until: (count) => count === 0,
  });
}

test('large mesh: without a reader, every agent sees a 502 and its end after a few requests', async (context) => {
  const { lab, dns, inside } = await labWithNames(context);
  const standIns = await startStandIns(lab, context, STAND_INS);
  dns.answer = [lab.network.observer];
  const start = async (id: string, firstHost: number, ingress: number, flags: readonly string[]) => {
    const hosts = [lab.host(firstHost), lab.host(firstHost + 1)] as const;
    const ingressHost = lab.host(ingress);
    dns.names.set(`${id}.shop.test`, ingressHost.management);
    const site = await startBehindNginx(lab, context, { id, hosts, ingressHost, build: 'today', flags, inside });
    standIns.sites.push(site.address);
    await introduce(standIns, site);
    return site;
  };
  const primary = await start('primary', 0, 6, []);
  const standby = await start('standby', 2, 5, [`--join=${primary.address}`]);
  const pods = [...primary.pods, ...standby.pods];
  const hosts = [...primary.hosts, ...standby.hosts];
  const untilHealthy = async () =>
    Promise.all(pods.map(async (pod) => untilPrimaryIs(pod, ({ category }) => category === 'HEALTHY')));
  await untilRequested(primary, primary.hosts, 200);
  await untilHealthy();

  primary.nginx.respondWith(502);
  const sightings = await Promise.all(
    pods.map(async (pod, at) => ({
      id: pod.agent.id,
      ms: await untilPrimaryIs(pod, ({ service }) => service?.responds === false),
      requests: hosts.map((host) => primary.nginx.testsOf(host, 502))[at] ?? 0,
    })),
  );
  measured('large mesh: all pods show the 502', Math.max(...sightings.map(({ ms }) => ms)));
  for (const { id, requests } of sightings) {
    measured(`large mesh: a pod of the ${id}`, requests, 'requests');
    // An agent judges by its own replies.
    expect(requests).toBeGreaterThan(0);
    expect(requests).toBeLessThanOrEqual(MAX_REQUESTS + (id === 'primary' ? REQUESTS_BEFORE_HINT : 0));
  }

  primary.nginx.respondWith('the server');
  measured('large mesh: all pods show the recovery', Math.max(...(await untilHealthy())));
});

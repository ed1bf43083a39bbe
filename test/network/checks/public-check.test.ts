import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { measured } from '../../helpers/general/measured.ts';
import { bothBehindNginx, doctorAt, type NginxSites, nginxSites, PUBLIC_CHECK } from '../lab/nginx-sites.ts';
import { type SitePod, untilLogged } from '../lab/site.ts';
import { BOTH_HEALTHY, listsDuring, untilListed, untilStandbyLeads, WATCH_MS } from '../lab/site-reader.ts';

const DAY_MS = 86_400_000;

interface Fault {
  readonly name: string;
  readonly begin: (sites: NginxSites) => unknown;
  readonly cause: RegExp;
}

const FAULTS: readonly Fault[] = [
  { name: '503', begin: ({ nginx }) => nginx.respondWith(503), cause: /returned 503/ },
  { name: '404', begin: ({ nginx }) => nginx.respondWith(404), cause: /returned 404/ },
  { name: 'a hang', begin: ({ nginx }) => nginx.kill('SIGSTOP'), cause: /TLS handshake/ },
  { name: 'a refusal', begin: ({ nginx }) => nginx.kill('SIGKILL'), cause: /refused/ },
  {
    name: 'an expired certificate',
    begin: async ({ nginx }) =>
      nginx.useCertificate({ from: new Date(Date.now() - 2 * DAY_MS), to: new Date(Date.now() - DAY_MS) }),
    cause: /expired certificate/,
  },
  {
    name: 'a certificate for another name',
    begin: async ({ nginx }) => nginx.useCertificate({ names: [{ type: 2, value: 'other.shop.test' }] }),
    cause: /another host name/,
  },
  { name: 'a deleted name', begin: ({ dns }) => Object.assign(dns, { answer: 'NXDOMAIN' }), cause: /no such host/ },
];

/** Building or removing another lab stalls the servers in this process, so the local check may have failed too. */
const publicCausesIn = ({ agent }: SitePod) =>
  agent.log.map(({ problem }) => String(problem)).filter((problem) => problem.startsWith('its public URL'));

test.concurrent.for(FAULTS)(
  'public check: the standby leads after $name, and new pods of the primary do not undo that',
  async ({ name, begin, cause }, context) => {
    const sites = await nginxSites(context, [PUBLIC_CHECK]);
    const { primary, standby, replace } = sites;
    await primary.site.untilSettled(primary.key);
    await untilListed(standby.pods, BOTH_HEALTHY);
    await begin(sites);
    measured(`${name}: the standby leads`, await untilStandbyLeads(standby.pods));

    const restart = async (): Promise<void> => {
      await replace(0);
      await untilListed(standby.pods, 'standby');
      await replace(1);
      await delay(WATCH_MS);
    };
    const restarted = restart();
    const lists = await Promise.all(standby.pods.map(async (pod) => listsDuring(pod, restarted)));
    expect(lists.flat().filter((list) => !list.startsWith('standby'))).toEqual([]);
    for (const pod of primary.pods) expect(publicCausesIn(pod)).toContainEqual(expect.stringMatching(cause));
  },
);

test.concurrent('public check: doctor warns of the 503 that has moved the primary', async (context) => {
  const { lab, primary, standby, nginx, inside } = await nginxSites(context, [PUBLIC_CHECK]);
  // Unlike an agent, the command requests the URL as a client would, and so must trust the ingress.
  const ca = join(await lab.agents.directory(), 'ingress.crt');
  writeFileSync(ca, nginx.ca);
  nginx.respondWith(503);
  await untilStandbyLeads(standby.pods);
  const report = await doctorAt(primary, inside, { NODE_EXTRA_CA_CERTS: ca });
  expect(report).toMatch(/warning service URL \S+ fails from here: it returned 503/);
});

test('public check: a silent name server does not move the primary', async (context) => {
  // Both URLs need a name. If only the primary's failed to resolve, its zone might be broken, and it would move last.
  const { primary, standby, dns } = await bothBehindNginx(context);
  await primary.site.untilSettled(primary.key);
  dns.isSilent = true;
  const watched = untilLogged(primary.pods, 'PUBLIC_CHECK_INCONCLUSIVE').then(async () => delay(2 * WATCH_MS));
  const lists = await Promise.all(standby.pods.map(async (pod) => listsDuring(pod, watched)));
  expect(lists.flat().filter((list) => !list.startsWith('primary'))).toEqual([]);
});

/** What readers see of the certificate of the primary's nginx. */
import { isDeepStrictEqual } from 'node:util';
import { DAY_MS } from '../../../src/base/duration.ts';
import { MEMBERS_PATH } from '../../../src/memberlist/json/paths.ts';
import { eventually } from '../../helpers/general/eventually.ts';
import { START_MS } from '../../helpers/general/patience.ts';
import { MEMBERLIST } from '../../helpers/node/agent-process.ts';
import type { BothBehindNginx } from './nginx-sites.ts';
import type { SitePod } from './site.ts';

interface ListedMember {
  readonly id: string;
  readonly state: { readonly serviceCertificateExpiresAt?: string };
  readonly problems: readonly { readonly summary: string }[];
}

export const NO_WARNING = { expiresAt: undefined, problems: [], isOnOverview: false, isOnPage: false, gauge: 0 };

/** Gives the primary's nginx a certificate of 90 days. @returns what readers see if that is due for renewal */
export async function useCertificateWith(daysLeft: number, { primary }: BothBehindNginx) {
  const to = new Date(Math.floor(Date.now() / 1_000) * 1_000 + daysLeft * DAY_MS);
  await primary.nginx.useCertificate({ from: new Date(to.getTime() - 90 * DAY_MS), to });
  return {
    expiresAt: to.toISOString(),
    problems: ['public certificate expires'],
    isOnOverview: true,
    isOnPage: true,
    gauge: to.getTime() / 1_000,
  };
}

/** What a pod's memberlist, pages and metrics say about the primary's certificate. */
async function warningAt({ agent }: SitePod) {
  const members = (await (await agent.get(MEMBERLIST)).json()) as readonly ListedMember[];
  const primary = members.find(({ id }) => id === 'primary');
  const warns = async (path: string): Promise<boolean> =>
    (await (await agent.get(path, { accept: 'text/html' })).text()).includes('chain of its public URL is valid');
  const metrics = await agent.metrics();
  return {
    expiresAt: primary?.state.serviceCertificateExpiresAt,
    problems: primary?.problems.map(({ summary }) => summary),
    isOnOverview: await warns(MEMBERLIST),
    isOnPage: await warns(`${MEMBERS_PATH}primary`),
    gauge: metrics.value('muster_cluster_service_certificate_expiry_timestamp_seconds', { member: 'primary' }),
  };
}

/** The deadline allows for the minute in which an agent remembers the previous certificate. */
export async function untilWarning(pods: readonly SitePod[], wanted: object): Promise<void> {
  await eventually({
    what: `all pods show ${JSON.stringify(wanted)}`,
    deadlineMs: 60_000 + START_MS,
    read: async () => Promise.all(pods.map(warningAt)),
    until: (shown) => shown.every((each) => isDeepStrictEqual(each, wanted)),
  });
}

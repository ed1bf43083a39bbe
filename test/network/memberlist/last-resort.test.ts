import { writeFileSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { MEMBERS_PATH, SERVICES_PATH } from '../../../src/memberlist/json/paths.ts';
import { eventually } from '../../helpers/general/eventually.ts';
import { START_MS } from '../../helpers/general/patience.ts';
import { runMuster } from '../../helpers/general/program.ts';
import { MEMBERLIST } from '../../helpers/node/agent-process.ts';
import { keepUp } from '../lab/lengths.ts';
import { type BothBehindNginx, bothBehindNginx, PUBLIC_CHECK } from '../lab/nginx-sites.ts';
import { type SitePod, stopPods } from '../lab/site.ts';
import { BOTH_HEALTHY, LAST_RESORT, listsDuring, untilListed, WATCH_MS } from '../lab/site-reader.ts';

const READS_PER_SECOND = 10;
/** This outlasts `serviceTolerance`, so the pod reports its stopped server before it ends. */
const DRAIN_MS = 12_000;

function redirectAll({ primary, standby }: BothBehindNginx): void {
  primary.nginx.respondWith(302);
  standby.nginx.respondWith(302);
}

/** As in Kubernetes, the server stops before its sidecar, and the next server starts after its own. */
async function drain({ primary }: BothBehindNginx, index: 0 | 1): Promise<void> {
  primary.pods[index].status = 503;
  await keepUp(DRAIN_MS);
  await primary.replace(index);
  await keepUp(3_000);
  primary.pods[index].status = 200;
}

async function untilPublished({ agent }: SitePod): Promise<void> {
  await agent.waitFor(
    (members) => members.every(({ service }) => service?.message?.startsWith('its public URL returned 302') === true),
    START_MS,
    'both members have published the failure',
  );
}

/** The command exits with 1 if the agent takes over a second to respond, so it is repeated then. */
async function waitCode({ agent }: SitePod, condition: string): Promise<number | null> {
  const env = { MUSTER_HTTP: `http://${agent.http}` };
  let code: number | null = null;
  await eventually({
    what: `muster wait has judged ${condition}`,
    deadlineMs: START_MS,
    read: async () => ({ code } = await runMuster(['wait', `--for=${condition}`, '--timeout=0s'], { env })),
    until: (finished) => finished.code !== 1,
  });
  return code;
}

test('last resort: a fault of both ingresses never empties the list, also while pods drain', async (context) => {
  const sites = await bothBehindNginx(context);
  const { primary, standby } = sites;
  await Promise.all([primary, standby].map(async ({ site, key }) => site.untilSettled(key)));
  const read = async (work: Promise<unknown>) =>
    Promise.all(standby.pods.map(async (pod) => listsDuring(pod, work, READS_PER_SECOND)));

  const fail = async (): Promise<void> => {
    await keepUp(1_000);
    redirectAll(sites);
    await untilListed(standby.pods, LAST_RESORT);
    // The first pod drains before the failure is published, and the second one after that.
    await drain(sites, 0);
    await Promise.all(standby.pods.map(untilPublished));
    await keepUp(WATCH_MS);
    await drain(sites, 1);
    await keepUp(WATCH_MS);
  };
  for (const lists of await read(fail())) {
    expect(lists).not.toContain('');
    // One member's entry would hide a gap of the other's.
    expect(lists.slice(lists.indexOf(LAST_RESORT))).toEqual([LAST_RESORT]);
  }
  await untilListed(primary.pods, LAST_RESORT);

  const recover = async (): Promise<void> => {
    primary.nginx.respondWith('the server');
    await untilListed(standby.pods, 'primary');
    standby.nginx.respondWith('the server');
    await untilListed(standby.pods, BOTH_HEALTHY);
  };
  expect((await read(recover())).flat()).not.toContain('');
});

test('last resort: it is not for one selected cluster, muster wait, maintenance or crashed servers', async (context) => {
  const folder = await mkdtemp(join(tmpdir(), 'muster-last-resort-'));
  context.onTestFinished(async () => rm(folder, { recursive: true }));
  const overrides = join(folder, 'overrides.yaml');
  writeFileSync(overrides, 'cluster: {}\n');
  const sites = await bothBehindNginx(context, { primary: [PUBLIC_CHECK, `--overrides-file=${overrides}`] });
  const { primary, standby } = sites;
  const [reader] = standby.pods;
  const pods = [...primary.pods, ...standby.pods];
  redirectAll(sites);
  await untilListed(pods, LAST_RESORT);
  await untilPublished(reader);

  expect(await (await reader.agent.get(`${SERVICES_PATH}?labelSelector=role=primary`)).json()).toEqual([]);
  const conditions = ['services>=1', 'service=primary', 'services=0'];
  expect(await Promise.all(conditions.map(async (each) => waitCode(reader, each)))).toEqual([3, 3, 0]);
  for (const path of [MEMBERLIST, `${MEMBERS_PATH}primary`])
    expect(await (await reader.agent.get(path, { accept: 'text/html' })).text()).toContain('as a last resort');

  writeFileSync(overrides, 'cluster: { serviceMaintenance: database upgrade }\n');
  await untilListed(pods, 'standby (fails)');
  writeFileSync(overrides, 'cluster: {}\n');
  await untilListed(pods, LAST_RESORT);

  for (const pod of primary.pods) pod.status = 503;
  await untilListed(pods, 'standby (fails)');
  expect(await listsDuring(reader, keepUp(WATCH_MS), READS_PER_SECOND)).toEqual(['standby (fails)']);
  for (const pod of standby.pods) pod.status = 503;
  await untilListed(pods, '');

  // The record of a lost member still says that it fails only its public check.
  for (const pod of pods) pod.status = 200;
  await untilListed(pods, LAST_RESORT);
  await stopPods(primary.pods, 'SIGKILL');
  await untilListed(standby.pods, 'standby (fails)');
});

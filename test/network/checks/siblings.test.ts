import { readFileSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import { expect, type TestContext, test } from 'vitest';
import { linesOf } from '../../../sim/replay/cli.ts';
import { replay } from '../../../sim/replay/replay.ts';
import { eventually } from '../../helpers/general/eventually.ts';
import { measured } from '../../helpers/general/measured.ts';
import { appIn, SETTLED_MS } from '../../helpers/gossip/replicas.ts';
import type { AgentProcess } from '../../helpers/node/agent-process.ts';
import { makeCertificate } from '../../helpers/platform/certificates.ts';
import { Balancer } from '../../helpers/transport/balancer.ts';
import { labOf } from '../lab/lab.ts';
import { GOSSIP_PORT } from '../lab/network.ts';
import { Site, stopPods, untilLogged } from '../lab/site.ts';

const [ORIGINAL, COPY] = ['https://original.example.com', 'https://copy.example.com'];

async function servicesAt(agent: AgentProcess): Promise<string> {
  const response = await agent.get('/api/v1alpha1/services');
  // An agent that still joins has no list.
  if (response.status === 503) return '';
  const services = (await response.json()) as { url: string }[];
  return services.map(({ url }) => url).join();
}

async function until(agent: AgentProcess, wanted: string): Promise<number> {
  const what = `${agent.id} lists the services "${wanted}"`;
  return eventually({
    what,
    deadlineMs: SETTLED_MS,
    read: async () => servicesAt(agent),
    until: (urls) => urls === wanted,
  });
}

/** All lists that a reader gets in this time. */
async function listsDuring(agent: AgentProcess, ms: number): Promise<readonly string[]> {
  const seen = new Set<string>();
  for (const end = Date.now() + ms; Date.now() < end; await delay(100)) seen.add(await servicesAt(agent));
  return [...seen];
}

/** A mesh of two: a reader, and a site with two settled pods. */
async function settledMesh(context: TestContext, role: string) {
  const lab = labOf(context, 5);
  const names = [{ type: 6 as const, value: `spiffe://${lab.agents.mesh}/node/app` }];
  const issuer = await lab.agents.ca;
  const key = await makeCertificate({ issuer, names });
  const nextKey = await makeCertificate({ issuer, names, from: new Date(Date.now() - 60_000) });
  await lab.agents.certify('h0');
  // The services' URLs are made up, so the reader must not request them.
  const reader = await lab.startUnwatched(lab.host(0), ['--check-last-known=false']);
  const balancer = new Balancer();
  context.onTestFinished(() => balancer.close());
  const address = await balancer.listen(lab.network.observer);
  const routeTo = ({ hosts }: Site): void => {
    balancer.backends.clear();
    for (const { management } of hosts) balancer.backends.add({ host: management, port: GOSSIP_PORT });
  };
  const start = async (site: Site, url: string, status = 200) =>
    site.startBoth(
      key,
      [
        role === 'outbound' ? '--outbound' : `--gossip-advertise=${address}`,
        `--join=${reader.gossip}`,
        `--service-url=${url}`,
        '--service-tolerance=0s',
      ],
      status,
    );
  const [first, second] = [new Site(lab, [lab.host(1), lab.host(2)]), new Site(lab, [lab.host(3), lab.host(4)])];
  routeTo(first);
  const pods = await start(first, ORIGINAL);
  await until(reader, ORIGINAL);
  await first.untilSettled(key);
  const version = async () => appIn(await reader.memberlist())?.version;
  return { reader, pods, nextKey, first, second, start, routeTo, version };
}

test.concurrent.for(['reachable', 'outbound'])(
  'siblings: %s pods decide by calls over IPv6, also with new keys',
  async (role, context) => {
    const { reader, pods, nextKey, version } = await settledMesh(context, role);
    const [failing, working] = pods;
    failing.status = 503;
    await listsDuring(reader, 6_000);
    const before = await version();
    expect([await listsDuring(reader, 15_000), await version()]).toEqual([[ORIGINAL], before]);

    for (const pod of role === 'outbound' ? [working, failing] : [failing, working]) {
      pod.useKey(nextKey);
      expect(await listsDuring(reader, 15_000)).toEqual([ORIGINAL]);
    }
    await untilLogged(pods, 'GOSSIP_CERTIFICATE_RELOADED');

    working.status = 503;
    measured(`${role} siblings: out of /services`, await until(reader, ''));
    failing.status = 200;
    measured(`${role} siblings: back in /services`, await until(reader, ORIGINAL));

    await stopPods(pods, 'SIGTERM');
    measured(`${role} siblings: scaled to zero`, await until(reader, ''));
    // A question would have ended `READY` too, only later.
    expect(pods.some(({ recording }) => readFileSync(recording, 'utf8').includes('"withdraw"'))).toBe(true);
    for (const { recording } of pods) expect(replay(linesOf(recording)).kind).toBe('same');
  },
);

test.concurrent('siblings: a copy with equal pod addresses hides no failure, and takes over with the address', async (context) => {
  const { reader, pods, second, start, routeTo } = await settledMesh(context, 'reachable');
  const lists = listsDuring(reader, 15_000);
  const copies = await start(second, COPY);
  await untilLogged(copies, 'REPLICA_IS_COPY');
  expect(await lists).toEqual([ORIGINAL]);
  for (const { agent } of copies) {
    await until(agent, ORIGINAL);
    expect(JSON.stringify(appIn(await agent.memberlist()))).toContain('agent is a copy');
    expect(await (await agent.get('/readyz')).json()).toMatchObject({
      status: 'ready',
      warnings: expect.arrayContaining([expect.stringMatching(/is a copy.*see docs\/operate\/backup\.md/)]),
    });
  }

  for (const pod of pods) pod.status = 503;
  await until(reader, '');
  expect(await listsDuring(reader, 10_000)).toEqual(['']);

  await stopPods(pods, 'SIGKILL');
  routeTo(second);
  await until(reader, COPY);
  await untilLogged(copies, 'REPLICA_IS_NO_COPY');
  expect(pods.flatMap(({ agent }) => agent.logged('REPLICA_IS_COPY'))).toEqual([]);
});

test.concurrent('siblings: after an orderly stop, failing pods are listed neither by the reader nor by themselves', async (context) => {
  const { reader, pods, first, start } = await settledMesh(context, 'reachable');
  await stopPods(pods, 'SIGTERM');
  await until(reader, '');
  const atReader = listsDuring(reader, 20_000);
  const atPods = (await start(first, ORIGINAL, 503)).map(async ({ agent }) => listsDuring(agent, 12_000));
  expect(await Promise.all([atReader, ...atPods])).toEqual([[''], [''], ['']]);
});

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { eventually } from '../../helpers/general/eventually.ts';
import { START_MS } from '../../helpers/general/patience.ts';
import { lastRelease } from '../../helpers/released/release.ts';
import { ip, run } from '../lab/command.ts';
import { AFTERMATH_MS, keepUp, lasting, times } from '../lab/lengths.ts';
import { GOSSIP_PORT, type Host } from '../lab/network.ts';
import { HTTPS_PORT, PUBLIC_PATH } from '../lab/nginx-ingress.ts';
import { type NginxSites, nginxSites, PUBLIC_CHECK } from '../lab/nginx-sites.ts';
import type { SitePod } from '../lab/site.ts';
import { BOTH_HEALTHY, listsDuring, untilListed, WATCH_MS } from '../lab/site-reader.ts';

const PAUSE_MS = 2_000;
const POLL_MS = 200;

interface Stage extends NginxSites {
  /** The primary's pods of today's build. */
  readonly upgraded: readonly (0 | 1)[];
  /** The hosts of the readers that have never reached the primary's URL. */
  readonly firewalled: readonly Host[];
}

async function setPathInRunningPods({ lab, primary, nginx, replace, upgraded }: Stage): Promise<void> {
  const file = join(await lab.agents.directory(), 'overrides.yaml');
  writeFileSync(file, 'cluster: {}\n');
  for (const index of upgraded) {
    await replace(index, `--overrides-file=${file}`);
    await untilListed(primary.pods, BOTH_HEALTHY);
  }
  await primary.site.untilSettled(primary.key);
  writeFileSync(file, `cluster: { servicePublicCheck: ${PUBLIC_PATH} }\n`);
  await eventually({
    what: 'the pods check the public URL',
    deadlineMs: START_MS,
    read: () => upgraded.map((index) => nginx.passesOf(primary.hosts[index])),
    until: (counts) => counts.every((count) => count >= 2),
  });
}

/** Every second pause stops the agents and nginx too. The odd interval meets the checks in another phase each time. */
async function pause({ primary: { pods }, nginx }: Stage): Promise<void> {
  const processes = [nginx, ...pods.map(({ agent }) => agent)];
  for (let count = 0; count < times({ ci: 4, full: 16 }); count += 1) {
    for (const pod of pods) pod.pausedUntil = performance.now() + PAUSE_MS;
    if (count % 2 === 1) for (const each of processes) each.kill('SIGSTOP');
    await keepUp(PAUSE_MS);
    for (const each of processes) each.kill('SIGCONT');
    await keepUp(5_300);
  }
}

async function slowDownHealthPath({ primary: { pods } }: Stage): Promise<void> {
  for (const { delaysMs } of pods) delaysMs.push(...Array.from({ length: 100 }, () => 3_000));
  await keepUp(lasting({ ci: 20, full: 60 }));
  for (const { delaysMs } of pods) delaysMs.length = 0;
}

/**
 * Every second request through nginx fails, until the bad pod has failed one public check of its sibling. Then it
 * leaves the Service, because three such failures in a row would count.
 */
async function failEachPod({ primary: { pods, hosts }, nginx, serveFrom }: Stage): Promise<void> {
  for (const index of [0, 1] as const) {
    const pod = pods[index];
    const failedChecks = () => nginx.checksOf(hosts[index === 0 ? 1 : 0], 503);
    const before = failedChecks();
    pod.status = 503;
    for (let passedMs = 0; passedMs < WATCH_MS; passedMs += POLL_MS) {
      if (failedChecks() > before) serveFrom(pods.toSpliced(index, 1));
      await keepUp(POLL_MS);
    }
    const recoveries = pod.agent.logged('SERVICE_READY').length;
    pod.status = 200;
    serveFrom(pods);
    const read = () => pod.agent.logged('SERVICE_READY').length;
    await eventually({ what: 'the pod has recovered', read, until: (count) => count > recoveries });
  }
}

/**
 * A bad pod that cannot call its sibling asks through the record, again and again. So the readers keep testing the URL.
 */
async function doubtBehindFirewalls({ primary: { pods, hosts }, serveFrom, firewalled }: Stage): Promise<void> {
  const read = () =>
    firewalled.map(({ inside }) => Number(/packets (\d+)/.exec(run([...inside, 'nft', 'list ruleset']))?.[1]));
  const before = read();
  serveFrom([pods[1]]);
  ip(['link set pods down'], hosts[0].namespace);
  pods[0].status = 503;
  await eventually({
    what: 'each firewall has stopped a request',
    deadlineMs: START_MS,
    read,
    until: (counts) => counts.every((count, index) => count > (before[index] ?? 0)),
  });
  await keepUp(WATCH_MS);
  pods[0].status = 200;
  ip(['link set pods up', 'address replace fd09::1/64 dev pods nodad'], hosts[0].namespace);
  serveFrom(pods);
}

async function losePackets({ lab: { network }, primary, standby, firewalled }: Stage): Promise<void> {
  const ports = `{ ${GOSSIP_PORT}, ${primary.gossipPort}, ${HTTPS_PORT} }`;
  const addresses = `{ ${[...standby.hosts, ...firewalled].map(({ management }) => management).join()} }`;
  const paths = ['saddr', 'daddr'].flatMap((end) =>
    ['sport', 'dport'].map((port) => `ip ${end} ${addresses} tcp ${port} ${ports}`),
  );
  network.drop(paths.map((path) => `${path} numgen random mod 100 < 20`));
  await keepUp(lasting({ ci: 30, full: 120 }));
  network.heal();
}

async function rollOut({ primary, replace }: Stage): Promise<void> {
  for (const index of [0, 1] as const) {
    await replace(index, PUBLIC_CHECK, '--label=release=new');
    await untilListed(primary.pods, BOTH_HEALTHY);
  }
  await keepUp(WATCH_MS);
}

/** The first case turns the public check on, and the last one replaces the pod of the last release. */
const CASES = {
  'setting the path in running pods': setPathInRunningPods,
  'pauses of 2 s': pause,
  'a health path that takes 3 s': slowDownHealthPath,
  'one bad pod': failEachPod,
  'readers behind firewalls': doubtBehindFirewalls,
  '20 % loss between the sites': losePackets,
  'a rollout': rollOut,
};

test.for(['today', lastRelease()])(
  'working primary: it stays first with the public check, beside pods of %s',
  async (build, context) => {
    const sites = await nginxSites(context, [], build);
    const { lab, standby } = sites;
    await standby.site.useBuild(build);
    await standby.replace(1);
    await standby.site.useBuild('today');
    // A firewall before a URL that the cluster has seen working would count as a fault.
    standby.site.dropSecret();
    const firewalled = [lab.host(4), lab.host(5)];
    const readers: SitePod[] = [];
    for (const [index, host] of firewalled.entries()) {
      const rule = `tcp dport ${HTTPS_PORT} counter ${index === 0 ? 'drop' : 'reject with tcp reset'}`;
      run([...host.inside, 'nft', `table ip firewall { chain out { type filter hook output priority 0; ${rule}; }; }`]);
      readers.push(await standby.site.start(host, standby.key, standby.flags, 200));
    }
    standby.routeTo([...standby.hosts, ...firewalled]);
    readers.push(...standby.pods);
    await untilListed(readers, BOTH_HEALTHY);
    // A pod that has only just heard of the primary does not yet trust a READY that is in question.
    await Promise.all(readers.map(async ({ agent }) => agent.handshakes(8)));

    const stage: Stage = { ...sites, firewalled, upgraded: build === 'today' ? [0, 1] : [0] };
    const moves: string[] = [];
    for (const [name, play] of Object.entries(CASES)) {
      const played = play(stage).then(async () => keepUp(AFTERMATH_MS));
      const seen = await Promise.all(readers.map(async (pod) => listsDuring(pod, played)));
      for (const [reader, lists] of seen.entries())
        if (!lists.every((list) => list.startsWith('primary')))
          moves.push(`${name}, reader ${reader}: ${lists.join(' → ')}`);
    }
    expect(moves).toEqual([]);
  },
);

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { START_MS } from '../../helpers/general/patience.ts';
import { runMuster } from '../../helpers/general/program.ts';
import { Balancer } from '../../helpers/transport/balancer.ts';
import { DnsServer } from './dns.ts';
import { type Lab, type Lifetime, labOf } from './lab.ts';
import type { Host } from './network.ts';
import { PUBLIC_PATH, startNginx } from './nginx-ingress.ts';
import { type SitePod, stopPods } from './site.ts';
import { BOTH_HEALTHY, untilListed } from './site-reader.ts';
import { startMember } from './two-sites.ts';

export const PUBLIC_CHECK = `--service-public-check=${PUBLIC_PATH}`;

/** A lab of at least seven hosts with a name server, which leads every name to host 6. */
export async function labWithNames(context: Lifetime, hostCount = 7) {
  const lab = labOf(context, hostCount);
  const { agents, network } = lab;
  const dns = await DnsServer.listen(network.observer);
  context.onTestFinished(() => dns.close());
  dns.answer = [lab.host(6).management];
  const resolver = join(await agents.directory(), 'resolv.conf');
  writeFileSync(resolver, `nameserver ${network.observer}\n`);
  const inside = ['sh', '-ec', 'mount --bind "$0" /etc/resolv.conf; exec "$@"', resolver];
  return { lab, dns, inside };
}

type FrontedOptions = Parameters<typeof startMember>[2] & {
  readonly ingressHost: Host;
  readonly rootStatus?: number | undefined;
};

/** A member whose URL has a name, and leads through nginx to the servers of its pods. */
export async function startBehindNginx(lab: Lab, context: Lifetime, options: FrontedOptions) {
  const name = `${options.id}.shop.test`;
  const service = new Balancer();
  context.onTestFinished(() => service.close());
  const upstream = await service.listen(lab.network.observer);
  const { ingressHost, rootStatus } = options;
  const nginx = await startNginx(lab, context, { host: ingressHost, name, upstream, rootStatus });
  /** Sets the endpoints of the Service behind nginx, as readiness probes would. */
  const serveFrom = (pods: readonly SitePod[]): void => {
    service.backends.clear();
    for (const { server } of pods) service.backends.add(server);
  };
  const flags = [`--service-url=https://${name}`, ...options.flags];
  const member = await startMember(lab, context, { ...options, flags });
  serveFrom(member.pods);

  /** Replaces a pod by one of this build, whose server is in the same state. */
  const replaceBy = async (build: string, index: 0 | 1, ...changes: readonly string[]): Promise<void> => {
    const { site, hosts, pods, key, routeTo } = member;
    await site.useBuild(build);
    routeTo(hosts.toSpliced(index, 1));
    serveFrom(pods.toSpliced(index, 1));
    await stopPods([pods[index]], 'SIGTERM');
    pods[index] = await site.start(hosts[index], key, [...member.flags, ...changes], pods[index].status);
    routeTo(hosts);
    serveFrom(pods);
  };
  const replace = async (index: 0 | 1, ...changes: readonly string[]) => replaceBy('today', index, ...changes);
  return { ...member, name, ingressHost, nginx, serveFrom, replace, replaceBy };
}

export type NginxSite = Awaited<ReturnType<typeof startBehindNginx>>;

/**
 * What `muster doctor` prints in a member's first pod, as one line.
 *
 * @param inside starts a command with the lab's name server
 */
export async function doctorAt(
  { pods, hosts }: NginxSite,
  inside: readonly string[],
  variables: Readonly<Record<string, string>> = {},
): Promise<string> {
  const env = { MUSTER_HTTP: `http://${pods[0].agent.http}`, ...variables };
  const { stdout } = await runMuster(['doctor'], { env, inside: [...hosts[0].inside, ...inside] });
  return stdout.replaceAll(/\s+/g, ' ');
}

async function startPrimary(
  { lab, inside }: Awaited<ReturnType<typeof labWithNames>>,
  context: Lifetime,
  flags: readonly string[],
  build: string,
  rootStatus?: number,
) {
  const hosts = [lab.host(0), lab.host(1)] as const;
  const options = { id: 'primary', hosts, ingressHost: lab.host(6), build, flags, inside, rootStatus };
  const primary = await startBehindNginx(lab, context, options);
  await untilListed(primary.pods, 'primary');
  return primary;
}

/**
 * Like `twoSites`, but the primary's URL has a name, and leads through nginx to the servers of its pods. The hosts 4
 * and 5 are free.
 *
 * @param flags of the primary
 */
export async function nginxSites(context: Lifetime, flags: readonly string[]) {
  const named = await labWithNames(context);
  const { lab, dns, inside } = named;
  const primary = await startPrimary(named, context, flags, 'today');
  const standby = await startMember(lab, context, {
    id: 'standby',
    hosts: [lab.host(2), lab.host(3)],
    build: 'today',
    flags: [`--join=${primary.address}`],
    inside,
  });
  await untilListed([...primary.pods, ...standby.pods], BOTH_HEALTHY);
  const { nginx, serveFrom, replace } = primary;
  return { lab, primary, standby, nginx, dns, inside, serveFrom, replace };
}

export type NginxSites = Awaited<ReturnType<typeof nginxSites>>;

interface BothOptions {
  /** The flags of each member. Default: the public check. */
  readonly primary?: readonly string[];
  readonly standby?: readonly string[];
  /** The usual status of the primary's root. */
  readonly rootStatus?: number;
  /** Default: 7. The hosts from 7 on are free, and so is host 4. */
  readonly hostCount?: number;
  /** Of both members. Default: `today`. */
  readonly build?: string;
  /** Runs before any pod starts. */
  readonly prepare?: (lab: Lab, dns: DnsServer) => void;
}

/** The options for two sites without a public check, or any other setting that is optional. */
export const DEFAULT_SETTINGS: BothOptions = { primary: [], standby: [] };

/** Like {@link nginxSites}, but the standby has an nginx too. `inside` starts a command with the lab's name server. */
export async function bothBehindNginx(context: Lifetime, options: BothOptions = {}) {
  const named = await labWithNames(context, options.hostCount);
  const { lab, dns, inside } = named;
  dns.names.set('standby.shop.test', lab.host(5).management);
  const { primary: flags = [PUBLIC_CHECK], rootStatus, build = 'today' } = options;
  options.prepare?.(lab, dns);
  const primary = await startPrimary(named, context, flags, build, rootStatus);
  const standby = await startBehindNginx(lab, context, {
    id: 'standby',
    hosts: [lab.host(2), lab.host(3)],
    ingressHost: lab.host(5),
    build,
    flags: [`--join=${primary.address}`, ...(options.standby ?? [PUBLIC_CHECK])],
    inside,
  });
  await untilListed([...primary.pods, ...standby.pods], BOTH_HEALTHY);
  return { ...named, primary, standby };
}

export type BothBehindNginx = Awaited<ReturnType<typeof bothBehindNginx>>;

/** What the standby lists while all three sites of {@link threeBehindNginx} work. */
export const ALL_HEALTHY = 'primary, standby, third';

/**
 * Like {@link bothBehindNginx}, with one more site, `third`. Nobody reads its list of services.
 *
 * @param flags of the third site, in addition to the public check
 */
export async function threeBehindNginx(context: Lifetime, flags: readonly string[] = []) {
  const sites = await bothBehindNginx(context, { hostCount: 9 });
  const { lab, dns, inside, primary, standby } = sites;
  dns.names.set('third.shop.test', lab.host(4).management);
  const third = await startBehindNginx(lab, context, {
    id: 'third',
    hosts: [lab.host(7), lab.host(8)],
    ingressHost: lab.host(4),
    build: 'today',
    flags: [`--join=${primary.address}`, PUBLIC_CHECK, ...flags],
    inside,
  });
  for (const { agent } of [...primary.pods, ...standby.pods, ...third.pods])
    await agent.waitFor(
      (members) => members.filter(({ peerState }) => peerState === 'HEALTHY').length === 3,
      START_MS,
      'all three members are healthy',
    );
  return { ...sites, third };
}

export type ThreeBehindNginx = Awaited<ReturnType<typeof threeBehindNginx>>;

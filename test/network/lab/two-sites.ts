import { once } from 'node:events';
import { createServer } from 'node:https';
import type { AddressInfo, Socket } from 'node:net';
import { makeNodeCertificate, selfSigned } from '../../helpers/platform/certificates.ts';
import { programOf } from '../../helpers/released/release.ts';
import { Balancer } from '../../helpers/transport/balancer.ts';
import { run } from './command.ts';
import { type Lab, type Lifetime, labOf } from './lab.ts';
import { GOSSIP_PORT, type Host } from './network.ts';
import { Site, stopPods } from './site.ts';
import { BOTH_HEALTHY, untilListed } from './site-reader.ts';
import { serveStateSecret } from './state-secret.ts';

/** These labels make a record as large as the certificate of an RSA cluster CA does. */
export const LARGE_LABELS = Array.from({ length: 16 }, (_, index) => `--label=filler-${index}=${'x'.repeat(60)}`);

/** Drops all packets between the hosts and these ports of balancers or ingresses. It replaces their previous block. */
export function blockPorts(hosts: readonly Host[], ports: readonly number[]): void {
  const drop = (field: string): string => ports.map((port) => `tcp ${field} ${port} drop;`).join(' ');
  const table = `table ip block {
    chain in { type filter hook input priority 0; ${drop('sport')} }
    chain out { type filter hook output priority 0; ${drop('dport')} }
  }`;
  for (const { inside } of hosts)
    run([...inside, 'nft', '-f', '-'], `table ip block\ndelete table ip block\n${table}\n`);
}

/** The server at a service's URL. No agent trusts its certificate, and its responses fill a packet. */
async function startIngress({ network }: Lab, context: Lifetime) {
  const ingress = {
    status: 200,
    methods: new Set<string | undefined>(),
    clients: new Set<string | undefined>(),
  };
  const server = createServer(await selfSigned('ingress'), ({ method }, response) => {
    ingress.methods.add(method);
    response.writeHead(ingress.status, { padding: 'x'.repeat(1_500) }).end();
  });
  server.on('connection', ({ remoteAddress }: Socket) => {
    ingress.clients.add(remoteAddress);
  });
  await once(server.listen(0, network.observer), 'listening');
  context.onTestFinished(() => server.close().closeAllConnections());
  return Object.assign(ingress, { port: (server.address() as AddressInfo).port });
}

interface MemberOptions {
  readonly id: string;
  readonly hosts: readonly [Host, Host];
  readonly build: string;
  readonly flags: readonly string[];
  /** A command that starts each agent within its pod. */
  readonly inside?: readonly string[];
}

/** Two signed replicas with a balancer, an ingress and a state Secret. */
export async function startMember(lab: Lab, context: Lifetime, options: MemberOptions) {
  const { id, hosts, build, flags: more } = options;
  // Linux may divide CPU time by session. So each pod gets its own share, as in Kubernetes, and none starves the
  // servers in this process.
  const inside = ['setsid', ...(options.inside ?? [])];
  const { agents, network } = lab;
  const secret = await serveStateSecret(lab, context);
  const site = new Site(lab, hosts, id, { ...(await programOf(build)), inside, env: secret.env });
  const key = await makeNodeCertificate(agents.mesh, id, await agents.ca);
  const ingress = await startIngress(lab, context);
  const balancer = new Balancer();
  context.onTestFinished(() => balancer.close());
  const address = await balancer.listen(network.observer);
  const routeTo = (backends: readonly Host[]): void => {
    balancer.backends.clear();
    for (const { management } of backends) balancer.backends.add({ host: management, port: GOSSIP_PORT });
  };
  routeTo(hosts);
  const url = `https://${network.observer}:${ingress.port}`;
  const flags = [`--gossip-advertise=${address}`, `--service-url=${url}`, `--label=role=${id}`, ...more];
  const pods = await site.startBoth(key, flags, 200);
  /** Replaces one pod, while the balancer leads to the other. */
  const replace = async (index: 0 | 1, ...changes: readonly string[]): Promise<void> => {
    routeTo(hosts.toSpliced(index, 1));
    await stopPods([pods[index]], 'SIGTERM');
    pods[index] = await site.start(hosts[index], key, [...flags, ...changes], 200);
    routeTo(hosts);
  };
  return {
    site,
    hosts,
    key,
    flags,
    pods,
    ingress,
    secret,
    address,
    gossipPort: Number(address.split(':')[1]),
    routeTo,
    replace,
  };
}

/**
 * A healthy mesh of a primary and a standby. The hosts from 4 to 6 are free. Its servers run in this process, which
 * stalls while it builds a lab, so the tests of a file must not run concurrently.
 *
 * @param build of the primary
 * @param flags of the standby
 */
export async function twoSites(context: Lifetime, build = 'today', flags: readonly string[] = []) {
  const lab = labOf(context, 7);
  const primary = await startMember(lab, context, {
    id: 'primary',
    hosts: [lab.host(0), lab.host(1)],
    build,
    flags: [],
  });
  await untilListed(primary.pods, 'primary');
  const standby = await startMember(lab, context, {
    id: 'standby',
    hosts: [lab.host(2), lab.host(3)],
    build: 'today',
    flags: [`--join=${primary.address}`, ...flags],
  });
  await untilListed([...primary.pods, ...standby.pods], BOTH_HEALTHY);
  const cutGossip = (): void => {
    blockPorts(standby.hosts, [primary.gossipPort]);
    blockPorts(primary.hosts, [standby.gossipPort]);
  };
  const partition = (): void => {
    blockPorts(lab.hosts.slice(2), [primary.gossipPort, primary.ingress.port]);
    blockPorts(primary.hosts, [standby.gossipPort, standby.ingress.port]);
  };
  /** The partition comes first, so that the end of the pods resets no connection. */
  const losePrimary = async (): Promise<void> => {
    partition();
    await stopPods(primary.pods, 'SIGKILL');
  };
  return { lab, primary, standby, cutGossip, partition, losePrimary, heal: () => blockPorts(lab.hosts, []) };
}

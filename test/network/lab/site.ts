import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { SETTLE_MS } from '../../../src/checks/pod/siblings.ts';
import { callSibling } from '../../../src/transport/alpn/sibling.ts';
import { eventually } from '../../helpers/general/eventually.ts';
import type { ProgramOptions } from '../../helpers/general/program.ts';
import { SETTLED_MS } from '../../helpers/gossip/replicas.ts';
import { AgentProcess } from '../../helpers/node/agent-process.ts';
import type { Issued } from '../../helpers/platform/certificates.ts';
import { programOf } from '../../helpers/released/release.ts';
import { openMeshTls } from '../../helpers/transport/mesh-tls.ts';
import { ip } from './command.ts';
import { HTTP_PORT, type Lab } from './lab.ts';
import { GOSSIP_PORT, type Host } from './network.ts';

export interface SitePod {
  readonly agent: AgentProcess;
  readonly recording: string;
  /** With what its server responds. */
  status: number;
  /** How many checks its server has received. */
  checks: number;
  /** Its server responds to nothing before this monotonic time. */
  pausedUntil: number;
  readonly server: { readonly host: string; readonly port: number };
  useKey(key: Issued): void;
}

/**
 * A cluster of two pods of one member. They have a network of their own, with the same IPv6 addresses in every site.
 */
export class Site {
  readonly hosts: readonly [Host, Host];
  readonly #lab: Lab;
  readonly #id: string;
  #program: ProgramOptions;

  constructor(lab: Lab, hosts: readonly [Host, Host], id = 'app', program: ProgramOptions = {}) {
    this.#lab = lab;
    this.hosts = hosts;
    this.#id = id;
    this.#program = program;
    ip([`link add name pods netns ${hosts[0].namespace} type veth peer name pods netns ${hosts[1].namespace}`]);
    for (const [index, { namespace }] of hosts.entries())
      ip([`address add fd09::${index + 1}/64 dev pods nodad`, 'link set pods up'], namespace);
  }

  /** Pods that start from now on run this release, or `today`. */
  async useBuild(build: string): Promise<void> {
    const { program: _, ...others } = this.#program;
    this.#program = { ...others, ...(await programOf(build)) };
  }

  /** Pods that start from now on have no state Secret, so they know of a URL only what they see themselves. */
  dropSecret(): void {
    this.#program = { ...this.#program, env: {} };
  }

  /** Pods that start from now on have these environment variables too. */
  addVariables(env: Readonly<Record<string, string>>): void {
    this.#program = { ...this.#program, env: { ...this.#program.env, ...env } };
  }

  async startBoth(key: Issued, flags: readonly string[], status: number): Promise<[SitePod, SitePod]> {
    return Promise.all([this.start(this.hosts[0], key, flags, status), this.start(this.hosts[1], key, flags, status)]);
  }

  /** Starts a pod with an empty disk. */
  async start(host: Host, key: Issued, flags: readonly string[], status: number): Promise<SitePod> {
    const { agents, network } = this.#lab;
    const folder = await agents.directory();
    const [own, ca, hosts, recording] = [
      join(folder, 'own'),
      join(folder, 'ca'),
      join(folder, 'hosts'),
      join(folder, 'recording'),
    ];
    const useKey = (next: Issued): void => writeFileSync(own, `${next.cert}\n${next.key}`);
    const pod: Omit<SitePod, 'agent' | 'server'> = {
      recording,
      status,
      checks: 0,
      pausedUntil: 0,
      useKey,
    };
    pod.useKey(key);
    writeFileSync(ca, (await agents.ca).cert);
    writeFileSync(hosts, 'fd09::1 pods\nfd09::2 pods\n');
    const server = createServer(({ url }, response) => {
      // Users and other clusters request the root, which is no check. It tells them which site they have reached.
      const isCheck = url !== '/';
      if (isCheck) pod.checks += 1;
      const waitMs = Math.max(0, pod.pausedUntil - performance.now());
      setTimeout(() => response.writeHead(pod.status).end(isCheck ? '' : this.#id), waitMs).unref();
    }).unref();
    await once(server.listen(0, network.observer), 'listening');
    const { port } = server.address() as AddressInfo;
    const agent = new AgentProcess(
      this.#id,
      [
        [`--mesh=${agents.mesh}`, `--http-bind=${host.management}:${HTTP_PORT}`, '--http-insecure'],
        ['--replicated', '--siblings=pods', `--gossip-bind=[::]:${GOSSIP_PORT}`, `--record=${recording}`],
        [`--gossip-tls-cert=${own}`, `--gossip-tls-key=${own}`, `--gossip-tls-ca=${ca}`],
        [`--service-check-url=http://${network.observer}:${port}/healthz`, ...flags],
      ].flat(),
      {
        ...this.#program,
        env: { MUSTER_HTTP_RATE: '1000000', RESOLV_MULTI: 'on', ...this.#program.env },
        // `ip netns exec` gives each command a mount namespace of its own.
        inside: [
          ...host.inside,
          'sh',
          '-ec',
          'mount --bind "$0" /etc/hosts; exec "$@"',
          hosts,
          ...(this.#program.inside ?? []),
        ],
      },
    );
    void agent.exited.then(() => server.close());
    return Object.assign(pod, { agent: await agents.add(agent).ready(), server: { host: network.observer, port } });
  }

  /** Asks the pods as `muster doctor` does, so that they do not remember the caller as a sibling. */
  async untilSettled(key: Issued): Promise<void> {
    const { mesh, ca } = this.#lab.agents;
    const tls = await openMeshTls({ id: this.#id, mesh, credentials: key, ca: await ca });
    try {
      for (const { management: host } of this.hosts) {
        await eventually({
          what: `the pod at ${host} is settled`,
          deadlineMs: SETTLE_MS + SETTLED_MS,
          read: async () => callSibling({ host, port: GOSSIP_PORT }, { ask: 'service' }, { tls }),
          until: (response) => response.ok && response.value.isSettled,
        });
      }
    } finally {
      tls.close();
    }
  }
}

export async function untilLogged(pods: readonly SitePod[], code: string): Promise<void> {
  const read = () => pods.every(({ agent }) => agent.logged(code).length > 0);
  await eventually({ what: code, deadlineMs: SETTLED_MS, read, until: Boolean });
}

export async function stopPods(pods: readonly SitePod[], signal: NodeJS.Signals): Promise<void> {
  for (const { agent } of pods) agent.kill(signal);
  await Promise.all(pods.map(async ({ agent }) => agent.exited));
}

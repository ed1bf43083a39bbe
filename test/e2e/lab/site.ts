import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import type { AgentProcess } from '../../helpers/agent-process.ts';
import type { Issued } from '../../helpers/certificates.ts';
import { ip } from './command.ts';
import type { Lab } from './lab.ts';
import { GOSSIP_PORT, type Host } from './network.ts';

export interface SitePod {
  readonly agent: AgentProcess;
  readonly recording: string;
  /** With what its server responds. */
  status: number;
  useKey(key: Issued): void;
}

/** A cluster of two pods of the member `app`. They have a network of their own, with the same IPv6 addresses in every site. */
export class Site {
  readonly hosts: readonly [Host, Host];
  readonly #lab: Lab;

  constructor(lab: Lab, hosts: readonly [Host, Host]) {
    this.#lab = lab;
    this.hosts = hosts;
    ip([`link add name pods netns ${hosts[0].namespace} type veth peer name pods netns ${hosts[1].namespace}`]);
    for (const [index, { namespace }] of hosts.entries())
      ip([`address add fd09::${index + 1}/64 dev pods nodad`, 'link set pods up'], namespace);
  }

  async startBoth(key: Issued, flags: readonly string[], status: number): Promise<readonly [SitePod, SitePod]> {
    return Promise.all([
      this.#start(this.hosts[0], key, flags, status),
      this.#start(this.hosts[1], key, flags, status),
    ]);
  }

  async #start(host: Host, key: Issued, flags: readonly string[], status: number): Promise<SitePod> {
    const { agents, network } = this.#lab;
    const folder = await agents.directory();
    const [own, ca, hosts, recording] = [
      join(folder, 'own'),
      join(folder, 'ca'),
      join(folder, 'hosts'),
      join(folder, 'recording'),
    ];
    const pod = { recording, status, useKey: (next: Issued) => writeFileSync(own, `${next.cert}\n${next.key}`) };
    pod.useKey(key);
    writeFileSync(ca, (await agents.ca).cert);
    writeFileSync(hosts, 'fd09::1 pods\nfd09::2 pods\n');
    const server = createServer((_, response) => response.writeHead(pod.status).end()).unref();
    await once(server.listen(0, network.observer), 'listening');
    const agent = await this.#lab.startUnwatched(
      { ...host, name: 'app' },
      [
        ['--replicated', '--siblings=pods', `--gossip-bind=[::]:${GOSSIP_PORT}`, `--record=${recording}`],
        [`--gossip-tls-cert=${own}`, `--gossip-tls-key=${own}`, `--gossip-tls-ca=${ca}`],
        [`--service-check-url=http://${network.observer}:${(server.address() as AddressInfo).port}/`, ...flags],
      ].flat(),
      // `ip netns exec` gives each command a mount namespace of its own.
      ['sh', '-ec', 'mount --bind "$0" /etc/hosts; RESOLV_MULTI=on exec "$@"', hosts],
    );
    void agent.exited.then(() => server.close());
    return Object.assign(pod, { agent });
  }
}

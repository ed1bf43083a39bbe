import { type ChildProcess, spawn } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { once } from 'node:events';
import { join } from 'node:path';
import { HANG_MS } from '../../helpers/general/patience.ts';
import { ip, run } from './command.ts';
import { namespaceName } from './namespaces.ts';

/** The number of management nets, one for each network, in 198.18.0.0/15, which RFC 2544 reserves for tests. */
const MANAGEMENT_NETS = 512;
/** All networks use the same, because they are isolated from each other. */
const DATA_NET = '10.77.0';
/** Behind the router. Other hosts have no route to it. */
const PRIVATE_NET = '192.168.77';
export const GOSSIP_PORT = 7946;
/** The first address of a host. This process has a lower one. */
const FIRST_HOST = 11;

/** A machine: a network namespace with an interface for gossip (`data`) and one for HTTP (`management`). */
export interface Host {
  readonly name: string;
  readonly namespace: string;
  /** Its address for gossip, without the port. */
  readonly address: string;
  readonly gossip: string;
  /** Its address for HTTP, without the port. */
  readonly management: string;
  /** The command that runs a program on it. */
  readonly inside: readonly ['ip', 'netns', 'exec', string];
}

/**
 * Hosts in network namespaces of their own, connected by a bridge. Faults are on the bridge, so that packets are lost
 * without an error, as in a real network. A second bridge without faults connects the hosts with this process, so that
 * it can always read the memberlists.
 */
export class Network {
  readonly hosts: readonly Host[];
  /** Hosts on a bridge of their own, which only the last of {@link hosts}, their router, connects to the others. */
  readonly privateHosts: readonly Host[];
  /** The address of the router on that bridge. */
  readonly gateway = `${PRIVATE_NET}.1`;
  /** This process as the hosts see it, on the management side. */
  readonly observer: string;
  readonly #link: string;
  readonly #bridge: string;
  readonly #namespaces: string[] = [];
  readonly #cut = new Set<string>();
  readonly #wires: ChildProcess[] = [];
  #lossPercent = 0;
  #dropped: readonly string[] = [];
  #zone = 1;

  /** @throws {Error} like `ip`, after everything that was created is removed */
  constructor(hostCount: number, privateCount = 0) {
    const { net, link } = takeManagementNet();
    this.observer = `${net}.1`;
    this.#bridge = namespaceName(`${link}-bridge`);
    this.#link = link;
    const hostAt = (name: string, dataNet: string, index: number): Host => {
      const namespace = namespaceName(`${link}-${name}`);
      const address = `${dataNet}.${FIRST_HOST + index}`;
      const management = `${net}.${FIRST_HOST + index}`;
      const inside = ['ip', 'netns', 'exec', namespace] as const;
      return { name, namespace, address, management, gossip: `${address}:${GOSSIP_PORT}`, inside };
    };
    this.hosts = Array.from({ length: hostCount }, (_, index) => hostAt(`h${index}`, DATA_NET, index));
    this.privateHosts = Array.from({ length: privateCount }, (_, index) =>
      hostAt(`p${index}`, PRIVATE_NET, hostCount + index),
    );
    try {
      this.#build();
    } catch (error) {
      this.remove();
      throw error;
    }
  }

  /** @throws {Error} when the network has no hosts */
  get router(): Host {
    const router = this.hosts.at(-1);
    if (router === undefined) throw new Error('the network has no hosts');
    return router;
  }

  /** Drops all packets from some hosts to others, in one direction. */
  cutOneWay(from: readonly Host[], to: readonly Host[]): void {
    for (const source of from) for (const target of to) this.#cut.add(`${source.address} . ${target.address}`);
    this.#filter();
  }

  /** Drops all packets between two groups of hosts, in both directions. */
  cut(some: readonly Host[], others: readonly Host[]): void {
    this.cutOneWay(some, others);
    this.cutOneWay(others, some);
  }

  /** Drops this percentage of packets between all hosts, at random. */
  lose(percent: number): void {
    this.#lossPercent = percent;
    this.#filter();
  }

  /**
   * Drops the packets that match any of these expressions of nftables, also on their way to a server in this process.
   */
  drop(matches: readonly string[]): void {
    this.#dropped = matches.map((match) => `${match} drop`);
    this.#filter();
  }

  /** Ends all cuts and packet loss. */
  heal(): void {
    this.#cut.clear();
    this.#dropped = [];
    this.#lossPercent = 0;
    this.#filter();
  }

  /**
   * Puts each host behind a NAT of the kernel, which forgets idle connections. It has no effect on those that are open
   * already.
   *
   * @param verdict what the packets of a forgotten connection get
   */
  addNat(idleSeconds: number, verdict: 'drop' | 'reject with tcp reset', hosts: readonly Host[] = this.hosts): void {
    const rules = `table ip gateway {
      chain out { type nat hook postrouting priority 100; oifname data meta l4proto tcp masquerade random; }
      chain in { type filter hook input priority 0; iifname data meta l4proto tcp ct state invalid ${verdict}; }
    }\n`;
    for (const { inside } of hosts) {
      run([...inside, 'nft', '-f', '-'], rules);
      // Without `tcp_loose=0`, the kernel takes up a connection in its middle.
      for (const [name, value] of Object.entries({ tcp_timeout_established: idleSeconds, tcp_loose: 0 })) {
        run([...inside, 'tee', `/proc/sys/net/netfilter/nf_conntrack_${name}`], String(value));
      }
    }
  }

  /**
   * Lets the private hosts dial out through the router, all with its address. It silently drops all that does not
   * belong to such a connection, and forgets idle ones.
   */
  routeWithNat(idleSeconds: number): void {
    const { router } = this;
    this.addNat(idleSeconds, 'drop', [router]);
    this.#filterRouted();
    run([...router.inside, 'tee', '/proc/sys/net/ipv4/ip_forward'], '1');
    for (const { namespace } of this.privateHosts) ip([`route add default via ${this.gateway}`], namespace);
  }

  /** Like a restart of the router: its open connections are lost without a reset. */
  forgetMappings(): void {
    // Only the tool conntrack could delete the entries. A new zone has none.
    this.#zone += 1;
    this.#filterRouted();
  }

  /** Limits what the router sends to the other hosts, with a queue of 100 ms. */
  shapeUplink(megabitsPerSecond: number): void {
    const bucket = ['rate', `${megabitsPerSecond}mbit`, 'burst', '16kb', 'latency', '100ms'];
    run([...this.router.inside, 'tc', 'qdisc', 'add', 'dev', 'data', 'root', 'tbf', ...bucket]);
  }

  /** How often a packet had to wait for the limit of {@link shapeUplink}. */
  get uplinkWaits(): number {
    const statistics = run([...this.router.inside, 'tc', '-s', 'qdisc', 'show', 'dev', 'data']);
    return Number(/overlimits (\d+)/.exec(statistics)?.[1]);
  }

  /**
   * Puts one of {@link hosts} behind a wire that delays all its packets, or drops the large ones without an ICMP error.
   */
  async rewire({ name }: Host, { roundTripMs = 0, maxPacketBytes = 1_500 }): Promise<void> {
    const [near, far, bridge] = [`near-${name}`, `far-${name}`, `wire-${name}`];
    const wire = [
      join(import.meta.dirname, 'slow-wire.pl'),
      near,
      far,
      String(roundTripMs / 2),
      String(maxPacketBytes),
    ];
    const child = spawn('ip', ['netns', 'exec', this.#bridge, 'perl', ...wire], { stdio: ['pipe', 'pipe', 'inherit'] });
    this.#wires.push(child);
    await once(child.stdout, 'data', { signal: AbortSignal.timeout(HANG_MS) });
    ip(
      [
        `link add ${bridge} type bridge`,
        `link set ${bridge} up`,
        `link set d-${name} master ${bridge}`,
        `link set ${far} master ${bridge} up`,
        `link set ${near} master data up`,
      ],
      this.#bridge,
    );
  }

  /** Turns a host's interface for gossip off or on. */
  setInterface(host: Host, state: 'up' | 'down'): void {
    run([...host.inside, 'ip', 'link', 'set', 'data', state]);
  }

  /**
   * While it refuses, the gossip port of a host resets new and open connections. Those that the host dials are not
   * affected.
   */
  setGossipPort(host: Host, state: 'refusing' | 'open'): void {
    const rule = state === 'open' ? '' : `tcp dport ${GOSSIP_PORT} reject with tcp reset;`;
    const table = `table ip port { chain in { type filter hook input priority 0; ${rule} }\n}`;
    run([...host.inside, 'nft', '-f', '-'], `table ip port\ndelete table ip port\n${table}\n`);
  }

  /** Removes the network. Programs that still run in it keep their namespace until they end. */
  remove(): void {
    for (const wire of this.#wires.splice(0)) wire.kill();
    ip([`link delete ${this.#link}`]);
    for (const name of this.#namespaces.splice(0)) run(['ip', 'netns', 'delete', name]);
  }

  #build(): void {
    const link = this.#link;
    this.#addNamespace(this.#bridge);
    const all = [...this.hosts, ...this.privateHosts];
    for (const { namespace } of all) this.#addNamespace(namespace);
    ip([
      `link set ${link}p name observer netns ${this.#bridge}`,
      // Routes instead of addresses: when an address of this machine comes or goes, the Chromium of another test fails
      // with ERR_NETWORK_CHANGED.
      `link set ${link} addrgenmode none`,
      `link set ${link} up`,
      `route add local ${this.observer} dev ${link}`,
      `route add ${this.observer.replace(/1$/, '0')}/24 dev ${link} src ${this.observer}`,
      ...all.flatMap(({ name, namespace }) => [
        `link add name data netns ${namespace} type veth peer name d-${name} netns ${this.#bridge}`,
        `link add name management netns ${namespace} type veth peer name m-${name} netns ${this.#bridge}`,
      ]),
    ]);
    ip(
      [
        ...['data', 'private', 'management'].flatMap((bridge) => [
          `link add ${bridge} type bridge`,
          `link set ${bridge} up`,
        ]),
        'link set observer master management up',
        ...all.flatMap((host) => [
          `link set d-${host.name} master ${this.hosts.includes(host) ? 'data' : 'private'} up`,
          `link set m-${host.name} master management up`,
        ]),
      ],
      this.#bridge,
    );
    for (const { address, management, namespace } of all) {
      ip(
        [
          'link set lo up',
          `address add ${address}/24 dev data`,
          'link set data up',
          `address add ${management}/24 dev management`,
          'link set management up',
        ],
        namespace,
      );
    }
    if (this.privateHosts.length > 0) this.#connectRouter();
    this.#filter();
  }

  #connectRouter(): void {
    const { namespace } = this.router;
    ip([`link add name private netns ${namespace} type veth peer name router netns ${this.#bridge}`]);
    ip(['link set router master private up'], this.#bridge);
    ip([`address add ${this.gateway}/24 dev private`, 'link set private up'], namespace);
    // A new namespace may inherit the value of the machine.
    run([...this.router.inside, 'tee', '/proc/sys/net/ipv4/ip_forward'], '0');
  }

  #filterRouted(): void {
    const rules = `table ip router {
      chain zone { type filter hook prerouting priority raw; ct zone set ${this.#zone}; }
      chain routed {
        type filter hook forward priority 0; policy drop;
        ct state established accept; iifname private oifname data ct state new accept;
      }
    }\n`;
    run([...this.router.inside, 'nft', '-f', '-'], `table ip router\ndelete table ip router\n${rules}`);
  }

  #addNamespace(name: string): void {
    run(['ip', 'netns', 'add', name]);
    this.#namespaces.push(name);
  }

  /** Replaces the previous faults by the current ones, atomically. */
  #filter(): void {
    const cut = this.#cut.size === 0 ? [] : [`ip saddr . ip daddr { ${[...this.#cut].join(', ')} } drop`];
    const loss =
      this.#lossPercent === 0 ? [] : [`ip saddr ${DATA_NET}.0/24 numgen random mod 100 < ${this.#lossPercent} drop`];
    const rules = ['type filter hook forward priority 0', ...cut, ...loss, ...this.#dropped].join(';\n');
    run(
      ['ip', 'netns', 'exec', this.#bridge, 'nft', '-f', '-'],
      `table bridge faults\ndelete table bridge faults\ntable bridge faults { chain forward {\n${rules};\n}\n}\n`,
    );
  }
}

/**
 * Finds an unused management net. The name of the link is unique on the machine, so two runs of the suite, or two
 * workers of one run, never get the same net.
 */
function takeManagementNet(): { readonly net: string; readonly link: string } {
  let problem: unknown;
  for (let tries = 0; tries < MANAGEMENT_NETS; tries += 1) {
    const index = randomInt(MANAGEMENT_NETS);
    const link = `muster${index}`;
    try {
      ip([`link add ${link} type veth peer name ${link}p`]);
      return { net: `198.${18 + Math.floor(index / 256)}.${index % 256}`, link };
    } catch (error) {
      problem = error;
    }
  }
  throw new Error('no net for management is free', { cause: problem });
}

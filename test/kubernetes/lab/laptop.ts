import { run } from '../../network/lab/command.ts';
import { sweepNamespaces } from '../../network/lab/namespaces.ts';
import { type Host, Network } from '../../network/lab/network.ts';
import { Relay } from '../../network/lab/relay.ts';

interface Provider {
  readonly port: number;
  readonly relay: Relay;
}

/** A machine in a network namespace of its own. It reaches only some ports of this one. */
export class Laptop {
  /** This machine as the laptop sees it. */
  readonly server: string;
  readonly #network: Network;
  readonly #host: Host;
  readonly #provider: Provider | undefined;

  private constructor(network: Network, host: Host, provider: Provider | undefined) {
    this.server = network.observer;
    this.#network = network;
    this.#host = host;
    this.#provider = provider;
  }

  /** @param provider URL of an identity provider on loopback, which the laptop always reaches at the same URL */
  static async start(provider?: string): Promise<Laptop> {
    sweepNamespaces();
    const network = new Network(1);
    const [host] = network.hosts;
    if (host === undefined) throw new Error('no host');
    if (provider === undefined) return new Laptop(network, host, undefined);
    const port = Number(new URL(provider).port);
    const relay = await Relay.listen(network.observer, { host: '127.0.0.1', port }, 0);
    // Otherwise the kernel drops packets from a loopback address.
    run([...host.inside, 'tee', '/proc/sys/net/ipv4/conf/all/route_localnet'], '1');
    return new Laptop(network, host, { port, relay });
  }

  /** Its own address. */
  get address(): string {
    return this.#host.management;
  }

  /** The command that runs a program on it. */
  get inside(): Host['inside'] {
    return this.#host.inside;
  }

  /** Drops all packets to other servers than these from now on. */
  reachOnly(...urls: readonly string[]): void {
    const provider = this.#provider;
    const hosts = [...(provider ? [provider.relay.address] : []), ...urls.map((url) => new URL(url).host)];
    const ports = hosts.map((host) => host.split(':')[1]);
    const rules = `
      table ip laptop
      delete table ip laptop
      table ip laptop {
        chain provider {
          type nat hook output priority -100;
          ${provider ? `ip daddr 127.0.0.1 tcp dport ${provider.port} dnat to ${provider.relay.address};` : ''}
        }
        chain source { type nat hook postrouting priority 100; oifname management masquerade; }
        chain reach {
          type filter hook output priority 0; policy drop;
          oifname lo accept;
          ct direction reply accept;
          ip daddr ${this.server} tcp dport { ${ports.join()} } accept;
        }
      }`;
    run([...this.inside, 'nft', '-f', '-'], rules);
  }

  remove(): void {
    this.#provider?.relay.close();
    this.#network.remove();
  }
}

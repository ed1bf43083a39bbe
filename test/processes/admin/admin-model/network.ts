import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import { type AddressInfo, connect } from 'node:net';
import { type Duplex, pipeline } from 'node:stream';

interface Link {
  readonly from: string;
  readonly to: string;
  readonly socket: Duplex;
}

/**
 * Carries the gossip and the links of outbound clusters, through one proxy for each. The administrators reach all
 * clusters, also during a partition.
 */
export class Network {
  readonly #idsByPort = new Map<number, string>();
  readonly #proxies: Server[] = [];
  readonly #links = new Set<Link>();
  #cutOff: string | undefined;

  get isWhole(): boolean {
    return this.#cutOff === undefined;
  }

  connects(one: string, other: string): boolean {
    return (one === this.#cutOff) === (other === this.#cutOff);
  }

  /** @returns the address of the cluster's proxy */
  async attach(from: string, ports: readonly number[]): Promise<string> {
    for (const port of ports) this.#idsByPort.set(port, from);
    const proxy = createServer().on('connect', ({ url = '' }, socket) => {
      socket.on('error', () => undefined);
      const port = Number(url.split(':')[1]);
      const to = this.#idsByPort.get(port);
      if (to === undefined || !this.connects(from, to)) socket.destroy();
      else this.#forward({ from, to, socket }, port);
    });
    this.#proxies.push(proxy);
    await once(proxy.listen(0, '127.0.0.1'), 'listening');
    return `127.0.0.1:${(proxy.address() as AddressInfo).port}`;
  }

  /** @param id undefined heals the partition */
  cutOff(id: string | undefined): void {
    this.#cutOff = id;
    for (const { from, to, socket } of this.#links) if (!this.connects(from, to)) socket.destroy();
  }

  close(): void {
    for (const { socket } of this.#links) socket.destroy();
    for (const proxy of this.#proxies) proxy.close();
  }

  #forward(link: Link, port: number): void {
    const peer = connect({ host: '127.0.0.1', port, noDelay: true }, () => {
      link.socket.write('HTTP/1.1 200 OK\r\n\r\n');
    });
    this.#links.add(link);
    pipeline(link.socket, peer, link.socket, () => this.#links.delete(link));
  }
}

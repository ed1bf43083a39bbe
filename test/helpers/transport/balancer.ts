import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';

/** A TCP load balancer, like a Kubernetes Service: each new connection goes to the next backend, and open ones stay. */
export class Balancer {
  /** A number is a port on loopback. */
  readonly backends = new Set<number | { readonly host: string; readonly port: number }>();
  readonly #server = createServer((socket) => this.#forward(socket));
  readonly #sockets = new Set<Socket>();
  #connections = 0;

  /** @returns its address */
  async listen(host = '127.0.0.1'): Promise<string> {
    await once(this.#server.listen(0, host), 'listening');
    return `${host}:${(this.#server.address() as AddressInfo).port}`;
  }

  close(): void {
    this.#server.close();
    for (const socket of this.#sockets) socket.destroy();
  }

  #forward(client: Socket): void {
    this.#connections += 1;
    const next = [...this.backends][this.#connections % this.backends.size];
    if (next === undefined) {
      client.resetAndDestroy();
      return;
    }
    const backend = connect(typeof next === 'number' ? { host: '127.0.0.1', port: next } : next);
    this.#pipe(client, backend);
    this.#pipe(backend, client);
  }

  #pipe(from: Socket, to: Socket): void {
    this.#sockets.add(from);
    from.setNoDelay().pipe(to);
    from.on('error', () => to.destroy());
    from.on('close', () => this.#sockets.delete(from));
  }
}

import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { unixMillis } from '../../../src/base/brands.ts';
import { FakeCluster } from '../../helpers/sign-in/fake-cluster.ts';

export const ENDLESS_PATH = '/endless';
const CHUNK = Buffer.alloc(64 * 1024);

/**
 * A stand-in for the API server of one cluster. It is ready, stores sessions, and sends {@link ENDLESS_PATH} as fast as
 * it is read.
 */
export class ApiServer {
  readonly #server: Server;

  private constructor(server: Server) {
    this.#server = server;
  }

  /** @param host an address of this process */
  static async listen(host: string): Promise<ApiServer> {
    const cluster = new FakeCluster();
    const server = createServer((request, response) => {
      if (request.url === '/readyz') response.end('ok');
      else if (request.url === ENDLESS_PATH) response.on('drain', () => response.write(CHUNK)).write(CHUNK);
      else {
        cluster.serverTime = unixMillis(Date.now());
        void cluster.serve(request, response);
      }
    });
    server.listen(0, host);
    await once(server, 'listening');
    return new ApiServer(server);
  }

  /** `host:port` */
  get address(): string {
    const { address, port } = this.#server.address() as AddressInfo;
    return `${address}:${port}`;
  }

  close(): void {
    this.#server.closeAllConnections();
    this.#server.close();
  }
}

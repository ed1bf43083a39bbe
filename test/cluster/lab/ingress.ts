import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer, type Server } from 'node:https';
import { join } from 'node:path';
import { addToDns, LAB, type Node } from './node.ts';
import type { Terminal } from './terminal.ts';

/** Plays the ingress of a server, on an address of the laptop. The CA of the node signs its certificate. */
export class Ingress {
  /** The status of every response. */
  status = 200;
  readonly #server: Server = createServer((_request, response) => response.writeHead(this.status).end());
  readonly #admin: Terminal;
  readonly #node: Node;

  constructor(admin: Terminal, node: Node) {
    this.#admin = admin;
    this.#node = node;
  }

  async start(name: string, address: string): Promise<void> {
    await this.#admin.run(`ip address replace ${address}/24 dev lan`);
    addToDns(name, address);
    await this.#useCertificateFor(name);
    await once(this.#server.listen(443, address), 'listening');
  }

  async #useCertificateFor(name: string): Promise<void> {
    const ca = join(LAB, 'nodes', this.#node.name, 'ca');
    await this.#admin.run(`
      openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout ingress.key -out ingress.crt \
        -subj /CN=ingress -CA ${ca}.crt -CAkey ${ca}.key -addext subjectAltName=DNS:${name}`);
    const [key, cert] = ['ingress.key', 'ingress.crt'].map((file) => readFileSync(join(this.#admin.folder, file)));
    this.#server.setSecureContext({ key, cert });
  }

  stop(): void {
    this.#server.close().closeAllConnections();
  }
}

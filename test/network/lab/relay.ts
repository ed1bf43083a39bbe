import { once } from 'node:events';
import { connect, createServer, type Server, type Socket } from 'node:net';

/**
 * Simulates latency: it forwards TCP connections and delays every byte in both directions. The kernel's own module for
 * that (netem) is not available everywhere.
 */
export class Relay {
  /** Where it listens: `host:port`. */
  readonly address: string;
  readonly #server: Server;
  readonly #sockets: ReadonlySet<Socket>;

  private constructor(address: string, server: Server, sockets: ReadonlySet<Socket>) {
    this.address = address;
    this.#server = server;
    this.#sockets = sockets;
  }

  /**
   * @param at an address of this process, without a port
   * @param to the destination, which this process reaches without delay
   * @param heard receives the bytes of both directions
   */
  static async listen(
    at: string,
    to: { readonly host: string; readonly port: number },
    delayMs: number,
    heard: (bytes: Buffer) => void = () => undefined,
  ): Promise<Relay> {
    const sockets = new Set<Socket>();
    const server = createServer((near) => {
      const far = connect(to);
      for (const socket of [near, far]) {
        sockets.add(socket);
        socket.on('close', () => sockets.delete(socket));
        socket.on('data', heard);
      }
      passOn(near, far, delayMs);
      passOn(far, near, delayMs);
    });
    server.listen({ host: at, port: 0 });
    await once(server, 'listening');
    const bound = server.address();
    if (bound === null || typeof bound === 'string') throw new Error('the relay has no port');
    return new Relay(`${at}:${bound.port}`, server, sockets);
  }

  close(): void {
    this.#server.close();
    for (const socket of this.#sockets) socket.destroy();
  }
}

/** Timers of the same length keep the order of the bytes. An end or a reset is delayed like a byte. */
function passOn(from: Socket, to: Socket, delayMs: number): void {
  from.on('data', (bytes) => setTimeout(() => to.write(bytes), delayMs));
  from.on('end', () => setTimeout(() => to.end(), delayMs));
  // `close` follows and is handled below.
  from.on('error', () => undefined);
  from.on('close', () => setTimeout(() => to.destroy(), delayMs));
}

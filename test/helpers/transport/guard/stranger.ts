import { type OutgoingHttpHeaders, request } from 'node:http';
import { type ClientHttp2Session, connect as connectHttp2 } from 'node:http2';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import { WebSocket } from 'ws';

/**
 * A different loopback address than that of the other requests, so that limits per client address do not affect those.
 */
const ADDRESS = '127.0.0.66';
/** How long a write may wait for a server that does not read, ms. */
const PATIENCE_MS = 500;
/** Maximum number of bytes that are kept of an answer. */
const KEPT_BYTES = 65_536;

/** The two ports of an agent. */
export type Port = 'gossip' | 'http';

/** A connection of a {@link Stranger}. */
export class Line {
  readonly socket: Socket;
  isClosed = false;
  /** The beginning of the answer. */
  answer = Buffer.alloc(0);

  constructor(socket: Socket, reads: boolean) {
    this.socket = socket;
    socket.on('error', () => undefined);
    socket.once('close', () => {
      this.isClosed = true;
    });
    if (!reads) return;
    socket.on('data', (bytes: Buffer) => {
      if (this.answer.length < KEPT_BYTES) this.answer = Buffer.concat([this.answer, bytes]);
    });
  }

  /**
   * Writes, and waits until the kernel has accepted the data or the timeout has passed, because the server may not
   * read.
   */
  async write(bytes: Uint8Array): Promise<void> {
    if (!this.socket.destroyed && !this.socket.write(bytes)) await firstOf(this.socket, 'drain');
  }

  /** Waits until the answer matches, the server closes the connection, or the deadline passes. */
  async answered(isAnswered: (answer: Buffer) => boolean, deadlineMs: number): Promise<boolean> {
    const endsAt = performance.now() + deadlineMs;
    while (!isAnswered(this.answer)) {
      if (this.isClosed || performance.now() > endsAt) return false;
      await delay(5);
    }
    return true;
  }
}

/** A client that can reach both ports of an agent and may violate any protocol. */
export class Stranger {
  readonly #ports: Readonly<Record<Port, string>>;
  readonly #sockets: Socket[] = [];
  readonly #servers: Server[] = [];

  /** @param ports the addresses of the agent, `host:port` */
  constructor(ports: Readonly<Record<Port, string>>) {
    this.#ports = ports;
  }

  /** The bytes that it has sent since it last hung up. */
  get bytesSent(): number {
    return this.#sockets.reduce((sum, { bytesWritten }) => sum + bytesWritten, 0);
  }

  /** Opens a connection. It stays open until {@link Stranger.hangUp}. */
  async connect(port: Port, { reads = true } = {}): Promise<Line> {
    const [host = '', number] = this.#ports[port].split(':');
    const socket = connect({ host, port: Number(number), localAddress: ADDRESS, noDelay: true });
    this.#sockets.push(socket);
    const line = new Line(socket, reads);
    await firstOf(socket, 'connect');
    return line;
  }

  /** Opens a connection with an HTTP/2 client, which respects the server's flow-control windows. */
  async session(initialWindowSize: number): Promise<ClientHttp2Session> {
    const { socket } = await this.connect('gossip', { reads: false });
    const session = connectHttp2(`http://${this.#ports.gossip}`, {
      createConnection: () => socket,
      settings: { initialWindowSize },
    });
    return session.on('error', () => undefined);
  }

  /**
   * Sends an HTTP request over a separate connection.
   *
   * @param route method and path
   * @param reads whether the answer is read
   * @returns the status when the answer has been read or, without `reads`, has started; 0 when there is none
   */
  async request(route: string, headers: OutgoingHttpHeaders = {}, body = '', reads = true): Promise<number> {
    const { socket } = await this.connect('http', { reads: false });
    const [method, path] = route.split(' ');
    return new Promise((resolve) => {
      const sent = request({ method, path, headers, createConnection: () => socket }, (answer) => {
        const { statusCode = 0 } = answer;
        answer.on('error', () => undefined).once('close', () => resolve(statusCode));
        if (reads) answer.resume();
        else resolve(statusCode);
      });
      sent.on('error', () => resolve(0)).once('close', () => resolve(0));
      sent.end(body);
    });
  }

  /** Opens a WebSocket. */
  async webSocket({ reads = true } = {}): Promise<WebSocket> {
    const { socket } = await this.connect('http', { reads: false });
    const client = new WebSocket(`ws://${this.#ports.http}/ws`, {
      createConnection: () => socket,
      perMessageDeflate: false,
    });
    await new Promise<void>((resolve) => {
      client
        .once('open', resolve)
        .once('close', () => resolve())
        .on('error', () => resolve());
    });
    if (!reads) client.pause();
    return client;
  }

  /**
   * Listens on a free port.
   *
   * @param host `0.0.0.0` for all loopback addresses
   * @returns the address, and a promise that resolves with the first connection
   */
  async serve(
    take: (socket: Socket) => void,
    host = ADDRESS,
  ): Promise<{ readonly address: string; readonly first: Promise<void> }> {
    const server = createServer((socket) => {
      this.#sockets.push(socket.on('error', () => undefined));
      take(socket);
    });
    this.#servers.push(server);
    await new Promise<void>((resolve) => {
      server.listen({ host, port: 0 }, resolve);
    });
    const first = new Promise<void>((resolve) => {
      server.once('connection', () => resolve());
    });
    return { address: `${ADDRESS}:${(server.address() as AddressInfo).port}`, first };
  }

  /** Closes all connections and servers. */
  hangUp(): void {
    for (const server of this.#servers.splice(0)) server.close();
    for (const socket of this.#sockets.splice(0)) socket.destroy();
  }
}

/** Waits for an event of a socket, for its end, or for {@link PATIENCE_MS}. */
async function firstOf(socket: Socket, event: 'connect' | 'drain'): Promise<void> {
  return new Promise((resolve) => {
    const done = (): void => {
      clearTimeout(overdue);
      socket.off(event, done).off('close', done);
      resolve();
    };
    const overdue = setTimeout(done, PATIENCE_MS);
    socket.once(event, done).once('close', done);
  });
}
